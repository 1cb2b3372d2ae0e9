import { check, LeaseLost } from '../core/errors.js';
import { bounded, sleep } from '../core/retry.js';
import { extendLeases } from '../gen/sdk.gen.js';
import { QUEUE_MODE } from '../operations/queue.js';
import { gate } from './alone.js';
import type { WorkerBase } from './base.js';
import type { Dispatcher } from './dispatch.js';
import { MAX_LEASES_PER_POP } from './fetch.js';
import type { Lease } from './lease.js';
import { Instant } from './lease-age.js';
import { overdue, warnOfSlowHandlers } from './watch.js';

/** The delay before another attempt to confirm a lease whose cursor is locked. */
const LOCKED_PAUSE_MS = 100;
/** The time after a stop at which the leases that are still running report it. */
const STOP_NOTICE_MS = 200;

/** What a renewal tells the server about its leases. */
interface State {
  hasTurn: boolean;
  shared: boolean;
  timedOut: boolean;
  alone?: boolean;
}

const STATES: State[] = [false, true].flatMap((timedOut) => [
  { hasTurn: false, shared: false, timedOut }, { hasTurn: true, shared: false, timedOut }, { hasTurn: true, shared: true, timedOut },
]);

function stateOf({ hasTurn, mayShare, timedOut }: Lease): State {
  const shared = hasTurn && mayShare && gate.isTimeUp;
  return STATES.find((state) => state.hasTurn === hasTurn && state.shared === shared && state.timedOut === timedOut)!;
}

/** The result of an attempt to extend one lease. If it has an error, the outcome is unknown. */
interface Extension {
  success?: boolean;
  locked?: boolean;
  exclusive?: boolean;
  error?: unknown;
}

/** Extends the running leases together. It never extends one that is waiting. */
export class Renewer {
  private checked = performance.now();
  /** The latest gap between two checks that was long enough for a lease to expire, and when it ended. */
  private gap = { ms: 0, end: -Infinity };

  constructor(
    private readonly worker: WorkerBase,
    private readonly dispatcher: Dispatcher,
  ) {}

  /**
   * Checks twelve times per lease time, and at least every second, for leases that have used a quarter of it, so each
   * is renewed within a third. A lease is also renewed when it has something new to report. A renewal that fails or finds
   * its cursor locked is repeated at the next check.
   */
  async run(finished: AbortSignal): Promise<void> {
    const leaseMs = this.worker.options.leaseSeconds * 1000;
    while (await this.awaitCheck(Math.min(leaseMs / 12, 1000), finished)) {
      this.noteCheck();
      warnOfSlowHandlers(this.worker, this.dispatcher.running.values());
      const due = [...this.dispatcher.running.values()].filter(
        (l) => l.hold !== 'dropped' && !l.renewing && (l.renewed.ageMs >= leaseMs / 4 || this.hasNews(l) || overdue(this.worker, l) > 0),
      );
      const states = due.map(stateOf);
      for (const state of STATES) {
        const leases = due.filter((_, i) => states[i] === state);
        while (leases.length > 0) void this.renew(leases.splice(0, MAX_LEASES_PER_POP), state, finished);
      }
    }
  }

  /** A stop brings the next check forward, because a kill counts as a crash until the server knows of the stop. */
  private async awaitCheck(intervalMs: number, finished: AbortSignal): Promise<boolean> {
    const { signal } = this.worker.stopping;
    if (signal.aborted) return sleep(intervalMs, finished);
    return (await sleep(intervalMs, signal)) || sleep(Math.min(intervalMs, STOP_NOTICE_MS), finished);
  }

  private hasNews(lease: Lease): boolean {
    return stateOf(lease).shared || lease.timedOut !== lease.reportedTimeout || (this.worker.stopping.signal.aborted && !lease.reportedStop);
  }

