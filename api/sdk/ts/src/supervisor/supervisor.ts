import { once, setMaxListeners } from 'node:events';
import type { Caller } from '../core/caller.js';
import { check } from '../core/errors.js';
import { toNumber } from '../core/numbers.js';
import { bounded, forwardAbort, RESPONSE_TIMEOUT_MS, retryDelayMs, sleep } from '../core/retry.js';
import type { Duration } from '../core/time.js';
import { settlesWithin } from '../core/waiting.js';
import { setSchedule } from '../gen/sdk.gen.js';
import type { ScheduleRequest } from '../gen/types.gen.js';
import { QUEUE_MODE } from '../operations/queue.js';
import { HandlersAbandoned } from '../worker/abandon.js';
import type { Calls } from '../worker/calls.js';
import type { ConsumeOptions, WorkerOptions } from '../worker/consumer.js';
import { IdleTasks } from '../worker/idle.js';
import { log } from '../worker/log.js';
import { ProxyOutage } from '../worker/proxy.js';
import { followPriorities } from '../worker/priorities.js';
import { Slots } from '../worker/slots.js';
import { withoutHookSuffix } from '../worker/task-failure.js';
import { Worker as Loop } from '../worker/worker.js';
import { report, showAlive } from './report.js';
import { exitSoon, watchSignals } from './signals.js';

/** How long canceled handlers have to end, so that their messages are released, after a second signal. */
const FORCED_STOP_MS = 2000;
/** How long the first report waits for the last definition. */
const FIRST_REPORT_MS = 5000;

/** The options of Worker.run. */
export interface RunOptions {
  /** Stops the worker, as the first SIGINT or SIGTERM does. */
  signal?: AbortSignal;
  /** Leaves SIGINT, SIGTERM and the end of the process to the application. */
  noSignals?: boolean;
  /**
   * Calls the listeners that the application already has for SIGINT and SIGTERM only when the worker has stopped. Set it
   * if they end the process, as those of Next.js do, or close something that the handlers need.
   */
  holdSignals?: boolean;
  /**
   * Limits the jobs that all tasks together run at once. A free slot goes to the highest priority, equal ones take turns,
   * and a handler gives up its slot while it is in TaskJob.wait. By default there is no limit.
   */
  maxRunning?: number;
  /** Also the logger of each handler without one. Default console. */
  logger?: ConsumeOptions['logger'];
  /** How long running handlers may continue after a stop, for each task or handler without its own graceMs. Default 20000. */
  graceMs?: Duration;
  /** Receives the logged errors of each task or handler without its own onError. */
  onError?: ConsumeOptions['onError'];
}

/** Thrown by Worker.run after a second signal. If an error had already stopped the worker, that is the cause. */
export class StopForced extends Error {
  override name = 'StopForced';
}

/** A handler with its options. */
export interface Registration {
  queue: string;
  options: WorkerOptions;
  calls: Calls;
}

/** A schedule of a queue. */
export interface Declaration {
  path: { queue: string; name: string };
  body: ScheduleRequest;
}

/** Names a handler in an error. */
export function describe({ queue, options: { group } }: Registration): string {
  return `${group && group !== QUEUE_MODE ? `group ${JSON.stringify(group)} of ` : ''}queue ${JSON.stringify(queue)}`;
}

/** One call of Worker.run. It runs the loop of consume for each handler, and stops them together. */
export class Supervisor {
  /** Aborted when all loops must stop. */
  private readonly stopping = new AbortController();
  /** Aborted when they must also cancel their handlers. */
  private readonly forced = new AbortController();
  private readonly errors: unknown[] = [];
  /** Aborted when all loops have ended, or nothing waits for them any more. */
  private readonly ended = new AbortController();
  /** The loops of the tasks that have sent their definition. */
  private readonly defined = new Map<Registration, Loop>();
  private reports?: Promise<void>;
  private hasReachedServer = false;
  private readonly slots?: Slots;
  private readonly idleTasks?: IdleTasks;

  constructor(
    private readonly caller: Caller,
    private readonly consumers: readonly Registration[],
    private readonly schedules: readonly Declaration[],
    private readonly options: RunOptions,
  ) {
    setMaxListeners(0, this.stopping.signal, this.forced.signal);
    const limit = toNumber('maxRunning', options.maxRunning ?? Infinity, { least: 1 });
    if (Number.isInteger(limit)) this.slots = new Slots(limit);
    else if (limit !== Infinity) throw new RangeError(`maxRunning must be a whole number, not ${limit}`);
    if (consumers.filter(({ calls }) => calls.task).length > 1) this.idleTasks = new IdleTasks(caller.transport, this.stopping.signal);
  }

  async run(): Promise<void> {
    const { stopping, forced, errors, options, warn } = this;
    const { noSignals, holdSignals } = options;
    if (noSignals && holdSignals) throw new TypeError('holdSignals cannot be combined with noSignals');
    const unlink = forwardAbort(options.signal, stopping);
    const endsServer = this.consumers.some(({ calls }) => calls.task);
    const restore = noSignals ? undefined : watchSignals({ warn, holdSignals, endsServer, stop: () => stopping.abort(), force: () => forced.abort() });
    const unwatch = this.slots?.watch(warn, () => stopping.abort());
    try {
      void showAlive(warn, this.ended.signal);
      if (this.slots) void followPriorities(this.caller.transport, this.slots, stopping.signal);
      const ended = this.runAll();
      await Promise.race([ended, once(forced.signal, 'abort').then(() => settlesWithin(ended, FORCED_STOP_MS))]);
    } finally {
      this.ended.abort();
      restore?.();
      unwatch?.();
      unlink();
    }
    if (forced.signal.aborted) throw new StopForced('a second signal has forced the worker to stop', causedBy(errors));
    const abandoned = errors.filter((error) => error instanceof HandlersAbandoned);
    if (abandoned.length > 0) {
      if (!noSignals) exitSoon(warn);
      const others = errors.map((error) => (error instanceof HandlersAbandoned ? error.cause : error));
      throw new HandlersAbandoned(abandoned.flatMap((error) => error.messages), causedBy(others));
    }
    if (errors.length > 0) throw errors[0];
  }

