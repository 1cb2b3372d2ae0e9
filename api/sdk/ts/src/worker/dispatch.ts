import { gate } from './alone.js';
import type { WorkerBase } from './base.js';
import { HOLD_MS } from './controls.js';
import { LEASE_STATES, type Lease, type LeaseState } from './lease.js';
import { Pace } from './pace.js';

/** How the dispatcher calls the runner, the acker and the fetcher, which all depend on it. */
interface Hooks {
  start(lease: Lease): void;
  submit(lease: Lease): void;
  reconsider(): void;
}

/**
 * Starts leases in the order of their pops. There is a slot for each unit of concurrency, and a lane never runs
 * in two slots. A lease that finds no slot within HOLD_MS is released for other workers, so it needs no renewal.
 * With maxRunning, a lease also needs one of the slots that all tasks share.
 */
export class Dispatcher {
  /** The number of leases in each state. */
  readonly count = { waiting: 0, running: 0, aside: 0, finishing: 0, finished: 0, ended: 0 };
  readonly pace: Pace;
  readonly waiting: Lease[] = [];
  /** The leases that are running or aside, by lane. */
  readonly running = new Map<string, Lease>();
  /**
   * The leases that are being released to take back a job's start. No pop is sent meanwhile, because the server refuses
   * the release once it has delivered the job again.
   */
  readonly late = new Set<Lease>();
  /** Each lane's newest lease that has not ended. */
  private readonly latest = new Map<string, Lease>();
  /** The number of leases that have not ended. */
  private held = 0;
  private onEmpty?: () => void;
  /** For the oldest waiting lease. */
  private timer?: NodeJS.Timeout;

  constructor(
    private readonly worker: WorkerBase,
    private readonly hooks: Hooks,
  ) {
    this.pace = new Pace(worker.options.concurrency);
  }

  /** The number of free slots. */
  get free(): number {
    return (this.worker.share?.held ?? this.worker.options.concurrency) - this.busy;
  }

  /** The number of slots that would be free without maxRunning. */
  get room(): number {
    return this.worker.options.concurrency - this.busy;
  }

  private get busy(): number {
    return this.count.running + this.count.finishing;
  }

  /** Accepts the leases of one pop. */
  add(leases: Lease[]): void {
    this.askForSlots(leases.length);
    this.held += leases.length;
    this.count.waiting += leases.length;
    for (const lease of leases) {
      const earlier = this.latest.get(lease.lane);
      if (earlier?.hold === 'valid' && lease.follows(earlier, earlier.messages.length - 1)) earlier.hold = 'superseded';
      this.latest.set(lease.lane, lease);
      const running = this.running.get(lease.lane);
      if (running?.state === 'aside' && lease.follows(running, running.completed)) {
        running.hold = 'dropped'; // the cursor has passed the abandoned message, as when an operator dead-letters it
        running.letGo?.();
      }
      if (lease.mustTakeBackStart(0, this.worker.options.leaseSeconds)) {
        this.late.add(lease);
        this.release(lease);
        continue;
      }
      // Even if the response is older than HOLD_MS, the controls may still permit the lease.
      if (this.free > 0 && !running) this.start(lease);
      // The pop was sent before this worker released the leases that it could not start, and may have brought them back.
      // Another worker may have a free slot.
      else if (lease.unordered && this.room === 0 && !this.pace.measured) this.release(lease);
      else this.waiting.push(lease);
    }
    // Pops that overlap may return in either order. The oldest lease must be the first, because only it has a timer.
    if (leases.length > 0 && this.waiting.some(({ granted }) => granted > leases[0].granted)) {
      this.waiting.sort((a, b) => a.granted - b.granted);
      clearTimeout(this.timer);
      this.timer = undefined;
    }
    this.dispatch();
  }

