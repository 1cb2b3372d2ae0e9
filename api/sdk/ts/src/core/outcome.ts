import { toMs, type Duration } from './time.js';

/** Thrown by a handler to fail the attempt and have the message redelivered after delayMs instead of the usual back-off. */
export class RetryAfter extends Error {
  override name = 'RetryAfter';
  readonly delayMs: number;

  constructor(delayMs: Duration, message = `retry after ${toMs('delayMs', delayMs)} ms`, options?: ErrorOptions) {
    super(message, options);
    this.delayMs = toMs('delayMs', delayMs);
  }
}

/**
 * Thrown by a handler to have the message redelivered after delayMs with the same attempt. No failure is counted. The
 * rest of its partition waits too.
 */
export class Postpone extends Error {
  override name = 'Postpone';
  readonly delayMs: number;

  constructor(delayMs: Duration) {
    super(`postponed for ${toMs('delayMs', delayMs)} ms`);
    this.delayMs = toMs('delayMs', delayMs);
  }
}

/** The outcome of a suspended run of a job with steps. It counts even after a timeout, because a new run continues from the journal. */
export class RunPostponed extends Postpone {}

/** The error of a handler or a step that has run for longer than its timeoutMs, and the reason of its signal. */
export class HandlerTimeout extends Error {
  override name = 'HandlerTimeout';
}

/** The reason of a handler's signal if one of its messages has been canceled. */
export class JobCanceled extends Error {
  override name = 'JobCanceled';

  constructor(message = 'the job was canceled') {
    super(message);
  }
}

const MAX_INTEGER = 2 ** 31 - 1;

/** Returns a delay within the range of retryAfterMs, which ends at 24 days. */
export function delayMs(request: { delayMs: number }): number {
  return Math.ceil(Math.min(Math.max(request.delayMs || 0, 0), MAX_INTEGER));
}

/** Returns the member of an ack for a delay of any length. */
export function delayMember(request: { delayMs: number }): { retryAfterMs: number } | { retryAfterSeconds: number } {
  return request.delayMs > MAX_INTEGER ? { retryAfterSeconds: Math.min(Math.ceil(request.delayMs / 1000), MAX_INTEGER) } : { retryAfterMs: delayMs(request) };
}
