import { setMaxListeners } from 'node:events';
import { chainHandler } from '../core/chain.js';
import { LeaseLost } from '../core/errors.js';
import { validator, type SchemaOptions } from '../core/schema.js';
import type { Delivered } from '../core/types.js';
import type { PoppedMessage, QueueDefinition } from '../gen/types.gen.js';
import type { Abandoner } from './abandon.js';
import type { WorkerBase } from './base.js';
import { requireFunction, type BatchHandler, type ConsumeHandler } from './consumer.js';
import type { Span } from './lease.js';
import { observedSignals, withTimeout } from './timeout.js';

/** What a call needs of its worker. */
export interface CallingWorker extends WorkerBase {
  readonly abandoner: Abandoner;
}

/** How a worker calls the application's code. */
export interface Calls<P = unknown> {
  /** Whether a span may be a whole lease. */
  batches: boolean;
  /** If the code is a task's handler, the definition that the worker applies before its first pop. */
  task?: QueueDefinition;
  /** What the task's options say about jobs that fail. */
  failures?: { rolloutMs: number; hookQueues: string[] };
  retryOn?: WorkerBase['retryOn'];
  /** Gets what a call needs. handle must not wait before it calls that code, or the checks before the call get old. */
  prepare?(worker: CallingWorker, span: Span): Promise<P>;
  handle(worker: CallingWorker, span: Span, prepared: P): Promise<void> | void;
}

/** Returns the calls of a handler of single messages. */
export function singleCalls<T>(handler: ConsumeHandler<T>, options?: SchemaOptions<T>): Calls {
  const validate = validator(options?.schema);
  const call = requireFunction(handler) as ConsumeHandler<unknown>;
  const handle = (worker: CallingWorker, span: Span, message: Delivered<unknown>) =>
    validate ? validate(message).then(whileLeased(worker, span, call)) : call(message);
  return {
    batches: false,
    handle: (worker, span) =>
      worker.plain
        ? handle(worker, span, toMessage(span.lease.messages[span.start], span.attempt, (span.lease.controller = worker.idleControllers.pop() ?? reusableController())))
        : surround(worker, span, ([message]) => handle(worker, span, message)),
  };
}

/**
 * Returns a function that calls handle unless the lease may have ended. It follows whatever a call awaits before its
 * handler, because middleware can wait for long, and another handler can block the event loop meanwhile.
 */
function whileLeased<A, R>(worker: CallingWorker, span: Span, handle: (argument: A) => R): (argument: A) => R {
  return (argument) => {
    if (span.lease.hold !== 'dropped' && span.lease.renewed.ageMs < worker.options.leaseSeconds * 1000) return handle(argument);
    span.unstarted = true;
    throw new LeaseLost('lease lost before the handler was called');
  };
}

function reusableController(): AbortController {
  const controller = new AbortController();
  setMaxListeners(0, controller.signal);
  return controller;
}

/** Returns the calls of a batch handler. */
export function batchCalls<T>(handler: BatchHandler<T>, options?: SchemaOptions<T>): Calls {
  const validate = validator(options?.schema);
  const call = requireFunction(handler) as BatchHandler<unknown>;
  return {
    batches: true,
    handle: (worker, span) =>
      surround(worker, span, validate ? (messages) => Promise.all(messages.map(validate)).then(whileLeased(worker, span, call)) : call),
  };
}

/** Calls handle inside the handler middleware and the timeout. */
export function surround(worker: CallingWorker, span: Span, handle: (messages: Delivered<unknown>[]) => Promise<void> | void): Promise<void> {
  const { queue, options, caller } = worker;
  const { lease, start, end, attempt } = span;
  const controller = (lease.controller = new AbortController());
  const messages = lease.messages.slice(start, end).map((m) => toMessage(m, attempt, controller));
  const { timeoutMs, group } = options;
  const timed = timeoutMs < Infinity;
  const leased = whileLeased(worker, span, handle);
  const last = timed ? () => withTimeout(timeoutMs, controller, () => leased(messages)) : async () => leased(messages);
  const report = (error: unknown) => worker.report('call outside its middleware', error, lease.messages[start]);
  const call = chainHandler(caller.middleware.handlerMiddleware ?? [], { queue, group, messages, attempt }, last, report);
  return timed ? worker.abandoner.supervise(span, call, controller) : call;
}

type SignalSource = Pick<AbortController, 'signal'>;
const SOURCE = Symbol('signal source');

/**
 * A controller creates its signal on first use, which costs more than the rest of a call. A message therefore reads it
 * only when the handler does. The property is not enumerable, which keeps the message serializable.
 */
const LAZY_SIGNAL: PropertyDescriptor & ThisType<{ [SOURCE]: SignalSource }> = {
  configurable: true,
  get() {
    const { signal } = this[SOURCE];
    observedSignals.add(signal);
    return signal;
  },
  set(signal: AbortSignal) {
    this[SOURCE] = { signal };
  },
};

/** Returns the signal of a message. Unlike the property, this does not count as the handler's reading it. */
export function signalOf(message: Delivered<unknown>): AbortSignal {
  return (message as { [SOURCE]?: SignalSource })[SOURCE]?.signal ?? message.signal;
}

export function toMessage({ data, ...fields }: PoppedMessage, attempt: number, source: SignalSource): Delivered<unknown> {
  const message = Object.assign(fields, { value: data, attempt });
  Object.defineProperty(message, SOURCE, { value: source, writable: true });
  return Object.defineProperty(message, 'signal', LAZY_SIGNAL) as Delivered<unknown>;
}
