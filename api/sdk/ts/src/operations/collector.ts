import { transient } from '../core/retry.js';

/** The length at which a shared request is sent. It stays below the 1 MiB that many proxies allow, even if each character has three bytes. */
export const SHARED_LENGTH = 192 << 10;
/** A longer message gains nothing from sharing. */
export const MAX_SHARED_LENGTH = 64 << 10;

/** One caller's message. */
export interface Collected<M, R> {
  item: M;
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
  /** A batch with this many messages waits for no more. */
  expected?: () => number;
}

/**
 * Gathers the messages of concurrent callers into batches, for a Batcher, shared pushes and calls to journals. A batch is
 * sent when it is full, when it has waited for lingerMs, or when a request ends and leaves room for it.
 */
export class Collector<M, R> {
  /** Called when nothing is waiting or in flight any more. */
  private readonly onIdle: (() => void)[] = [];
  private readonly waiting: Collected<M, R>[] = [];
  private waitingLength = 0;
  private inFlight = 0;
  private timer?: NodeJS.Timeout;

  /** send settles each message, and does not throw. */
  constructor(
    private readonly limits: Limits,
    private readonly lengthOf: (item: M) => number,
    private readonly send: (batch: Collected<M, R>[]) => Promise<void>,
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
  push(item: M): Promise<R> {
    const { length, lingerMs, expected } = this.limits;
    const size = Math.min(this.limits.size, expected?.() ?? Infinity);
    return new Promise((resolve, reject) => {
      this.waitingLength += this.lengthOf(item);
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
      do length += this.lengthOf(waiting[count++].item);
      while (count < waiting.length && count + 1 <= limits.size && length < limits.length);
      this.waitingLength -= length;
      const batch = waiting.splice(0, count);
      void this.run(() => this.send(batch));
    }
  }
}

/** Reports whether each message of a batch gets the error of its request. Otherwise any of them can be the cause, so each is sent alone. */
export function isSharedError(error: unknown, batch: unknown[]): boolean {
  return transient(error) || batch.length === 1;
}
