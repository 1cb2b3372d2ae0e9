import { messageOf } from '../core/errors.js';
import { throughMiddleware } from '../core/headers.js';
import type { ChildPage, JournalEntry } from '../gen/types.gen.js';
import type { Enqueuer } from './enqueue.js';
import { CHUNK, COMMON_OPTIONS, encodeItem, JOB_OPTIONS, requireIterable, sizeOf, type PreparedJob, type PrepareOptions } from './enqueue-many.js';
import type { ChildOutcome } from './job.js';
import type { EncodedJob } from './job-store.js';
import { requireKnown } from './options.js';
import { ChildFailed, ChildTimeout } from './step-errors.js';
import type { StepRun } from './step-run.js';
import { inRun, waitLimit, type StepMessage, type StepWaitOptions } from './steps.js';
import type { Recorded } from './values.js';

/** A chunk is also sent when an item arrives this long after the last one, so that children start during a slow crawl. */
const LINGER_MS = 1000;

/** How a job starts children of a task. Regent.task returns this type too. */
export interface TaskSpawner<R, Input> {
  /** Enqueues one child of the message's job, once for all its runs. That job's task needs the option steps. */
  spawn(this: void, message: StepMessage, name: string, payload: Input, options?: PrepareOptions): Promise<TaskChild<R>>;
  /**
   * Enqueues one child for each item. It sends them in chunks, so an iterable need not fit in memory, and a generator may use
   * steps and waits. Only an interrupted spawn reads its items again, and recognizes them by their payload, or by an id that
   * is unique within the spawn.
   */
  spawnMany(
    this: void, message: StepMessage, name: string, items: Iterable<Input | PreparedJob> | AsyncIterable<Input | PreparedJob>,
    options?: Omit<PrepareOptions, 'id' | 'uniqueKey'>,
  ): Promise<TaskChildren<R>>;
}

/** The children of one spawn, whose handler returns R. */
export interface TaskChildren<R> {
  /** Postpones the job until every child has ended. It throws ChildFailed unless all have completed, or ChildTimeout. */
  wait(this: void, options?: StepWaitOptions): Promise<void>;
  /** Is wait, and resolves to the outputs in the order of enqueueing. It also throws ChildFailed if an output is lost. */
  results(this: void, options?: StepWaitOptions): Promise<Recorded<R>[]>;
  /** Yields the current outcome of each child, without waiting. It is not recorded, so use it in a step if a replay must see the same. */
  outcomes(this: void): AsyncIterable<ChildOutcome<R>>;
}

/** The child of TaskSpawner.spawn. */
export interface TaskChild<R> extends Omit<TaskChildren<R>, 'results'> {
  /** Is TaskChildren.results for the one child. */
  result(this: void, options?: StepWaitOptions): Promise<Recorded<R>>;
}

type Items = Iterable<unknown> | AsyncIterable<unknown>;
/** task is that of the first child that has failed. */
type Counts = { completed: number; failed: number; task?: string };

/** Returns the methods with which jobs spawn children of a task. */
export function spawner<T, R, Input>(enqueuer: Enqueuer<T, R>): TaskSpawner<R, Input> {
  async function spawn(run: StepRun, name: string, items: Items, options: PrepareOptions): Promise<Children<R>> {
    await run.spawn(name, (call) => sendItems(run, enqueuer, { name, call }, items, options));
    return new Children(run, name);
  }
  return {
    spawn: (message, name, payload, options = {}) => inRun(message, 'spawn', async (run) => {
      run.checked('spawn', () => requireKnown('spawn', options, JOB_OPTIONS));
      const children = await spawn(run, name, [payload], options);
      return {
        wait: (limit) => run.track(children.wait(limit)),
        // After an interruption, a changed payload has become a further child.
        result: (limit) => run.track(children.results(limit).then((outputs) => outputs[outputs.length - 1])),
        outcomes: () => children.outcomes(),
      };
    }),
    spawnMany: (message, name, items, options = {}) => inRun(message, 'spawnMany', async (run) => {
      run.checked('spawnMany', () => requireKnown('spawnMany', options, COMMON_OPTIONS));
      run.checked('spawnMany', () => requireIterable('spawnMany', items));
      const children = await spawn(run, name, items, options);
      return { wait: (limit) => run.track(children.wait(limit)), results: (limit) => run.track(children.results(limit)), outcomes: () => children.outcomes() };
    }),
  };
}

