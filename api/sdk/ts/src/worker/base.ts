import { setMaxListeners } from 'node:events';
import type { Caller } from '../core/caller.js';
import { isLog } from '../core/errors.js';
import { retryDelayMs, sleep } from '../core/retry.js';
import type { Client } from '../gen/client/index.js';
import type { PoppedMessage, QueueDefinition } from '../gen/types.gen.js';
import { enqueuedId } from '../operations/jobs.js';
import { toSettings, type Settings, type WorkerOptions } from './consumer.js';
import type { IdleTasks } from './idle.js';
import { log } from './log.js';
import { ProxyOutage } from './proxy.js';
import type { Share } from './slots.js';

/** What the parts of a worker share: its settings, its stop, and the handling of errors. */
export class WorkerBase {
  /** Aborted when no further handler may start. */
  readonly stopping = new AbortController();
  /** Aborted when the grace period is over. */
  readonly canceled = new AbortController();
  readonly client: Client;
  /** Whether there is neither a timeout nor handler middleware. */
  readonly plain: boolean;
  /** The plain calls of single messages reuse their controllers, because a new signal costs more than the rest of a call. */
  readonly idleControllers: AbortController[] = [];
  readonly options: Settings;
  /** Whether the option backoffMs takes precedence over the queue's back-off, which a test does not wait for. */
  overridesBackoff = false;
  definition?: QueueDefinition;
  /** Whether the handler is that of a task, and its options rolloutMs, retryLimit and retryOn. */
  isTask = false;
  rolloutMs = 0;
  retryLimit?: number | null;
  retryOn?: (error: unknown) => unknown;
  /** The slots of a task whose worker has maxRunning. */
  share?: Share;
  /** Set for a task whose worker has several. */
  idleTasks?: IdleTasks;
  /** Whether a task that has the name of a log waits for its adoption, because its worker has other work. */
  awaitsAdoption = false;
  /** The error that run is going to throw. */
  failure?: { error: unknown };
  private hasReachedServer = false;

  constructor(
    readonly caller: Caller,
    readonly queue: string,
    options: WorkerOptions,
    /** Whether a call may have a whole lease. */
    readonly batches: boolean,
  ) {
    this.options = toSettings(options);
    this.client = caller.transport;
    this.plain = this.options.timeoutMs === Infinity && !caller.middleware.handlerMiddleware?.length;
    setMaxListeners(0, this.stopping.signal, this.canceled.signal);
  }

  /** Stops the worker and makes consume throw error. */
  fail(error: unknown): void {
    this.failure ??= { error };
    this.stopping.abort();
  }

  /** Repeats call until it succeeds, the server rejects it or the signal is aborted. */
  async retry<R>(signal: AbortSignal, call: () => Promise<R>): Promise<R> {
    for (let attempt = 1, outage = new ProxyOutage(); ; attempt++) {
      try {
        const result = await call();
        this.hasReachedServer = true;
        if (attempt > 1) this.log('reconnected', {});
        return result;
      } catch (error) {
        const isFinal = outage.isFinal(error, attempt, this.hasReachedServer) || attempt >= (this.caller.tries ?? Infinity);
        if (signal.aborted || (isFinal && !(this.awaitsAdoption && isLog(error)))) throw error;
        this.report('request failed, retrying', error);
        if (!(await sleep(retryDelayMs(attempt, error), signal))) throw error;
      }
    }
  }

  /** Logs an error, with any further fields, and passes it to onError. */
  report(what: string, error: unknown, m?: PoppedMessage, fields?: object, level: 'warn' | 'error' = 'warn'): void {
    const names = this.isTask ? { job: m && enqueuedId(m) } : { partition: m?.partition, transactionId: m?.transactionId };
    this.write(level, what, { ...names, ...fields }, error);
    new Promise((resolve) => resolve(this.options.onError?.(error, m))).catch((hookError: unknown) => {
      this.log('error hook failed', {}, hookError);
    });
  }

  /** Logs a warning. */
  log(what: string, fields: object, ...error: [unknown?]): void {
    this.write('warn', what, fields, ...error);
  }

  private write(level: 'warn' | 'error', what: string, fields: object, ...error: [unknown?]): void {
    const { logger = console, group } = this.options;
    const names = this.isTask ? { task: this.queue } : { queue: this.queue, group };
    // Loggers treat % in their first argument as a format.
    const context = JSON.stringify({ ...names, ...fields }).replaceAll('%', '\\u0025');
    try {
      log(logger, level, `regent: ${what} ${context}`, ...error);
    } catch (loggerError) {
      this.fail(loggerError);
    }
  }
}
