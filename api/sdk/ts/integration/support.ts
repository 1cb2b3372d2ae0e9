// What the tests of tasks share.
import { setTimeout as sleep } from 'node:timers/promises';
import type pg from 'pg';
import type { JobStatus, Regent, TaskJob } from 'regent-client';

/** Runs the client's tasks during body, and returns what the worker has logged. */
export async function working(regent: Regent, body: () => Promise<unknown>): Promise<string[]> {
  const stop = new AbortController();
  const lines: string[] = [];
  const log = (level: string) => (text: string, error?: unknown) => lines.push(`${level} ${text} ${String(error)}`);
  const logger = { warn: log('warn'), error: log('error') };
  const worker = regent.work({ signal: stop.signal, noSignals: true, logger });
  await Promise.race([body(), worker]).finally(() => stop.abort());
  await worker;
  return lines;
}

/** Returns the first status of a job that has a state or meets a condition. */
export async function until<R>(job: TaskJob<R>, wanted: JobStatus<R>['state'] | ((status: JobStatus<R>) => boolean)): Promise<JobStatus<R>> {
  for (; ; await sleep(20)) {
    const status = await job.status();
    if (typeof wanted === 'string' ? status.state === wanted : wanted(status)) return status;
  }
}

export const states = (jobs: readonly TaskJob<unknown>[]) => Promise.all(jobs.map(async (job) => (await job.status()).state));
export const duplicates = (jobs: TaskJob<unknown>[]) => jobs.map((job) => job.duplicate);

/** Returns the options of a queue that a task sets. */
export async function settings(pool: pg.Pool, queue: string): Promise<unknown[] | undefined> {
  const text = 'SELECT ordered, retry_limit, retry_backoff_ms, max_deliveries FROM queen.queues WHERE name = $1';
  return (await pool.query<unknown[]>({ text, values: [queue], rowMode: 'array' })).rows[0];
}

/** Returns a generator of whole numbers below a limit. */
export function seeded(state: number): (limit: number) => number {
  return (limit) => Math.floor(((state = (state * 48_271) % 2_147_483_647) / 2_147_483_647) * limit);
}

/** Returns the last error of a job when it has become a dead letter. Any other end fails the test. */
export async function deadLetter(job: TaskJob<unknown>): Promise<string> {
  const { state, lastError = '' } = await until(job, (status) => ['dead_letter', 'completed', 'canceled'].includes(status.state));
  if (state !== 'dead_letter') throw new Error(`the job is ${state}, not a dead letter`);
  return lastError;
}

/** Resolves when a job is postponed, and its journal has an unfinished wait with this name. */
export async function waitsFor(job: TaskJob<unknown>, name: string): Promise<void> {
  for (; ; await sleep(20)) {
    const isBegun = (await job.journal()).some((entry) => entry.name === name && entry.state === 'waiting');
    const { state, lastError } = await job.status();
    if (isBegun && state === 'postponed') return;
    if (['dead_letter', 'completed', 'canceled'].includes(state)) throw new Error(`the job is ${state}, and does not wait for ${name}: ${lastError}`);
  }
}

/** Returns a promise and the function that resolves it. */
export function gate(): [Promise<void>, () => void] {
  let open!: () => void;
  return [new Promise((resolve) => (open = resolve)), open];
}

export async function toArray<T>(items: AsyncIterable<T>): Promise<T[]> {
  const all: T[] = [];
  for await (const item of items) all.push(item);
  return all;
}
