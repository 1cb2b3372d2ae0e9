import { check } from '../core/errors.js';
import { holdOf } from '../core/outcome.js';
import { bounded, hasStatus } from '../core/retry.js';
import { holdJobs } from '../gen/sdk.gen.js';
import type { PoppedMessage } from '../gen/types.gen.js';
import type { WorkerBase } from './base.js';
import type { Lease } from './lease.js';

export const HOLD_FAILED = 'hold failed, so only this job is delayed';

/** Limits the attempts to set a hold. The job's own delay applies even if they fail. */
const REQUEST_TIMEOUT_MS = 10_000;
/** How long a worker remembers its own hold. After that, its reads of the controls show the hold. */
const REMEMBERED_MS = 5000;
const WHOLE_TASK = '';

const ofWorkers = new WeakMap<WorkerBase, OwnHolds>();

export function ownHoldsOf(worker: WorkerBase): OwnHolds {
  if (!ofWorkers.has(worker)) ofWorkers.set(worker, new OwnHolds(worker));
  return ofWorkers.get(worker)!;
}

/** Sets the holds that handlers ask for, and keeps a worker from starting the leases that it has taken before. */
export class OwnHolds {
  /** For each partition, the time by which the server had its hold. */
  private readonly storedBy = new Map<string, number>();

  constructor(private readonly worker: WorkerBase) {}

  /** Reports whether a lease may have been granted before a hold that applies to it. */
  forbid(lease: Lease): boolean {
    if (this.storedBy.size === 0) return false;
    const latest = Math.max(this.storedBy.get(WHOLE_TASK) ?? -Infinity, this.storedBy.get(lease.partition) ?? -Infinity);
    return Math.min(lease.granted, lease.renewed.monotonic) <= latest;
  }

  /** Sets the hold that an error asks for, if any. This must precede the ack, because it needs the lease. */
  async set(m: PoppedMessage, error: unknown): Promise<void> {
    const request = holdOf(error);
    if (!request) return;
    const { worker, worker: { client } } = this;
    const { partitionId, leaseId, consumerGroup } = m;
    const body = { partitionId, leaseId, consumerGroup, ...request };
    const partition = request.hold === 'task' ? WHOLE_TASK : partitionId;
    this.note(partition, Infinity);
    try {
      const limits = { timeoutMs: REQUEST_TIMEOUT_MS, signal: worker.canceled.signal };
      await bounded(limits, (signal) => worker.retry(signal, async () => check(await holdJobs({ client, body, signal }))));
    } catch (failure) {
      if (!hasStatus(failure, 409)) worker.report(HOLD_FAILED, failure, m); // the ack reports a lost lease
    } finally {
      this.note(partition, performance.now());
    }
  }

  private note(partition: string, storedBy: number): void {
    for (const [key, at] of this.storedBy) if (at < performance.now() - REMEMBERED_MS) this.storedBy.delete(key);
    this.storedBy.set(partition, storedBy);
  }
}
