import { messageOf } from '../core/errors.js';
import { copyHeaders } from '../core/headers.js';
import type { Enqueuer } from './enqueue.js';
import type { TaskJob } from './job.js';
import type { EncodedJob, EnqueueOptions } from './job-store.js';
import { requireKnown } from './options.js';

/** The limits of one request or statement. A job that is larger goes alone. */
export const CHUNK = { jobs: 1000, bytes: 1 << 20 };
/** Those for jobs with a key or id in a transaction. One statement takes its locks in order, whereas several can deadlock. */
const LARGE_CHUNK = { jobs: 100_000, bytes: 64 << 20 };

/** The options that one job can have, and those that several can share. */
export const JOB_OPTIONS = ['delayMs', 'at', 'id', 'uniqueKey', 'expiresMs', 'expiresAt', 'priority', 'headers'];
export const COMMON_OPTIONS = ['delayMs', 'at', 'expiresMs', 'expiresAt', 'priority', 'headers'];

/** The key is global, because a bundler can give a program several copies of this module. */
const PREPARED: unique symbol = Symbol.for('regent-client.prepared');

/** The options of Task.prepare. They take precedence over those of enqueueMany. */
export type PrepareOptions = Omit<EnqueueOptions, 'within'>;

/** The options of Task.enqueueMany, which apply to all its jobs. */
export type EnqueueManyOptions = Omit<EnqueueOptions, 'id' | 'uniqueKey'>;

/** A payload with options of its own, for Task.enqueueMany. */
export interface PreparedJob {
  readonly [PREPARED]: { queue: string; payload: unknown; options: PrepareOptions };
}

/** Thrown by Task.enqueueMany. Its cause is the error of a job, of the iterable or of the database. */
export class EnqueueFailed extends Error {
  override name = 'EnqueueFailed';
  /**
   * The first jobs of the iterable, which were stored; in a transaction, they roll back with it. If the connection has failed,
   * up to 1000 further jobs may have been stored too.
   */
  declare readonly jobs: readonly TaskJob<unknown>[];

  constructor(message: string, jobs: readonly TaskJob<unknown>[], options?: ErrorOptions) {
    super(`${message} (${jobs.length} jobs were stored before)`, options);
    // It is not enumerable, so that a log of the error stays short.
    Object.defineProperty(this, 'jobs', { value: jobs });
  }
}

export function prepare(queue: string, payload: unknown, options: PrepareOptions = {}): PreparedJob {
  requireKnown('prepare', options, JOB_OPTIONS);
  return { [PREPARED]: { queue, payload, options: { ...options } } };
}

export function isPrepared(value: unknown): value is PreparedJob {
  return typeof value === 'object' && value !== null && PREPARED in value;
}

export function requireIterable(owner: string, items: unknown): void {
  if (typeof items !== 'object' || items === null || !(Symbol.iterator in items || Symbol.asyncIterator in items)) {
    throw new TypeError(`${owner} needs an array or another iterable of payloads`);
  }
}

/** Checks a payload or a prepared job. */
export async function encodeItem<T, R>(enqueuer: Enqueuer<T, R>, item: unknown, common: EnqueueManyOptions): Promise<EncodedJob> {
  if (!isPrepared(item)) return enqueuer.encode(item, common);
  const { queue, payload, options } = item[PREPARED];
  if (queue !== enqueuer.queue) throw new TypeError(`it was prepared by task ${JSON.stringify(queue)}`);
  return enqueuer.encode(payload, merge(common, options));
}

/** Returns about how many bytes a job takes in a request. */
export function sizeOf({ text, members }: EncodedJob): number {
  return Buffer.byteLength(text) + JSON.stringify(members).length;
}

/** Stores the items in chunks, and reads no further item while a chunk is under way. */
export async function enqueueMany<T, R>(
  enqueuer: Enqueuer<T, R>, items: Iterable<unknown> | AsyncIterable<unknown>, common: EnqueueManyOptions = {},
): Promise<TaskJob<R>[]> {
  requireKnown('enqueueMany', common, [...COMMON_OPTIONS, 'within']);
  requireIterable('enqueueMany', items);
  const { store } = enqueuer;
  const jobs: TaskJob<R>[] = [];
  let chunk: EncodedJob[] = [];
  let bytes = 0;
  let keyedLimit: typeof CHUNK | undefined;

  async function send(): Promise<void> {
    const stored = await store.store(chunk).catch((cause: unknown) => {
      // The database counts from the start of the chunk. A library may put its own text before the database's.
      const text = messageOf(cause).replace(/\bjobs\[(\d+)\]/, (_, position: string) => `jobs[${jobs.length + Number(position)}]`);
      throw new EnqueueFailed(text, jobs, { cause });
    });
    for (const each of stored) jobs.push(enqueuer.handle(store, each));
    [chunk, bytes] = [[], 0];
  }

  try {
    for await (const item of items) {
      const job = await encodeItem(enqueuer, item, common).catch((cause: unknown) => {
        throw new EnqueueFailed(`jobs[${jobs.length + chunk.length}]: ${messageOf(cause)}`, jobs, { cause });
      });
      const size = sizeOf(job);
      const { unique, uniqueKey, transactionId, partition } = job.members;
      if (unique || uniqueKey || transactionId || partition) keyedLimit ??= store.needsLargeChunks?.(job) ? LARGE_CHUNK : CHUNK;
      const limit = keyedLimit ?? CHUNK;
      if (chunk.length > 0 && bytes + size > limit.bytes) await send();
      bytes += size;
      if (chunk.push(job) === limit.jobs) await send();
    }
    if (chunk.length > 0) await send();
  } catch (cause) {
    throw cause instanceof EnqueueFailed && cause.jobs === jobs ? cause : new EnqueueFailed(messageOf(cause), jobs, { cause });
  }
  return jobs;
}

/** A job's own start or expiry replaces the common one in either form. Headers are combined. */
function merge(common: EnqueueManyOptions, own: PrepareOptions): EnqueueOptions {
  const merged: EnqueueOptions = { ...common };
  if ((own.delayMs ?? own.at ?? null) !== null) for (const name of ['delayMs', 'at'] as const) delete merged[name];
  if ((own.expiresMs ?? own.expiresAt ?? null) !== null) for (const name of ['expiresMs', 'expiresAt'] as const) delete merged[name];
  Object.assign(merged, Object.fromEntries(Object.entries(own).filter(([, value]) => value !== undefined && value !== null)));
  if (common.headers && own.headers) merged.headers = { ...copyHeaders(common.headers), ...copyHeaders(own.headers) };
  return merged;
}
