// Steps, waits and children in unit tests. These need no server.
import assert from 'node:assert/strict';
import { readFileSync } from 'node:fs';
import { test } from 'node:test';
import { setTimeout as sleep } from 'node:timers/promises';
import {
  ChildFailed, ChildTimeout, DeadLetter, Regent, SignalTimeout, StepFailed, Transaction, type Cancellation, type Failure, type StepContext, type StepMessage,
} from 'regent-client';
import { capture, message } from 'regent-client/testing';
import { states, toArray } from './support.js';

const client = () => new Regent('http://localhost');
const STEPS = { steps: true };
const HOUR_MS = 3_600_000;

/** Stands for the application's database, which needs no schema of Regent. */
function fakeDatabase() {
  const rows: string[] = [];
  return {
    rows,
    async transaction(run: (pending: string[]) => Promise<unknown>) {
      const pending: string[] = [];
      await run(pending);
      rows.push(...pending);
    },
  };
}

await test('outside a job a step simply runs, and other calls point to capture', async () => {
  const db = fakeDatabase();
  const task = client().task('a', STEPS, async (n: number, { step }) =>
    [await step('a', () => new Date(n)), await step('a', (tx, { key }) => tx.push(key), { transaction: db })]);
  assert.deepEqual(await task(0), ['1970-01-01T00:00:00.000Z', 1]);
  assert.match(db.rows[0], /^[0-9a-f-]{36}$/);
  const given = message(1);
  for (const call of [given.sleep('a', 1), given.waitForSignal('a'), task.spawn(given, 'a', 1), task.spawnMany(given, 'a', [])]) await assert.rejects(call, /use capture/);
  await assert.rejects(given.step('a', () => Promise.reject(new RangeError('no'))), { name: 'StepFailed', step: 'a', errorType: 'RangeError' });
  given.step = () => Promise.resolve('mocked' as never);
  assert.deepEqual(await task(0, given), ['mocked', 'mocked']);
});

await test('outside a job a patch is true', async () => {
  assert.equal(await message(1).patched('a'), true);
  await assert.rejects(message(1).patched(''), /name must have/);
});

const patches = JSON.parse(readFileSync(new URL('../../../internal/integration/testdata/patches.json', import.meta.url), 'utf8')) as {
  cases: { name: string; versions: string[]; answers: string }[];
};
for (const { name, versions, answers } of patches.cases) {
  await test(`patches: ${name}`, async () => {
    const regent = client();
    let [calls, received] = [[] as string[], [] as string[]];
    const child = regent.task('child', {}, (n: number) => n);
    const task = regent.task('versions', STEPS, async (_: void, m) => {
      async function* items(spawn: string) {
        yield* await m.step(`in-${spawn}`, (): number[] => []);
      }
      for (const [kind, entry] of calls.map((call) => call.split(':'))) {
        if (kind === 'step') await m.step(entry, () => {});
        else if (kind === 'spawn') await child.spawnMany(m, entry, items(entry));
        else received.push(`${entry}=${await m.patched(entry)}`);
      }
      throw new DeadLetter('the version has ended');
    });
    using jobs = capture(regent);
    const job = await task.enqueue();
    for (const [i, [fromStep, text]] of versions.map((version) => version.split('> ')).entries()) {
      [calls, received] = [text.split(' '), []];
      if (i > 0) await job.redrive({ fromStep: fromStep || undefined });
      await assert.rejects(jobs.run(), /the version has ended/);
    }
    assert.equal(received.join(' '), answers);
  });
}

await test('outside a job a step has its timeout', async () => {
  const hang = ({ signal }: StepContext) => sleep(HOUR_MS, undefined, { signal });
  await assert.rejects(message(1).step('a', hang, { timeoutMs: 1 }), { name: 'StepFailed', errorType: 'HandlerTimeout' });
  assert.deepEqual([message(1).jobCanceled, message(1, { jobCanceled: true }).jobCanceled], [false, true]);
});