  /**
   * Extends a lease now, because it may have expired, or so that the server knows whether to blame it if the process
   * crashes. alone states that nothing else runs in the process. Reports whether the lease was still held.
   */
  async confirm(lease: Lease, signal = this.worker.stopping.signal, alone = false): Promise<boolean> {
    const { worker } = this;
    try {
      do {
        const { success, locked } = await worker.retry(signal, async () => {
          const sent = new Instant();
          const [result] = await this.extend([lease], { ...stateOf(lease), alone }, signal);
          if ('error' in result) throw result.error;
          if (result.success) [lease.renewed, lease.exclusive] = [sent, result.exclusive ?? false];
          return result;
        });
        if (success) return true;
        if (!locked) this.lose(lease, 'it could not be renewed');
      } while (lease.hold !== 'dropped' && (await sleep(LOCKED_PAUSE_MS, signal)));
    } catch (error) {
      if (!signal.aborted) worker.fail(error);
    }
    return false;
  }

  /**
   * Drops a lease that the server no longer accepts.
   *
   * A handler that commits its own ack can end its lease or pass the worker's acks. If the worker does not know of that
   * ack, the partition's next lease shows it. Nothing is lost then, so nothing is reported.
   */
  lose(lease: Lease, reason: string): void {
    const silent = lease.hold !== 'valid' || lease.ownAcks === lease.messages.length || lease.ownAcks > lease.completed;
    lease.hold = 'dropped';
    if (lease.hasTurn) gate.endTurn(lease); // a crash can no longer be blamed on its message
    if (silent) return;
    this.worker.report('lease lost', new LeaseLost(`lease lost on partition ${JSON.stringify(lease.messages[0].partition)}: ${reason}${this.stall()}`));
  }

  /** Returns an addition to the report of a lost lease if the event loop was recently blocked. */
  private stall(): string {
    this.noteCheck();
    if (this.checked - this.gap.end > this.worker.options.leaseSeconds * 1000) return '';
    const seconds = (this.gap.ms / 1000).toFixed(1);
    return `; the worker could not run for ${seconds} s, probably because a handler blocked the event loop: raise leaseMs or use a worker thread`;
  }

  private noteCheck(): void {
    const now = performance.now();
    if (now - this.checked > (this.worker.options.leaseSeconds * 2000) / 3) this.gap = { ms: now - this.checked, end: now };
    this.checked = now;
  }

  private async renew(leases: Lease[], state: State, finished: AbortSignal): Promise<void> {
    for (const lease of leases) lease.renewing = true;
    const sent = new Instant();
    const stopping = this.worker.stopping.signal.aborted;
    const results = await this.extend(leases, state, finished);
    let failed: Extension | undefined;
    for (const [i, lease] of leases.entries()) {
      lease.renewing = false;
      if (lease.finished || results[i].locked) continue;
      if (results[i].success && state.shared) gate.share(lease);
      if (results[i].success) [lease.renewed, lease.reportedTimeout, lease.reportedStop] = [sent, state.timedOut, stopping];
      else if ('error' in results[i]) failed = results[i];
      else this.lose(lease, 'it could not be renewed');
    }
    if (failed) this.worker.report('lease renewal failed', failed.error);
  }

  /** Makes one attempt and returns a result for each lease. */
  private async extend(leases: Lease[], state: State, until: AbortSignal): Promise<Extension[]> {
    const { client, options } = this.worker;
    const unstarted = leases.map((lease) => overdue(this.worker, lease));
    const body = {
      leaseIds: leases.map((lease) => lease.id), seconds: options.leaseSeconds, consumerGroup: options.group || QUEUE_MODE,
      alone: state.alone || undefined, shared: state.shared || undefined,
      timedOut: options.timeoutMs < Infinity ? state.timedOut : undefined,
      // A handler that blocks for the lease time can never be acknowledged, so it must count as a crash.
      alive: (state.hasTurn && !this.stall()) || undefined,
      unstarted: unstarted.some(Boolean) ? unstarted : undefined,
      stopping: this.worker.stopping.signal.aborted || undefined,
    };
    const limits = { timeoutMs: Math.max(options.leaseSeconds / 4, 1) * 1000, signal: until };
    try {
      const results = check(await bounded(limits, (signal) => extendLeases({ client, body, signal })))?.results;
      if (results?.length !== leases.length) throw new Error(`the response does not have results for ${leases.length} leases`);
      for (const [i, lease] of leases.entries()) lease.offered ||= unstarted[i] > 0 && results[i].success;
      return results;
    } catch (error) {
      return leases.map(() => ({ error }));
    }
  }
}
