// Queries of jobs give the same answers from the server at REGENT_URL and under capture. The build checks the types.
import assert from 'node:assert/strict';
import { randomUUID } from 'node:crypto';
import { describe, test } from 'node:test';
import { setTimeout as sleep } from 'node:timers/promises';
import { DeadLetter, jobReference, Postpone, Regent, WaitTimeout, type JobFilter, type JobStateCounts, type TaskJobs } from 'regent-client';
import { capture } from 'regent-client/testing';
import { z } from 'zod';
import { working } from './support.js';

const url = process.env.REGENT_URL ?? '';
const none = { scheduled: 0, pending: 0, running: 0, retrying: 0, postponed: 0, dead_letter: 0, canceled: 0, completed: 0 };

async function all<T>(items: AsyncIterable<T>): Promise<T[]> {
  const found: T[] = [];
  for await (const item of items) found.push(item);
  return found;
}

const payloads = async <T>(jobs: TaskJobs<T, unknown>) => (await all(jobs)).map((job) => job.payload);

for (const isCaptured of [false, true]) {
  void describe(isCaptured ? 'under capture' : 'with a server', { concurrency: true }, () => {
    function setUp() {
      const regent = new Regent(url);
      const captured = isCaptured ? capture(regent) : undefined;
      async function settle(task: { counts(): Promise<JobStateCounts> }, counts: Partial<JobStateCounts>) {
        const wanted = JSON.stringify({ ...none, ...counts });
        const reach = async () => {
          while (JSON.stringify(await task.counts()) !== wanted) await (captured ? captured.run().catch(() => 0) : sleep(20));
        };
        await (captured ? reach() : working(regent, reach));
      }
      return { regent, settle, name: randomUUID() };
    }

    void test('states, counts and changes', async () => {
      const { regent, settle, name } = setUp();
      const errors: Record<string, Error> = { fail: new Error('refused'), dead: new DeadLetter('no use'), wait: new Postpone(3_600_000) };
      const task = regent.task(name, { backoffMs: 3_600_000, oneRunPer: (how: string) => how }, (how: string) => {
        if (errors[how]) throw errors[how];
        return how.toUpperCase();
      });
      assert.deepEqual([await task.counts(), await payloads(task.jobs()), await task.find({ id: 'none' })], [none, [], undefined]);
      for (const how of ['ok', 'dead', 'wait', 'fail']) await task.enqueue(how);
      await task.enqueue('later', { delayMs: 3_600_000 });
      await settle(task, { scheduled: 1, retrying: 1, postponed: 1, dead_letter: 1, completed: 1 });
      assert.deepEqual(await payloads(task.jobs()), ['later', 'fail', 'wait', 'dead', 'ok']);
      assert.deepEqual(await payloads(task.jobs({ state: ['postponed', 'completed'] })), ['wait', 'ok']);
      assert.deepEqual(await payloads(task.jobs({ error: 'refused' })), ['fail']);
      const [failed, ...more] = await all(task.jobs({ state: 'retrying' }));
      assert.deepEqual([failed.task, failed.key, failed.attempts, more], [name, 'fail', 1, []]);
      assert.equal(await (await all(task.jobs({ key: 'ok' })))[0].wait(), 'OK');
      const [waiting] = await all(task.jobs({ state: 'postponed' }));
      assert.deepEqual([(await waiting.watch().next()).value?.state, (await waiting.status()).state], ['postponed', 'postponed']);

      assert.equal((await task.jobs().retry()).matched, 1, 'the postponed job has not failed');
      assert.deepEqual(await task.jobs({ state: 'postponed' }).cancel(), { matched: 1, changed: 1, canceling: 0, kept: 0 });
      assert.equal((await task.jobs().redrive()).changed, 1);
      assert.deepEqual(await payloads(task.jobs({ match: 'dead', state: 'pending' })), ['dead']);
    });

    void test('a match selects typed payloads, and a doubtful filter changes nothing', async () => {
      const { regent, name } = setUp();
      const schema = z.object({ owner: z.string(), tags: z.array(z.string()), at: z.coerce.date<string>() });
      const [first, second] = ['a', 'b'].map((suffix) => regent.task(name + suffix, { schema }, () => {}));
      const at = '2027-01-04T00:00:00.000Z';
      await first.enqueueMany([{ owner: name, tags: ['x', 'y'], at }, { owner: 'other', tags: ['y'], at }]);
      await second.enqueue({ owner: name, tags: [], at });
      assert.deepEqual(await payloads(first.jobs({ match: { tags: ['x'] } })), [{ owner: name, tags: ['x', 'y'], at: new Date(at) }]);
      const wrong: [unknown, RegExp][] = [
        [{ match: { owner: undefined } }, /owner/], [{ match: undefined }, /match/], [{ state: 'failed' }, /failed/], [{ state: [] }, /state/],
        [{ state: 'completed' }, /completed/], [{ status: 'pending' }, /status/], [{ key: '' }, /key/], [{}, /needs a filter/], [{ match: {} }, /match must not be empty/],
      ];
      for (const [filter, text] of wrong) await assert.rejects(async () => regent.jobs(filter as JobFilter).cancel(), text);
      assert.equal((await regent.jobs({ match: { owner: name } }).cancel()).changed, 2);
      assert.deepEqual(await first.counts(), { ...none, pending: 1, canceled: 1 });
    });

    void test('find returns the newest job, and watch follows it to its end', async () => {
      const { regent, settle, name } = setUp();
      const task = regent.task(name, {}, (number: number) => number + 1);
      await task.enqueue(1, { id: 'order-16', uniqueKey: 'a' });
      await settle(task, { completed: 1 });
      assert.equal((await task.find({ uniqueKey: 'a' }))?.payload, 1);
      await task.enqueue(2, { id: 'order-17', uniqueKey: 'a', priority: 'low' });
      assert.equal((await task.find({ uniqueKey: 'a' }))?.payload, 2);
      const found = (await task.find({ id: 'order-17' }))!;
      assert.deepEqual([found.payload, found.priority], [2, 'low']);
      await assert.rejects(all(found.watch({ timeoutMs: 0 })), WaitTimeout);
      const watch = found.watch();
      assert.equal((await watch.next()).value?.state, 'pending');
      const follow = async () => assert.equal((await all(watch)).at(-1)?.output, 3);
      await (isCaptured ? follow() : working(regent, follow));
    });

    void test('a cursor keeps its place, and a range of times limits a change', async () => {
      const { regent, name } = setUp();
      const task = regent.task<number>(name, {}, () => {});
      const jobs = [];
      for (const number of Array(7).keys()) jobs.push(await task.enqueue(number)); // the jobs of one request have no order
      const first = await task.jobs({ state: 'pending' }).page({ limit: 3, after: null });
      await sleep(2);
      const middle = new Date();
      await task.enqueue(7);
      await jobs[3].cancel();
      const last = await task.jobs({ state: 'pending' }).page({ limit: 3, after: first.next });
      assert.deepEqual([[first, last].map((page) => page.jobs.map((job) => job.payload)), last.next], [[[6, 5, 4], [2, 1, 0]], undefined]);
      assert.deepEqual(await payloads(task.jobs({ since: middle })), [7, 3]);
      assert.equal((await task.jobs({ until: middle }).cancel()).changed, 6);
      await assert.rejects(task.jobs().page({ after: 'damaged' }), /after is not a cursor/);
      assert.throws(() => task.jobs({ since: new Date(NaN) }), /since must be a valid Date/);
    });

    void test('a listed job has its parent, progress and output', async () => {
      const { regent, settle, name } = setUp();
      const child = regent.task(`${name}.child`, {}, async (number: number, message) => {
        await message.setProgress({ done: 1 });
        return number + 1;
      });
      const parent = regent.task(name, { steps: true }, async (number: number, message) => void (await child.spawn(message, 'next', number)));
      await parent.enqueue(7);
      await settle(child, { completed: 1 });
      const [found] = await all(child.jobs());
      assert.deepEqual([found.progress, found.output], [{ done: 1 }, 8]);
      assert.deepEqual(await regent.job(found.reference).status(), await found.status());
      assert.equal((await regent.job(found.parent!).journal())[0].name, 'next');
      assert.equal((await regent.job(jobReference('other', undefined, '1')).status()).state, 'unknown');
    });

    void test('all pages are read', async () => {
      const { regent, name } = setUp();
      const task = regent.task<number>(name, {}, () => {});
      await task.enqueueMany(Array(1100).keys());
      assert.equal(new Set(await payloads(task.jobs())).size, 1100);
      assert.deepEqual([(await task.jobs().cancel()).changed, await task.jobs({ state: 'canceled' }).count()], [1100, 1100]);
    });
  });
}

void test('a payload that cannot be decoded does not end the list', async () => {
  const name = randomUUID();
  const untyped = new Regent(url).task<unknown>(name, {}, () => {});
  for (const payload of [1, 'text', 2]) await untyped.enqueue(payload);
  const found = await all(new Regent(url).task(name, { schema: z.number() }, () => {}).jobs());
  assert.deepEqual(found.map((job) => [job.payload, job.payloadError !== undefined]), [[2, false], [undefined, true], [1, false]]);
  assert.deepEqual([found[1].payloadText, (await found[1].cancel()).state], ['"text"', 'canceled']);
});