await test('a saga retries, undoes, can be rewound, and cleans up after a cancellation', async () => {
  const regent = client();
  const [ran, keys] = [[] as string[], new Set<string>()];
  let isBroken = true;
  const onCancel = async ({ job }: Cancellation<void>) => ran.push(`release ${(await job.journal())[0].name}`);
  const task = regent.task('a', { steps: true, retryLimit: 1, onCancel }, async (_: void, m) => {
    await m.step('hotel', ({ key }) => (keys.add(key), ran.push('hotel')));
    await m.step('car', () => (ran.push('car'), assert.ok(!isBroken)), { retryLimit: 2 }).catch(async (error: unknown) => {
      if (error instanceof StepFailed) await m.step('undo', () => (ran.push('undo'), assert.ok(m.lastAttempt)));
      throw error;
    });
    await m.waitForSignal('paid');
  });
  using jobs = capture(regent);
  const [job, unstarted] = await task.enqueueMany([undefined, undefined]);
  await unstarted.cancel();
  await assert.rejects(job.wait(), /StepFailed: step "car" .* a redrive needs fromStep/s);
  isBroken = false;
  assert.deepEqual((await job.redrive({ fromStep: 'car', dryRun: true })).forgotten.map(({ name }) => name), ['car', 'undo']);
  await job.redrive({ fromStep: 'hotel' });
  await jobs.run();
  await job.cancel();
  await jobs.run();
  assert.deepEqual([ran, keys.size], [['hotel', 'car', 'car', 'car', 'undo', 'undo', 'hotel', 'car', 'release hotel'], 2]);
});

await test('changes by filters rewind undone jobs, give up named dead letters, and spare hooks', async () => {
  const regent = client();
  const refund = regent.task('refund', STEPS, (_: number, m) => m.waitForSignal('go'));
  const onCancel = async (_: Cancellation<number>, m: StepMessage) => void (await (await refund.spawn(m, 'refund', 1)).wait());
  const task = regent.task('a', { steps: true, retryLimit: 0, onCancel }, async (_: number, m) => {
    await m.step('car', () => assert.fail('sold out')).catch(async (error: unknown) => {
      await m.step('undo', () => 0);
      throw error;
    });
  });
  using jobs = capture(regent);
  const job = await task.enqueue(1);
  await assert.rejects(job.wait());
  for (const [fromStep, reason] of [[undefined, /fail again/], ['undo', /fail again/], ['bus', /no step/]] as const) {
    assert.match((await task.jobs().redrive({ fromStep })).reason!, reason);
  }
  assert.equal((await task.jobs().redrive({ fromStep: 'car' })).changed, 1);
  assert.deepEqual(await job.journal(), []);
  await assert.rejects(job.wait());
  assert.equal((await regent.jobs({ match: 1 }).cancel()).matched, 0);
  assert.deepEqual(await task.jobs({ state: 'dead_letter' }).cancel(), { matched: 1, changed: 1, canceling: 1, kept: 0 });
  await jobs.run();
  assert.equal((await regent.jobs({ match: 1 }).cancel()).matched, 1);
  assert.equal((await refund.jobs().cancel()).changed, 1);
});

await test('a rewind into a generator continues its spawn', async () => {
  const regent = client();
  let isBroken = true;
  const child = regent.task('child', {}, (n: number) => n);
  const task = regent.task('a', { steps: true, retryLimit: 0 }, async (_: void, m) => {
    async function* items() {
      yield 1;
      await m.sleep('pause', HOUR_MS); // sends the first item
      yield await m.step('next', () => (isBroken ? 2 : 3));
    }
    const results = await (await child.spawnMany(m, 'pages', items())).results();
    return (assert.ok(!isBroken), results);
  });
  using jobs = capture(regent);
  const job = await task.enqueue();
  await assert.rejects(job.wait());
  isBroken = false;
  assert.deepEqual((await job.redrive({ fromStep: 'next' })).kept.map(({ name }) => name).sort(), ['pages', 'pause']);
  await jobs.run();
  assert.deepEqual(await job.wait(), [1, 2, 3]);
});

await test('a signal after the deadline does not count', async (t) => {
  t.mock.timers.enable({ apis: ['Date' as never] });
  const regent = client();
  const task = regent.task('a', STEPS, (_: void, m) => m.waitForSignal('go', { timeoutMs: 1000 }));
  using jobs = capture(regent);
  const job = await task.enqueue();
  await jobs.run();
  t.mock.timers.tick(1001);
  await job.sendSignal('go');
  await assert.rejects(job.wait(), /SignalTimeout/);
});

