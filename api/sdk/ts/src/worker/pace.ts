/** How much work a worker leases beyond its free slots. */
const AHEAD_MS = 100;
/** Limits the number of those leases. */
const MAX_AHEAD = 2000;
/**
 * How long a partition keeps a slot. The server may serve it once more before a partition that has become ready
 * meanwhile, which therefore waits for up to twice this time.
 */
export const ROTATION_MS = 500;

/** Estimates how many waiting leases a worker can start within AHEAD_MS. */
export class Pace {
  ahead = 0;
  /** The moving average of the time that a lease runs; 0 until one is measured. */
  private meanMs = 0;

  constructor(private readonly slots: number) {}

  /**
   * Records the running time of one lease. The estimate falls at once, but rises by only one for each lease, so that a
   * few fast handlers do not make the worker take a whole backlog.
   */
  observe(elapsedMs: number): void {
    this.meanMs ||= elapsedMs;
    this.meanMs += (elapsedMs - this.meanMs) / 8;
    if (this.meanMs >= AHEAD_MS) this.ahead = 0; // with any number of slots, none may become free in time
    else this.ahead = Math.floor(Math.min((this.slots * AHEAD_MS) / this.meanMs, this.ahead + 1, MAX_AHEAD));
  }

  /** Returns the estimate for a worker that has only some of its slots. */
  aheadWith(slots: number): number {
    return this.ahead && Math.min(this.ahead, Math.floor((slots * AHEAD_MS) / this.meanMs));
  }

  /** Whether a lease has run since the latest reset. */
  get measured(): boolean {
    return this.meanMs > 0;
  }

  /** Stops leasing ahead until further leases have been measured. */
  reset(): void {
    this.meanMs = this.ahead = 0;
  }
}
