// The option maxRunning of a worker, against the server at REGENT_URL.
import assert from 'node:assert/strict';
import { randomUUID } from 'node:crypto';
import { test } from 'node:test';
import { setTimeout as sleep } from 'node:timers/promises';
import { HandlersAbandoned, Regent, type Task, type TaskJob } from '../src/index.js';
import { Share, Slots, stall } from '../src/worker/slots.js';
import { latch, url } from './fixture.js';

/** A client with its tasks, which counts the handlers that run at once. */
class Application {
  readonly regent = new Regent(url);
  readonly warnings: string[] = [];
  readonly released = latch();
  /** Each ends one job of a holding task. */
  readonly holding: (() => void)[] = [];
  now = 0;
  peak = 0;

  task(handler: (n: number) => number | Promise<number>): Task<number, number> {
    return this.regent.task(randomUUID(), { retryLimit: 0 }, handler);
  }

  holdingTask(): Task<number, number> {
    return this.task((n) => this.measure(n, Promise.race([this.released.opened, new Promise<void>((resolve) => this.holding.push(resolve))])));
  }

  async measure(n: number, work: Promise<void>): Promise<number> {
    this.peak = Math.max(this.peak, ++this.now);
    await work;
    this.now--;
    return n;
  }

  async working(maxRunning: number, body: () => Promise<void>): Promise<void> {
    const stop = new AbortController();
    const logger = { warn: (text: string) => void this.warnings.push(text) };
    const worker = this.regent.work({ signal: stop.signal, noSignals: true, logger, maxRunning });
    await Promise.race([body(), worker]).finally(() => (this.released.open(), stop.abort()));
    await worker;
  }
}

async function enqueue(task: Task<number, number>, count: number): Promise<TaskJob<number>[]> {
  const jobs = [];
  for (let n = 0; n < count; n++) jobs.push(await task.enqueue(n));
  return jobs;
}

async function assertCompleted(jobs: TaskJob<number>[]): Promise<void> {
  for (const [n, job] of jobs.entries()) {
    assert.equal(await job.wait({ timeoutMs: 120_000 }), n);
    assert.equal((await job.status()).attempts, 1);
  }
}

async function until(condition: () => boolean | Promise<boolean>): Promise<void> {
  for (const end = performance.now() + 120_000; !(await condition()); await sleep(20)) assert.ok(performance.now() < end);
}

await test('a full worker leaves jobs pending, and one free slot serves all the quick ones', async () => {
  const app = new Application();
  const slowJobs = await enqueue(app.holdingTask(), 8);
  const quick = app.task((n) => n);
  await app.working(3, async () => {
    await until(() => app.now >= 3);
    const quickJobs = await enqueue(quick, 10);
    await sleep(700); // longer than a lease may wait for a slot
    assert.equal(app.peak, 3);
    const statuses = () => Promise.all([...slowJobs, ...quickJobs].map((job) => job.status()));
    await until(async () => (await statuses()).filter(({ state }) => state === 'pending').length === 15);
    // One free slot is enough, unless a busy machine makes the task miss its turn.
    for (let i = 0; i < 4; i++) {
      app.holding.shift()?.();
      await quickJobs[9].wait({ timeoutMs: 2000 }).catch(() => {});
    }
    await assertCompleted(quickJobs);
    app.released.open();
    await assertCompleted(slowJobs);
  });
  assert.equal(app.peak, 3);
});

await test('a handler that waits for jobs gives up its slot', async () => {
  const app = new Application();
  const child = app.task((n) => app.measure(n, sleep(10)));
  const parent = app.task(async (n) => {
    const children = [await child.enqueue(n), await child.enqueue(0)];
    const [first, second] = await Promise.all(children.map((job) => job.wait()));
    return app.measure(first + second, sleep(20));
  });
  const jobs = await enqueue(parent, 5);
  await app.working(1, () => assertCompleted(jobs));
  assert.deepEqual([app.peak, app.warnings], [1, []]);
});

await test('the limit holds when all slots stay held', async (t) => {
  const { afterMs } = stall;
  t.after(() => (stall.afterMs = afterMs));
  stall.afterMs = 200;
  const app = new Application();
  const holder = app.holdingTask();
  const other = app.holdingTask();
  await enqueue(holder, 4);
  await app.working(2, async () => {
    await until(() => app.now >= 2);
    await enqueue(other, 3);
    await until(() => app.warnings.some((text) => text.includes(`by "${holder.name}" (2); no other job`)));
    await sleep(700);
    assert.equal(app.peak, 2);
  });
});

await test('the worker ends when abandoned handlers keep all slots', async (t) => {
  const { afterMs } = stall;
  t.after(() => (stall.afterMs = afterMs));
  stall.afterMs = 200;
  const app = new Application();
  await enqueue(app.regent.task(randomUUID(), { timeoutMs: 50, graceMs: 50 }, (n: number) => app.measure(n, app.released.opened)), 2);
  await assert.rejects(app.working(1, () => app.released.opened), HandlersAbandoned);
  assert.equal(app.peak, 1);
});

await test('overdue tasks get every second slot', (t) => {
  const { afterMs } = stall;
  t.after(() => (stall.afterMs = afterMs));
  const slots = new Slots(1);
  const shares = ['H', 'a', 'b', 'c'].map((name) => new Share(slots, name, () => {}));
  shares[0].notePopped('high');
  for (const share of shares) share.want(1);
  const holder = () => shares.find(({ held }) => held > 0)!;
  const nextHolder = () => (holder().giveBack(1), holder().task);
  assert.equal(nextHolder() + nextHolder(), 'HH');
  stall.afterMs = 0;
  assert.equal(Array.from({ length: 6 }, nextHolder).join(''), 'aHbHcH');
});

await test('an invalid maxRunning is refused', async () => {
  const app = new Application();
  app.holdingTask();
  for (const maxRunning of [0, -1, 1.5, NaN]) await assert.rejects(app.regent.work({ maxRunning }), /maxRunning must be/);
});

await test('the grace period of a worker applies to its tasks', async () => {
  const regent = new Regent(url);
  const stop = new AbortController();
  let canceled = false;
  const task = regent.task(randomUUID(), {}, async (_: number, { signal }) => {
    stop.abort();
    await sleep(15_000, undefined, { signal }).catch(() => (canceled = true)); // less than the default
  });
  await task.enqueue(1);
  await regent.work({ signal: stop.signal, noSignals: true, graceMs: 1 });
  assert.ok(canceled);
});

await test('an idle worker keeps its slots briefly for the highest priority', async () => {
  const slots = new Slots(4);
  slots.expect([{ queue: 'low', priority: 'low' }, { queue: 'high', priority: 'high' }]);
  slots.markRead('high');
  const [low, high] = ['low', 'high'].map((task) => new Share(slots, task, () => undefined));
  low.notePopped('low');
  high.notePopped('high');
  slots.moved -= 60_000;
  low.want(4);
  high.want(3);
  assert.deepEqual([low.held, high.held], [0, 3]);
  while (low.held === 0) await sleep(10);
});
