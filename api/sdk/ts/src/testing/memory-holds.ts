import { holdOf } from '../core/outcome.js';
import { HOLD_FAILED } from '../worker/holds.js';

/** The holds of one captured task. */
export class MemoryHolds {
  /** The end of the hold on each partition, and under undefined that of the hold on the whole task. */
  private readonly ends = new Map<string | undefined, number>();

  /** Sets or extends the hold that the error of a job asks for, if any. */
  set(partition: string | undefined, error: unknown): void {
    const request = holdOf(error);
    if (!request) return;
    if (request.hold === 'key' && partition === undefined) return console.warn(`regent: ${HOLD_FAILED}: hold is key, but the job has no partition key`);
    const key = request.hold === 'key' ? partition : undefined;
    this.ends.set(key, Math.max(this.ends.get(key) ?? 0, Date.now() + request.delayMs));
  }

  covers(partition: string | undefined): boolean {
    return [undefined, partition].some((key) => (this.ends.get(key) ?? 0) > Date.now());
  }

  lift(): void {
    this.ends.clear();
  }
}
