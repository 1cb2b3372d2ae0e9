import { hasStatus, sleep } from '../core/retry.js';
import { settlesWithin, Signal } from '../core/waiting.js';
import type { AckOutputItem, AckResult } from '../gen/types.gen.js';
import type { WorkerBase } from './base.js';
import type { Controls } from './controls.js';
import type { Dispatcher } from './dispatch.js';
import type { Lease } from './lease.js';
import { postAcks } from './output.js';
import type { Renewer } from './renew.js';

/** How often completed messages are acknowledged while a batch is in progress. */
const ACK_INTERVAL_MS = 100;
/** How long a completion may wait for others; see mayLinger. */
const ACK_LINGER_MS = 50;
/** The number of leases or outputs at which their request is worth sending at once. */
const MAX_LINGERING = 256;
/** How long a request holds back the next one. A cursor that a transaction has locked can delay the response by seconds. */
const SLOW_ACK_MS = 50;
/** How long a deferred request waits, so that the pop for a free slot reaches the server first. */
const POP_HEAD_START_MS = 20;
/** The error of an ack whose lease has expired or has been taken over. */
const INVALID_LEASE = 'invalid or expired lease';

/** One lease's part of a request. */
interface LeaseAcks {
  lease: Lease;
  items: AckOutputItem[];
}

/**
 * Sends the results of all leases. Results that arrive while a request is in flight share the next one. A lease is in
 * at most one request at a time, so its acks arrive in order.
 */
export class Acker {
  /** The next request waits for POP_HEAD_START_MS. */
  deferred = false;
  private readonly wake = new Signal();
  /** The leases that are due and not being sent. */
  private next: Lease[] = [];
  /** For the progress of running leases. */
  private timer?: NodeJS.Timeout;
  /** For the first lease in next that waits for others. */
  private lingering?: AbortController;
  /** The latest that could have lingered, oldest first. */
  private readonly completions = [-Infinity, -Infinity, -Infinity];

  constructor(
    private readonly worker: WorkerBase,
    private readonly dispatcher: Dispatcher,
    private readonly renewer: Renewer,
    private readonly controls: Controls,
  ) {}

  /** Sends requests until the signal is aborted. */
  async run(finished: AbortSignal): Promise<void> {
    for (const signal of [finished, this.worker.stopping.signal]) signal.addEventListener('abort', () => this.flush());
    for (; !finished.aborted; await this.wake.wait()) {
      if (this.deferred) await sleep(POP_HEAD_START_MS, finished);
      this.deferred = false;
      const parts = this.collect();
      if (parts.length > 0) await settlesWithin(this.send(parts), SLOW_ACK_MS);
    }
    clearTimeout(this.timer);
  }

  /** Has a lease's results sent with the next request. */
  submit(lease: Lease): void {
    if (lease.acks === 'sending') lease.acks = 'dueAgain';
    if (lease.acks !== 'settled') return;
    lease.acks = 'due';
    this.next.push(lease);
    if (this.mayLinger(lease)) this.lingering ??= this.flushLater();
    else this.flush();
  }

  /** Ends the wait of the completions that linger. */
  flush(): void {
    this.wake.send();
  }

  /** Does not use the global setTimeout, which the fake timers of an application's tests stop. */
  private flushLater(): AbortController {
    const controller = new AbortController();
    void sleep(ACK_LINGER_MS, controller.signal).then((elapsed) => elapsed && this.flush());
    return controller;
  }

  /** Reports whether the ack of a lease may wait for others. The Go client's worker_ack.go gives the reasons. */
  private mayLinger(lease: Lease): boolean {
    if (!lease.unordered || lease.state !== 'finished' || lease.ending || lease.redelivered) return false;
    const { completions, controls, worker } = this;
    const now = performance.now();
    completions.push(now);
    if (now - completions.shift()! >= ACK_LINGER_MS || worker.stopping.signal.aborted) return false;
    if (controls.shareOutdated) {
      void controls.refresh();
      return false;
    }
    return !controls.mayLimitConcurrency && this.next.length < MAX_LINGERING && lease.renewed.ageMs < worker.options.leaseSeconds * 500;
  }

  /** Records that a message other than the last has been completed. The next one must wait for the result, if any. */
  progress(lease: Lease): Promise<void> | undefined {
    lease.completed++;
    lease.call = 'idle';
    if ((lease.distinct && lease.redelivered) || (lease.outputs?.size ?? 0) >= MAX_LINGERING) {
      // The next message may have crashed the previous consumer, or the outputs fill a request.
      this.submit(lease);
      return new Promise((resolve) => (lease.answered = resolve));
    }
    if (lease.distinct) this.timer ??= setTimeout(() => this.submitRunning(), ACK_INTERVAL_MS);
    return undefined;
  }

