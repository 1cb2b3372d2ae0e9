/**
 * The TypeScript client of Regent. Everything in ./gen is generated from the
 * OpenAPI document and has every route; this file adds what one writes around it:
 * typed messages, a consume loop that renews its leases, batching, retries, and a
 * stop that gives back what was not worked on.
 */
import { randomBytes } from 'node:crypto';
import { createClient, createConfig, type Client } from './gen/client/index.js';
import { push } from './gen/sdk.gen.js';
import type { PoppedMessage, PushResult } from './gen/types.gen.js';
import { Consumer, type ConsumeOptions, type Handler } from './consumer.js';
import { check, RegentError } from './errors.js';
import { retryDelayMs, sleep, transient } from './retry.js';

export * as api from './gen/sdk.gen.js';
export type * from './gen/types.gen.js';
export { Batcher } from './batcher.js';
export type { ConsumeOptions, Handler } from './consumer.js';
export { check, DeadLetter, LeaseLost, RegentError } from './errors.js';
export { pushInTransaction, type Pushed, type Queryable } from './outbox.js';

export interface RegentOptions {
  /** A JWT or an API key, sent with every call. */
  token?: string;
  /** Limits the attempts at a request that fails with a transient error. By default push makes 8 and consume has no limit. */
  tries?: number;
  fetch?: typeof fetch;
}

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
}

/** A delivered message with its payload. */
export type Message<T> = Omit<PoppedMessage, 'data'> & { value: T };

/** Calls one Regent server. */
export class Regent {
  /** For the generated functions: api.getQueue({ client: regent.client, path: { queue } }). */
  readonly client: Client;
  private readonly tries?: number;

  constructor(url: string, options: RegentOptions = {}) {
    this.tries = options.tries;
    this.client = createClient(
      createConfig({
        baseUrl: url,
        fetch: options.fetch,
        headers: options.token ? { Authorization: `Bearer ${options.token}` } : undefined,
      }),
    );
  }

  /**
   * Stores messages of one queue in order and resolves when they are durable, or
   * buffered durably by the server while its database is away.
   */
  async push<T>(queue: string, ...items: Item<T>[]): Promise<PushResult[]> {
    const body = {
      items: items.map((i) => ({ queue, payload: i.value, partition: i.partition, key: i.key, transactionId: i.id ?? uuidv7() })),
    };
    return this.retry(async () => {
      const results = check(await push({ client: this.client, body })) as PushResult[];
      const failed = results.find((r) => r.status === 'failed');
      if (failed) {
        throw new RegentError(failed.error ?? 'a message failed', 201, '', true, 0);
      }
      return results;
    });
  }

  /**
   * Calls handle for each message of a queue, in order within each partition, until the signal is
   * aborted. Returning acknowledges the message. An error is a failed attempt: the message is
   * redelivered after a back-off, until the queue's retryLimit is reached. Delivery is at least once.
   */
  async consume<T>(queue: string, options: ConsumeOptions, handle: Handler<T>): Promise<void> {
    await new Consumer(this.client, this.tries ?? Infinity, queue, { ...options }, handle).run();
  }

  private async retry<R>(call: () => Promise<R>): Promise<R> {
    for (let attempt = 1; ; attempt++) {
      try {
        return await call();
      } catch (error) {
        if (attempt >= (this.tries ?? 8) || !transient(error)) throw error;
        await sleep(retryDelayMs(attempt, error));
      }
    }
  }
}

/** A time-ordered id, which the server deduplicates cheaply. */
function uuidv7(): string {
  const bytes = randomBytes(16);
  bytes.writeUIntBE(Date.now(), 0, 6);
  bytes[6] = (bytes[6]! & 0x0f) | 0x70;
  bytes[8] = (bytes[8]! & 0x3f) | 0x80;
  const hex = bytes.toString('hex');
  return `${hex.slice(0, 8)}-${hex.slice(8, 12)}-${hex.slice(12, 16)}-${hex.slice(16, 20)}-${hex.slice(20)}`;
}
