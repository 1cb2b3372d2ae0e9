import { randomUUID } from 'node:crypto';
import type { Caller } from '../core/caller.js';
import { requiredText } from '../core/encoding.js';
import type { Time } from '../core/time.js';
import { cancelJobs, countMatchingJobs, queryJobs, redriveJobs, retryJobs } from '../gen/sdk.gen.js';
import type { JobQuery, JobSelection, JobStep, StoredJob, StoredJobPage } from '../gen/types.gen.js';
import { queueOf } from '../operations/jobs.js';
import { timeText } from '../operations/timers.js';
import { DatabaseStore } from './database-store.js';
import { TaskJob } from './job.js';
import type { JobStore } from './job-store.js';
import { STATES, toListedJob, type JobSource, type ListedState, type ListedTaskJob } from './listed-job.js';
import { keyPartition, requireKnown, whole } from './options.js';
import { encodeTaskValue } from './values.js';

/** Any part of a payload of type T. */
type Part<T> = unknown extends T ? unknown : T extends { toJSON(): string } ? T : T extends readonly (infer E)[] ? readonly Part<E>[] : T extends object ? { [K in keyof T]?: Part<T[K]> } : T;

/** The conditions of a query, all of which a job must meet. None may be undefined, because that would select all jobs. */
export interface JobFilter<T = unknown> {
  state?: ListedState | readonly ListedState[];
  /** Selects the payloads that contain this value, such as { account: 7 }. On an encrypted task, the query throws. */
  match?: Part<T>;
  /** A part of the last error, which is case-sensitive. */
  error?: string;
  /** The key from orderBy, oneRunPer or partitionBy. */
  key?: string | number;
  /** The earliest time at which a job has finished, or if it has not, at which it was enqueued. A string must be in RFC 3339. */
  since?: Time;
  /** Selects the jobs for which that time is before this one. */
  until?: Time;
}

/** The options of TaskJobs.page. */
export interface PageOptions {
  /** From 1 to 1,000. The default is 100. */
  limit?: number;
  /** The next of the previous page, which any process can use with the same filter. It is absent, null or empty for the first page. */
  after?: string | null;
}

/** A result of TaskJobs.page. */
export interface TaskJobPage<T, R> {
  jobs: ListedTaskJob<T, R>[];
  /** The cursor of the next page. The last page has none. */
  next?: string;
}

/** The argument of Task.find. */
export type FindOptions = { id: string; uniqueKey?: never } | { uniqueKey: string; id?: never };

/** The number of stored jobs in each state. */
export type JobStateCounts = Record<ListedState, number>;

/** What cancel, retry or redrive has done. */
export interface JobChanges {
  matched: number;
  /** The others were due already, had finished meanwhile, or are kept. */
  changed: number;
  /** The canceled jobs that a worker still has, or that wait for their children or their hook. */
  canceling: number;
  /** The dead letters that could not be redriven or canceled. */
  kept: number;
  /** Why the first of those is kept. */
  reason?: string;
}

/** The jobs that a query can see: those of one task, or else of all. */
export interface Scope {
  caller: Caller;
  queue?: string;
  /** Returns nothing for the task of another program. */
  source(queue: string): JobSource | undefined;
}

/** The jobs that match a filter; see Task.jobs. Each use asks again, and all but page go on to the end. */
export class TaskJobs<T, R> implements AsyncIterable<ListedTaskJob<T, R>> {
  readonly #scope: Scope;
  readonly #selection: JobSelection;

  /** @internal */
  constructor(scope: Scope, filter: JobFilter<unknown> = {}) {
    this.#scope = scope;
    this.#selection = { queue: scope.queue, task: scope.queue, ...toSelection(filter) };
  }

