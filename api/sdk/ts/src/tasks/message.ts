import type { Delivered } from '../core/types.js';
import { enqueuedId, reference } from '../operations/jobs.js';

/** The message that the handler of a task receives. Its transactionId is the id that the job was enqueued with, even after a redrive. */
export type TaskMessage<T> = Delivered<T> & {
  /** That of the job, for Task.job. */
  readonly reference: string;
  /**
   * Stores up to 64 KiB of JSON as the progress in the job's status. It can be called in a tight loop: a few values a
   * second are sent, and always the last. It never throws; if a value cannot be stored, the worker logs a warning.
   */
  readonly setProgress: (progress: unknown) => Promise<void>;
};

const QUEUE = Symbol('queue');

/** All messages have the same getter, because V8 otherwise turns each of them into a slow dictionary. */
const LAZY_REFERENCE: PropertyDescriptor & ThisType<Delivered<unknown> & { [QUEUE]: string }> = {
  configurable: true,
  get() {
    return reference(this[QUEUE], this.partition, this.transactionId, this.offset ?? '');
  },
};

/** Adds the members for a task to a message. Like the signal they are not enumerable, which keeps the message serializable. */
export function toTaskMessage<T>(message: Delivered<T>, queue: string, setProgress: TaskMessage<T>['setProgress']): TaskMessage<T> {
  Object.defineProperty(message, QUEUE, { configurable: true, value: queue });
  Object.defineProperty(message, 'reference', LAZY_REFERENCE);
  const id = enqueuedId(message);
  if (id !== message.transactionId) {
    Object.defineProperty(message, 'reference', { configurable: true, value: (message as TaskMessage<T>).reference });
    Object.assign(message, { transactionId: id });
  }
  return Object.defineProperty(message, 'setProgress', { configurable: true, value: setProgress }) as TaskMessage<T>;
}
