import type { BatchHandler, ConsumeHandler } from './consumer.js';
import type { PoppedMessage } from './gen/types.gen.js';
import type { Message } from './index.js';
import type { Lease } from './lease.js';
import { chain } from './middleware.js';
import { HandlerTimeout } from './outcome.js';
import { forwardAbort } from './retry.js';
import type { Worker } from './worker.js';

/** A message as a handler receives it. */
export type Delivered<T> = Message<T> & { readonly attempt: number; readonly signal: AbortSignal };

/** The messages of a lease from start to before end. */
export interface Span {
  lease: Lease;
  start: number;
  end: number;
  attempt: number;
}

/** How a worker calls the application's code. */
export interface Calls {
  /** Whether a span may be a whole lease. */
  batches: boolean;
  handle(worker: Worker, span: Span): Promise<void> | void;
}

/** Returns the calls of a handler of single messages. */
export function singleCalls(handle: ConsumeHandler<unknown>): Calls {
  return {
    batches: false,
    handle: (worker, span) =>
      worker.plain
        ? handle(toMessage(span.lease.messages[span.start], span.attempt, worker.canceled.signal))
        : surround(worker, span, ([message]) => handle(message)),
  };
}

/** Returns the calls of a batch handler. */
export function batchCalls(handle: BatchHandler<unknown>): Calls {
  return { batches: true, handle: (worker, span) => surround(worker, span, handle) };
}

/** Calls handle inside the handler middleware and the timeout. */
export async function surround(worker: Worker, span: Span, handle: (messages: Delivered<unknown>[]) => Promise<void> | void): Promise<void> {
  const { queue, options, caller, canceled } = worker;
  const { lease, start, end, attempt } = span;
  const controller = new AbortController();
  const messages = lease.messages.slice(start, end).map((m) => toMessage(m, attempt, controller.signal));
  const unlink = forwardAbort(canceled.signal, controller);
  try {
    await chain(caller.middleware.handlerMiddleware ?? [], { queue, group: options.group, messages, attempt }, () =>
      withTimeout(options.timeoutMs || Infinity, controller, () => handle(messages)),
    );
  } finally {
    unlink();
  }
}

/** Aborts the controller after limitMs. It still waits for the handler, so that the partition stays in order. */
async function withTimeout(limitMs: number, controller: AbortController, handle: () => Promise<void> | void): Promise<void> {
  if (limitMs >= 2 ** 31) return handle();
  const timeout = () => new HandlerTimeout(`the handler timed out after ${limitMs} ms`);
  const deadline = performance.now() + limitMs;
  const timer = setTimeout(() => controller.abort(timeout()), limitMs);
  // A handler that blocks the event loop can return before the timer has had its turn.
  const expired = () => controller.signal.reason instanceof HandlerTimeout || performance.now() >= deadline;
  try {
    await handle();
  } catch (error) {
    if (!expired()) throw error;
  } finally {
    clearTimeout(timer);
  }
  if (expired()) throw timeout();
}

export function toMessage({ data, ...fields }: PoppedMessage, attempt: number, signal: AbortSignal): Delivered<unknown> {
  const message = Object.assign(fields, { value: data, attempt });
  // The signal is not enumerable, which keeps the message serializable.
  return Object.defineProperty(message, 'signal', { value: signal, writable: true, configurable: true }) as Delivered<unknown>;
}
