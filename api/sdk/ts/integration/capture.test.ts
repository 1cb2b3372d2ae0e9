// capture, which needs no server. The build checks the types.
import assert from 'node:assert/strict';
import { once } from 'node:events';
import { readFileSync } from 'node:fs';
import { test } from 'node:test';
import { setTimeout as sleep } from 'node:timers/promises';
import { JobCanceled, Postpone, Regent, RetryAfter, WaitTimeout, type Delivered, type Failure, type TaskHandler, type TaskJob, type TaskMessage, type TransactionHandle } from 'regent-client';
import { capture, message } from 'regent-client/testing';
import { z } from 'zod';

/** Any attempt to start this client's server fails. */
const embedded = () => Regent.embed(undefined, { tries: 1 });

/** It is never called: each directive fails the build unless its line is an error. */
export function types(regent: Regent, delivered: Delivered<number>): unknown[] {
  const handler: TaskHandler<number, number> = (n, m) => n + m.attempt;
  const task = regent.task('a', {}, handler);
  const payload: number = capture(regent).of(task)[0].payload;
  // @ts-expect-error the payload is a number
  const text: string = capture(regent).of(task)[0].payload;
  return [payload, text, handler(1, delivered), task(1, delivered)];
}

await test('jobs are listed and run, with those that they enqueue', async () => {
  const regent = embedded();
  const seen: unknown[] = [];
  const mail = regent.task('mail', { schema: z.object({ at: z.coerce.date() }) }, ({ at }) => seen.push(at));
  const signUp = regent.task('sign-up', {}, async (user: { name: string }, m) => {
    seen.push(user.name);
    user.name = 'changed';
    await m.setProgress({ reference: m.reference });
    await mail.enqueue({ at: new Date(0) });
  });
  const within = {} as TransactionHandle;
  {
    using jobs = capture(regent);
    const first = await signUp.enqueue({ name: 'Ada' }, { within });
    const [later, canceled] = await signUp.enqueueMany([signUp.prepare({ name: 'later' }, { delayMs: 60_000 }), { name: 'canceled' }]);
    await signUp.enqueue({ name: 'urgent' }, { priority: 'high' });
    await assert.rejects(signUp.enqueue({ name: new Map() as never }), /a Map/);
    await assert.rejects(mail.enqueue({ at: 'soon' }), /does not match the schema/);
    assert.equal((await canceled.cancel()).state, 'canceled');
    assert.equal(await jobs.run(), 4);
    assert.deepEqual(seen, ['urgent', 'Ada', new Date(0), new Date(0)]);
    assert.deepEqual(jobs.of(signUp).map(({ payload, options }) => [payload.name, options]), [
      ['Ada', { within }], ['later', { delayMs: 60_000 }], ['canceled', {}], ['urgent', { priority: 'high' }],
    ]);
    assert.deepEqual([...jobs].slice(3).map(({ task }) => task), [signUp, mail, mail]);
    assert.deepEqual((await signUp.job(first.reference).status()).progress, { reference: first.reference });
    assert.equal((await later.status()).state, 'scheduled');
    assert.equal(await jobs.run({ scheduled: true }), 2);
    await assert.rejects(regent.push('q', { value: 1 }), /the client is captured/);
    await assert.rejects(regent.work({ noSignals: true, logger: { warn() {} } }), /the client is captured/);
  }
  await assert.rejects(signUp.enqueue({ name: 'Ada' }), /dsn/);
});

await test('run throws the first error, and a dead letter reaches onFailure', async () => {
  const regent = embedded();
  const failures: Failure<boolean>[] = [];
  const task = regent.task('t', { retryLimit: 1, retryOn: [RangeError], onFailure: (failure) => failures.push(failure) }, (retried: boolean, m: TaskMessage<boolean>) => {
    throw new (retried ? RangeError : TypeError)(`${m.attempt} ${m.lastAttempt}`);
  });
  using jobs = capture(regent);
  const [retried, refused] = await task.enqueueMany([true, false]);
  await assert.rejects(jobs.run(), new RangeError('1 false'));
  await assert.rejects(jobs.run(), new TypeError('1 false'));
  assert.deepEqual([await jobs.run(), (await retried.status()).state, (await refused.status()).state], [0, 'retrying', 'dead_letter']);
  await retried.retry();
  await assert.rejects(jobs.run(), new RangeError('2 true'));
  assert.deepEqual(failures.map(({ payload, error, reference }) => [payload, error, reference]), [
    [false, 'TypeError: 1 false', refused.reference], [true, 'RangeError: 2 true', retried.reference],
  ]);
  await assert.rejects((await task.enqueue(true)).wait(), /dead letter: RangeError: 2 true/);
});

