import { newAck, unstartedAck } from './ack.js';
import { DeadLetter, errorText } from './errors.js';
import type { AckItem, PoppedMessage } from './gen/types.gen.js';
import type { Lease } from './lease.js';
import { delayMs, Postpone, RetryAfter } from './outcome.js';
import { runningLeases } from './own-ack.js';
import { TimeSlice } from './waiting.js';
import type { Worker } from './worker.js';

/** Limits the delay, which the server takes as a 32-bit integer. */
const MAX_BACKOFF_MS = 86_400_000;

/** Calls the handlers of the leases that have a slot. */
export class Runner {
  private readonly slice = new TimeSlice();

  constructor(private readonly worker: Worker) {}

  async run(lease: Lease): Promise<void> {
    const { scheduler } = this.worker;
    const started = performance.now();
    await Promise.resolve(); // no handler may run inside the scheduler
    runningLeases.set(lease.id, lease);
    try {
      lease.ending = await this.handleAll(lease);
    } catch (error) {
      this.worker.fail(error);
      lease.ending = newAck(lease.messages[lease.completed], 'retry');
    }
    runningLeases.delete(lease.id);
    if (!lease.ending) lease.completed = lease.messages.length;
    scheduler.pace.observe(performance.now() - started);
    scheduler.finish(lease);
  }

  /**
   * Calls the handler for each message until one fails or the worker stops. Returns the ack for that message, upon which
   * the server releases the rest, or nothing if all were completed.
   */
  private async handleAll(lease: Lease): Promise<AckItem | undefined> {
    const { acker, renewer, stopping, calls } = this.worker;
    const { messages } = lease;
    if (lease.ahead && lease.redelivered && !(await renewer.confirm(lease))) return unstartedAck(lease);
    let whole = calls.batches && messages.length > 1 && !lease.redelivered;
    for (let i = 0; ; ) {
      while (this.slice.over) await this.slice.next();
      if (stopping.signal.aborted || lease.abandoned) return i === 0 ? unstartedAck(lease) : newAck(messages[i], 'retry');
      // A failure ends its batch, so only the first message can have failed before.
      const attempt = i === 0 ? messages[0].deliveryAttempt : 1;
      try {
        await calls.handle(this.worker, { lease, start: i, end: whole ? messages.length : i + 1, attempt });
      } catch (error) {
        const decided = !whole || error instanceof RetryAfter || error instanceof Postpone || this.worker.canceled.signal.aborted;
        if (decided) return this.failureAck(error, messages[i], attempt);
        // The error does not tell which message is responsible.
        this.worker.report('batch failed, handling its messages one at a time', error, messages[0]);
        whole = false;
        continue;
      }
      if (whole || ++i === messages.length) return undefined;
      const answered = acker.progress(lease);
      if (answered) await answered;
    }
  }

  private failureAck(error: unknown, m: PoppedMessage, attempt: number): AckItem {
    const { worker } = this;
    if (error instanceof Postpone) return { ...newAck(m, 'retry'), unstarted: true, retryAfterMs: delayMs(error) };
    if (worker.canceled.signal.aborted) {
      worker.report('handler canceled', error, m, attempt);
      return newAck(m, 'retry');
    }
    worker.report('handler failed', error, m, attempt);
    if (error instanceof DeadLetter) return { ...newAck(m, 'dlq'), error: errorText(error) };
    if (error instanceof RetryAfter) return { ...newAck(m, 'failed'), error: errorText(error), retryAfterMs: delayMs(error) };
    return { ...newAck(m, 'failed'), error: errorText(error), defaultRetryAfterMs: backoffMs(worker.options.backoffMs ?? 1000, attempt) };
  }
}

/** Returns 1, 4, 16 or 64 times first, plus up to 25% of jitter. */
function backoffMs(first: number, attempt: number): number {
  return Math.floor(Math.min(first * 4 ** Math.min(attempt - 1, 3) * (1 + Math.random() / 4), MAX_BACKOFF_MS));
}
