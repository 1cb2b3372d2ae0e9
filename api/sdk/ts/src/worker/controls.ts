import { performance as perf } from 'node:perf_hooks';
import { isDeepStrictEqual } from 'node:util';
import { check } from '../core/errors.js';
import { bounded, rejected } from '../core/retry.js';
import { getGroupControls } from '../gen/sdk.gen.js';
import type { GroupControls } from '../gen/types.gen.js';
import { QUEUE_MODE } from '../operations/queue.js';
import type { WorkerBase } from './base.js';
import { ownHoldsOf, type OwnHolds } from './holds.js';
import type { Lease } from './lease.js';

/**
 * How long a worker may act on what the server has last told it. Within this time of its pop, a message may start.
 * After that it needs a read of the group's controls that is as recent, or else it is released. This one rule makes a
 * pause or a lower limit take effect, and keeps tokens from being saved up for a burst.
 */
export const HOLD_MS = 500;
/** How long the handlers wait for that read. */
const READ_TIMEOUT_MS = 5000;
/** The number of consecutive reads that a blocked event loop may outdate. If it is always blocked, the next must do. */
const MAX_OUTDATED_READS = 2;
/** How long leasing ahead and lingering acks rely on a read. */
const SHARE_INTERVAL_MS = 5000;
/**
 * The part of maxConcurrency that one worker may lease ahead. A waiting lease uses one of the group's slots, which
 * another worker could use to run a handler.
 */
const SHARE_DIVISOR = 16;

/** What a worker knows of its group's controls. */
export class Controls {
  private limits = toLimits();
  /** The latest read has failed, so limits may be out of date. */
  private failed = false;
  private readAt = -Infinity;
  /** When a read last found other limits. */
  private changedAt = -Infinity;
  private outdatedReads = 0;
  private reading?: Promise<void>;
  private readonly ownHolds: OwnHolds;

  constructor(private readonly worker: WorkerBase) {
    this.ownHolds = ownHoldsOf(worker);
  }

  /** The number of leases that the group's maxConcurrency allows ahead. */
  get share(): number {
    return Math.floor(this.limits.maxConcurrency / SHARE_DIVISOR);
  }

  /** Whether one lease may keep another from being granted. */
  get mayLimitConcurrency(): boolean {
    return this.failed || this.limits.maxConcurrency !== Infinity || this.limits.partitionConcurrency !== undefined;
  }

  get shareOutdated(): boolean {
    return performance.now() - this.readAt >= SHARE_INTERVAL_MS;
  }

  /**
   * Reports whether the call that begins with message i of a lease may start now, or returns undefined if the controls
   * must be read first.
   *
   * Under either rate limit, or if the read has failed, only the first call may be late. That lets a slow connection make
   * progress, and exceeds the limit by at most one call for each slot.
   */
  permit(lease: Lease, i: number): boolean | undefined {
    if (this.ownHolds.forbid(lease)) return false;
    const oldest = performance.now() - HOLD_MS;
    if (lease.granted > oldest) return true;
    if (this.readAt <= oldest) return undefined;
    const { paused, rateLimit, partitionRate } = this.limits;
    return !paused && lease.granted > this.changedAt && (i === 0 || (!this.failed && !rateLimit && !partitionRate));
  }

  /** Reads the controls, or waits for the read that is in flight. */
  refresh(): Promise<void> {
    return (this.reading ??= this.read());
  }

  private async read(): Promise<void> {
    const { client, queue, options, stopping } = this.worker;
    const path = { queue, group: options.group || QUEUE_MODE };
    const limits = { timeoutMs: READ_TIMEOUT_MS, signal: stopping.signal };
    const before = perf.eventLoopUtilization();
    let found = toLimits();
    try {
      found = toLimits(check(await bounded(limits, (signal) => getGroupControls({ client, path, signal }))));
      this.failed = false;
    } catch (error) {
      // A rejection means no limits. The next pop or ack reports any other problem.
      this.failed = !rejected(error);
    }
    this.reading = undefined;
    this.readAt = performance.now();
    if (!this.failed && !isDeepStrictEqual(found, this.limits)) [this.limits, this.changedAt] = [found, this.readAt];
    // The response may have been waiting for as long as the event loop was busy.
    const busyMs = perf.eventLoopUtilization(before).active;
    this.outdatedReads = busyMs < HOLD_MS ? 0 : this.outdatedReads + 1;
    if (this.outdatedReads > MAX_OUTDATED_READS) this.outdatedReads = 0;
    else this.readAt -= busyMs;
  }
}

interface Limits {
  paused: boolean;
  maxConcurrency: number;
  rateLimit?: object;
  partitionConcurrency?: number;
  partitionRate?: object;
  /** Changes with each hold, so that the leases from before it are released. */
  lastHold?: string;
}

function toLimits(controls?: GroupControls): Limits {
  return {
    paused: Boolean(controls?.paused || controls?.queuePaused),
    maxConcurrency: controls?.maxConcurrency ?? Infinity,
    rateLimit: controls?.rateLimit ?? undefined,
    partitionConcurrency: controls?.partitionConcurrency ?? undefined,
    partitionRate: controls?.partitionRate ?? undefined,
    lastHold: controls?.holds?.lastSetAt,
  };
}
