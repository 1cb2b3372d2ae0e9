import type { Caller } from './core/caller.js';
import { toText } from './core/encoding.js';
import type { SchemaOptions } from './core/schema.js';
import { scheduleRequest, type SetScheduleOptions } from './operations/periodic.js';
import { describe, Supervisor, type Declaration, type Registration, type RunOptions } from './supervisor/supervisor.js';
import { registrationOf, type AnyTask } from './tasks/task.js';
import { batchCalls, singleCalls, type Calls } from './worker/calls.js';
import { toSettings, type BatchHandler, type ConsumeHandler, type WorkerOptions } from './worker/consumer.js';

/** The options of Regent.consume. The signal is an option of Worker.run. */
export type HandleOptions<T> = Omit<WorkerOptions, 'signal'> & SchemaOptions<T>;

/** Runs the handlers of several queues in one call, and declares their schedules; see Regent.worker. */
export class Worker {
  private readonly consumers: Registration[] = [];
  private readonly schedules: Declaration[] = [];
  private running = false;

  constructor(private readonly caller: Caller) {}

  /** Registers the handler of a queue and group. The arguments are those of Regent.consume. */
  handle<T>(queue: string, options: HandleOptions<T>, handle: ConsumeHandler<T>): this {
    return this.register(queue, options, singleCalls(handle, options));
  }

  /** Is handle with the arguments of Regent.consumeBatch. */
  handleBatch<T>(queue: string, options: HandleOptions<T>, handle: BatchHandler<T>): this {
    return this.register(queue, options, batchCalls(handle, options));
  }

  /** Registers a task, which can be one of another client. */
  add(task: AnyTask): this {
    const { queue, options, calls, hooks } = registrationOf(task);
    this.register(queue, options, calls);
    for (const hook of Object.values(hooks)) this.add(hook);
    return this;
  }

  /**
   * Registers a schedule, which run sets as Schedules.set does. The server fires it, once for each time, however many
   * workers are running. It stays until it is deleted, even if no worker registers it any more.
   */
  schedule(queue: string, name: string, cron: string, value: unknown, options: SetScheduleOptions = {}): this {
    this.requireIdle();
    const path = { queue: toText('queue', queue), name: toText('name', name) };
    if (this.schedules.some((other) => other.path.queue === path.queue && other.path.name === path.name)) {
      throw new Error(`queue ${JSON.stringify(queue)} already has a schedule ${JSON.stringify(name)}`);
    }
    this.schedules.push({ path, body: scheduleRequest(cron, value, options) });
    return this;
  }

  /**
   * Sets the schedules and consumes all queues until the signal is aborted or the process receives SIGINT or SIGTERM. It
   * then stops as consume does. An error that ends one consumer also stops the others, and is thrown.
   *
   * A second signal cancels the handlers, and run throws StopForced within two seconds. Unless noSignals is set, the
   * process exits with status 1 if it is still running five seconds after a second signal or HandlersAbandoned. A worker
   * with tasks also ends a process that still listens on a port five seconds after the stop, unless it has its own signal listener.
   */
  async run(options: RunOptions = {}): Promise<void> {
    if (this.running) throw new Error('the worker is already running');
    if (this.consumers.length === 0) throw new Error('the worker has no handlers');
    this.running = true;
    try {
      await new Supervisor(this.caller, this.consumers, this.schedules, options).run();
    } finally {
      this.running = false;
    }
  }

  private register(queue: string, options: WorkerOptions, calls: Calls): this {
    this.requireIdle();
    if (toSettings(options).signal) throw new TypeError('signal is an option of run, not of a handler');
    const added = { queue: toText('queue', queue), options: { ...options }, calls };
    const name = describe(added);
    if (this.consumers.some((other) => describe(other) === name)) throw new Error(`${name} already has a handler`);
    this.consumers.push(added);
    return this;
  }

  private requireIdle(): void {
    if (this.running) throw new Error('nothing can be registered while the worker is running');
  }
}