  /** Releases the leases that may not wait any longer, and starts as many others as it can. */
  dispatch(): void {
    const { waiting, worker } = this;
    while (waiting.length > 0 && (worker.stopping.signal.aborted || this.timeLeftMs() <= 0)) {
      this.release(this.take(0));
      this.pace.reset();
      if (worker.share) worker.share.expected ||= 1; // the task keeps its turn
    }
    this.askForSlots(0);
    for (let i = 0; i < waiting.length && this.free > 0; ) {
      // A lane is still running if its handler has lost its lease, or has committed its own ack.
      if (this.running.has(waiting[i].lane)) i++;
      else this.start(this.take(i));
    }
    // The partitions of abandoned handlers stay in order for as long as anything else is running.
    if (worker.stopping.signal.aborted && this.count.running === 0) for (const lease of this.running.values()) lease.letGo?.();
    if (waiting.length > 0) {
      this.timer ??= setTimeout(() => {
        this.timer = undefined;
        this.dispatch();
      }, this.timeLeftMs());
    }
    this.hooks.reconsider();
  }

  /**
   * Frees the slot of a lease whose handler is abandoned. The lease stays in running, and so is renewed. Resolves when
   * the runner should stop waiting for the handler.
   */
  setAside(lease: Lease): Promise<void> {
    return new Promise((resolve) => {
      lease.letGo = resolve;
      this.move(lease, 'aside');
      this.dispatch();
    });
  }

  /**
   * Takes back a lease from the runner. A lease that has the turn keeps its slot until it has ended, because
   * otherwise a crash in the next handler could dead-letter its finished work.
   */
  finish(lease: Lease): void {
    this.running.delete(lease.lane);
    this.move(lease, lease.state === 'running' && lease.hasTurn ? 'finishing' : 'finished');
    this.hooks.submit(lease);
    this.dispatch();
  }

  /** Forgets a finished lease whose last ack has been answered or given up. Call dispatch afterward. */
  end(lease: Lease): void {
    this.move(lease, 'ended');
    if (this.latest.get(lease.lane) === lease) this.latest.delete(lease.lane);
    this.late.delete(lease);
    if (--this.held === 0) this.onEmpty?.();
  }

  /** Releases the waiting leases and waits for all leases to end. */
  async close(): Promise<void> {
    this.dispatch();
    clearTimeout(this.timer);
    if (this.held > 0) await new Promise<void>((resolve) => (this.onEmpty = resolve));
  }

  private askForSlots(arriving: number): void {
    const { share, stopping } = this.worker;
    if (!share) return;
    const more = this.waiting.length + arriving + (share.polling ? 0 : share.expected);
    share.want(this.busy + (stopping.signal.aborted ? 0 : Math.min(more, this.room)));
  }

  private timeLeftMs(): number {
    return this.waiting[0].granted + HOLD_MS - performance.now();
  }

  private take(i: number): Lease {
    return this.waiting.splice(i, 1)[0];
  }

  private start(lease: Lease): void {
    this.move(lease, 'running');
    this.running.set(lease.lane, lease);
    this.hooks.start(lease);
  }

  /** Returns a lease that has not started to the server. */
  private release(lease: Lease): void {
    lease.ending = lease.release(0);
    this.move(lease, 'finished');
    this.hooks.submit(lease);
  }

  /** Changes the state of a lease, and with it the number of free slots. */
  private move(lease: Lease, to: LeaseState): void {
    if (LEASE_STATES.indexOf(to) <= LEASE_STATES.indexOf(lease.state)) throw new Error(`a lease cannot go from ${lease.state} to ${to}`);
    this.count[lease.state]--;
    this.count[to]++;
    if (to === 'aside') this.worker.share?.abandon();
    else if (lease.state === 'aside') this.worker.share?.reclaim();
    else if ((lease.state === 'running' || lease.state === 'finishing') && to !== 'finishing') this.worker.share?.giveBack(1);
    lease.state = to;
    if (lease.hasTurn && to !== 'running' && to !== 'finishing') gate.endTurn(lease);
  }
}