await test('no parent adopts a job, and a bulk redrive leaves out a child whose failure was caught', async () => {
  const regent = client();
  let runs = 0;
  const child = regent.task('child', { unique: true, retryLimit: 0 }, (n: number) => (assert.ok(n > 0), ++runs));
  const task = regent.task('parent', STEPS, async (n: number, m) =>
    (await child.spawnMany(m, 'a', [child.prepare(n, { id: 'x' }), child.prepare(n, { id: 'x' }), n])).results().catch(() => 'caught'));
  using jobs = capture(regent);
  await child.enqueue(1);
  for (const [n, result] of [[1, [2, 3]], [1, [4, 5]], [0, 'caught']] as const) assert.deepEqual(await (await task.enqueue(n)).wait(), result);
  const { changed, kept } = await child.jobs({ state: 'dead_letter' }).redrive();
  assert.deepEqual([jobs.of(child).length, changed, kept], [7, 0, 2]);
  assert.equal((await child.jobs({ state: 'dead_letter' }).redrive({ includeCaught: true })).changed, 1); // the other has the same key
});

await test('run replays from memory, runs children, and ends sleeps only with scheduled', async () => {
  const [regent, db] = [client(), fakeDatabase()];
  const pack = regent.task('pack', {}, (item: string, { headers = {} }) => `${item} ${headers['regent-priority']}`);
  const fulfill = regent.task('orders', STEPS, async (_: void, m) => {
    const items = await m.step('reserve', (tx) => (tx.push('reserved'), ['a', 'b']), { transaction: db });
    await m.sleep('cool-off', HOUR_MS);
    return [await m.waitForSignal('approved'), await (await pack.spawnMany(m, 'pack', items)).results()];
  });
  using jobs = capture(regent);
  const job = await fulfill.enqueue(undefined, { priority: 'high' });
  assert.deepEqual([await jobs.run(), await jobs.run(), (await fulfill.counts()).postponed], [0, 0, 1]);
  await job.retry();
  await jobs.run();
  assert.equal((await job.journal()).at(-1)?.name, 'cool-off');
  assert.equal(await jobs.run({ scheduled: true }), 0);
  assert.deepEqual([await job.sendSignal('approved', 'ada'), await job.sendSignal('approved', 'bob')], [{ duplicate: false }, { duplicate: true }]);
  assert.equal(await jobs.run(), 3);
  assert.deepEqual([(await job.status()).output, db.rows, jobs.of(pack).map(({ payload }) => payload)], [['ada', ['a high', 'b high']], ['reserved'], ['a', 'b']]);
  assert.deepEqual((await job.journal()).map(({ kind }) => kind), ['step', 'sleep', 'signal_wait', 'signal', 'spawn', 'child_wait']);
  await assert.rejects(job.sendSignal('late'), { status: 409 });
});

await test('a sleep ends when a mocked clock reaches its time', async (t) => {
  t.mock.timers.enable({ apis: ['Date' as never] });
  const regent = client();
  const task = regent.task('a', STEPS, (_: void, { sleep }) => sleep('nap', HOUR_MS));
  using jobs = capture(regent);
  await task.enqueue();
  for (const [ms, completed] of [[0, 0], [HOUR_MS - 1, 0], [1, 1]]) {
    t.mock.timers.tick(ms);
    assert.equal(await jobs.run(), completed);
  }
});

await test('a wait times out only when nothing else can run', async () => {
  const regent = client();
  const child = regent.task('child', STEPS, async (signal: string, { sleep, waitForSignal }) => {
    await sleep('a', 1000).then(() => sleep('b', 1000));
    return signal ? waitForSignal(signal) : 'slept';
  });
  const task = regent.task('parent', STEPS, async (signal: string, m) =>
    (await child.spawn(m, 'one', signal)).result({ timeoutMs: HOUR_MS }).catch((error: unknown) => error instanceof ChildTimeout && 'timeout'));
  using jobs = capture(regent);
  const ran = await task.enqueueMany(['', 'never']);
  await jobs.run({ scheduled: true });
  assert.deepEqual(await Promise.all(ran.map(async (job) => (await job.status()).output)), ['slept', 'timeout']);
  const awaited = await task.enqueueMany(['', 'never']);
  assert.deepEqual([await awaited[0].wait(), await awaited[1].wait()], ['slept', 'timeout']);
});

