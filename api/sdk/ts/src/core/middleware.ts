import type { Message, MessageHeaders } from './types.js';

/** A message that is about to be sent. Middleware can change its headers. */
export interface Outgoing {
  readonly queue: string;
  readonly partition?: string;
  readonly id?: string;
  headers: MessageHeaders;
}

/**
 * Surrounds each call that sends messages: a push, a batcher's push, a timer, the commit of a transaction or a
 * stream cycle, and a push or timer in a database transaction. It must call next or throw. next includes the
 * retries. The call succeeds only if next has, even if the middleware does not wait for next or catches its error.
 */
export type PushMiddleware = (messages: readonly Outgoing[], next: () => Promise<void>) => Promise<void>;

/** Describes one call of a handler. It has one message, except for a batch handler or a stream cycle. */
export interface Delivery {
  readonly queue: string;
  readonly group?: string;
  readonly messages: readonly Message<unknown>[];
  readonly attempt: number;
}

/**
 * Surrounds each call of a handler. If it waits for next, its outcome takes the place of the handler's. If it does not,
 * the worker waits, and the handler's failure counts. Returning without a call of next acknowledges the messages.
 */
export type HandlerMiddleware = (delivery: Delivery, next: () => Promise<void>) => Promise<void>;

/** The middleware of a client. The first of each kind is outermost. */
export interface MiddlewareOptions {
  pushMiddleware?: readonly PushMiddleware[];
  handlerMiddleware?: readonly HandlerMiddleware[];
}
