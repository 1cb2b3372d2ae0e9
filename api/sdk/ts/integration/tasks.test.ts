// Tasks, against the server at REGENT_URL and its database at DATABASE_URL. The build checks the types.
import assert from 'node:assert/strict';
import { randomUUID } from 'node:crypto';
import { once } from 'node:events';
import { rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { describe, test } from 'node:test';
import { setTimeout as sleep } from 'node:timers/promises';
import pg from 'pg';
import {
  api, check, DeadLetter, JobFailed, Regent, Transaction, WaitTimeout, within, type JobStatus, type RegentOptions, type TaskJob, type TaskOptions,
} from 'regent-client';
import { drain, pushed } from 'regent-client/testing';
import { z } from 'zod';
import { nodePostgres } from './library.js';
import { settings } from './support.js';

const url = process.env.REGENT_URL ?? '';
const pool = new pg.Pool({ connectionString: process.env.DATABASE_URL });
const logger = { warn() {} };

function client(options?: RegentOptions): Regent {
  return new Regent(url, options);
}

/** Runs the client's tasks during body, and returns the worker's warnings. */
async function working(regent: Regent, body: () => Promise<unknown>): Promise<string> {
  const stop = new AbortController();
  const warnings: unknown[] = [];
  const worker = regent.work({ signal: stop.signal, noSignals: true, logger: { warn: (...parts) => warnings.push(...parts) } });
  await Promise.race([body(), worker]).finally(() => stop.abort());
  await worker;
  return warnings.map(String).join('\n');
}

async function until<R>(job: TaskJob<R>, state: JobStatus<R>['state']): Promise<JobStatus<R>> {
  for (; ; await sleep(20)) {
    const status = await job.status();
    if (status.state === state) return status;
  }
}

function failed(state: string, text: RegExp) {
  return (error: unknown) => (assert.ok(error instanceof JobFailed), assert.match(error.message, text), error.status.state === state);
}

/** Answers the requests for which intercept returns a response. */
function intercepting(intercept: (request: Request) => Response | undefined): RegentOptions {
  return { fetch: async (request) => intercept(request as Request) ?? fetch(request) };
}

/** It is never called: each directive fails the build unless its line is an error. */
export async function types(regent: Regent): Promise<unknown[]> {
  const send = regent.task('a', { orderBy: (email) => email.to }, (email: { to: string }) => Promise.resolve(email.to.length));
  const length: number = await (await send.enqueue({ to: 'ada' })).wait();
  // @ts-expect-error a member has the wrong type
  await send.enqueue({ to: 17 });
  // @ts-expect-error a member is missing
  await send.enqueue({});
  // @ts-expect-error the payload is missing
  await send.enqueue();
  // @ts-expect-error a pool is no transaction
  await send.enqueue({ to: 'ada' }, { within: pool });
  // @ts-expect-error the output is a number
  const text: string = await send.job('').wait();
  // @ts-expect-error the key function takes another payload
  regent.task('b', { orderBy: (order: { id: number }) => order.id }, (email: { to: string }) => email.to);
  const parsed = regent.task('c', { schema: z.string().transform(Number), partitionBy: (n) => n.toFixed() }, (n, m) => n + m.attempt);
  await parsed.enqueue('17');
  // @ts-expect-error enqueue takes the schema's input
  await parsed.enqueue(17);
  // @ts-expect-error the handler does not take the schema's output
  regent.task('d', { schema: z.string() }, (n: number) => n);
  const cleanUp = regent.task('e', {}, () => {});
  await cleanUp.enqueue();
  // @ts-expect-error it has no payload
  await cleanUp.enqueue('now');
  const second = regent.task('f', {}, (n: number, m) => n + m.attempt);
  // @ts-expect-error the second parameter does not loosen the first
  await second.enqueue('1');
  regent.worker().add(send).add(parsed).add(cleanUp);
  return [length, text];
}

await describe('tasks', { concurrency: 4 }, () => {
  void test('a definition is checked, and makes no request', async () => {
    const regent = client({ fetch: () => assert.fail('a request') });
    const key = () => 'k';
    for (const [options, expected] of [
      [{ orderBy: key, oneRunPer: key }, /orderBy cannot be combined with oneRunPer/],
      [{ oneRunPer: key, partitionBy: key }, /oneRunPer cannot be combined with partitionBy/],
      [{ orderBy: key, partitionConcurrency: 1 }, /partitionConcurrency needs partitionBy/],
      [{ partitionRate: { messages: 1, perSeconds: 1 } }, /partitionRate needs orderBy, oneRunPer or partitionBy/],
      [{ orderBy: 'id' }, /orderBy must be a function/],
      [{ priority: 'urgent' }, /priority must be high, normal or low/],
      [{ retryLimit: -1 }, /retryLimit must be a whole number from 0/],
      [{ backoffMs: NaN }, /backoffMs must be/],
      [{ maxConcurrency: 0 }, /maxConcurrency must be/],
      [{ concurrency: 0 }, /concurrency must be at least 1/],
      [{ timeoutMs: -1 }, /timeoutMs must be at least 0/],
      [{ rateLimit: 10 }, /rateLimit must have the members messages and perSeconds/],
      [{ rateLimit: { messages: 1, perSeconds: 0.5 } }, /rateLimit.perSeconds must be/],
      [{ schema: {} }, /schema must be a Standard Schema/],
      [{ retries: 3 }, /retries is not an option of a task/],
      [key, /the options of a task must be an object/],
    ] as const) {
      assert.throws(() => regent.task('t', options as TaskOptions<void>, () => {}), expected);
    }
    assert.throws(() => regent.task('', {}, () => {}), /name/);
    await assert.rejects(regent.work(), /has no tasks/);

    const task = regent.task('t', { orderBy: (payload) => payload.key }, (payload: { key: string }) => payload.key);
    assert.throws(() => regent.task('t', {}, () => {}), /already has a task "t"/);
    assert.throws(() => regent.worker().add(task).add(task), /already has a handler/);
    assert.throws(() => regent.worker().add(key as never), /must be a result of Regent.task/);
    for (const bad of ['', null, undefined, true, {}]) await assert.rejects(task.enqueue({ key: bad as string }), /orderBy must return/);
    await assert.rejects(task.enqueue({ key: 'k' }, { priority: 'low' }), /priority cannot be combined with orderBy/);
    await assert.rejects(task.enqueue({ key: 'k' }, { delayMs: 1, at: new Date() }), /either delayMs or at/);
    await assert.rejects(task.enqueue({ key: 'k' }, { delay: 1 } as never), /delay is not an option of enqueue/);
    await assert.rejects(task.enqueue({ key: 'k' }, { within: null as never }), /within needs a transaction/);
    await assert.rejects(task.enqueue(undefined as never), /payload cannot be encoded/);
    assert.equal(await task({ key: 'direct' }), 'direct');
    assert.equal(await regent.task('u', {}, (n: number, m) => n + m.attempt)(1), 2);
  });

  void test('a job fails, waits for the back-off of its queue, is retried and has an output', async () => {
    const regent = client({ token: 'secret' });
    const task = regent.task(randomUUID(), { retryLimit: 5, backoffMs: 600_000 }, (n: number, m) => {
      if (m.attempt === 1) throw new Error('not yet');
      return { square: n * n, from: m.headers?.from };
    });
    const job = await task.enqueue(4, { headers: { from: 'test' } });
    assert.deepEqual(await settings(pool, task.name), [false, 5, 600_000, 3]);
    assert.equal(JSON.stringify(job), JSON.stringify({ reference: job.reference }));
    assert.equal((await job.status()).state, 'pending');
    await assert.rejects(job.wait({ timeoutMs: 50 }), WaitTimeout);
    await assert.rejects(job.wait({ signal: AbortSignal.timeout(1) }), { name: 'TimeoutError' });
    await working(regent, async () => {
      const { attempts, lastError, runAt, output } = await until(job, 'retrying');
      assert.deepEqual([attempts, lastError, output], [1, 'Error: not yet', undefined]);
      assert.ok(Number(runAt) > Date.now() + 300_000);
      await job.retry();
      assert.deepEqual(await task.job(job.reference).wait(), { square: 16, from: 'test' });
    });
    assert.throws(() => regent.task(randomUUID(), {}, () => {}).job(job.reference), /not that of a job of task/);
  });

  void test('wait throws for a dead letter, a canceled job and an unknown one', async () => {
    const regent = client();
    const task = regent.task(randomUUID(), { retryLimit: 1, backoffMs: 0 }, async (action: string, m) => {
      if (action === 'hang') await once(m.signal, 'abort');
      throw action === 'refuse' ? new DeadLetter('never') : new Error(`attempt ${m.attempt}`);
    });
    const scheduled = await task.enqueue('later', { delayMs: 3_600_000 });
    assert.equal((await scheduled.status()).state, 'scheduled');
    assert.equal((await scheduled.cancel()).state, 'canceled');
    await assert.rejects(scheduled.wait(), failed('canceled', /canceled/));
    const [refused, failing, hanging] = await Promise.all(['refuse', 'fail', 'hang'].map((action) => task.enqueue(action)));
    await working(regent, async () => {
      await assert.rejects(refused.wait(), failed('dead_letter', /never/));
      await assert.rejects(failing.wait(), failed('dead_letter', /attempt 2/));
      await until(hanging, 'running');
      assert.equal((await hanging.cancel()).state, 'canceling');
      await assert.rejects(hanging.wait(), failed('canceled', /canceled/));
    });
    check(await api.deleteQueue({ client: regent.client, path: { queue: task.name } }));
    await assert.rejects(failing.wait(), failed('unknown', /deleted/));
  });

  void test('a job completes without an output that cannot be stored', async () => {
    const circular: unknown[] = [];
    circular.push(circular);
    const outputs = [circular, { response: Promise.resolve() }, NaN, 'x'.repeat(70_000), 'x'.repeat(20_000_000), null, false, undefined];
    const calls: number[] = [];
    const regent = client();
    const task = regent.task(randomUUID(), { backoffMs: 0 }, (i: number) => (calls.push(i), outputs[i]));
    const jobs = await Promise.all(outputs.map((_, i) => task.enqueue(i)));
    const warnings = await working(regent, async () => {
      for (const job of jobs.slice(0, 5)) await assert.rejects(job.wait(), /^NoOutput: the job has completed, .* cannot be stored: ./);
      assert.deepEqual(await Promise.all(jobs.slice(5).map((job) => job.wait())), [null, false, undefined]);
    });
    assert.equal(warnings.match(/its output cannot be stored/g)?.length, 5);
    assert.deepEqual(calls.sort(), outputs.map((_, i) => i));
  });

  void test('an outage delays the definition, the output and wait, and repeats no call', async () => {
    const failures = new Map([['PUT definition', 2], ['POST output', 2], ['GET jobs', 10]]);
    const regent = client(intercepting(({ method, url }) => {
      const [name, left] = [...failures].find(([name]) => name.startsWith(method) && url.includes(name.split(' ')[1])) ?? [];
      if (!name || !left) return undefined;
      failures.set(name, left - 1);
      return Response.json({}, { status: 503 });
    }));
    let calls = 0;
    const task = regent.task(randomUUID(), {}, () => ++calls);
    await working(regent, async () => assert.equal(await (await task.enqueue()).wait(), 1));
    assert.deepEqual([...failures.values(), calls], [0, 0, 0, 1]);
  });

  void test('an output is part of the ack, unless a proxy refuses that', async () => {
    const paths: string[] = [];
    const regent = client(intercepting(({ url }) => {
      const path = /\/v1\/(ack\/.*|outputs)$/.exec(url)?.[1];
      return path && paths.push(path) === 1 ? Response.json({}, { status: 404 }) : undefined;
    }));
    const task = regent.task(randomUUID(), {}, (n: number) => n);
    await working(regent, async () => {
      for (const n of [0, 1]) assert.equal(await (await task.enqueue(n)).wait(), n);
    });
    assert.deepEqual(paths, ['ack/outputs', 'outputs', 'ack/batch', 'ack/outputs']);
  });

  void test('outputs precede the failure that ends their lease', async () => {
    const urls: string[] = [];
    const regent = client(intercepting(({ url }) => void urls.push(url)));
    const task = regent.task(randomUUID(), { orderBy: () => 'key', retryLimit: 0 }, (n: number) => n || assert.fail());
    const jobs = await task.enqueueMany([1, 2, 3, 0, 4]);
    jobs.splice(3, 1);
    await working(regent, async () => assert.deepEqual(await Promise.all(jobs.map((job) => job.wait())), [1, 2, 3, 4]));
    assert.ok(!urls.some((url) => url.endsWith('/v1/outputs')));
  });

  void test("wait gives what a handler returns after its own ack, and the earlier jobs' results", async () => {
    const regent = client();
    const library = nodePostgres();
    const task = regent.task(randomUUID(), { orderBy: () => 'key' }, async (how: string, m) => {
      if (how === 'HTTP') await regent.commit(new Transaction().ack(m));
      else if (how.endsWith('by hand')) await pool.query('SELECT queen.ack_offset_v1($1, $2, $3)', [m.partitionId, m.offset, m.leaseId]);
      else if (how !== 'plain') await library.transaction(({ handle }) => within(handle).ack(m));
      await assert.rejects(jobs[m.offset!].wait({ timeoutMs: 50 }), WaitTimeout);
      return how.startsWith('nothing') ? undefined : how;
    });
    const ways = ['plain', 'plain', 'SQL', 'plain', 'HTTP', 'by hand'];
    const jobs: TaskJob<unknown>[] = await task.enqueueMany([...ways, 'nothing', 'nothing by hand']);
    const warnings = await working(regent, async () => {
      assert.deepEqual(await Promise.all(jobs.map((job) => job.wait())), [...ways, undefined, undefined]);
    });
    assert.equal(warnings, '');
    await library.close();
  });

  void test('a job without a payload gets the default of its parameter', async () => {
    const regent = client();
    const task = regent.task(randomUUID(), {}, (days: number | null = 30) => [days]);
    const jobs = [await task.enqueue(undefined as never), await task.enqueue(null)];
    await drain(regent, task);
    assert.deepEqual(await Promise.all(jobs.map((job) => job.wait())), [[30], [null]]);
  });

  void test('an attempt that times out has no output', async () => {
    const regent = client();
    const task = regent.task(randomUUID(), { timeoutMs: 1, retryLimit: 0 }, (_: null, m) => once(m.signal, 'abort').then(() => 'late'));
    const job = await task.enqueue(null);
    await working(regent, () => assert.rejects(job.wait(), failed('dead_letter', /timed out/)));
    assert.equal((await job.status()).output, undefined);
  });

  void test('a handler can acknowledge its job itself', async () => {
    const regent = client();
    const library = nodePostgres();
    const task = regent.task(randomUUID(), {}, async (how: string, m) => {
      for (const progress of ['first', 'last']) await m.setProgress(progress);
      if (how === 'HTTP') await regent.setOutput(m, how).then(() => regent.commit(new Transaction().ack(m)));
      else await library.transaction(({ handle }) => within(handle).setOutput(m, how).then(() => within(handle).ack(m)));
      return how;
    });
    const warnings = await working(regent, async () => {
      for (const how of ['HTTP', 'SQL']) {
        const job = await task.enqueue(how);
        assert.deepEqual([await job.wait(), (await job.status()).progress], [how, 'last']);
      }
    });
    assert.equal(warnings, '');
    await library.close();
  });

  void test('a schema checks the stored form of a payload on both sides', async () => {
    const regent = client();
    const schema = z.object({ at: z.iso.datetime().transform((text) => new Date(text)) });
    const task = regent.task(randomUUID(), { schema, rolloutMs: 0, partitionBy: ({ at }) => at.getUTCFullYear() }, ({ at }, m) => [at.getTime(), m.partition]);
    await assert.rejects(task.enqueue({ at: 'soon' }), /the payload does not match the schema: at: /);
    await assert.rejects(regent.task(randomUUID(), { schema: z.date() }, () => {}).enqueue(new Date()), /does not match the schema/);
    const job = await task.enqueue({ at: '1970-01-01T00:00:01Z' });
    const [foreign] = await regent.push(task.name, { value: { at: 1 }, partition: '1970' });
    await working(regent, async () => {
      assert.deepEqual(await job.wait(), [1000, '1970']);
      await assert.rejects(task.job(foreign.reference ?? '').wait(), failed('dead_letter', /cannot be decoded: at: /));
    });
  });

  void test('priorities, ids and times apply', async () => {
    const regent = client();
    const seen: string[] = [];
    const task = regent.task(randomUUID(), { priority: 'low', concurrency: 1 }, (name: string) => void seen.push(name));
    await task.enqueue('low', { id: 'once' });
    await task.enqueue('repeated', { id: 'once' });
    await task.enqueue('normal', { priority: 'normal' });
    await task.enqueue('high', { priority: 'high' });
    assert.equal((await pushed(regent, task.name)).find((m) => m.value === 'low')?.headers?.['regent-priority'], 'low');
    assert.equal(await drain(regent, task), 3);
    await task.enqueue('replaced', { id: 'timer', delayMs: 3_600_000 });
    const timed = await task.enqueue('timed', { id: 'timer', at: new Date() });
    await working(regent, async () => {
      await timed.wait();
      await (await task.enqueue('repeated', { id: 'timer', delayMs: 0 })).wait();
    });
    assert.deepEqual(seen, ['high', 'normal', 'low', 'timed']);
    assert.equal(await regent.timers(task.name).get('timer'), undefined);
  });

  void test('orderBy keeps the order of a key across a failure, which drain retries without the back-off', async () => {
    const regent = client();
    const seen: string[] = [];
    const task = regent.task(randomUUID(), { orderBy: (name) => name[0], backoffMs: 600_000 }, (name: string) => {
      if (seen.push(name) && name === 'a1' && seen.indexOf(name) === seen.length - 1) throw new Error('once');
    });
    for (const name of ['a1', 'b1', 'a2', 'a3']) await task.enqueue(name);
    assert.equal(await drain(regent, task, { onError() {}, logger }), 4);
    assert.deepEqual(seen.filter((name) => name !== 'b1'), ['a1', 'a1', 'a2', 'a3']);
  });

  void test('oneRunPer runs the newest job of each key, within the limits', async () => {
    const regent = client();
    let running = 0;
    const task = regent.task(randomUUID(), { oneRunPer: (name) => name[0], maxConcurrency: 1 }, async (name: string) => {
      const others = running++;
      await sleep(50);
      running--;
      return [name, others];
    });
    const jobs: TaskJob<unknown>[] = [];
    for (const name of ['a1', 'a2', 'b1', 'a3', 'c1']) jobs.push(await task.enqueue(name));
    assert.equal((await jobs[0].status()).state, 'pending');
    await working(regent, async () => {
      assert.deepEqual(await Promise.all(jobs.map((job) => job.wait())), [['a3', 0], ['a3', 0], ['b1', 0], ['a3', 0], ['c1', 0]]);
    });
    for (const name of ['a4', 'a5']) await task.enqueue(name);
    assert.equal(await drain(regent, task), 1);
  });

  void test("an operator's change lasts until the code changes that option", async () => {
    const name = randomUUID();
    const deploy = (options: TaskOptions<void>) => {
      const regent = client();
      const task = regent.task(name, options, () => {});
      return working(regent, async () => (await task.enqueue()).wait());
    };
    const limits = { maxConcurrency: 4, rateLimit: { messages: 90, perSeconds: 1 }, partitionConcurrency: 2, partitionRate: { messages: 50, perSeconds: 2 } };
    const options = { ...limits, partitionBy: () => 'k' };
    assert.equal(await deploy({ ...options, retryLimit: 5 }), '');
    const queue = client().queue(name);
    const controls = await queue.group().controls();
    assert.deepEqual(controls, { ...controls, ...limits });
    await queue.configure({ retryLimit: 1 });
    assert.match(await deploy({ ...options, retryLimit: 5, backoffMs: 7 }), /retryLimit/);
    assert.deepEqual(await settings(pool, name), [false, 1, 7, 3]);
    assert.equal(await deploy({ ...options, retryLimit: 6, backoffMs: 7 }), '');
    assert.deepEqual(await settings(pool, name), [false, 6, 7, 3]);
    assert.match(await deploy({ ...options, retryLimit: 5 }), /has the options of definition 3/);
    assert.deepEqual(await settings(pool, name), [false, 6, 7, 3], 'the restart of an earlier release changes nothing');
  });

  void test('a worker is listed until it stops', async () => {
    const requests: string[] = [];
    const regent = client(intercepting(({ method, url }) => void (url.includes('/workers/') && requests.push(method))));
    const { name } = regent.task(randomUUID(), {}, () => {});
    const alive = (process.env.REGENT_WORKER_ALIVE_FILE = join(tmpdir(), name));
    const listed = async () => check(await api.listWorkers({ client: regent.client }))?.workers.some(({ tasks }) => tasks[0].queue === name);
    const ended = working(regent, async () => {
      while (!(await listed())) await sleep(20);
    });
    delete process.env.REGENT_WORKER_ALIVE_FILE;
    assert.equal(await ended, '');
    assert.equal(requests.at(-1), 'DELETE');
    rmSync(alive); // throws unless the worker has written it
  });

  void test('a worker stops if its queue cannot keep the order', async () => {
    const regent = client();
    const { name } = regent.task(randomUUID(), { orderBy: String }, (_: number) => assert.fail(`a call with ${_}`));
    await regent.queue(name).configure({ ordered: false });
    await assert.rejects(regent.work({ noSignals: true, logger }), { status: 409 });
  });

  void test('the timers of different jobs do not replace each other', async () => {
    const task = client().task(randomUUID(), { partitionBy: String }, (key: string) => key);
    const first = await task.enqueue('a/b', { id: 'c', delayMs: 3_600_000 });
    await task.enqueue('a', { id: 'b/c', delayMs: 3_600_000 });
    assert.equal((await first.status()).state, 'scheduled');
  });

  void test('a failed definition is repeated', async () => {
    let refuses = true;
    const requests: string[] = [];
    const regent = client(intercepting(({ url }) => {
      requests.push(url.slice(url.lastIndexOf('/') + 1));
      return refuses ? Response.json({ error: 'not allowed', code: 'QN403' }, { status: 403 }) : undefined;
    }));
    const task = regent.task(randomUUID(), {}, () => {});
    await assert.rejects(task.enqueue(), /not allowed/);
    await assert.rejects(regent.work({ noSignals: true, logger }), /not allowed/);
    [refuses, requests.length] = [false, 0];
    await Promise.all([task.enqueue(), task.enqueue()]);
    await task.enqueue();
    assert.deepEqual(requests, ['definition', 'push', 'push', 'push']);
  });

  void test('wait expects the commit of a transaction', async () => {
    const regent = client();
    const library = nodePostgres();
    const task = regent.task(randomUUID(), {}, () => 'done');
    await working(regent, async () => {
      let output: Promise<string> | undefined;
      await library.transaction(async ({ handle }) => {
        const job = await task.enqueue(undefined, { within: handle });
        assert.equal((await job.status()).state, 'unknown');
        await assert.rejects(job.wait({ timeoutMs: 100 }), WaitTimeout);
        output = job.wait();
      });
      assert.equal(await output, 'done');
    });
    await library.close();
  });

  void test('open transactions do not wait for each other', async () => {
    const library = nodePostgres();
    const task = client().task(randomUUID(), {}, (n: number) => n);
    await task.enqueue(0);
    await library.transaction(async ({ handle }) => {
      for (let n = 1; n <= 30; n++) await task.enqueue(n, { within: handle });
      await library.transaction((other) => task.enqueue(31, { within: other.handle }));
      await task.enqueue(32);
    });
    assert.equal((await pushed(client(), task.name)).length, 33);
    await library.close();
  });
});

await test('a producer creates its queue again after a minute, and pushes even if it cannot', async (t) => {
  let answer: (() => Response) | undefined = undefined;
  let definitions = 0;
  const regent = client(intercepting(({ url }) => (url.endsWith('/definition') && ++definitions ? answer?.() : undefined)));
  const task = regent.task(randomUUID(), {}, () => {});
  let skippedMs = 0;
  const now = performance.now.bind(performance);
  t.mock.method(performance, 'now', () => now() + skippedMs);
  await task.enqueue();
  for (answer of [() => Response.json({}, { status: 503 }), () => assert.fail('no connection')]) {
    skippedMs += 60_000;
    await task.enqueue();
  }
  assert.deepEqual([definitions, (await pushed(regent, task.name)).length], [3, 3]);
});

await test('in development, a reloaded task replaces its predecessor', async () => {
  process.env.NODE_ENV = 'development';
  const regent = client();
  const { name } = regent.task(randomUUID(), {}, () => 'old');
  const job = await regent.task(name, {}, () => 'new').enqueue();
  await working(regent, async () => assert.equal(await job.wait(), 'new'));
});

await pool.end();
