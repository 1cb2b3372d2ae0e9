import type { Delivered } from '../core/types.js';
import { enqueuedId, reference } from '../operations/jobs.js';

/** The message that the handler of a task receives. Its transactionId is the id that the job was enqueued with, even after a redrive. */
export type TaskMessage<T> = Delivered<T> & {
  /** That of the job, for Task.job. */
  readonly reference: string;
  /**
   * Whether the worker has learned that the job is canceled. If the task or an ancestor's has onCancel, a cancellation does not abort
   * the signal, so test this to give up early. Throw an error then, because a job whose handler returns is completed.
   */
  readonly jobCanceled: boolean;
  /**
   * Stores up to 64 KiB of JSON as the progress in the job's status. It can be called in a tight loop: a few values a
   * second are sent, and always the last. It never throws; if a value cannot be stored, the worker logs a warning.
   */
  readonly setProgress: (progress: unknown) => Promise<void>;
  /**
   * Adds up to 1 MiB of JSON to the values of the job; see TaskJob.emitted. With the option steps, it must be called inside a step, and
   * anywhere else it makes the job a dead letter. It throws for an invalid value, and after its step or handler has returned.
   *
   * It does not wait. The values are sent within 50 ms, and are stored before their step is recorded or their job ends. If that is not
   * possible, the attempt fails. When the step or job runs again, its earlier values are retracted. Beyond 16 MiB for a job, they are dropped.
   */
  readonly emit: (value: unknown) => void;
};

/** What a message needs of the worker that has its job. */
export interface RunningJob {
  queue: string;
  setProgress?: TaskMessage<unknown>['setProgress'];
  isCanceled?: () => boolean;
}

const JOB = Symbol('job');

const ignore = async () => {};

/** All messages have the same getters, because V8 otherwise turns each of them into a slow dictionary. */
const LAZY_REFERENCE: PropertyDescriptor & ThisType<Delivered<unknown> & { [JOB]: RunningJob }> = {
  configurable: true,
  get() {
    return reference(this[JOB].queue, this.partition, this.transactionId, this.offset ?? '');
  },
};

const JOB_CANCELED: PropertyDescriptor & ThisType<{ [JOB]: RunningJob }> = {
  configurable: true,
  get() {
    return this[JOB].isCanceled?.() ?? false;
  },
};

/** Adds the members for a task to a message. Like the signal they are not enumerable, which keeps the message serializable. */
export function toTaskMessage<T>(message: Delivered<T>, job: RunningJob): TaskMessage<T> {
  Object.defineProperty(message, JOB, { configurable: true, value: job });
  Object.defineProperty(message, 'jobCanceled', JOB_CANCELED);
  Object.defineProperty(message, 'reference', LAZY_REFERENCE);
  const id = enqueuedId(message);
  if (id !== message.transactionId) {
    Object.defineProperty(message, 'reference', { configurable: true, value: (message as TaskMessage<T>).reference });
    Object.assign(message, { transactionId: id });
  }
  return Object.defineProperty(message, 'setProgress', { configurable: true, value: job.setProgress ?? ignore }) as TaskMessage<T>;
}
