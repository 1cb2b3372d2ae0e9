import type { Item, Regent } from './index.js';

/** Combines messages into fewer requests. It sends one request at a time, so they are stored in call order. */
export class Batcher<T> {
  private readonly waiting: { item: Item<T>; resolve: () => void; reject: (error: unknown) => void }[] = [];
  private timer?: NodeJS.Timeout;
  private sending?: Promise<void>;

  /** A batch is sent when it has size messages, lingerMs after its first, or when the previous one is done. */
  constructor(
    private readonly regent: Regent,
    private readonly queue: string,
    private readonly size = 500,
    private readonly lingerMs = 5,
  ) {}

  /** Resolves when the message is durable, and rejects if its batch fails. */
  push(item: Item<T>): Promise<void> {
    return new Promise((resolve, reject) => {
      if (this.waiting.push({ item, resolve, reject }) >= this.size) this.flush();
      else this.timer ??= setTimeout(() => this.flush(), this.lingerMs);
    });
  }

  /** Sends the remaining messages and waits for them. */
  async close(): Promise<void> {
    this.flush();
    await this.sending;
  }

  private flush(): void {
    clearTimeout(this.timer);
    this.timer = undefined;
    if (this.waiting.length > 0) this.sending ??= this.drain();
  }

  private async drain(): Promise<void> {
    while (this.waiting.length > 0) {
      const batch = this.waiting.splice(0, this.size >= 1 ? this.size : 1);
      await this.regent.push(this.queue, ...batch.map((entry) => entry.item)).then(
        () => batch.forEach((entry) => entry.resolve()),
        (error: unknown) => batch.forEach((entry) => entry.reject(error)),
      );
    }
    this.sending = undefined;
  }
}
