import { getGroupControls } from './gen/sdk.gen.js';
import { QUEUE_MODE } from './queue.js';
import { bounded } from './retry.js';
import type { Worker } from './worker.js';

/** How long a worker relies on its group's maxConcurrency before it asks again. */
const INTERVAL_MS = 5000;
/**
 * The part of maxConcurrency that one worker may lease ahead. A waiting lease uses one of the group's slots, which
 * another worker could use to run a handler.
 */
const DIVISOR = 16;

/** Limits leasing ahead in a group that has maxConcurrency. */
export class Share {
  leases = Infinity;
  private checked = -Infinity;

  constructor(private readonly worker: Worker) {}

  /** Whether the worker could lease ahead and has not read the limit recently. */
  get due(): boolean {
    return this.worker.scheduler.pace.ahead > 0 && performance.now() - this.checked >= INTERVAL_MS;
  }

  /** Reads the limit. Errors are ignored: an older server has no limits, and the next pop reports any other problem. */
  async refresh(): Promise<void> {
    const { client, queue, options, stopping } = this.worker;
    const path = { queue, group: options.group || QUEUE_MODE };
    const limits = { timeoutMs: 1000, signal: stopping.signal };
    const result = await bounded(limits, (signal) => getGroupControls({ client, path, signal })).catch(() => undefined);
    if (result?.data) this.leases = Math.floor((result.data.maxConcurrency ?? Infinity) / DIVISOR);
    this.checked = performance.now();
  }
}
