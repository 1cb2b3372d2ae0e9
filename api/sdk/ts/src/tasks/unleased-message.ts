import { randomUUID } from 'node:crypto';
import type { Delivered } from '../core/types.js';
import { QUEUE_MODE } from '../operations/queue.js';
import { toMessage } from '../worker/calls.js';
import { toTaskMessage, type TaskMessage } from './message.js';
import { withSteps, type StepMessage } from './steps.js';

/**
 * Returns a message for calling a handler directly. It has no lease, so it cannot be acknowledged, and by default it ignores progress and emitted values.
 * Its steps run without retries, and it cannot wait or spawn.
 */
export function message<T>(value: T, given: Partial<Omit<Delivered<T>, 'value'>> | Partial<Omit<TaskMessage<T>, 'value'>> = {}): StepMessage<T> {
  const fields: Partial<Omit<TaskMessage<T>, 'value'>> = given;
  const { attempt = fields.deliveryAttempt ?? 1, signal = new AbortController().signal, reference, setProgress, emit, jobCanceled = false, ...others } = fields;
  const defaults = {
    id: randomUUID(), transactionId: randomUUID(), partition: 'Default', partitionId: randomUUID(), offset: 0,
    consumerGroup: QUEUE_MODE, leaseId: randomUUID(), deliveryAttempt: attempt,
    createdAt: new Date().toISOString().replace('Z', '000Z'), producerSub: null, traceId: null,
  };
  const job = { queue: 'test', setProgress, isCanceled: () => jobCanceled };
  const built = withSteps(toTaskMessage(toMessage({ ...defaults, ...others, data: value }, attempt, { signal }) as Delivered<T>, job));
  if (emit) Object.assign(built, { emit });
  return reference === undefined ? built : Object.defineProperty(built, 'reference', { value: reference });
}
