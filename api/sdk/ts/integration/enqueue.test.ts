// Unique jobs, expiry, cron, progress and many jobs at once, against the server at REGENT_URL and its database at
// DATABASE_URL. The build checks the types.
import assert from 'node:assert/strict';
import { randomUUID } from 'node:crypto';
import { describe, test } from 'node:test';
import { setTimeout as sleep } from 'node:timers/promises';
import { setFlagsFromString } from 'node:v8';
import { runInNewContext } from 'node:vm';
import { DeadLetter, EnqueueFailed, Regent, type EnqueueOptions, type RegentOptions, type TaskJob, type TaskOptions } from 'regent-client';
import { capture, drain, pushed, redirect } from 'regent-client/testing';
import { nodePostgres } from './library.js';
import { duplicates, seeded, states, until, working } from './support.js';

const client = (options?: RegentOptions) => new Regent(process.env.REGENT_URL ?? '', options);
const HOUR_MS = 3_600_000;
const LONG_AGO = new Date('2001-01-01Z');
const rollback = new Error('rollback');

function* range(count: number): Generator<number> {
  for (let i = 0; i < count; i++) yield i;
}

/** Lets intercept answer the requests whose path ends so. */
function intercepting(path: string, intercept: (request: Request) => Promise<Response> | Response): Regent {
  return client({ fetch: async (input) => ((input as Request).url.endsWith(path) ? intercept(input as Request) : fetch(input)) });
}

/** It is never called: each directive fails the build unless its line is an error. */
export async function types(regent: Regent): Promise<unknown[]> {
  await regent.task('a', { cron: '@daily', unique: true }, async () => {}).enqueue();
  await regent.task('b', { cron: '@daily' }, (_, m) => m.setProgress(m.reference)).enqueue(undefined, { uniqueKey: 'k' });
  await regent.task('c', { cron: '@daily' }, (days: number = 30) => days).enqueue(7);
  // @ts-expect-error the jobs of cron have no payload
  regent.task('d', { cron: '@daily' }, (user: number, m) => user + m.attempt);
  // @ts-expect-error the key function takes another payload
  regent.task('e', { unique: (name: string) => name }, (user: number) => user);
  const task = regent.task('f', { unique: ({ id }) => id }, (user: { id: number }) => String(user.id));
  const [job] = await task.enqueueMany([{ id: 1 }, task.prepare({ id: 2 }, { id: 'two' })], { priority: 'low' });
  const output: string = await job.wait();
  // @ts-expect-error a payload has the wrong type
  await task.enqueueMany([{ id: '1' }]);
  // @ts-expect-error likewise
  task.prepare({ id: '1' });
  // @ts-expect-error jobs cannot share an id
  await task.enqueueMany([], { id: 'same' });
  // @ts-expect-error the transaction belongs to enqueueMany
  task.prepare({ id: 1 }, { within: undefined });
  return [output];
}