await test('wait runs a tree of children with retries, takes a concurrent signal, and can give up', async () => {
  const regent = client();
  const tree = regent.task('tree', STEPS, async (depth: number, m): Promise<number> => {
    await m.step('flaky', () => assert.ok(m.attempt > 1));
    return (await (await tree.spawnMany(m, 'parts', depth > 0 ? [depth - 1, depth - 1] : [])).results()).reduce((sum, n) => sum + n, 1);
  });
  const ask = regent.task('ask', STEPS, (timeoutMs: number | null, { waitForSignal }) => waitForSignal('go', { timeoutMs: timeoutMs ?? undefined }));
  using jobs = capture(regent);
  assert.equal(await (await tree.enqueue(3)).wait(), 15);
  assert.equal(jobs.of(tree).length, 15);
  const [answered, ignored, endless] = await ask.enqueueMany([HOUR_MS, HOUR_MS, null]);
  assert.equal((await Promise.all([answered.wait(), answered.sendSignal('go', 1)]))[0], 1);
  await assert.rejects(ignored.wait(), /dead letter: SignalTimeout/);
  await jobs.run();
  const warnings: string[] = [];
  process.on('warning', ({ message }) => warnings.push(message));
  await assert.rejects(endless.wait({ timeoutMs: 50 }), { name: 'WaitTimeout' });
  assert.match(warnings.join(), /task "ask" cannot finish until the test sends the signal "go"/);
});

await test('failures reach the parent and its hook, and a redrive repeats only the failed child and wait', async () => {
  const regent = client();
  const ran: unknown[] = [];
  const child = regent.task('child', { retryLimit: 0 }, (n: number) => (ran.push(n) === 2 ? Promise.reject(new Error('broken')) : n));
  const onFailure = ({ error }: Failure<void>, { step, sleep }: StepMessage) => step('a', () => ran.push(error)).then(() => sleep('nap', HOUR_MS));
  const task = regent.task('parent', { steps: true, onFailure }, async (_: void, m) => (await child.spawnMany(m, 'a', [1, 2])).results());
  using jobs = capture(regent);
  const job = await task.enqueue();
  await assert.rejects(jobs.run(), /broken/);
  await assert.rejects(jobs.run(), (error: Error) => error.cause instanceof ChildFailed);
  await task.jobs({ state: 'dead_letter' }).redrive();
  assert.equal(await jobs.run({ scheduled: true }), 3);
  assert.deepEqual([(await job.status()).output, ran], [[1, 2], [1, 2, 'ChildFailed: 1 of 2 children of "a" failed; the first, of task "child": Error: broken', 2]]);
});

await test('retries count anew after each wait, and a job that has begun cannot expire', async (t) => {
  t.mock.timers.enable({ apis: ['Date' as never] });
  const regent = client();
  const task = regent.task('a', { steps: true, retryLimit: 1, expiresMs: 1000 }, async (_: void, { step, sleep, attempt }) => {
    for (const i of [0, 1, 2]) await step(`try-${i}`, () => assert.equal(attempt, 2)).then(() => sleep(`nap-${i}`, HOUR_MS));
  });
  using jobs = capture(regent);
  const job = await task.enqueue();
  await jobs.run().catch(() => jobs.run({ scheduled: true })).catch(() => {});
  t.mock.timers.tick(HOUR_MS);
  await job.wait();
});

await test('an interrupted spawn makes one child of each item, and a cancellation reaches them all', async () => {
  const regent = client();
  const child = regent.task('child', STEPS, (_: number, { waitForSignal }) => waitForSignal('go'));
  async function* items(m: StepMessage) {
    yield* [1, 1, child.prepare(2, { uniqueKey: 'taken' })];
    await m.sleep('polite', HOUR_MS);
    yield 1;
  }
  const task = regent.task('parent', STEPS, async (_: void, m) => (await child.spawnMany(m, 'parts', items(m))).wait());
  using jobs = capture(regent);
  await child.enqueue(0, { uniqueKey: 'taken' });
  const job = await task.enqueue();
  await jobs.run({ scheduled: true });
  assert.deepEqual(jobs.of(child).map(({ payload }) => payload), [0, 1, 1, 2, 1]);
  await job.cancel();
  assert.deepEqual(await states(jobs.of(child).map(({ reference }) => child.job(reference))), ['postponed', 'canceled', 'canceled', 'canceled', 'canceled']);
});

