import { randomUUID } from 'node:crypto';
import { toMessage } from '../calls.js';
import { QUEUE_MODE } from '../queue.js';
import type { Delivered } from '../types.js';

/** Returns a message for calling a handler directly. It has no lease, so it cannot be acknowledged. */
export function message<T>(value: T, fields: Partial<Omit<Delivered<T>, 'value'>> = {}): Delivered<T> {
  const { attempt = fields.deliveryAttempt ?? 1, signal = new AbortController().signal, ...others } = fields;
  const defaults = {
    id: randomUUID(), transactionId: randomUUID(), partition: 'Default', partitionId: randomUUID(), offset: 0,
    consumerGroup: QUEUE_MODE, leaseId: randomUUID(), deliveryAttempt: attempt,
    createdAt: new Date().toISOString().replace('Z', '000Z'), producerSub: null, traceId: null,
  };
  return toMessage({ ...defaults, ...others, data: value }, attempt, { signal }) as Delivered<T>;
}
