import type { Caller } from './core/caller.js';
import { RolledBack } from './core/errors.js';
import { throughMiddleware } from './core/headers.js';
import { pushItems } from './core/items.js';
import { checkNumbers } from './core/numbers.js';
import type { Item, Message } from './core/types.js';
import { transaction } from './gen/sdk.gen.js';
import type { KvOperation, TimerOperation, TransactionOperation, TransactionResult } from './gen/types.gen.js';
import { withExpiry, type DeleteOptions, type IncrementOptions, type PutOptions } from './operations/kv.js';
import { scheduleOperation, type TimerOptions } from './operations/timers.js';
import { requestReservation } from './operations/output.js';
import { flushProgress, noteOwnAck, requireOwnAckAllowed, storedId } from './worker/own-ack.js';

/** The message of each ack operation, whose offset is not part of the request. */
const acknowledged = new WeakMap<TransactionOperation, Message<unknown>>();

/**
 * Collects operations for Regent.commit. The arguments are those of the separate calls. A key-value
 * write whose condition does not hold rolls the transaction back.
 */
export class Transaction {
  /** The request that Regent.commit sends. */
  readonly body = { operations: [] as TransactionOperation[], kv: [] as KvOperation[], timers: [] as TimerOperation[] };

  /** Pushes messages. An id that is already stored rolls the transaction back. */
  push<T>(queue: string, ...items: Item<T>[]): this {
    this.body.operations.push({ type: 'push', items: pushItems(queue, items) });
    return this;
  }

  /** Completes a delivered message. A lost lease rolls the transaction back. */
  ack(message: Message<unknown>): this {
    const { partitionId, consumerGroup, leaseId } = message;
    const operation: TransactionOperation = { type: 'ack', transactionId: storedId(message), partitionId, consumerGroup, leaseId };
    acknowledged.set(operation, message);
    this.body.operations.push(operation);
    return this;
  }

  /** Stores a value. */
  put(namespace: string, key: string, value: unknown, options: PutOptions = {}): this {
    this.body.kv.push(withExpiry({ ...options, op: 'put', ns: namespace, key, value, required: true }));
    return this;
  }

  /** Deletes a key. Without expect, it need not exist. */
  delete(namespace: string, key: string, { expect }: DeleteOptions = {}): this {
    checkNumbers({ expect });
    this.body.kv.push({ op: 'delete', ns: namespace, key, expect, required: expect !== undefined });
    return this;
  }

  /** Adds to a number. */
  increment(namespace: string, key: string, delta = 1, options: IncrementOptions = {}): this {
    this.body.kv.push(withExpiry({ ...options, op: 'incr', ns: namespace, key, delta, required: true }));
    return this;
  }

  /** Schedules or replaces a timer. */
  schedule(queue: string, key: string, value: unknown, options: TimerOptions): this {
    this.body.timers.push(scheduleOperation(queue, key, value, options));
    return this;
  }

  /** Cancels a timer, which need not exist. */
  cancel(queue: string, key: string): this {
    this.body.timers.push({ op: 'cancel', queue, timerKey: key });
    return this;
  }
}

/** Commits a transaction, which is not changed. */
export function commit(caller: Caller, { body }: Transaction): Promise<TransactionResult[]> {
  const operations = body.operations.map((op) => ({ ...op, items: op.items?.map((item) => ({ ...item })) }));
  const timers = body.timers.map((timer) => ({ ...timer }));
  const messages = body.operations.flatMap((op) => acknowledged.get(op) ?? []);
  messages.forEach(requireOwnAckAllowed);
  const pushes = operations.flatMap((op) => (op.type === 'push' ? (op.items ?? [op]) : []));
  return throughMiddleware(caller, [...pushes, ...timers.filter((timer) => timer.op !== 'cancel')], async () => {
    for (const message of messages) {
      await flushProgress(message);
      await requestReservation(caller, message);
      noteOwnAck(message);
    }
    const response = await caller.write((client) => transaction({ client, body: { ...body, operations, timers } }));
    if (!response.success) throw new RolledBack(response.error, response.reason);
    return response.results;
  });
}
