// Jobs that are enqueued in a transaction of each library.
import assert from 'node:assert/strict';
import { randomUUID } from 'node:crypto';
import { describe, test } from 'node:test';
import pg from 'pg';
import { Regent, type RegentError, type TaskJob, type TransactionHandle } from 'regent-client';
import { pushed, redirect } from 'regent-client/testing';
import { libraries } from './libraries.js';
import { duplicates, settings, states } from './support.js';

const client = () => new Regent(process.env.REGENT_URL ?? '');
const pool = new pg.Pool({ connectionString: process.env.DATABASE_URL });
const HOUR_MS = 3_600_000;
const LONG_AGO = new Date('2001-01-01Z');
const rollback = new Error('rollback');

await describe('tasks in transactions', () => {
  for (const [name, open] of Object.entries(libraries)) {
    void test(`a job and its queue commit or roll back with a transaction of ${name}, without a server`, async () => {
      const library = open();
      const regent = Regent.embed(undefined, { pushMiddleware: [([m], next) => ((m.headers.via = 'middleware'), next())] });
      const task = regent.task(randomUUID(), { priority: 'high', retryLimit: 2 }, (n: number) => n);
      await assert.rejects(library.transaction(({ handle }) => task.enqueue(1, { within: handle }).then(() => Promise.reject(rollback))), rollback);
      assert.equal(await settings(pool, task.name), undefined);
      const jobs: TaskJob<number>[] = [];
      await library.transaction(async ({ handle }) => {
        jobs.push(await task.enqueue(2, { within: handle, delayMs: 3_600_000 }), await task.enqueue(3, { within: handle }));
      });
      assert.deepEqual(await settings(pool, task.name), [false, 2, 5000, 3]);
      assert.deepEqual(await Promise.all(jobs.map(async (job) => (await client().job(job.reference).status()).state)), ['scheduled', 'pending']);
      assert.deepEqual((await pushed(client(), task.name)).map((m) => [m.value, m.headers]), [[3, { via: 'middleware', 'regent-priority': 'high' }]]);
      await library.close();
    });

    void test(`a missing schema or function is explained in a transaction of ${name}`, async () => {
      const library = open();
      const regent = client();
      const task = regent.task(randomUUID(), {}, (n: number) => n);
      const after = (change: string, call: (within: TransactionHandle) => Promise<unknown>) =>
        library.transaction(async ({ handle, execute }) => {
          await execute(change);
          await call(handle);
          throw rollback;
        });
      const enqueue = (within: TransactionHandle) => task.enqueue(1, { within });
      const explained = (error: RegentError) => error.status === 501 && /regent migrate up$/.test(error.message) && error.cause instanceof Error;
      await assert.rejects(after('ALTER FUNCTION queen.enqueue_v2 RENAME TO missing', enqueue), explained);
      await assert.rejects(after('ALTER SCHEMA queen RENAME TO missing', enqueue), explained);
      await assert.rejects(after('ALTER SCHEMA queen RENAME TO missing', (within) => regent.within(within).push('q', { value: 1 })), explained);
      await library.close();
    });

    void test(`jobs and their keys commit or roll back with a transaction of ${name}, without a server`, async () => {
      const library = open();
      const regent = Regent.embed(undefined);
      const task = regent.task(randomUUID(), { unique: true, expiresMs: HOUR_MS }, (text: string) => text);
      const awkward = `? $1 :a ' " \\ {a,b} NULL \0 😀`;
      await assert.rejects(library.transaction(({ handle }) => task.enqueueMany([awkward], { within: handle }).then(() => Promise.reject(rollback))), rollback);
      const jobs: TaskJob<string>[] = [];
      await library.transaction(async ({ handle: within }) => {
        jobs.push(...(await task.enqueueMany([awkward, task.prepare('later', { delayMs: HOUR_MS }), awkward], { within, priority: 'high' })));
        jobs.push(await task.enqueue('later', { within }), await task.enqueue('old', { within, expiresAt: LONG_AGO }));
      });
      using redirection = redirect(regent, client());
      assert.deepEqual(duplicates(jobs), [false, false, true, true, false]);
      assert.deepEqual(await states(jobs), ['pending', 'scheduled', 'pending', 'scheduled', 'canceled']);
      assert.equal((await task.enqueue(awkward)).duplicate, true);
      redirection.restore();
      await library.close();
    });
  }
});

await pool.end();
