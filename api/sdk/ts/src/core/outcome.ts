import { toMs, type Duration } from './time.js';

/** The options of Postpone and RetryAfter. */
export interface HoldOptions {
  /**
   * Keeps all jobs of the task, or those with this job's partition key, from starting on any worker during the delay. Running
   * jobs finish, and waiting ones use no attempt. A hold is extended and never shortened. Resuming the task lifts it.
   */
  hold?: 'task' | 'key';
}

function checkedHold(options: HoldOptions | undefined): HoldOptions['hold'] {
  const hold = options?.hold;
  if (hold !== undefined && hold !== 'task' && hold !== 'key') throw new TypeError(`hold must be 'task' or 'key', not ${JSON.stringify(hold)}`);
  return hold;
}

/** Thrown by a handler to fail the attempt and have the message redelivered after delayMs instead of the usual back-off. */
export class RetryAfter extends Error {
  override name = 'RetryAfter';
  readonly delayMs: number;
  readonly hold?: 'task' | 'key';

  constructor(delayMs: Duration, message = `retry after ${toMs('delayMs', delayMs)} ms`, options?: ErrorOptions & HoldOptions) {
    super(message, options);
    this.hold = checkedHold(options);
    this.delayMs = toMs('delayMs', delayMs);
  }
}

/**
 * Thrown by a handler to have the message redelivered after delayMs with the same attempt. No failure is counted. The
 * rest of an ordered partition waits too.
 */
export class Postpone extends Error {
  override name = 'Postpone';
  readonly delayMs: number;
  readonly hold?: 'task' | 'key';

  constructor(delayMs: Duration, options?: HoldOptions) {
    super(`postponed for ${toMs('delayMs', delayMs)} ms`);
    this.hold = checkedHold(options);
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

/** Returns the hold that an error asks for, if any. */
export function holdOf(error: unknown): { hold: 'task' | 'key'; delayMs: number } | undefined {
  if (!(error instanceof Postpone || error instanceof RetryAfter) || !error.hold || !(error.delayMs > 0)) return undefined;
  return { hold: error.hold, delayMs: Math.ceil(Math.min(error.delayMs, MAX_INTEGER * 1000)) };
}

/** Returns the member of an ack for a delay of any length. */
export function delayMember(request: { delayMs: number }): { retryAfterMs: number } | { retryAfterSeconds: number } {
  return request.delayMs > MAX_INTEGER ? { retryAfterSeconds: Math.min(Math.ceil(request.delayMs / 1000), MAX_INTEGER) } : { retryAfterMs: delayMs(request) };
}
