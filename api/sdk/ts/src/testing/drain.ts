import { toNumber } from '../core/numbers.js';
import { sleep } from '../core/retry.js';
import type { SchemaOptions } from '../core/schema.js';
import type { Duration } from '../core/time.js';
import { settlesWithin } from '../core/waiting.js';
import type { Regent } from '../index.js';
import { registrationOf, type AnyTask } from '../tasks/task.js';
import { batchCalls, singleCalls, type Calls } from '../worker/calls.js';
import type { BatchHandler, ConsumeHandler, WorkerOptions } from '../worker/consumer.js';
import { Worker } from '../worker/worker.js';
import { readBacklog, type Backlog } from './backlog.js';

/** The options of consume, with no back-off by default. With onError, a handler's error does not end the call. */
export interface DrainOptions extends Omit<WorkerOptions, 'signal'> {
  /** How long to wait for the queue to become empty. Default 30000. */
  giveUpAfterMs?: Duration;
}

/** How often the backlog is read, and how long a pop waits. */
const POLL_MS = 25;
/** How long canceled handlers have to end after drain has given up. */
const CANCEL_MS = 1000;
/** How many partitions the error lists. */
const MAX_LISTED = 10;

/**
 * Consumes a queue until the group has nothing pending, including what the handler pushes to it, and returns the number
 * of messages that were handled successfully. It throws the handler's first error, unless there is an onError.
 */
export function drain<T>(regent: Regent, queue: string, handle: ConsumeHandler<T>, options?: DrainOptions & SchemaOptions<T>): Promise<number>;
/** Runs the jobs of a task in the same way. With onError, it retries them without the queue's back-off. rolloutMs and the hooks do not apply. */
export function drain(regent: Regent, task: AnyTask, options?: DrainOptions): Promise<number>;
export async function drain<T>(
  regent: Regent,
  source: string | AnyTask,
  handle?: ConsumeHandler<T> | DrainOptions,
  options: DrainOptions & SchemaOptions<T> = {},
): Promise<number> {
  if (typeof source !== 'function') return new Drain(regent, source as string, singleCalls(handle as ConsumeHandler<T>, options), options).run();
  const task = registrationOf(source);
  return new Drain(regent, task.queue, { ...task.calls, failures: undefined }, { ...task.options, ...handle }, task.steps).run();
}

/** Is drain for a handler of consumeBatch. */
export async function drainBatch<T>(regent: Regent, queue: string, handle: BatchHandler<T>, options: DrainOptions & SchemaOptions<T> = {}): Promise<number> {
  return new Drain(regent, queue, batchCalls(handle, options), options).run();
}

class Drain {
  private readonly giveUpAfterMs: number;
  private readonly deadline: number;
  private handled = 0;

  constructor(
    private readonly regent: Regent,
    private readonly queue: string,
    private readonly calls: Calls,
    private readonly options: DrainOptions,
    private readonly hasSteps = false,
  ) {
    this.giveUpAfterMs = toNumber('giveUpAfterMs', options.giveUpAfterMs ?? 30_000);
    if (!(this.giveUpAfterMs > 0)) throw new RangeError('giveUpAfterMs must be positive');
    this.deadline = performance.now() + this.giveUpAfterMs;
  }

  async run(): Promise<number> {
    // A handler that has committed its own ack can still push after the backlog was seen to be empty.
    for (let worker = this.newWorker(); !(await this.backlog()).isEmpty; worker = this.newWorker()) await this.consume(worker);
    return this.handled;
  }

  private newWorker(): Worker {
    const { calls, options } = this;
    const counting: Calls = {
      ...calls,
      handle: async (worker, span) => {
        await calls.handle(worker, span, undefined);
        this.handled += span.end - span.start;
      },
    };
    const worker: Worker = new Worker(this.regent['caller'], this.queue, {
      ...options,
      backoffMs: options.backoffMs ?? 0,
      waitMs: options.waitMs ?? POLL_MS,
      onError: options.onError ?? ((error, message) => message && !worker.canceled.signal.aborted && worker.fail(error)),
    }, counting);
    worker.overridesBackoff = calls.task !== undefined; // only a task's queue has a back-off that nobody has asked for
    return worker;
  }

  /** Runs a worker until nothing is pending, it fails, or the time is up. */
  private async consume(worker: Worker): Promise<void> {
    let ended = false;
    const running = worker.run();
    const settled = running.catch(() => {}).then(() => void (ended = true));
    try {
      while (!ended) {
        const left = await this.backlog();
        if (left.isEmpty) worker.stopping.abort();
        if (!ended && performance.now() >= this.deadline) throw worker.failure ? worker.failure.error : this.timeout(left);
        await Promise.race([settled, sleep(POLL_MS)]);
      }
    } catch (error) {
      worker.stopping.abort();
      worker.canceled.abort();
      await settlesWithin(settled, CANCEL_MS);
      throw error;
    }
    await running;
  }

  private backlog(): Promise<Backlog> {
    return readBacklog(this.regent, this.queue, this.options.group);
  }

  private timeout({ partitions: left, arrivals, isEmpty }: Backlog): Error {
    const lines = left.slice(0, MAX_LISTED).map((p) => `partition ${JSON.stringify(p.partition)} has ${p.pending} pending, ${p.processing} of them leased`);
    if (left.length > MAX_LISTED) lines.push(`and ${left.length - MAX_LISTED} more partitions`);
    if (arrivals > 0) lines.push(`${arrivals} jobs are not yet in a partition`);
    if (isEmpty) lines.push('nothing is pending, but the worker has not stopped');
    else if (this.hasSteps) lines.push('a job that sleeps or waits is pending until its wait ends; capture can skip sleeps and timeouts');
    const summary = `queue ${JSON.stringify(this.queue)} was not drained after ${this.giveUpAfterMs} ms, with ${this.handled} messages handled:`;
    return new Error([summary, ...lines].join('\n  '));
  }
}