  /**
   * Sets the schedules before it starts the consumers, so that an invalid one ends the worker before any handler has run.
   * If they must be retried, the consumers do not wait: timers can be switched off while pops work.
   */
  private async runAll(): Promise<void> {
    const { signal } = this.stopping;
    let loops: Promise<void>[] | undefined;
    const consumeAll = () => {
      this.slots?.expect(this.consumers.flatMap(({ queue, calls }) => (calls.task ? [{ queue, priority: calls.task.jobs?.priority }] : [])));
      return this.consumers.map((r) => this.consume(r).catch((error) => this.fail(describe(r), error)));
    };
    const start = () => (loops ??= signal.aborted ? [] : consumeAll());
    for (const schedule of this.schedules) {
      const what = `schedule ${JSON.stringify(schedule.path.name)} of queue ${JSON.stringify(schedule.path.queue)}`;
      await this.setSchedule(what, schedule, start).catch((error) => signal.aborted || this.fail(what, error));
    }
    await Promise.all(start());
    this.ended.abort();
    await this.reports;
  }

  /** Starts the reports when the last task has its definition. One that waits for a lock delays them only by FIRST_REPORT_MS. */
  private onDefined(registration: Registration, loop: Loop): void {
    if (!registration.calls.task) return;
    const { size } = this.defined.set(registration, loop);
    if (size === this.consumers.filter(({ calls }) => calls.task).length) this.startReports();
    else if (size === 1) void sleep(FIRST_REPORT_MS, this.stopping.signal).then(() => this.startReports());
  }

  private startReports(): void {
    const { defined } = this;
    if (this.reports || this.stopping.signal.aborted) return;
    const tasks = () => [...defined].flatMap(([{ queue, calls }, { running, waitsFor }]) => (calls.task ? [{ queue, definition: calls.task, running, waitsFor }] : []));
    const schedules = this.schedules.map(({ path }) => path);
    this.reports = report(this.caller, () => ({ tasks: tasks(), schedules }), this.warn, this.ended.signal);
  }

  /** Retries as consume does, and calls onRetry before each delay. */
  private async setSchedule(what: string, { path, body }: Declaration, onRetry: () => unknown): Promise<void> {
    const { caller, stopping } = this;
    for (let attempt = 1, outage = new ProxyOutage(); !stopping.signal.aborted; attempt++) {
      try {
        const send = (signal: AbortSignal) => caller.guarded(path, signal, () => setSchedule({ client: caller.transport, path, body, signal }));
        const schedule = check(await bounded({ timeoutMs: RESPONSE_TIMEOUT_MS, signal: stopping.signal }, send));
        this.hasReachedServer = true;
        return schedule?.warnings?.forEach((warning) => this.warn(`schedule has a warning (${what})`, warning));
      } catch (error) {
        if (outage.isFinal(error, attempt, this.hasReachedServer) || stopping.signal.aborted || attempt >= (caller.tries ?? Infinity)) throw error;
        this.warn(`request failed, retrying (${what})`, error);
        onRetry();
        await sleep(retryDelayMs(attempt, error), stopping.signal);
      }
    }
  }

  private async consume(registration: Registration): Promise<void> {
    const { queue, options, calls } = registration;
    const logger = options.logger ?? this.options.logger;
    const graceMs = options.graceMs ?? this.options.graceMs;
    const onError = options.onError ?? this.options.onError;
    const loop = new Loop(this.caller, queue, { ...options, logger, graceMs, onError, signal: this.stopping.signal }, calls);
    loop.awaitsAdoption = this.consumers.some((other) => withoutHookSuffix(other.queue) !== withoutHookSuffix(queue));
    if (this.slots && calls.task) loop.join(this.slots);
    if (calls.task) (loop.idleTasks = this.idleTasks)?.join(loop);
    // A loop that has failed waits for its handlers before it throws. The others stop meanwhile.
    forwardAbort(loop.stopping.signal, this.stopping);
    forwardAbort(this.forced.signal, loop.canceled);
    await loop.run(() => this.onDefined(registration, loop));
  }

  /** Logs the error at once, because another queue's handler can delay the end of run. */
  private fail(what: string, error: unknown): void {
    this.errors.push(error);
    this.stopping.abort();
    this.warn(`worker failed (${what})`, error);
  }

  private readonly warn = (text: string, ...detail: [unknown?]): void => {
    try {
      // Loggers treat % in their first argument as a format.
      log(this.options.logger ?? console, 'warn', `regent: ${text.replaceAll('%', '\\u0025')}`, ...detail);
    } catch (loggerError) {
      this.errors.push(loggerError);
      this.stopping.abort();
    }
  };
}

/** Returns the options of an Error whose cause is the first of errors, if there is one. */
function causedBy(errors: unknown[]): ErrorOptions | undefined {
  const cause = errors.find((error) => error !== undefined);
  return cause === undefined ? undefined : { cause };
}