await test('wait runs its job, inside the middleware and the timeout', async () => {
  const regent = new Regent('', {
    pushMiddleware: [(messages, next) => (messages.forEach((m) => (m.headers.via = 'push')), next())],
    handlerMiddleware: [({ messages: [m] }, next) => ((m.headers!.via += ' handler'), next())],
  });
  using jobs = capture(regent);
  const latest = regent.task('latest', { oneRunPer: () => 'k' }, (n: number, m) => [n, m.headers?.via, new Date(0)]);
  const [older] = await latest.enqueueMany([1, 2]);
  assert.deepEqual(await older.wait(), [2, 'push handler', '1970-01-01T00:00:00.000Z']);
  assert.equal(await jobs.run(), 0);
  const slow = regent.task('slow', { timeoutMs: 1, retryLimit: 0 }, (_, m) => once(m.signal, 'abort'));
  await assert.rejects((await slow.enqueue()).wait(), /timed out/);
  await assert.rejects((await regent.task('lost', {}, () => new Map()).enqueue()).wait(), /NoOutput/);

  let reason: unknown;
  const hanging = await regent.task('hanging', {}, (_, m) => once(m.signal, 'abort').then(() => Promise.reject((reason = m.signal.reason as Error)))).enqueue();
  await assert.rejects(hanging.wait({ timeoutMs: 10 }), WaitTimeout);
  assert.equal((await hanging.cancel()).state, 'canceling');
  await assert.rejects(hanging.wait(), /canceled/);
  assert.ok(reason instanceof JobCanceled);
});

await test('jobs that never end do not make run hang', async () => {
  const regent = embedded();
  using jobs = capture(regent);
  const postponed = await regent.task('postponed', {}, () => Promise.reject(new Postpone(0))).enqueue();
  assert.deepEqual([await jobs.run({ scheduled: true }), (await postponed.cancel()).attempts], [0, 0]);
  const again = regent.task('again', {}, async (): Promise<void> => void (await again.enqueue(undefined, { delayMs: 60_000 })));
  await again.enqueue();
  assert.equal(await jobs.run(), 1);
  await assert.rejects(jobs.run({ scheduled: true }), /task "again" still has new jobs after 1000 rounds/);
});

await test('a job expires by the clock of the test', async (t) => {
  const regent = embedded();
  const task = regent.task('t', { expiresMs: 1000, unique: true }, (n: number) => n);
  using jobs = capture(regent);
  let now = Date.now();
  t.mock.method(Date, 'now', () => now);
  const [due, delayed] = [await task.enqueue(1), await task.enqueue(2, { delayMs: 5000 })];
  now += 1000;
  assert.equal((await task.enqueue(1)).duplicate, false);
  await assert.rejects(due.wait(), /expired/);
  assert.deepEqual([await jobs.run({ scheduled: true }), await delayed.wait()], [2, 2]);
});

await test('no attempt starts after the expiry', async (t) => {
  const regent = embedded();
  let now = Date.now();
  const task = regent.task('t', { expiresMs: 90_000 }, (ms: number) => {
    now += ms;
    throw new Error('no signal');
  });
  using jobs = capture(regent);
  t.mock.method(Date, 'now', () => now);
  const slow = await task.enqueue(60_000);
  await assert.rejects(slow.wait(), /no signal/);
  assert.equal((await slow.status()).attempts, 2);
  const neglected = await task.enqueue(0);
  await assert.rejects(jobs.run(), /no signal/);
  now += 90_000;
  assert.equal((await neglected.status()).state, 'dead_letter');
});

await test('a direct call has a reference and can report progress', async () => {
  const task = embedded().task('t', {}, async (n: number, m) => (await m.setProgress(n), m.reference));
  const reported: unknown[] = [];
  assert.equal(await task(1, message(1, { reference: 'mine', setProgress: (value) => Promise.resolve(void reported.push(value)) })), 'mine');
  assert.deepEqual(reported, [1]);
  assert.equal(task.job(await task(2)).duplicate, false);
  assert.equal(typeof (await task(3, { ...message(3) })), 'string');
});

