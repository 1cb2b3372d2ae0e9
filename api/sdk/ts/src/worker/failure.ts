import { DeadLetter, errorText, stackText } from '../core/errors.js';
import { delayMember, delayMs, HandlerTimeout, Postpone, RetryAfter } from '../core/outcome.js';
import type { AckItem } from '../gen/types.gen.js';
import type { WorkerBase } from './base.js';
import { ownHoldsOf } from './holds.js';
import type { Span } from './lease.js';
import { stopExcuses } from './stop.js';
import { mayRetry, refusalDelayMs } from './task-failure.js';

/** Limits the delay, which the server takes as a 32-bit integer. */
const MAX_BACKOFF_MS = 86_400_000;

/** Has the messages of a call delivered again without counting a failure. */
export class Repeat extends Error {}

/** Returns the acks that end a lease after a call has failed. */
export async function failureAcks(worker: WorkerBase, span: Span, error: unknown): Promise<AckItem[]> {
  const { lease, start, end } = span;
  // A step has set its hold when it failed.
  if (!span.stepRetry) await ownHoldsOf(worker).set(lease.messages[start], error);
  const first = { ...lease.ack(start, 'retry'), ...(await decide(worker, span, error)) };
  // The lease time lets the process end before the message is delivered again.
  if (lease.call === 'outlived') first.retryAfterMs = delayMs({ delayMs: worker.options.leaseSeconds * 1000 });
  return lease.endAt(first, start, end);
}

/** Reports the error of a call, and returns how the ack of its first message differs from a plain retry. */
async function decide(worker: WorkerBase, { lease, start, end, attempt, stepRetry }: Span, error: unknown): Promise<Partial<AckItem>> {
  const m = lease.messages[start];
  // The server drops a canceled message. Any other is postponed for no time, which counts no attempt but keeps its token.
  if (lease.hasCanceled(start, end)) return lease.canceled?.[start] ? {} : { unstarted: true, retryAfterMs: 0 };
  if (error instanceof Repeat) return {};
  if (error instanceof Postpone) return { unstarted: true, ...delayMember(error) };
  if (worker.canceled.signal.aborted && lease.call !== 'abandoned' && lease.call !== 'outlived') {
    worker.report('handler canceled', error, m, { attempt });
    return {};
  }
  if (end - start > 1 && !(error instanceof RetryAfter)) {
    // The error does not tell which message is responsible. The further calls need a new delivery, so that they count
    // against a rate limit.
    worker.report('batch failed, handling its messages one at a time', error, m);
    return { split: true };
  }
  const waitMs = worker.rolloutMs && (await refusalDelayMs(worker, m, error));
  // Unlike retryAfterMs, this returns its token.
  if (waitMs) return { unstarted: true, defaultRetryAfterMs: waitMs };
  // The stack of a timeout would show only the worker.
  const failed = { status: 'failed', error: errorText(error), stack: error instanceof HandlerTimeout ? undefined : stackText(error) };
  if (stepRetry?.afterMs !== undefined && !(error instanceof DeadLetter)) {
    const delay = error instanceof RetryAfter ? error : { delayMs: stepRetry.afterMs };
    worker.report('handler failed', error, m, { attempt, retryInAboutMs: delay.delayMs });
    return { ...failed, status: 'retry', ...delayMember(delay) };
  }
  const isFinal = error instanceof DeadLetter || !(stepRetry ?? await mayRetry(worker.retryOn, error, (failure) => worker.log('retryOn failed', {}, failure)));
  if (worker.isTask && (m.lastAttempt || isFinal) && (await stopExcuses(worker, lease, attempt, error))) {
    worker.report('job has failed during a stop, and will run again', error, m, { attempt });
    return { error: errorText(error) };
  }
  if (worker.isTask && (m.lastAttempt || isFinal)) worker.report('job has failed for good', error, m, { attempt }, 'error');
  else worker.report('handler failed', error, m, { attempt, retryInAboutMs: estimateDelayMs(worker, error, attempt) });
  if (isFinal) return { ...failed, status: 'dlq' };
  if (error instanceof RetryAfter) return { ...failed, ...delayMember(error) };
  if (worker.options.backoffMs === undefined && !worker.isTask) return failed; // the group's default applies
  return { ...failed, [worker.overridesBackoff ? 'retryAfterMs' : 'defaultRetryAfterMs']: backoffMs(worker.options.backoffMs ?? 1000, attempt) };
}

/** Returns the time until a job's next attempt, for the log. The server decides it, with these defaults and some jitter. */
function estimateDelayMs({ definition }: WorkerBase, error: unknown, attempt: number): number | undefined {
  if (!definition) return undefined;
  if (error instanceof RetryAfter) return error.delayMs;
  const first = definition.retryBackoffMs ?? 5000;
  return Math.min(first * 2 ** Math.min(attempt - 1, 31), Math.max(definition.retryBackoffMaxMs ?? 3_600_000, first));
}

/** Returns 1, 4, 16 or 64 times first, plus up to 25% of jitter. */
function backoffMs(first: number, attempt: number): number {
  return Math.floor(Math.min(first * 4 ** Math.min(attempt - 1, 3) * (1 + Math.random() / 4), MAX_BACKOFF_MS));
}
