// Jobs that spawn children and wait for them. The build checks the types.
import assert from 'node:assert/strict';
import { randomUUID } from 'node:crypto';
import { describe, test } from 'node:test';
import { setTimeout as sleep } from 'node:timers/promises';
import { ChildFailed, ChildTimeout, Regent, type RegentOptions, type SpawnRequest, type StepMessage, type Task, type TaskMessage } from 'regent-client';
import { deadLetter, gate, toArray, until, waitsFor, working } from './support.js';

const client = (options?: RegentOptions) => new Regent(process.env.REGENT_URL ?? '', options);
const STEPS = { steps: true, backoffMs: 0 };
const range = (length: number) => Array.from({ length }, (_, i) => i);

/** Returns a client that adds the chunks of its spawns to an array. */
function recording(chunks: SpawnRequest[]): Regent {
  return client({
    fetch: async (input, init) => {
      if ((input as Request).url.endsWith('/journal/spawn')) chunks.push((await (input as Request).clone().json()) as SpawnRequest);
      return fetch(input, init);
    },
  });
}

/** It is never called: each directive fails the build unless its line is an error. */
export async function types(regent: Regent, message: StepMessage<number>, plain: TaskMessage<number>): Promise<unknown[]> {
  const task = regent.task('a', {}, (n: number) => ({ at: new Date(n) }));
  const outputs: { at: string }[] = await (await task.spawnMany(message, 'a', [1, task.prepare(2)])).results();
  const output: { at: string } = await (await task.spawn(message, 'b', 1, { id: 'x' })).result();
  // @ts-expect-error the payload is a number
  await task.spawn(message, 'c', 'text');
  // @ts-expect-error the message is not that of a task with steps
  await task.spawn(plain, 'c', 1);
  // @ts-expect-error a child cannot be part of the application's transaction
  await task.spawn(message, 'c', 1, { within: undefined });
  const narrowed: Task<number, { at: string }> = task;
  return [outputs, output, narrowed];
}