  private submitRunning(): void {
    this.timer = undefined;
    for (const lease of this.dispatcher.running.values()) {
      if (lease.distinct && lease.completed > lease.sent) this.submit(lease);
    }
  }

  /** Returns the parts of the next request. */
  private collect(): LeaseAcks[] {
    const parts: LeaseAcks[] = [];
    for (const lease of this.next) {
      const [items, state] = unsentAcks(lease, this.worker.isTask);
      lease.acks = state;
      lease.sent = Math.max(lease.sent, lease.completed);
      if (items.length > 0) parts.push({ lease, items });
      else this.settle(lease);
    }
    this.next = [];
    this.lingering?.abort();
    this.lingering = undefined;
    this.dispatcher.dispatch();
    return parts;
  }

  /**
   * Makes one request. If it has several leases, those whose failure may have been caused by the combination are sent
   * again separately. The server then responds with an error that can be retried if the failure is temporary.
   */
  private async send(parts: LeaseAcks[]): Promise<void> {
    let results: AckResult[];
    try {
      results = await this.post(parts.flatMap((part) => part.items), parts.length > 1);
    } catch (error) {
      if (parts.length > 1 && hasStatus(error, 413)) for (const part of parts) void this.send([part]);
      else this.giveUp(parts, error);
      return;
    }
    let end = 0;
    for (const part of parts) {
      const reason = results.slice(end, (end += part.items.length)).find((result) => result.error)?.error;
      if (parts.length > 1 && reason && reason !== INVALID_LEASE) {
        void this.send([part]);
        continue;
      }
      // The server takes the expiry of a last attempt for a crash unless it hears from this worker.
      if (reason === INVALID_LEASE && part.lease.hasTurn) await this.renewer.confirm(part.lease, this.worker.canceled.signal);
      if (reason) this.renewer.lose(part.lease, reason);
      this.finishRequest(part.lease);
    }
    this.dispatcher.dispatch();
  }

  /** Returns a result for each item. It retries until the grace period is over, and always makes one attempt. */
  private post(acknowledgments: AckOutputItem[], canSplit: boolean): Promise<AckResult[]> {
    return this.worker.retry(this.worker.canceled.signal, async () => {
      const results = await postAcks(this.worker, acknowledgments, canSplit);
      if (Array.isArray(results) && results.length === acknowledgments.length) return results;
      throw new Error(`the response does not have results for ${acknowledgments.length} acks`);
    });
  }

  private giveUp(parts: LeaseAcks[], error: unknown): void {
    const { worker } = this;
    worker.report('ack failed', error);
    if (!worker.canceled.signal.aborted) worker.fail(error);
    for (const { lease } of parts) {
      lease.hold = 'dropped';
      lease.sent = lease.messages.length;
      this.finishRequest(lease);
    }
    this.dispatcher.dispatch();
  }

  private finishRequest(lease: Lease): void {
    if (lease.acks === 'sending') return this.settle(lease);
    lease.acks = 'settled';
    this.submit(lease);
  }

  /** Called when nothing of a lease is due or in flight. */
  private settle(lease: Lease): void {
    lease.acks = 'settled';
    lease.answered?.();
    lease.answered = undefined;
    if (lease.finished) this.dispatcher.end(lease);
  }
}

/** Returns the items for a lease's new results, and its state while they are sent. */
function unsentAcks(lease: Lease, isTask: boolean): [AckOutputItem[], Lease['acks']] {
  const { sent, completed, ending, outputs } = lease;
  // If a handler's own ack has ended the lease of a task, the server still awaits the results.
  if (lease.hold === 'dropped' && !isTask) return [[], 'settled'];
  const lastIsEnough = lease.distinct && !ending;
  const items: AckOutputItem[] = [];
  let hasOutputs = false;
  for (let i = sent; i < completed; i++) {
    const output = outputs?.get(i);
    if (output || !lastIsEnough || i === completed - 1) items.push(Object.assign(lease.ack(i, 'completed'), output));
    if (outputs?.delete(i)) hasOutputs = true;
  }
  if (!ending || lease.hold === 'dropped') return [items, 'sending'];
  // Only completions can accompany outputs.
  return hasOutputs ? [items, 'dueAgain'] : [[...items, ...ending], 'sending'];
}