await test('a handler can acknowledge its captured job', async () => {
  const regent = embedded();
  const transaction = { $queryRawUnsafe: () => Promise.reject(new Error('no statement is expected')) } as unknown as TransactionHandle;
  const invoice = regent.task('invoice', {}, (_: number, m) => regent.within(transaction).ack(m));
  using jobs = capture(regent);
  await invoice.enqueue(1);
  assert.equal(await jobs.run(), 1);
});

/** A step of the cases that all clients share. Their file describes it. */
interface Step {
  enqueue?: string;
  id?: string;
  debounce?: string;
  priority?: 'high' | 'low';
  delay?: number;
  expiresIn?: number;
  duplicate?: true;
  canceling?: true;
  cancel?: number;
  sleep?: number;
  run?: string[];
  during?: Step[];
  states?: string[];
  outputs?: string[];
}

const shared = readFileSync(new URL('../../../internal/integration/testdata/capture.json', import.meta.url), 'utf8');
for (const { name, task: options, steps } of (JSON.parse(shared) as { cases: { name: string; task: string[]; steps: Step[] }[] }).cases) {
  await test(name, async () => {
    const regent = embedded();
    using captured = capture(regent);
    const jobs: TaskJob<string>[] = [];
    const calls: string[] = [];
    const during: Step[] = [];
    let failure = new Error('it fails');
    const keyOf = (option: string) => (options.includes(option) ? (text: string) => text[0] : undefined);
    const after = (seconds?: number) => (seconds ? new Date(Date.now() + 1000 * seconds) : undefined);
    const settings = { retryLimit: 0, unique: options.includes('unique'), orderBy: keyOf('orderBy'), oneRunPer: keyOf('oneRunPer') };
    const task = regent.task('task', settings, async (text: string): Promise<string> => {
      for (const step of during.splice(0)) await apply(step);
      calls.push(text);
      if (text.includes('fail')) throw failure;
      if (text.includes('hold-task')) throw new Postpone(3_600_000, { hold: 'task' });
      if (text.includes('hold-key')) throw (failure = new RetryAfter(3_600_000, 'busy', { hold: 'key' }));
      if (text.includes('postpone')) throw new Postpone(3_600_000);
      return text;
    });
    async function apply(step: Step): Promise<void> {
      if (step.enqueue) {
        const given = { priority: step.priority, at: after(step.delay), expiresAt: after(step.expiresIn) };
        const job = await (step.debounce ? task.debounce(step.debounce, step.enqueue, { at: given.at! }) : task.enqueue(step.enqueue, { ...given, id: step.id }));
        assert.deepEqual([job.duplicate, job.canceling], [step.duplicate ?? false, step.canceling ?? false], JSON.stringify(step));
        jobs.push(job);
      }
      if (step.sleep) await sleep(1000 * step.sleep);
      if (step.cancel !== undefined) await jobs[step.cancel].cancel();
      if (step.run) {
        during.push(...(step.during ?? []));
        await captured.run().catch((error: unknown) => assert.equal(error, failure));
        assert.deepEqual(calls.splice(0), step.run);
      }
      for (const [i, state] of (step.states ?? []).entries()) if (state !== 'any') assert.equal((await jobs[i].status()).state, state, `job ${i}`);
      for (const [i, output] of (step.outputs ?? []).entries()) assert.equal((await jobs[i].status()).output, output, `job ${i}`);
    }
    for (const step of steps) await apply(step);
  });
}

test('the hold of a step lasts until a scheduled run', async () => {
  const regent = new Regent('http://127.0.0.1:1');
  using jobs = capture(regent);
  let calls = 0;
  const task = regent.task('calls', { steps: true }, (_: number, message) => message.step('call', () => {
    if (++calls === 1) throw new Postpone(3_600_000, { hold: 'task' });
  }));
  for (const n of [1, 2, 3]) await task.enqueue(n);
  assert.deepEqual([await jobs.run(), await jobs.run(), calls], [0, 0, 1]);
  assert.equal(await jobs.run({ scheduled: true }), 3);
  assert.throws(() => new Postpone(1, { hold: 'queue' as 'task' }), /hold must be 'task' or 'key'/);
});