/** Sends the items in chunks, and reads no further item while a chunk is under way. */
async function sendItems<T, R>(run: StepRun, enqueuer: Enqueuer<T, R>, spawn: { name: string; call: number }, items: Items, options: PrepareOptions): Promise<void> {
  let chunk: EncodedJob[] = [];
  let [position, bytes, sentAt] = [0, 0, performance.now()];
  let sending: Promise<void> | undefined;

  async function send(last: boolean): Promise<void> {
    const messages = chunk.map(({ members }) => ({ ...members, queue: enqueuer.queue }));
    await throughMiddleware(enqueuer.caller, messages, () => {
      const jobs = chunk.map((job, i) => ({ ...job, members: { ...job.members, headers: messages[i].headers } }));
      return run.request((journal) => journal.spawn(enqueuer, { ...spawn, position, last, jobs }));
    });
    [position, chunk, bytes, sentAt] = [position + chunk.length, [], 0, performance.now()];
  }

  async function read(): Promise<void> {
    for await (const item of items) {
      run.throwIfStopped();
      const job = await encodeItem(enqueuer, item, options).catch((cause: unknown) =>
        run.misuse(`spawn ${JSON.stringify(spawn.name)}: items[${position + chunk.length}]: ${messageOf(cause)}`));
      const size = sizeOf(job);
      run.throwIfStopped();
      if (chunk.length > 0 && bytes + size > CHUNK.bytes) await (sending = send(false));
      run.throwIfStopped();
      bytes += size;
      if (chunk.push(job) === CHUNK.jobs || (!Array.isArray(items) && performance.now() - sentAt > LINGER_MS)) await (sending = send(false));
    }
  }

  try {
    await Promise.race([read(), run.halted]); // a generator that has halted in a call never yields again
    run.throwIfStopped();
  } catch (error) {
    await sending;
    if (run.isSuspended && chunk.length > 0) await send(false);
    throw error;
  }
  await send(true);
}

class Children<R> {
  constructor(
    private readonly run: StepRun,
    private readonly name: string,
  ) {}

  wait(options?: StepWaitOptions): Promise<void> {
    return this.waitThen(options, () => {});
  }

  results(options?: StepWaitOptions): Promise<Recorded<R>[]> {
    return this.waitThen(options, ({ outputs }) => (outputs as Recorded<R>[] | undefined) ?? this.outputs());
  }

  private async waitThen<V>(options: StepWaitOptions | undefined, read: (entry: JournalEntry) => V | Promise<V>): Promise<V> {
    const { run, name } = this;
    return run.wait('child_wait', name, run.checked('wait', () => waitLimit(options)), (entry) => {
      const { state, value, error } = entry;
      if (state === 'timed_out') throw new ChildTimeout(`the children of ${JSON.stringify(name)} have not ended in time`);
      const { completed, failed, task } = value as Counts;
      if (failed === 0) return read(entry);
      const first = task ? `; the first, of task ${JSON.stringify(task)}${error ? `: ${error}` : ''}` : '';
      throw new ChildFailed(`${failed} of ${completed + failed} children of ${JSON.stringify(name)} failed${first}`, completed, failed);
    });
  }

  private async outputs(): Promise<Recorded<R>[]> {
    const outputs: Recorded<R>[] = [];
    let lost: ChildOutcome<R> | undefined;
    for await (const child of this.list((page) => page)) {
      if (child.outputLost || child.state !== 'completed') lost ??= child;
      outputs.push((child.output ?? null) as Recorded<R>);
    }
    if (!lost) return outputs;
    throw new ChildFailed(`the output of child ${lost.index} of ${JSON.stringify(this.name)} is lost${lost.error ? `: ${lost.error}` : ''}`, outputs.length, 0);
  }

  outcomes(): AsyncIterable<ChildOutcome<R>> {
    return this.list((page) => this.run.unlessHalted(page));
  }

  private async *list(receive: (page: Promise<ChildPage>) => Promise<ChildPage>): AsyncGenerator<ChildOutcome<R>, void, undefined> {
    let after: string | undefined;
    do {
      const page = await receive(this.run.request((journal) => journal.children(this.name, after)));
      yield* page.children as ChildOutcome<R>[];
      after = page.next;
    } while (after);
  }
}
