/// <reference lib="esnext.disposable" preserve="true" />
import type { Regent } from '../index.js';
import type { EnqueueOptions } from '../tasks/job-store.js';
import { requireKnown } from '../tasks/options.js';
import { defineTask, registrationOf, type AnyTask } from '../tasks/task.js';
import { answerQuery } from './memory-queries.js';
import { byPlace, MemoryStore, type MemoryJob } from './memory-store.js';
import { divert, type Redirection } from './redirect.js';

/** How long a chain of jobs, each enqueued by the one before, may become in one call of run. */
const MAX_ROUNDS = 1000;

/** A job that a test has captured. */
export interface CapturedJob<T = unknown> {
  readonly task: AnyTask;
  /** What the handler receives: the payload after JSON, and after the task's schema. */
  readonly payload: T;
  /** The options with which it was enqueued. */
  readonly options: EnqueueOptions;
  /** For Task.job. */
  readonly reference: string;
}

/**
 * Keeps the jobs of all tasks of a client in memory, until restore or the end of a using declaration. Payloads and options
 * are checked as usual, and ids, unique keys, priorities and expiry apply. The option within is recorded and not used, so a
 * job stays if its transaction rolls back. The client makes no connection: all its other requests fail.
 */
export function capture(regent: Regent): Capture {
  return new Capture(regent);
}

/**
 * The result of capture. The handles of its jobs work as usual, except that wait runs its job, and retries it without delay. It also
 * runs the job's children and its hook onCancel, and skips the time of its sleeps and timeouts.
 */
export class Capture implements Iterable<CapturedJob>, Disposable {
  readonly #jobs: MemoryJob[] = [];
  readonly #redirection: Redirection;

  /** @internal */
  constructor(regent: Regent) {
    const stores = new Map<AnyTask, MemoryStore>();
    const storeOf = (task: AnyTask): MemoryStore => {
      if (!stores.has(task)) stores.set(task, new MemoryStore(task, regent['caller'], this.#jobs, storeOf));
      return stores.get(task)!;
    };
    const refusal = { error: 'the client is captured, so only its tasks work; use redirect for a test with a server', code: 'captured' };
    const fetch: typeof globalThis.fetch = async (input, init) =>
      (await answerQuery(this.#jobs, new Request(input, init))) ?? Response.json(refusal, { status: 412 });
    // The task of a hook is not among those of the client. That of another program gets an empty store.
    const captured = (queue: string) =>
      storeOf(regent['tasks'].get(queue) ?? [...stores.keys()].find((task) => task.name === queue) ?? defineTask(regent['caller'], queue, {}, () => {}));
    this.#redirection = divert(regent, { baseUrl: 'http://localhost', fetch }, { captured });
  }

  /** Returns the jobs of a task in the order in which they were enqueued, whether or not they have run. A duplicate is not among them. */
  of<T>(task: AnyTask & ((payload: T) => unknown)): CapturedJob<T>[] {
    const { queue } = registrationOf(task);
    return [...this].filter((job) => job.task.name === queue) as CapturedJob<T>[];
  }

  /** Yields the jobs of all tasks in the same way. */
  *[Symbol.iterator](): Iterator<CapturedJob> {
    for (const { store, payload, encoded, reference } of this.#jobs) yield { task: store.task, payload, options: encoded.options, reference };
  }

  /**
   * Runs the jobs that are due, one at a time, and then those that they have enqueued. It returns the number that have
   * completed, or throws the first error of a handler, after onFailure if the job has become a dead letter. With scheduled it
   * also runs the jobs that are delayed, or that wait for another attempt after an earlier call, and lifts earlier holds.
   *
   * A job with steps is resumed when its signal has arrived or its children have ended. scheduled also ends its sleeps, and
   * lets a wait time out when nothing else can run.
   */
  async run(options: { scheduled?: boolean } = {}): Promise<number> {
    requireKnown('run', options, ['scheduled']);
    if (options.scheduled) for (const job of this.#jobs) job.store.holds.lift();
    const tried = new Set<MemoryJob>();
    let completed = 0;
    for (let round = 0; ; round++) {
      const waiting = this.#jobs.filter((job) => !tried.has(job) && job.isWaiting && (options.scheduled ? job.canSkipAhead : job.isDue));
      let due = waiting.filter((job) => !job.isBlocked);
      if (due.every((job) => job.store.isHeldBack(job))) due = waiting.filter((job) => job.isBlocked).sort((a, b) => a.dueAt - b.dueAt).slice(0, 1);
      if (due.every((job) => job.store.isHeldBack(job))) return completed;
      if (round === MAX_ROUNDS) throw new Error(`task ${JSON.stringify(due[0].store.task.name)} still has new jobs after ${MAX_ROUNDS} rounds`);
      const now = Date.now();
      for (const job of due.sort((a, b) => Math.max(a.dueAt, now) - Math.max(b.dueAt, now) || a.rank - b.rank || byPlace(a, b))) {
        if (job.store.isHeldBack(job)) continue;
        tried.add(job);
        if (await job.store.run(job)) completed++;
        if (job.journal.awaiting) tried.delete(job);
      }
    }
  }

  /** Returns the client to its server. The jobs can still be listed, but those that they enqueue would no longer be captured. */
  restore(): void {
    this.#redirection.restore();
  }

  [Symbol.dispose](): void {
    this.restore();
  }
}
