import type { Regent } from './client.js';
import type { Caller } from './core/caller.js';
import { throughMiddleware } from './core/headers.js';
import { checkNumbers } from './core/numbers.js';
import { hasStatus } from './core/retry.js';
import { toMs, type Duration } from './core/time.js';
import type { Item } from './core/types.js';
import { Collector, type Collected } from './operations/collector.js';
import { encodeItems, itemLength, ItemsFailed, pushEncoded, type EncodedItem } from './operations/push.js';

/** The length of messages that ends a batch. It is far below the server's limit for a request. */
const MAX_BATCH_LENGTH = 4 << 20;

/** Combines messages into fewer requests. It sends one request at a time, so they are stored in call order. */
export class Batcher<T> {
  private readonly caller: Caller;
  private readonly collector: Collector<EncodedItem, void>;
  /** Resolves when the latest message is waiting or has been refused. Each message takes its place after the previous one. */
  private admitted: Promise<unknown> = Promise.resolve();

  /** A batch is sent when it has size messages, lingerMs after its first, or when the previous one is done. */
  constructor(
    regent: Regent,
    private readonly queue: string,
    size = 500,
    lingerMs: Duration = 5,
  ) {
    lingerMs = toMs('lingerMs', lingerMs);
    checkNumbers({ size }, { unlimited: true });
    checkNumbers({ lingerMs });
    this.caller = regent['caller']; // private, so that applications do not see it
    this.collector = new Collector({ atOnce: 0, most: 1, size, length: MAX_BATCH_LENGTH, lingerMs }, itemLength, (batch) => this.send(batch));
  }

  /** Resolves when the message is durable. An invalid message does not affect the others. */
  async push(item: Item<T>): Promise<void> {
    const [encoded] = encodeItems(this.queue, [item]);
    const previous = this.admitted;
    let admit!: () => void;
    this.admitted = new Promise<void>((resolve) => (admit = resolve));
    try {
      await throughMiddleware(this.caller, [encoded], async () => {
        await previous;
        admit();
        await this.collector.push(encoded);
      });
    } finally {
      void previous.then(admit);
    }
  }

  /** Sends the remaining messages and waits for them. */
  async close(): Promise<void> {
    await this.admitted;
    this.collector.flush();
    await this.collector.idle();
  }

  /** Halves a request that is rejected for its content until the messages that cause this are found. */
  private async send(batch: Collected<EncodedItem, void>[]): Promise<void> {
    try {
      await pushEncoded(this.caller, batch.map((entry) => entry.item));
      for (const entry of batch) entry.resolve();
    } catch (error) {
      if (batch.length > 1 && hasStatus(error, 400, 413)) {
        await this.send(batch.slice(0, batch.length >> 1));
        return this.send(batch.slice(batch.length >> 1));
      }
      for (const [i, entry] of batch.entries()) {
        const result = error instanceof ItemsFailed && error.results[i];
        if (!result) entry.reject(error);
        else if (result.status === 'failed') entry.reject(new ItemsFailed(result, [result]));
        else entry.resolve();
      }
    }
  }
}