await describe('children', { concurrency: 4, timeout: 300_000 }, () => {
  void test('arrays, iterables and async iterables give their results in order, and a replay does not read them', async () => {
    const regent = client();
    let reads = 0;
    const child = regent.task(randomUUID(), {}, (n: number) => (n === 0 ? undefined : n * 2));
    function* numbers() {
      reads++;
      yield* [3, 3, 0];
    }
    async function* later() {
      yield* await sleep(1, numbers());
    }
    const task = regent.task(randomUUID(), STEPS, async (_: void, message) => {
      const spawns = await Promise.all([[1, 2], new Set([5]), numbers(), later(), []].map((items, i) => child.spawnMany(message, `s${i}`, items)));
      const outputs: unknown[] = [await (await child.spawn(message, 'one', 21)).result()];
      for (const { results } of spawns) outputs.push(await results());
      return outputs;
    });
    const job = await task.enqueue();
    await working(regent, async () => assert.deepEqual(await job.wait(), [42, [2, 4], [10], [6, 6, null], [6, 6, null], []]));
    assert.equal(reads, 2);
    const entry = (await job.journal()).find(({ kind, name }) => kind === 'spawn' && name === 's2');
    assert.deepEqual(entry?.children, { task: child.name, total: 3, completed: 3, failed: 0, unfinished: 0 });
  });

  void test('chunks have 1000 items or 1 MiB, pass through push middleware, and are sent before further items are read', async () => {
    const [chunks, sizes]: [SpawnRequest[], number[]] = [[], []];
    const regent = recording(chunks);
    const child = client({ pushMiddleware: [(messages, next) => (sizes.push(messages.length), messages.forEach((m) => (m.headers.via = 'middleware')), next())] })
      .task(randomUUID(), {}, (payload: number | string) => void payload);
    function* items() {
      for (const i of range(2001)) {
        assert.ok(i - chunks.reduce((sum, { jobs }) => sum + jobs.length, 0) < 1000, 'an item was read ahead');
        yield i;
      }
    }
    const task = regent.task(randomUUID(), { steps: true, retryLimit: 0 }, async (_: void, message) => {
      const many = await child.spawnMany(message, 'many', items());
      await child.spawnMany(message, 'large', range(3).map((i) => String(i).repeat(400_000)));
      return (await toArray(many.outcomes())).map(({ index, state }) => (state === 'unfinished' ? index : state));
    });
    await working(regent, async () => assert.deepEqual(await (await task.enqueue()).wait(), range(2001)));
    assert.deepEqual(chunks.filter(({ name }) => name === 'large').map(({ position, jobs, last }) => [position, jobs.length, last]), [[0, 2, false], [2, 1, true]]);
    assert.deepEqual(sizes, chunks.map(({ jobs }) => jobs.length).filter(Boolean));
    assert.ok(chunks.every(({ jobs }) => jobs.length <= 1000 && jobs.every((job) => job.headers?.via === 'middleware' && !job.transactionId)));
    assert.equal((await child.counts()).pending, 2004);
  });

  void test('an interrupted spawn recognizes its items in any order', async () => {
    const regent = client();
    const child = client().task(randomUUID(), {}, (payload: number) => void payload);
    function* items(attempt: number) {
      if (attempt > 1) return yield* [-1, ...range(1200).reverse(), -1, -1];
      yield* [-1, -1, ...range(1100)];
      throw new Error('interrupted');
    }
    const task = regent.task(randomUUID(), STEPS, async (_: void, message) => void (await child.spawnMany(message, 'parts', items(message.attempt))));
    await working(regent, async () => (await task.enqueue()).wait());
    assert.deepEqual((await toArray(child.jobs())).map(({ payload }) => payload!).sort((a, b) => a - b), [-1, -1, -1, ...range(1200)]);
  });

  void test('middleware that repeats the function after an interrupted spawn loses no child', async () => {
    const regent = client({ handlerMiddleware: [(_, next) => next().catch(() => next())] });
    const child = client().task(randomUUID(), {}, (payload: number) => void payload);
    let reads = 0;
    function* items() {
      if (reads++ > 0) return yield* range(1200).reverse();
      yield* range(1100);
      throw new Error('interrupted');
    }
    const task = regent.task(randomUUID(), STEPS, async (_: void, message) => void (await child.spawnMany(message, 'parts', items())));
    await working(regent, async () => (await task.enqueue()).wait());
    assert.deepEqual((await toArray(child.jobs())).map(({ payload }) => payload!).sort((a, b) => a - b), range(1200));
  });

  void test('an item that cannot be enqueued makes a dead letter, even if the function catches the error', async () => {
    const regent = client();
    const child = client().task(randomUUID(), {}, (payload: number) => void payload);
    const task = regent.task(randomUUID(), STEPS, (_: void, message) => child.spawnMany(message, 'parts', [1, child.prepare(2, { delayMs: NaN })]).then(() => {}, () => {}));
    await working(regent, async () => assert.match(await deadLetter(await task.enqueue()), /spawn "parts": items\[1\]: delayMs/));
  });

  void test('children start during a crawl with steps and waits, even if it catches the suspension', async () => {
    const regent = client();
    const [[first, noteFirst], [second, noteSecond]] = [gate(), gate()];
    const ran: number[] = [];
    const child = regent.task(randomUUID(), {}, (n: number) => (ran.push(n), (n === 0 ? noteFirst : noteSecond)(), n));
    async function* crawl({ step, waitForSignal }: StepMessage) {
      yield await step('page-0', () => sleep(1100, 0));
      yield await step('page-1', () => first.then(() => 1));
      try {
        yield await waitForSignal<number>('more');
      } catch {
        return;
      }
    }
    const task = regent.task(randomUUID(), STEPS, async (_: void, message) => (await child.spawnMany(message, 'pages', crawl(message))).results());
    await working(regent, async () => {
      const job = await task.enqueue();
      await second.then(() => waitsFor(job, 'more'));
      await job.sendSignal('more', 2);
      assert.deepEqual(await job.wait(), [0, 1, 2]);
    });
    assert.deepEqual(ran, [0, 1, 2]);
  });

  void test('each child has its own options and those of its task, and a timeout leaves it running', async () => {
    const regent = client();
    const child = regent.task(randomUUID(), { steps: true, unique: true }, async (n: number, { waitForSignal, transactionId, headers = {} }) =>
      (n === 1 ? waitForSignal('go') : [transactionId === 'mine', headers.a, headers.b, headers['regent-priority']]));
    const task = regent.task(randomUUID(), STEPS, async (_: void, message) => {
      const children = await child.spawnMany(message, 'parts', [1, child.prepare(2, { id: 'mine', headers: { b: 'own' } }), 3], { headers: { a: 'all' } });
      await children.wait({ timeoutMs: 100 }).catch((error: unknown) => {
        if (!(error instanceof ChildTimeout)) throw error;
        return message.step('release', async () => child.job((await toArray(children.outcomes()))[0].reference).sendSignal('go', 'late'));
      });
      return children.results();
    });
    await working(regent, async () =>
      assert.deepEqual(await (await task.enqueue(undefined, { priority: 'high' })).wait(), ['late', [false, 'all', 'own', 'high'], [false, 'all', null, 'high']]));
  });

  void test('a failed child fails its parent without a retry, and the parent\'s redrive repeats it', async () => {
    const regent = client();
    let isBroken = true;
    const [ran, seen]: unknown[][] = [[], []];
    const child = regent.task(randomUUID(), { retryLimit: 0 }, (n: number) => (ran.push(n), n === 1 && isBroken ? Promise.reject(new Error('broken')) : n));
    const task = regent.task(randomUUID(), STEPS, async (_: void, message) => {
      const children = await child.spawnMany(message, 'parts', [0, 1, 2]);
      return children.results().catch(async (error: unknown) => {
        if (error instanceof ChildFailed) seen.push(error.completed, error.failed, (await toArray(children.outcomes())).map((each) => [each.state, each.output ?? each.error]));
        throw error;
      });
    });
    await working(regent, async () => {
      const job = await task.enqueue();
      assert.equal(await deadLetter(job), `ChildFailed: 1 of 3 children of "parts" failed; the first, of task "${child.name}": Error: broken`);
      isBroken = false;
      await job.redrive();
      assert.deepEqual(await job.wait(), [0, 1, 2]);
    });
    assert.deepEqual([ran.sort(), seen], [[0, 1, 1, 2], [2, 1, [['completed', 0], ['dead_letter', 'Error: broken'], ['completed', 2]]]]);
  });

  void test('the id of a child identifies it only within its spawn', async () => {
    const regent = client();
    let runs = 0;
    const child = regent.task(randomUUID(), {}, () => ++runs);
    const task = regent.task(randomUUID(), STEPS, async (_: void, message) => (await child.spawn(message, 'one', undefined, { id: 'same' })).result());
    await working(regent, async () => assert.deepEqual([await (await task.enqueue()).wait(), await (await task.enqueue()).wait()], [1, 2]));
  });

  void test('waits for children may overlap each other and spawns, and a failure is thrown when all have been served', async () => {
    const regent = client();
    const child = regent.task(randomUUID(), { retryLimit: 0 }, (n: number) => (n < 0 ? Promise.reject(new Error('broken')) : sleep(50, n)));
    async function* crawl({ step }: StepMessage) {
      for (const n of [8, 9]) yield await step(`page-${n}`, () => sleep(100, n));
    }
    const task = regent.task(randomUUID(), STEPS, (numbers: number[], m) => Promise.all([
      ...numbers.map(async (n) => (await child.spawn(m, `part${n}`, n)).result()),
      child.spawnMany(m, 'crawl', crawl(m)).then(({ results }) => results()),
    ]).catch((error: unknown) => m.step('undo', () => error instanceof ChildFailed)));
    await working(regent, async () => {
      const jobs = await task.enqueueMany([[1, 2, 3], [-1, 2]]);
      assert.deepEqual([await jobs[0].wait(), await jobs[1].wait()], [[1, 2, 3, [8, 9]], true]);
    });
  });

  void test('a lost output fails results, but not wait', async () => {
    const regent = client();
    const child = regent.task(randomUUID(), {}, (length: number) => 'x'.repeat(length));
    const task = regent.task(randomUUID(), STEPS, async (method: 'wait' | 'results', message) => void (await (await child.spawnMany(message, 'parts', [1, 70_000]))[method]()));
    await working(regent, async () => {
      const [waiting, reading] = await task.enqueueMany(['wait', 'results']);
      await waiting.wait();
      assert.match(await deadLetter(reading), /^ChildFailed: the output of child 1 of "parts" is lost: .*64 KiB/);
    });
  });

  void test('a tree of jobs runs in one slot', async () => {
    const regent = client();
    const task = regent.task(randomUUID(), { steps: true, concurrency: 1, maxConcurrency: 1, retryLimit: 0 }, async (depth: number, message): Promise<number> =>
      (await (await task.spawnMany(message, 'parts', depth > 0 ? [depth - 1, depth - 1] : [])).results()).reduce((sum, n) => sum + n, 1));
    await working(regent, async () => assert.equal(await (await task.enqueue(2)).wait(), 7));
  });

  void test('a cancellation ends an endless spawn, closes its generator and reaches the children', async () => {
    const regent = client();
    const child = client().task(randomUUID(), {}, (payload: number) => void payload);
    const [closed, noteClose] = gate();
    async function* endless() {
      try {
        for (let i = 0; ; i++) yield await sleep(100, i);
      } finally {
        noteClose();
      }
    }
    const task = regent.task(randomUUID(), STEPS, async (_: void, message) => void (await child.spawnMany(message, 'parts', endless())));
    await working(regent, async () => {
      const job = await task.enqueue();
      while (!(await job.journal())[0]?.children?.total) await sleep(50);
      await job.cancel();
      await closed.then(() => until(job, 'canceled'));
      while ((await child.counts()).pending > 0) await sleep(50);
    });
  });

  void test('misuse makes a dead letter, and a bad item names its position', async () => {
    const regent = client();
    const child = regent.task(randomUUID(), {}, (payload: unknown) => void payload);
    const misuses: [RegExp, (message: StepMessage) => Promise<unknown>][] = [
      [/the name "a" is used for more than one spawn/, async (m) => [await child.spawn(m, 'a', 1), await child.spawn(m, 'a', 1)]],
      [/step "a" cannot contain/, (m) => m.step('a', () => child.spawn(m, 'b', 1))],
      [/step "b" cannot begin while the wait for the children of "a"/, async (m) => Promise.all([(await child.spawn(m, 'a', 1)).result(), m.step('b', () => 1)])],
      [/sleep "b" cannot begin while spawn "a"/, (m) => Promise.all([child.spawn(m, 'a', 1), m.sleep('b', 0)])],
      [/within is not an option of spawn/, (m) => child.spawn(m, 'a', 1, { within: {} } as never)],
      [/id is not an option of spawnMany/, (m) => child.spawnMany(m, 'a', [1], { id: 'x' } as never)],
      [/needs an array or another iterable/, (m) => child.spawnMany(m, 'a', 'text')],
    ];
    const task = regent.task(randomUUID(), STEPS, (i: number, message) => misuses[i][1](message).then(() => {}, () => {}));
    const bad = regent.task(randomUUID(), { steps: true, retryLimit: 0 }, async (_: void, message) => void (await child.spawnMany(message, 'a', [1, NaN])));
    await working(regent, async () => {
      for (const [i, job] of (await task.enqueueMany(misuses.keys())).entries()) assert.match(await deadLetter(job), misuses[i][0]);
      assert.match(await deadLetter(await bad.enqueue()), /spawn "a": items\[1\]: payload holds NaN/);
    });
  });
});
