import type { EncodedItem } from './push.js';

/** One caller's message. */
export interface Collected<R> {
  item: EncodedItem;
  resolve: (result: R) => void;
  reject: (error: unknown) => void;
}

/** When a collector sends a batch. */
export interface Limits {
  /** While fewer requests are in flight, nothing waits. */
  atOnce: number;
  /** While this many are, everything does. */
  most: number;
  size: number;
  length: number;
  lingerMs: number;
}

/**
 * Gathers the messages of concurrent callers into batches, for a Batcher and for shared pushes. A batch is sent when it
 * is full, when it has waited for lingerMs, or when a request ends and leaves room for it.
 */
export class Collector<R> {
  /** Called when nothing is waiting or in flight any more. */
  private readonly onIdle: (() => void)[] = [];
  private readonly waiting: Collected<R>[] = [];
  private waitingLength = 0;
  private inFlight = 0;
  private timer?: NodeJS.Timeout;

  /** send settles each message, and does not throw. */
  constructor(
    private readonly limits: Limits,
    private readonly send: (batch: Collected<R>[]) => Promise<void>,
  ) {}

  /** Whether a request can start at once. The caller then makes it through run. */
  get hasRoom(): boolean {
    return this.inFlight < this.limits.atOnce;
  }

  /** Counts a request while it is in flight. */
  async run<T>(request: () => Promise<T>): Promise<T> {
    this.inFlight++;
    try {
      return await request();
    } finally {
      this.inFlight--;
      if (this.hasRoom || this.inFlight === 0) this.flush();
      if (this.inFlight === 0) for (const resolve of this.onIdle.splice(0)) resolve();
    }
  }

  /** Adds a message to the next batch. */
  push(item: EncodedItem): Promise<R> {
    const { size, length, lingerMs } = this.limits;
    return new Promise((resolve, reject) => {
      this.waitingLength += itemLength(item);
      if (this.waiting.push({ item, resolve, reject }) >= size || this.waitingLength >= length) this.flush();
      else this.timer ??= setTimeout(() => this.flush(), lingerMs);
    });
  }

  /** Resolves when nothing is in flight. Call flush first to include the waiting messages. */
  async idle(): Promise<void> {
    if (this.inFlight > 0) await new Promise<void>((resolve) => this.onIdle.push(resolve));
  }

  /** Sends the waiting messages as soon as the limit most allows. */
  flush(): void {
    const { waiting, limits } = this;
    clearTimeout(this.timer);
    this.timer = undefined;
    while (waiting.length > 0 && this.inFlight < limits.most) {
      let count = 0;
      let length = 0;
      do length += itemLength(waiting[count++].item);
      while (count < waiting.length && count + 1 <= limits.size && length < limits.length);
      this.waitingLength -= length;
      const batch = waiting.splice(0, count);
      void this.run(() => this.send(batch));
    }
  }
}

/** Returns the length of an item's payload and headers. */
export function itemLength({ payload, headers }: EncodedItem): number {
  let { length } = payload;
  for (const name in headers) length += name.length + headers[name].length;
  return length;
}
