import type { PoppedMessage } from '../gen/types.gen.js';

/** Text that travels with a message and is never encrypted. */
export type MessageHeaders = Record<string, string>;

/** Decides which messages of an unordered queue start first. It cannot be combined with a partition. */
export type Priority = 'high' | 'normal' | 'low';

/** force is cancel with that option. */
export type JobAction = 'status' | 'cancel' | 'force' | 'retry';

/** One message to be pushed. */
export interface Item<T> {
  /** The payload; it is encoded as JSON. */
  value: T;
  /** Where order is kept; Default without one. */
  partition?: string;
  /** The deduplication key. Drawn without one, so that a repeated push stores nothing twice. */
  id?: string;
  /** What the message is about, for queues that keep the latest of each key. */
  key?: string;
  /** Text that travels with the message. */
  headers?: MessageHeaders;
  /** Needs an unordered queue. */
  priority?: Priority;
}

/** A delivered message with its payload. */
export type Message<T> = Omit<PoppedMessage, 'data'> & {
  value: T;
  /** The headers that stand for parts of a Kafka record, such as regent-timestamp. They are not in headers, so that they are not passed on. */
  readonly recordHeaders?: Record<string, string>;
  /**
   * A number: 1 in the first call of a handler, and one more with each retry. It is optional so that a program can build
   * a Message without it, and of type any so that a handler can still compute with it. Delivered has the exact type.
   */
  readonly attempt?: any; // eslint-disable-line @typescript-eslint/no-explicit-any
  /** Aborted when the handler must end. The messages of a stream have none. */
  readonly signal?: AbortSignal;
};

/** A message as a handler receives it. */
export type Delivered<T> = Omit<Message<T>, 'attempt' | 'signal'> & { readonly attempt: number; readonly signal: AbortSignal };