await describe('enqueue', { concurrency: 4 }, () => {
  void test('options are checked before any request', async () => {
    const regent = client({ fetch: () => assert.fail('a request') });
    for (const [options, expected] of [
      [{ timezone: 'UTC' }, /timezone needs cron/], [{ cron: '' }, /cron must be/], [{ unique: 'id' }, /unique must be/],
      [{ cron: '@daily', unique: ({ id }: { id: number }) => id }, /cannot have a key function that needs one/],
      [{ retryOn: RangeError }, /retryOn must be an array/], [{ retryOn: ['ECONNRESET'] }, /retryOn must be an array/],
      [{ maxBackoffMs: 0 }, /maxBackoffMs must be/], [{ expiresMs: 0 }, /expiresMs must be at least 1/],
    ] as const) {
      assert.throws(() => regent.task('t', options as TaskOptions<void>, () => {}), expected);
    }
    assert.throws(() => regent.task('t', { cron: '@daily' }, (payload: unknown) => payload), /a handler that needs one/);
    const task = regent.task('t', {}, (n: unknown) => n);
    await assert.rejects(task.enqueue(1, { expiresMs: 1, expiresAt: new Date() }), /either expiresMs or expiresAt/);
    await assert.rejects(task.enqueue(1, { expiresAt: 'tomorrow' }), /expiresAt must be/);
    for (const uniqueKey of ['', 'a\nb', 'é'.repeat(513)]) await assert.rejects(task.enqueue(1, { uniqueKey }), /uniqueKey must have/);
    await assert.rejects(task.enqueue(task.prepare(1)), /for enqueueMany/);
    await assert.rejects(task.enqueueMany('abc'), /needs an array/);
    await assert.rejects(task.enqueueMany([1], { id: 'same' } as EnqueueOptions), /id is not an option of enqueueMany/);
    await assert.rejects(task.enqueueMany([1, regent.task('u', {}, () => {}).prepare()]), /jobs\[1\]: it was prepared by task "u"/);
    assert.deepEqual(await task.enqueueMany([]), []);
  });

  void test('ids and keys that have lost their value are refused', async () => {
    const regent = client();
    const task = regent.task(randomUUID(), {}, (n: number) => n);
    for (const lost of [NaN, Infinity, 2 ** 53, -(2 ** 53)] as never[]) {
      for (const call of [
        () => task.enqueue(1, { id: lost }), () => task.enqueue(1, { uniqueKey: lost }), () => task.enqueueMany([task.prepare(1, { id: lost })]),
        () => task.debounce(lost, 1, { delayMs: 1 }), () => task.setSchedule(lost, '@yearly', 1),
        () => regent.push('q', { value: 1, id: lost }), () => regent.push('q', { value: 1, key: lost }),
        () => regent.timers('q').schedule(lost, 1, { delayMs: 1 }), () => regent.schedules('q').set(lost, '@yearly', 1),
        () => regent.schedules('q').set('s', '@yearly', 1, { uniqueKey: lost }),
        () => regent.push('q', { value: 1, partition: lost }), () => regent.kv('n').put(lost, 1), () => task.find({ id: lost }),
        () => regent.timers('q').get(lost), () => regent.schedules('q').delete(lost),
      ]) await assert.rejects(call, /must be a string, a bigint or a number below 2\^53/);
    }
    const keyed = regent.task(randomUUID(), { orderBy: (n) => n }, (n: number) => n);
    await assert.rejects(keyed.enqueue(2 ** 53), /^TypeError: orderBy must be a string, a bigint or a number below 2\^53/);
    for (const id of [2 ** 53 - 1, 2n ** 53n, 2n ** 53n + 1n]) assert.equal((await task.enqueue(1, { id: id as never })).duplicate, false);
  });

  void test('the key Default is a key', async () => {
    const task = client().task(randomUUID(), { partitionBy: (key) => key, partitionConcurrency: 1 }, (key: string) => key);
    for (const key of ['Defaulted', 'Default', 'Default-high-3']) await task.enqueue(key);
    for (const key of ['Defaulted', 'Default', 'Default-high-3']) {
      const found = [];
      for await (const job of task.jobs({ key })) found.push(job.key);
      assert.deepEqual(found, [key]);
    }
  });

  void test('debounce runs the last job of each key, with the key of oneRunPer', async (t) => {
    const [regent, library] = [client(), nodePostgres()];
    t.after(library.close);
    const task = regent.task(randomUUID(), { oneRunPer: ([user]) => user, priority: 'high' }, (draft: string) => draft);
    await assert.rejects(task.debounce('a', 'a0', {}), /needs delayMs or at/);
    const jobs = [await task.debounce('a', 'a1', { delayMs: HOUR_MS }), await task.debounce('b', 'b1', { delayMs: HOUR_MS })];
    jobs.push(await task.debounce('a', 'a2', { delayMs: 0 }));
    await library.transaction(async ({ handle: within }) => jobs.push(await task.debounce('b', 'b2', { delayMs: 0, within })));
    assert.deepEqual(duplicates(jobs), [false, false, true, true]);
    await working(regent, async () => {
      assert.deepEqual(await Promise.all(jobs.map((job) => job.wait())), ['a2', 'b2', 'a2', 'b2']);
      assert.equal(await (await task.debounce('a', 'a3', { delayMs: 0 })).wait(), 'a3');
    });
  });

  void test("setSchedule applies the task's options, and so does a plain schedule or push", async () => {
    const regent = client();
    const task = regent.task(`Bestätigung ${randomUUID()}`, { unique: true, priority: 'high', expiresMs: HOUR_MS }, (n: number) => n);
    const schedules = regent.schedules(task.name);
    await assert.rejects(task.setSchedule('cron', '@yearly', 7), /must not be "cron"/);
    const { headers } = await task.setSchedule('own', '@every 90d', 7, { timezone: 'CET' });
    assert.deepEqual([headers?.['regent-priority'], headers?.['regent-expires-ms']], ['high', String(HOUR_MS)]);
    assert.deepEqual((await schedules.set('applied', '@every 90d', 7)).headers, headers);
    await schedules.fire('own');
    await assert.rejects(schedules.fire('own'), /previous job is unfinished/);
    assert.ok((await task.enqueue(7)).duplicate);
    assert.equal((await regent.push(task.name, { value: 7 }))[0].status, 'duplicate');

    const keyed = regent.task(randomUUID(), { orderBy: (n) => n, priority: 'low' }, (n: number) => n);
    assert.equal((await keyed.setSchedule('own', '@every 90d', 7)).partition, '7');
    await assert.rejects(regent.schedules(keyed.name).set('applied', '@every 90d', 7), /partition is required/);
    const older = client().task(keyed.name, {}, (n: number) => n);
    await Promise.all([older.enqueue(1), older.enqueue(2, { delayMs: HOUR_MS }), older.setSchedule('older', '@every 90d', 3)]);
  });

  void test('a job with the id of a running one that has been canceled says so', async () => {
    const regent = client();
    let again: TaskJob<void> | undefined;
    const task = regent.task(randomUUID(), { unique: true }, async (n: number, m): Promise<void> => {
      await task.job(m.reference).cancel();
      again = await task.enqueue(n, { id: 'x' });
    });
    const job = await task.enqueue(1, { id: 'x' });
    await working(regent, () => Promise.allSettled([job.wait()]));
    assert.deepEqual([job.canceling, again?.duplicate, again?.canceling], [false, true, true]);
  });

  void test('in a transaction, enqueueMany takes the locks of all keys in one statement', async (t) => {
    const library = nodePostgres();
    t.after(library.close);
    const sizes: number[] = [];
    const regent = client({ pushMiddleware: [(messages, next) => (sizes.push(messages.length), next())] });
    for (const options of [{}, { orderBy: (n: number) => n % 2 }]) {
      await library.transaction(({ handle: within }) => regent.task(randomUUID(), options, (n: number) => n).enqueueMany(range(1001), { within }));
    }
    assert.deepEqual(sizes, [1000, 1, 1001]);
  });

  void test('a unique key is held through a delay and a retry, and is free after any end', async () => {
    const regent = client();
    const task = regent.task(randomUUID(), { unique: true, backoffMs: HOUR_MS, maxBackoffMs: 600_000 }, (job: { end: string; n: number }, m) => {
      if (job.end === 'dead') throw new DeadLetter('no');
      if (job.end === 'retried' && m.attempt === 1) throw new Error('not yet');
    });
    const ends = ['completed', 'dead', 'retried', 'canceled', 'expired'];
    const options: Record<string, EnqueueOptions> = { canceled: { delayMs: HOUR_MS }, expired: { expiresAt: LONG_AGO } };
    const jobs = await Promise.all(ends.map((end) => task.enqueue({ end, n: 1 }, options[end])));
    const again = () => task.enqueueMany(ends.map((end) => ({ n: 1, end })), { priority: 'high', delayMs: HOUR_MS });
    const second = await again();
    assert.deepEqual([duplicates(jobs), duplicates(second)], [[false, false, false, false, false], [true, true, true, true, false]]);
    assert.deepEqual(await states(second), ['pending', 'pending', 'pending', 'scheduled', 'scheduled']);
    await second[3].cancel();
    await second[4].cancel();
    await working(regent, async () => {
      const { runAt } = await until(jobs[2], 'retrying');
      assert.ok(Number(runAt) < Date.now() + HOUR_MS / 2, 'maxBackoffMs applies');
      assert.equal((await regent.queue(task.name).configure()).options.retryBackoffMaxMs, 600_000);
      assert.equal((await task.enqueue({ end: 'retried', n: 1 })).duplicate, true);
      await jobs[2].retry();
      await Promise.allSettled(jobs.map((job) => job.wait()));
    });
    assert.deepEqual(await states(jobs), ['completed', 'dead_letter', 'completed', 'canceled', 'canceled']);
    assert.deepEqual(duplicates(await again()), [false, false, false, false, false]);
  });

  void test('capture finds the same duplicates as the database', async () => {
    const outcome = async (regent: Regent) => {
      const random = seeded(7);
      const pick = <T>(...values: T[]) => values[random(values.length)];
      const tasks = [false, true, (n: number) => n % 2].map((unique) => regent.task(randomUUID(), { unique }, (n: number) => n));
      const jobs: TaskJob<number>[] = [];
      for (let step = 0; step < 40; step++) {
        const task = pick(...tasks);
        // An id belongs to one way of enqueueing, because a timer and a push of the same id meet only when the timer fires.
        const draw = (): [number, EnqueueOptions] => [random(4), {
          ...pick({}, { id: `now ${random(2)}` }, { priority: 'high' as const }, { delayMs: HOUR_MS }, { expiresAt: LONG_AGO }),
          ...pick({}, {}, { uniqueKey: `key ${random(2)}` }),
        }];
        jobs.push(...(random(2) ? [await task.enqueue(...draw())] : await task.enqueueMany([task.prepare(...draw()), task.prepare(...draw())])));
        if (random(3) === 0) await pick(...jobs).cancel();
      }
      return [duplicates(jobs), await states(jobs)];
    };
    const captured = client();
    capture(captured);
    const [real, simulated] = [await outcome(client()), await outcome(captured)];
    assert.deepEqual(simulated, real);
    assert.equal(new Set(real.flat()).size, 5);
  });

  void test('an id that is taken gives the first job', async () => {
    const task = client().task(randomUUID(), {}, (n: number) => n);
    const jobs: TaskJob<number>[] = [];
    for (const options of [{ id: 'now' }, { id: 'later', delayMs: HOUR_MS }, {}]) jobs.push(await task.enqueue(1, options), await task.enqueue(2, options));
    assert.deepEqual(duplicates(jobs), [false, true, false, true, false, false]);
    assert.equal(jobs[1].reference, jobs[0].reference);
    await jobs[3].cancel();
    assert.equal((await jobs[2].status()).state, 'canceled');
  });

  void test('a request that is repeated after a lost response stores nothing twice, and reports no duplicate', async () => {
    let requests = 0;
    const regent = intercepting('/jobs', async (request) => {
      const response = await fetch(request);
      return ++requests % 2 ? Response.json({}, { status: 502 }) : response;
    });
    const task = regent.task(randomUUID(), {}, (n: number) => n);
    const jobs = await task.enqueueMany([1, task.prepare(2, { uniqueKey: 'k' }), task.prepare(3, { uniqueKey: 'k' }), task.prepare(4, { delayMs: HOUR_MS })]);
    assert.deepEqual([duplicates(jobs), await states(jobs)], [[false, false, true, false], ['pending', 'pending', 'pending', 'scheduled']]);
    assert.deepEqual((await pushed(regent, task.name)).map((m) => m.value).sort(), [1, 2]);
  });

  void test('a job that has not started expires', async () => {
    const regent = client();
    const task = regent.task(randomUUID(), { expiresMs: HOUR_MS }, (name: string) => name);
    const [late, fresh, delayed] = await task.enqueueMany([task.prepare('late', { expiresAt: LONG_AGO }), 'fresh', task.prepare('delayed', { delayMs: HOUR_MS })]);
    const hours = async (job: TaskJob<string>) => Math.round((Number((await job.status()).expiresAt) - Date.now()) / HOUR_MS);
    assert.deepEqual([await hours(fresh), await hours(delayed)], [1, 2]);
    await working(regent, () => fresh.wait());
    await assert.rejects(late.wait(), /JobFailed: the job expired/);
    const { state, expired, attempts } = await late.status();
    assert.deepEqual([state, expired, attempts], ['canceled', true, 0]);
  });

  void test('a job that expires while it waits in a worker does not start', async () => {
    const regent = client();
    const calls: string[] = [];
    const task = regent.task(randomUUID(), { concurrency: 1 }, async (name: string) => {
      if (calls.push(name) && name === 'slow') await sleep(Math.max(expiresAt + 250 - Date.now(), 250));
    });
    let expiresAt = 0;
    await working(regent, async () => {
      // Quick jobs make the worker fetch ahead.
      await Promise.all((await task.enqueueMany(Array<string>(20).fill('quick'))).map((job) => job.wait()));
      expiresAt = Date.now() + 200;
      const jobs = await task.enqueueMany([task.prepare('slow', { priority: 'high' }), task.prepare('late', { expiresAt: new Date(expiresAt) })]);
      await Promise.allSettled(jobs.map((job) => job.wait()));
    });
    assert.equal(calls.at(-1), 'slow');
  });

  void test('cron enqueues jobs without a payload until the option is removed', async () => {
    const [regent, name] = [client(), randomUUID()];
    const calls: unknown[] = [];
    const options = { cron: '0 6 1 1 *', timezone: 'Asia/Tokyo', unique: true, expiresMs: HOUR_MS, priority: 'low' } as const;
    const task = regent.task(name, options, (days: number = 30, m?: { headers?: object }) => void calls.push([days, m?.headers && 'regent-expires-at' in m.headers]));
    const schedules = regent.schedules(name);
    const manual = await task.enqueue(undefined, { delayMs: HOUR_MS });
    assert.equal(await schedules.get('cron'), undefined, 'a producer starts no schedule');
    await working(regent, async () => {
      while (!(await schedules.get('cron'))) await sleep(20);
      assert.match((await schedules.get('cron'))?.next[0] ?? '', /-12-31T21:00:00/);
      await manual.cancel();
      await schedules.fire('cron');
      while (calls.length === 0) await sleep(20);
    });
    assert.deepEqual(calls, [[30, true]]);
    const newer = client();
    const plain = newer.task(name, {}, () => {});
    await working(newer, async () => (await plain.enqueue()).wait());
    assert.equal(await schedules.get('cron'), undefined);

    const wrong = client();
    wrong.task(randomUUID(), { cron: 'at six' }, () => {});
    await assert.rejects(wrong.work({ noSignals: true, logger: { warn() {} } }), /cron/);
  });

  void test('progress is visible while the job runs, and its last value stays, although requests fail', async () => {
    let requests = 0;
    const toLose = new Set(['"second"', '{"done":5000}']);
    const regent = intercepting('/progress', async (request) => {
      requests++;
      const { progress } = (await request.clone().json()) as { progress: unknown };
      return toLose.delete(JSON.stringify(progress)) ? Response.json({}, { status: 503 }) : fetch(request);
    });
    let elapsedMs = 0;
    const task = regent.task(randomUUID(), { backoffMs: 0 }, async (_, m): Promise<unknown> => {
      if (m.attempt > 1) return (await task.job(m.reference).status()).progress;
      const began = performance.now();
      await m.setProgress('first');
      await m.setProgress('second');
      await until(task.job(m.reference), ({ progress }) => progress === 'second');
      for (let done = 1; done <= 5000; done++) await m.setProgress({ done });
      await m.setProgress(NaN);
      elapsedMs = performance.now() - began;
      throw new Error('once');
    });
    const job = await task.enqueue();
    const lines = await working(regent, async () => assert.deepEqual(await job.wait(), { done: 5000 }));
    assert.deepEqual((await job.status()).progress, { done: 5000 });
    assert.ok(requests <= 4 + elapsedMs / 250, `${requests} requests in ${elapsedMs} ms`);
    assert.equal(lines.filter((line) => line.includes('progress cannot be stored')).length, 1);
  });

  void test('refused progress fails no job', async () => {
    const regent = intercepting('/progress', () => Promise.resolve(new Response('', { status: 403 })));
    const job = await regent.task(randomUUID(), {}, (_, m) => m.setProgress(1)).enqueue();
    assert.match((await working(regent, () => job.wait())).join('\n'), /^warn .*progress cannot be stored.*$/);
  });

  void test('enqueueMany reads one chunk ahead, and tells what it has stored', async () => {
    let read = 0;
    const readAtRequest: number[] = [];
    const regent = intercepting('/jobs', (request) => (readAtRequest.push(read), fetch(request)));
    const task = regent.task(randomUUID(), { orderBy: () => 'k' }, (item: unknown) => item);
    async function* items(count: number, last: () => unknown): AsyncGenerator<unknown> {
      for (read = 1; read <= count; read++) yield read;
      yield await last();
    }
    const failure = (stored: number, text: RegExp) => (error: unknown) =>
      (assert.ok(error instanceof EnqueueFailed), assert.match(error.message, text), error.jobs.length === stored);
    await assert.rejects(task.enqueueMany(items(1002, () => NaN)), failure(1000, /^jobs\[1002\]: payload holds NaN/));
    assert.deepEqual([readAtRequest, (await pushed(regent, task.name)).map((m) => m.value)], [[1000], Array.from(range(1000), (i) => i + 1)]);
    await assert.rejects(task.enqueueMany(items(2, () => Promise.reject(rollback))), { name: 'EnqueueFailed', cause: rollback });
    const large = 'x'.repeat(600_000);
    await assert.rejects(task.enqueueMany([large, large, task.prepare(1, { id: 'a\x1fb' })]), failure(1, /jobs\[2\]/));
  });

  void test('the options of a job take precedence over those of enqueueMany', async () => {
    const regent = client({ pushMiddleware: [(messages, next) => (messages.forEach((m) => (m.headers.via = 'middleware')), next())] });
    const seen: unknown[] = [];
    const task = regent.task(randomUUID(), { concurrency: 1 }, (name: string, { headers = {} }) => void seen.push([name, headers.a, headers.b, headers.via]));
    const [, , later] = await task.enqueueMany(
      ['low', task.prepare('high', { priority: 'high', headers: { b: 'own' } }), task.prepare('later', { delayMs: HOUR_MS + 0.5, expiresAt: '2100-01-01T00:00:00Z' })],
      { priority: 'low', headers: { a: 'all', b: 'all' }, expiresMs: HOUR_MS },
    );
    assert.equal(await drain(regent, task), 2);
    assert.deepEqual(seen, [['high', 'all', 'own', 'middleware'], ['low', 'all', 'all', 'middleware']]);
    assert.deepEqual((await later.status()).expiresAt, new Date('2100-01-01Z'));
  });

  void test('redirect points existing tasks at another server, without their token', async () => {
    const tokens = new Set<string | null>();
    const own = client({ token: 'secret', tries: 1, fetch: (request) => assert.fail(`its own server, with ${(request as Request).headers.get('Authorization')}`) });
    const task = own.task(randomUUID(), {}, (n: number) => n);
    {
      using redirection = redirect(own, client({ fetch: (request) => (tokens.add((request as Request).headers.get('Authorization')), fetch(request)) }));
      const jobs = capture(own);
      await task.enqueue(1);
      jobs.restore();
      const job = await task.enqueue(2);
      assert.deepEqual([await drain(own, task), await job.wait(), [...tokens]], [1, 2, [null]]);
      redirection.restore();
    }
    await assert.rejects(task.enqueue(3), /its own server, with Bearer secret/);
  });
});