  /** Yields the jobs, the newest first. They are read 100 at a time. */
  async *[Symbol.asyncIterator](): AsyncGenerator<ListedTaskJob<T, R>, void, undefined> {
    for await (const page of pages(this.#scope, this.#selection)) {
      for (const row of page.jobs) yield await listed<T, R>(this.#scope, row);
    }
  }

  /** Returns the newest jobs, at most limit. Only the last page has fewer. */
  async page(options: PageOptions = {}): Promise<TaskJobPage<T, R>> {
    requireKnown('page', options, ['limit', 'after']);
    const limit = whole('limit', options.limit, 1, 1000) ?? 100;
    const jobs: ListedTaskJob<T, R>[] = [];
    let next = options.after ?? undefined;
    if (next !== undefined && typeof next !== 'string') throw new TypeError('after must be the next of a page');
    do {
      const body = { ...this.#selection, limit: limit - jobs.length, after: next || undefined };
      const response: StoredJobPage = await this.#scope.caller.read((client) => queryJobs({ client, body }));
      for (const row of response.jobs) jobs.push(await listed<T, R>(this.#scope, row));
      next = response.next;
    } while (next && jobs.length < limit);
    return { jobs, next };
  }

  async count(): Promise<number> {
    return Object.values(await this.counts()).reduce((sum, jobs) => sum + jobs);
  }

  async counts(): Promise<JobStateCounts> {
    const totals = Object.fromEntries(STATES.map((state) => [state, 0])) as JobStateCounts;
    const send = (after?: string) => this.#scope.caller.read((client) => countMatchingJobs({ client, body: { ...this.#selection, after } }));
    for await (const { counts } of responses(send)) {
      for (const state of STATES) totals[state] += counts[state] ?? 0;
    }
    return totals;
  }

  /**
   * Cancels the unfinished jobs. Like retry and redrive, it leaves those alone that are enqueued meanwhile. If the filter has the
   * state dead_letter, it also cancels the dead letters of tasks with onCancel. Across tasks, it leaves out hooks and their descendants.
   */
  cancel(): Promise<JobChanges> {
    return this.change(cancelJobs);
  }

  /** Ends the back-offs of the retrying jobs. It ends postponements only if the filter has the state postponed. */
  retry(): Promise<JobChanges> {
    return this.change(retryJobs);
  }

  /**
   * Runs the dead letters again. Without includeCaught, it keeps the children whose parents have continued without them. It also keeps
   * the jobs that would fail again because they have run steps after their failure. fromStep rewinds each job to its step, wait or
   * spawn of that name, and keeps those that have none.
   */
  async redrive(options: { includeCaught?: boolean; fromStep?: string } = {}): Promise<JobChanges> {
    requireKnown('redrive', options, ['includeCaught', 'fromStep']);
    if (options.fromStep !== undefined) filterText('fromStep', options.fromStep);
    return this.change(redriveJobs, options);
  }

  private async change(route: typeof cancelJobs, options?: object): Promise<JobChanges> {
    const totals: JobChanges = { matched: 0, changed: 0, canceling: 0, kept: 0 };
    // With the id, a request whose response is lost can be repeated.
    const request = { ...this.#selection, ...options, strict: true, actionId: randomUUID() };
    const send = (after?: string) => this.#scope.caller.read<JobStep>((client) => route({ client, body: { ...request, after } }));
    for await (const step of responses(send)) {
      for (const name of ['matched', 'changed', 'canceling', 'kept'] as const) totals[name] += step[name];
      if (step.reason) totals.reason ??= step.reason;
    }
    return totals;
  }
}

/** Returns the newest job of a task with an id or a unique key. */
export async function findJob<T, R>(scope: Scope, options: FindOptions): Promise<ListedTaskJob<T, R> | undefined> {
  requireKnown('find', options, ['id', 'uniqueKey']);
  if ((options.id === undefined) === (options.uniqueKey === undefined)) throw new TypeError('find needs either id or uniqueKey');
  const sought = options.id === undefined ? { uniqueKey: filterText('uniqueKey', options.uniqueKey) } : { id: filterText('id', options.id) };
  const time = (row: StoredJob) => (row.enqueuedAt ? Date.parse(row.enqueuedAt) : 0);
  let newest: StoredJob | undefined;
  for await (const { jobs: [row] } of pages(scope, { queue: scope.queue, task: scope.queue, ...sought })) {
    if (row && (!newest || time(row) > time(newest))) newest = row;
  }
  return newest && listed<T, R>(scope, newest);
}

/** Returns the job of any task with a reference. */
export function jobOf(scope: Scope, reference: string, group?: string): TaskJob<unknown> {
  const queue = queueOf(reference);
  if (!queue) throw new TypeError('reference is not that of a job');
  const own = group ? undefined : scope.source(queue);
  return new TaskJob(own?.store ?? otherStore(scope, queue, group), reference, false, 0);
}

function listed<T, R>(scope: Scope, row: StoredJob): Promise<ListedTaskJob<T, R>> {
  return toListedJob<T, R>(scope.source(row.queue) ?? { store: otherStore(scope, row.queue), decode: (data) => data }, row);
}

/** Without a group, the server answers for that of the task. */
function otherStore({ caller }: Scope, queue: string, group = ''): JobStore {
  return caller.captured?.(queue) ?? new DatabaseStore(caller, queue, {}, group);
}

function pages({ caller }: Scope, query: JobQuery): AsyncGenerator<StoredJobPage> {
  return responses((after) => caller.read((client) => queryJobs({ client, body: { ...query, after } })));
}

/** Repeats a request to the end. */
async function* responses<D extends { next?: string }>(send: (after?: string) => Promise<D>): AsyncGenerator<D> {
  let after: string | undefined;
  do {
    const response = await send(after);
    yield response;
    after = response.next;
  } while (after);
}

function toSelection(filter: JobFilter<unknown>): JobSelection {
  requireKnown('jobs', filter, ['state', 'match', 'error', 'key', 'since', 'until']);
  const missing = Object.entries(filter).find(([, value]) => value === undefined || value === null);
  if (missing) throw new TypeError(`${missing[0]} must not be ${String(missing[1])}; leave it out to select all jobs`);
  const { state, match, error, key, since, until } = filter;
  return {
    state: state === undefined ? undefined : stateList([state].flat()),
    match: match === undefined ? undefined : encodeMatch(match),
    error: error === undefined ? undefined : filterText('error', error),
    partition: key === undefined ? undefined : keyPartition(filterText('key', key as string)),
    from: timeText('since', since),
    to: timeText('until', until),
  };
}

function stateList(states: string[]): string {
  const wrong = states.length ? states.filter((state) => !STATES.includes(state as ListedState)) : [states];
  if (wrong.length) throw new RangeError(`state must be one or more of ${STATES.join(', ')}, not ${JSON.stringify(wrong[0])}`);
  return states.join(',');
}

/** JSON would leave out a member that is undefined, and the match would then select more jobs. */
function encodeMatch(match: unknown): string {
  const text = encodeTaskValue(match, 'match');
  JSON.stringify(match, (name, member: unknown) => {
    if (member === undefined) throw new TypeError(`match holds undefined in ${JSON.stringify(name)}`);
    return typeof member === 'bigint' ? null : member;
  });
  if (text === '{}') throw new RangeError('match must not be empty; leave it out to select all jobs');
  return text;
}

function filterText(name: string, value: string): string {
  const text = requiredText(name, value);
  if (text === '') throw new RangeError(`${name} must not be empty`);
  return text;
}
