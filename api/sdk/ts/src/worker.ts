import { setMaxListeners } from 'node:events';
import { Acker } from './ack.js';
import type { Caller } from './caller.js';
import type { Calls } from './calls.js';
import { subscriptionMode, type WorkerOptions } from './consumer.js';
import { LeaseLost, RegentError } from './errors.js';
import { Fetcher } from './fetch.js';
import type { Client } from './gen/client/index.js';
import type { PoppedMessage } from './gen/types.gen.js';
import type { Lease } from './lease.js';
import { Renewer } from './renew.js';
import { forwardAbort, retryDelayMs, sleep, transient } from './retry.js';
import { Runner } from './run.js';
import { Scheduler } from './schedule.js';

/**
 * One call of Regent.consume. A lease passes through its parts in this order: the fetcher pops it, the scheduler gives
 * it a slot, the runner calls its handlers while the renewer extends it, and the acker reports the results. The Go and
 * Python clients have the same parts.
 */
export class Worker {
  /** Aborted when no further handler may start. */
  readonly stopping = new AbortController();
  /** Aborted when the grace period is over. */
  readonly canceled = new AbortController();
  readonly client: Client;
  /** Whether there is neither a timeout nor handler middleware. */
  readonly plain: boolean;
  readonly subscriptionMode: string;
  readonly leaseSeconds: number;
  readonly fetcher = new Fetcher(this);
  readonly scheduler: Scheduler;
  readonly runner = new Runner(this);
  readonly renewer = new Renewer(this);
  readonly acker = new Acker(this);
  /** The error that run is going to throw. */
  failure?: { error: unknown };

  constructor(
    readonly caller: Caller,
    readonly queue: string,
    readonly options: WorkerOptions,
    readonly calls: Calls,
  ) {
    for (const [name, least] of [['concurrency', 1], ['backoffMs', 0], ['graceMs', 0], ['timeoutMs', 0]] as const) {
      if (!((options[name] ?? least) >= least)) throw new RangeError(`${name} must be at least ${least}`);
    }
    if (options.concurrency === Infinity) throw new RangeError('concurrency must be finite');
    this.client = caller.client;
    this.plain = !options.timeoutMs && !caller.middleware.handlerMiddleware?.length;
    this.subscriptionMode = subscriptionMode(options.from);
    this.leaseSeconds = Math.max(Math.floor((options.leaseMs ?? 60_000) / 1000), 1);
    this.scheduler = new Scheduler(this, Math.floor(options.concurrency ?? 1));
    setMaxListeners(0, this.stopping.signal, this.canceled.signal);
  }

  /** Resolves when the worker has stopped and all its leases have ended. */
  async run(): Promise<void> {
    const { signal, graceMs = 20_000 } = this.options;
    const links = [forwardAbort(signal, this.stopping), forwardAbort(this.stopping.signal, this.canceled, graceMs)];
    const finished = new AbortController();
    setMaxListeners(0, finished.signal);
    const others = Promise.all([this.acker.run(finished.signal), this.renewer.run(finished.signal)]);
    await this.fetcher.run();
    await this.scheduler.close();
    finished.abort();
    await others;
    for (const unlink of links) unlink();
    if (this.failure) throw this.failure.error;
  }

  /** Stops the worker and makes consume throw error. */
  fail(error: unknown): void {
    this.failure ??= { error };
    this.stopping.abort();
  }

  /**
   * Abandons a lease that the server no longer accepts.
   *
   * A handler that commits its own ack can end its lease or pass the worker's acks. If the worker does not know of that
   * ack, the partition's next lease shows it. Nothing is lost then, so nothing is reported.
   */
  lose(lease: Lease, reason: string): void {
    const silent = lease.abandoned || lease.superseded || lease.ownAcks === lease.messages.length || lease.ownAcks > lease.completed;
    lease.abandoned = true;
    if (silent) return;
    this.report('lease lost', new LeaseLost(`lease lost on partition ${JSON.stringify(lease.messages[0].partition)}: ${reason}${this.renewer.stall()}`));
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
        if (rejected || signal.aborted || attempt >= (this.caller.tries ?? Infinity)) throw error;
        this.report('request failed, retrying', error);
        if (!(await sleep(retryDelayMs(attempt, error), signal))) throw error;
      }
    }
  }

  /** Logs an error and passes it to onError. */
  report(what: string, error: unknown, m?: PoppedMessage, attempt?: number): void {
    this.log(what, { partition: m?.partition, transactionId: m?.transactionId, attempt }, error);
    new Promise((resolve) => resolve(this.options.onError?.(error, m))).catch((hookError: unknown) => {
      this.log('error hook failed', {}, hookError);
    });
  }

  /** Logs a warning. */
  log(what: string, fields: object, ...error: [unknown?]): void {
    const { logger = console, group } = this.options;
    // Loggers treat % in their first argument as a format.
    const context = JSON.stringify({ queue: this.queue, group, ...fields }).replaceAll('%', '\\u0025');
    try {
      logger.warn(`regent: ${what} ${context}`, ...error);
    } catch (loggerError) {
      this.fail(loggerError);
    }
  }
}