await test('200,000 jobs need memory only for their handles', { skip: !process.env.REGENT_TEST_LONG && 'set REGENT_TEST_LONG=1' }, async (t) => {
  setFlagsFromString('--expose-gc');
  const collect = runInNewContext('gc') as () => void;
  const usedMB = () => (collect(), (process.memoryUsage().heapUsed + process.memoryUsage().external) / 1e6);
  const library = nodePostgres();
  const regent = client();
  const enqueue = async (within?: EnqueueOptions['within']) => {
    const task = regent.task(randomUUID(), {}, (row: { n: number; text: string }) => row.n);
    const before = usedMB();
    let peak = 0;
    function* rows() {
      for (const n of range(200_000)) {
        if (n % 50_000 === 49_999) peak = Math.max(peak, usedMB() - before);
        yield { n, text: String(n).padEnd(1000, 'x') };
      }
    }
    const jobs = await task.enqueueMany(rows(), { within });
    t.diagnostic(`${within ? 'in a transaction' : 'over HTTP'}: ${peak.toFixed()} MB`);
    assert.ok(peak < 100, `the payloads have 200 MB, and ${peak} MB were in use`);
    assert.equal(new Set(jobs.map((job) => job.reference)).size, 200_000);
    return jobs[199_999];
  };
  const last = [await enqueue()];
  await library.transaction(async ({ handle }) => last.push(await enqueue(handle)));
  assert.deepEqual(await states(last), ['pending', 'pending']);
  await library.close();
});
