import { setMaxListeners } from 'node:events';
import { isGeneratorFunction } from 'node:util/types';
import { check, RegentError } from './errors.js';
import type { Client } from './gen/client/index.js';
import { popQueue } from './gen/sdk.gen.js';
import type { PoppedMessage, PopResponse } from './gen/types.gen.js';
import type { Message } from './index.js';
import { Lease, RESPONSE_TIMEOUT_MS } from './lease.js';
import { bounded, forwardAbort, retryDelayMs, sleep, transient } from './retry.js';

/** Processes one message. Its signal is aborted when the grace period after a stop is over. */
export type Handler<T> = (message: Message<T> & { readonly signal: AbortSignal }) => Promise<void> | void;

/** The options of Regent.consume. */
export interface ConsumeOptions {
  /** The consumer group. Without it the consumer runs in queue mode. */
  group?: string;
  /** The maximum number of messages per pop. Default 100. */
  batch?: number;
  /** How long one pop waits for messages. Default 20000. */
  waitMs?: number;
  /** How long a batch stays reserved if the process dies; renewed after every third. Default 60000. */
  leaseMs?: number;
  /** Where a new group starts. Default 'all'. */
  from?: 'all' | 'new';
  /** Stops the loop: running handlers finish and the remaining messages are released. */
  signal?: AbortSignal;
  /** The number of partitions processed at the same time. Default 1. */
  concurrency?: number;
  /**
   * The delay after a message's first failure. Each further delay is four times as long, up to 64
   * times this. The queue's retryBackoffMs, if set, takes precedence. Default 1000.
   */
  backoffMs?: number;
  /** How long running handlers may continue after a stop before message.signal is aborted. Default 20000. */
  graceMs?: number;
  /** Receives the errors that the loop recovers from. Default console. */
  logger?: { warn(text: string, error?: unknown): void };
  /** Also receives those errors, with the message if its handler failed. */
  onError?: (error: unknown, message?: PoppedMessage) => unknown;
}

/** One call of Regent.consume. Each pop leases one partition, so its loops never share one. */
export class Consumer<T> {
  /** Aborted when no further handler may start. */
  readonly stopping = new AbortController();
  /** Aborted when the grace period is over. */
  readonly canceled = new AbortController();
  readonly leaseSeconds: number;

  constructor(
    readonly client: Client,
    private readonly tries: number,
    private readonly queue: string,
    readonly options: ConsumeOptions,
    readonly handle: Handler<T>,
  ) {
    if (typeof handle !== 'function' || isGeneratorFunction(handle)) throw new TypeError('handle must be a plain or async function');
    for (const [name, least] of [['concurrency', 1], ['backoffMs', 0], ['graceMs', 0]] as const) {
      if (!((options[name] ?? least) >= least)) throw new RangeError(`${name} must be at least ${least}`);
    }
    this.leaseSeconds = Math.max(Math.floor((options.leaseMs ?? 60_000) / 1000), 1);
    setMaxListeners(0, this.stopping.signal, this.canceled.signal);
  }

  /** Runs until the stop signal, or until the server rejects a request. */
  async run(): Promise<void> {
    const { signal, graceMs = 20_000, concurrency = 1 } = this.options;
    const links = [forwardAbort(signal, this.stopping), forwardAbort(this.stopping.signal, this.canceled, graceMs)];
    const loops = Array.from({ length: concurrency }, () => this.loop().finally(() => this.stopping.abort()));
    await Promise.allSettled(loops);
    for (const unlink of links) unlink();
    await Promise.all(loops);
  }

  private async loop(): Promise<void> {
    const { signal } = this.stopping;
    while (!signal.aborted) {
      const popped = await this.pop().catch((error: unknown) => {
        if (!signal.aborted) throw error;
      });
      if (!popped) continue;
      if (popped.skipped) {
        const text = `retention deleted ${popped.skipped} unread messages of partition ${JSON.stringify(popped.partition)}`;
        this.report('messages skipped', new Error(text));
      }
      await new Lease(this, popped).process();
    }
  }

  private async pop(): Promise<PopResponse | undefined> {
    const { group, batch = 100, waitMs = 20_000, from = 'all' } = this.options;
    const { client, queue, leaseSeconds } = this;
    const query = { consumerGroup: group, batch, partitions: 1, wait: true, timeout: waitMs, leaseSeconds, subscriptionMode: from };
    const limits = { timeoutMs: waitMs + RESPONSE_TIMEOUT_MS, signal: this.stopping.signal };
    const started = performance.now();
    const popped = await this.retry(limits.signal, async () =>
      check(await bounded(limits, (signal) => popQueue({ client, path: { queue }, query, signal }))),
    );
    if (popped && popped.messages?.length) return popped;
    // A paused server responds immediately.
    await sleep(started + Math.min(waitMs, 1000) - performance.now(), limits.signal);
    return undefined;
  }

  /** Repeats call until it succeeds, the server rejects it or the signal is aborted. */
  async retry<R>(signal: AbortSignal, call: () => Promise<R>): Promise<R> {
    for (let attempt = 1; ; attempt++) {
      try {
        const result = await call();
        if (attempt > 1) this.log('reconnected', {});
        return result;
      } catch (error) {
        const rejected = error instanceof RegentError && !transient(error) && error.status < 500;
        if (rejected || signal.aborted || attempt >= this.tries) throw error;
        this.report('request failed, retrying', error);
        if (!(await sleep(retryDelayMs(attempt, error), signal))) throw error;
      }
    }
  }

  /** Logs an error and passes it to onError. */
  report(what: string, error: unknown, m?: PoppedMessage): void {
    this.log(what, { partition: m?.partition, transactionId: m?.transactionId, attempt: m?.deliveryAttempt }, error);
    new Promise((resolve) => resolve(this.options.onError?.(error, m))).catch((hookError: unknown) => {
      this.log('error hook failed', {}, hookError);
    });
  }

  private log(what: string, fields: object, ...error: [unknown?]): void {
    const { logger = console, group } = this.options;
    // Loggers treat % in their first argument as a format.
    const context = JSON.stringify({ queue: this.queue, group, ...fields }).replaceAll('%', '\\u0025');
    logger.warn(`regent: ${what} ${context}`, ...error);
  }
}