await test('a delayed job that is replaced keeps its signals, and outcomes does not wait', async () => {
  const regent = client();
  const child = regent.task('child', {}, () => {});
  const task = regent.task('a', STEPS, async (n: number, m) =>
    [n, await m.waitForSignal('go'), (await toArray((await child.spawn(m, 'one', undefined)).outcomes())).map(({ state }) => state)]);
  using jobs = capture(regent);
  const job = await task.enqueue(1, { id: 'a', delayMs: HOUR_MS });
  await job.sendSignal('go', 'kept');
  await task.enqueue(2, { id: 'a', delayMs: HOUR_MS });
  await jobs.run({ scheduled: true });
  assert.deepEqual((await job.status()).output, [2, 'kept', ['unfinished']]);
});

await test('misuse and limits make a dead letter, as with a server', async () => {
  const regent = client();
  const misuses: [RegExp, (m: StepMessage) => Promise<unknown>][] = [
    [/more than one step/, ({ step }) => Promise.all([step('a', () => 1), step('a', () => 1)])],
    [/larger than 1 MiB/, ({ step }) => step('a', () => 'x'.repeat(1 << 20))],
    [/16 MiB/, ({ step }) => Promise.all(Array.from({ length: 17 }, (_, i) => step(`s${i}`, () => 'x'.repeat(1_000_000))))],
    [/"a" must end before the year 2200/, (m) => m.sleep('a', new Date('2300-01-01T00:00Z'))],
    [/"a" must end before the year 2200/, (m) => m.waitForSignal('a', { timeoutMs: 9e12 })],
    [/10000 entries/, async ({ step }) => { for (let i = 0; ; i++) await step(`s${i}`, () => {}); }],
    [/cannot acknowledge its own job/, async (m) => regent.commit(new Transaction().ack(m))],
    [/has not committed/, ({ step }) => step('a', () => 1, { transaction: { transaction() {} } })],
  ];
  const task = regent.task('a', STEPS, (i: number, m) => misuses[i][1](m).catch(() => {}));
  const plain = regent.task('b', {}, (_: void, m) => (m as StepMessage).sleep('a', 1).catch(() => {}));
  const ordered = regent.task('c', { steps: true, orderBy: (n: number) => n }, async (n: number, m): Promise<void> => (await ordered.spawn(m, 'a', n + 1)).wait());
  const timed = regent.task('d', STEPS, (_: void, m) => m.waitForSignal('a', { timeoutMs: 0 }));
  using jobs = capture(regent);
  for (const [i, [text]] of misuses.entries()) await assert.rejects((await task.enqueue(i)).wait(), text);
  await assert.rejects((await plain.enqueue()).wait(), /dead letter: .* need a task with steps: true/);
  await assert.rejects((await ordered.enqueue(0)).wait(), /cannot wait/);
  await ordered.jobs({ state: 'pending' }).cancel();
  await timed.enqueue();
  await assert.rejects(jobs.run(), (error: Error) => error.cause instanceof SignalTimeout);
});

await test('a spawn keeps 16 MiB of outputs', async () => {
  const regent = client();
  const child = regent.task('child', {}, (size: number) => 'x'.repeat(size) || null);
  const sizes = [...Array<number>(255).fill(2 ** 16 - 2), 2 ** 16 - 5, 2, 1, 0]; // the first 256 leave three bytes
  const task = regent.task('parent', STEPS, async (_: void, m) => {
    const children = await child.spawnMany(m, 'a', sizes);
    await children.wait();
    return (await toArray(children.outcomes())).flatMap((outcome, i) => (outcome.outputLost ? [i] : []));
  });
  using jobs = capture(regent);
  const job = await task.enqueue();
  await jobs.run();
  assert.deepEqual(await job.wait(), [256, 257]);
});
