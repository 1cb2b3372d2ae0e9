// Steps, sleeps and signals. The build checks the types.
import assert from 'node:assert/strict';
import { spawnSync } from 'node:child_process';
import { randomUUID } from 'node:crypto';
import { describe, test } from 'node:test';
import { setTimeout as sleep } from 'node:timers/promises';
import pg from 'pg';
import {
  api, DeadLetter, Postpone, Regent, RetryAfter, SignalTimeout, StepFailed, Transaction,
  type Cancellation, type Failure, type RegentOptions, type StepMessage, type TaskJob, type TaskMessage, type TaskOptions,
} from 'regent-client';
import { z } from 'zod';
import { deadLetter, gate, until, waitsFor, working } from './support.js';

const client = (options?: RegentOptions) => new Regent(process.env.REGENT_URL ?? '', options);
const pool = new pg.Pool({ connectionString: process.env.DATABASE_URL });
const HOUR_MS = 3_600_000;
const STEPS = { steps: true, backoffMs: 0 };
const summary = async (job: TaskJob<unknown>) => (await job.journal()).map(({ kind, name, state }) => `${kind} ${name} ${state}`);
const fail = (text: string) => Promise.reject(new Error(text));

/** Returns a client whose requests to the journal pass through a function, which can answer them itself. A batch is named after its first call. */
function intercepted(answer: (route: string, send: () => Promise<Response>) => Promise<Response> | Response, options?: RegentOptions): Regent {
  return client({
    ...options,
    fetch: async (input, init) => {
      let route = /\/journal\/(\w+)$/.exec((input as Request).url)?.[1];
      if (route === 'batch') [route] = Object.keys(((await (input as Request).clone().json()) as { calls: object[] }).calls[0]);
      return route ? answer(route, () => fetch(input, init)) : fetch(input, init);
    },
  });
}

/** It is never called: each directive fails the build unless its line is an error. */
export function types(regent: Regent, options: TaskOptions<number>, mock: TaskMessage<number>): unknown[] {
  // @ts-expect-error a task without the option has no steps
  regent.task('a', {}, (_: number, message) => message.step('a', () => 1));
  const task = regent.task('b', { steps: true, onFailure: ({ payload }: Failure<number>, { step }) => step('a', () => payload) }, async (n: number, { step, waitForSignal }) => {
    const stored: { at: string; key: string } = await step('a', ({ key }) => ({ at: new Date(), key }));
    const found: number | null = await step('b', () => [n].find(Boolean));
    const rows: number | null = await step('c', async (tx) => (await tx.query('SELECT')).rowCount, { transaction: pool });
    const limited: string = await step('c', ({ key }) => key, { retryLimit: 0 });
    await step(limited, (tx) => tx.query('SELECT').then(() => {}), { transaction: pool, retryLimit: 0 });
    // @ts-expect-error this is no transaction
    await step('d', () => 1, { transaction: {} });
    return { stored, found, rows, by: (await waitForSignal<{ by: string }>('e')).by };
  });
  const output: Promise<{ by: string }> = task.job('').wait();
  const parsed = regent.task('d', { steps: true, schema: z.coerce.date(), orderBy: (date) => date.getTime() }, (date, { sleep }) => sleep('a', date).then(() => date.getTime()));
  // @ts-expect-error there is no such option
  regent.task('e', { steps: true, retries: 1 }, () => {});
  // A wrapper can pass on options and messages that have no steps.
  const wrapped = regent.task('c', { ...options, onFailure: (failure, hint?: string) => hint ?? options.onFailure?.(failure) }, (n: number) => n);
  return [output, parsed.enqueue('2030-01-01'), wrapped(1, mock), task(1, mock)];
}

await describe('steps', { concurrency: 4, timeout: 300_000 }, () => {
  void test('the status in a transaction is that of the job', async () => {
    const regent = client();
    const task = regent.task(randomUUID(), STEPS, async (_: number, message) => {
      message.setProgress({ done: null });
      return { by: await message.waitForSignal('go') };
    });
    const job = await task.enqueue(0);
    const compare = async () => {
      const connection = await pool.connect();
      await connection.query('BEGIN');
      const inside = await regent.within(connection).jobStatus(job.reference).finally(() => connection.query('COMMIT').finally(() => connection.release()));
      assert.deepEqual(inside, await job.status());
      assert.deepEqual(inside.progress, { done: null });
    };
    await working(regent, async () => {
      await waitsFor(job, 'go');
      await compare();
      await job.sendSignal('go', null);
      await job.wait();
      await compare();
    });
  });

  void test('a step runs once, and its value passes through JSON even the first time', async () => {
    const regent = client();
    const [ran, seen]: unknown[][] = [[], []];
    const task = regent.task(randomUUID(), STEPS, async (_: void, { step, sleep, attempt }) => {
      seen.push([await step('date', () => (ran.push('date'), { at: new Date(0), big: 1n, gone: undefined })), await step('none', () => void ran.push('none'))]);
      if (seen.length === 1) throw new Error(`attempt ${attempt}`);
      await sleep('nap', 300);
      return 'done';
    });
    const job = await task.enqueue();
    await working(regent, async () => assert.equal(await job.wait(), 'done'));
    assert.deepEqual(ran, ['date', 'none']);
    assert.ok(seen.length >= 2);
    for (const each of seen) assert.deepEqual(each, [{ at: '1970-01-01T00:00:00.000Z', big: '1' }, null]);
    assert.deepEqual(await summary(job), ['step date completed', 'step none completed', 'sleep nap completed']);
  });

  void test('a key is the UUID version 5 of the name, and survives retries and a redrive', async () => {
    const journalId = '6ba7b810-9dad-11d1-80b4-00c04fd430c8';
    const withFixedId = async (response: Response) => new Response((await response.text()).replace(/(?<="journalId":")[^"]+/, journalId), response);
    const fixed = intercepted((route, send) => (route === 'open' ? send().then(withFixedId) : send()));
    const example = fixed.task(randomUUID(), STEPS, (_: void, { step }) => step('www.example.com', ({ key }) => key));
    // This is the example of RFC 9562.
    await working(fixed, async () => assert.equal(await (await example.enqueue()).wait(), '2ed6657d-e927-568b-95e1-2665a8aea6a2'));

    const regent = client();
    const keys: string[] = [];
    const task = regent.task(randomUUID(), { ...STEPS, retryLimit: 1 }, (_: void, { step }) => step('a', ({ key }) => (keys.push(key) < 3 ? fail('no') : key)));
    await working(regent, async () => {
      const job = await task.enqueue();
      await deadLetter(job);
      await task.jobs({ state: 'dead_letter' }).redrive();
      const key = await job.wait();
      assert.deepEqual(keys, [key, key, key]);
      assert.notEqual(await (await task.enqueue()).wait(), key);
    });
  });

  void test('the first signal counts, also before the start and in a transaction', async () => {
    const regent = client();
    const task = regent.task(randomUUID(), STEPS, async (_: void, { waitForSignal }) => [await waitForSignal('early'), await waitForSignal('late', { timeoutMs: HOUR_MS })]);
    const job = await task.enqueue(undefined, { delayMs: 200 });
    assert.deepEqual([await job.sendSignal('early'), await job.sendSignal('early', 2)], [{ duplicate: false }, { duplicate: true }]);
    await working(regent, async () => {
      await waitsFor(job, 'late');
      const within = await pool.connect();
      for (const end of ['ROLLBACK', 'COMMIT']) {
        await within.query('BEGIN');
        assert.deepEqual(await job.sendSignal('late', { end }, { within }), { duplicate: false });
        await within.query(end);
      }
      within.release();
      assert.deepEqual(await job.wait(), [null, { end: 'COMMIT' }]);
    });
    await assert.rejects(job.sendSignal('new'), { status: 409 });
    await assert.rejects(task.job(Buffer.from(`${task.name}\x1fDefault\x1fnone\x1f`).toString('base64url')).sendSignal('new'), { status: 404 });
    await assert.rejects(job.sendSignal('a\nb'), /name must have 1 to 255/);
    await assert.rejects(job.sendSignal('new', new Map()), /value holds a Map/);
  });

  void test('timeouts are recorded, and a job can wait again for the same signal', async () => {
    const regent = client();
    const reminders: number[] = [];
    const task = regent.task(randomUUID(), STEPS, async (_: void, { step, waitForSignal, sleep }) => {
      for (const [i, timeoutMs] of [0, 200, Infinity].entries()) {
        try {
          return [i, await waitForSignal('go', { timeoutMs })];
        } catch (error) {
          if (!(error instanceof SignalTimeout)) throw error;
          await step(`remind-${i}`, () => reminders.push(i));
          await sleep(`past-${i}`, i === 0 ? -5 : new Date(0));
        }
      }
    });
    await working(regent, async () => {
      const job = await task.enqueue();
      while (reminders.length < 2) await sleep(20);
      await waitsFor(job, 'go');
      await job.sendSignal('go', 7);
      assert.deepEqual(await job.wait(), [2, 7]);
    });
    assert.deepEqual(reminders, [0, 1]);
  });

  void test('an uncaught timeout is not retried, and a redrive repeats the wait unless a later step has started', async () => {
    const regent = client();
    const task = regent.task(randomUUID(), STEPS, async (cleansUp: boolean, { step, waitForSignal }) => {
      try {
        return await waitForSignal('go', { timeoutMs: 0 });
      } finally {
        if (cleansUp) await step('clean', () => {});
      }
    });
    await working(regent, async () => {
      const jobs = await task.enqueueMany([false, true]);
      for (const job of jobs) {
        assert.match(await deadLetter(job), /^SignalTimeout: .*"go"/);
        assert.equal((await job.status()).attempts, 1);
        await job.sendSignal('go', 1);
      }
      await task.jobs({ state: 'dead_letter' }).redrive();
      assert.equal(await jobs[0].wait(), 1);
      assert.match(await deadLetter(jobs[1]), /^SignalTimeout/);
    });
  });

  void test('neither the function nor middleware can swallow a wait, and middleware sees Postpone', async () => {
    const [seen, caught]: unknown[][] = [[], []];
    const regent = client({ handlerMiddleware: [(_, next) => next().catch((error: unknown) => void caught.push(error))] });
    const task = regent.task(randomUUID(), STEPS, async (_: void, { step, waitForSignal }) => {
      try {
        return await waitForSignal('go');
      } catch {
        seen.push('caught');
        return 'swallowed';
      } finally {
        await step('clean', () => seen.push('clean')).catch(() => {});
      }
    });
    const logged = await working(regent, async () => {
      const job = await task.enqueue();
      await waitsFor(job, 'go');
      await job.sendSignal('go', 'right');
      assert.equal(await job.wait(), 'right');
    });
    assert.deepEqual([seen, caught.map((error) => error instanceof Postpone), logged], [['clean'], [true], []]);
  });

  void test('the function cannot take another path before a step has failed for good', async () => {
    const seen: unknown[] = [];
    const regent = client({ handlerMiddleware: [(_, next) => next().catch((error: unknown) => void seen.push(`middleware ${String(error)}`))] });
    const task = regent.task(randomUUID(), { ...STEPS, retryLimit: 1 }, async (_: void, m) => {
      try {
        await m.step('card', () => Promise.reject(new RangeError('declined')));
      } catch (error) {
        seen.push(error instanceof StepFailed ? [error.step, error.errorType, error.error, error.cause] : error);
        await m.step('invoice', () => (seen.push(`invoice ${m.lastAttempt ?? false}`), m.attempt === 1 ? fail('once') : null));
      }
    });
    await working(regent, async () => (await task.enqueue()).wait());
    const failure = ['card', 'RangeError', 'RangeError: declined', undefined];
    assert.deepEqual(seen, ['middleware RangeError: declined', failure, 'invoice false', 'middleware Error: once', failure, 'invoice true']);
  });

  void test("a step has its own retries, and retryOn, DeadLetter, RetryAfter and Postpone apply to it", async () => {
    const regent = client();
    const ways: [errors: Error[], retryLimit: number | undefined, tries: number, result: string][] = [
      [[new Error(), new Error(), new Error()], 3, 4, 'done'],
      [[new Error(), new Error(), new TypeError()], 2, 3, 'TypeError'],
      [[new Error()], 0, 1, 'Error'],
      [[new RangeError()], undefined, 1, 'RangeError'],
      [[new DeadLetter('no')], 5, 1, 'DeadLetter'],
      [[new Postpone(0), new Postpone(0)], 0, 3, 'done'],
      [[new RetryAfter(0), new RetryAfter(0)], 1, 2, 'RetryAfter'],
    ];
    const tries = ways.map(() => 0);
    const task = regent.task(randomUUID(), { ...STEPS, retryLimit: 1, retryOn: (error: unknown) => !(error instanceof RangeError) }, (i: number, { step }) =>
      step('a', () => (tries[i]++ < ways[i][0].length ? Promise.reject(ways[i][0][tries[i] - 1]) : 'done'), { retryLimit: ways[i][1] })
        .catch((error: StepFailed) => error.errorType));
    await working(regent, async () => {
      for (const [i, job] of (await task.enqueueMany(ways.keys())).entries()) assert.deepEqual([await job.wait(), tries[i]], [ways[i][3], ways[i][2]]);
    });
  });

  void test('a saga is rewound to its first step, and a failure that nothing has followed needs only a redrive', async () => {
    const regent = client();
    const [ran, keys] = [[] as string[], new Set<string>()];
    let isBroken = true;
    const car = ({ step }: StepMessage) => step('car', () => (isBroken ? fail('none left') : 'booked'), { retryLimit: 0 });
    const plain = regent.task(randomUUID(), STEPS, (_: void, m) => car(m));
    const saga = regent.task(randomUUID(), STEPS, async (_: void, m) => {
      for (const name of ['quote', 'hotel']) await m.step(name, ({ key }) => (keys.add(key), ran.push(name)));
      return car(m).catch((error: unknown) => m.step('undo', () => ran.push('undo')).then(() => Promise.reject(error as Error)));
    });
    await working(regent, async () => {
      const jobs = [await plain.enqueue(), await saga.enqueue()];
      assert.equal(await deadLetter(jobs[0]), 'StepFailed: step "car" has failed: Error: none left');
      assert.match(await deadLetter(jobs[1]), /none left .*a redrive needs fromStep/);
      isBroken = false;
      const { kept, forgotten } = await jobs[1].redrive({ fromStep: 'hotel', dryRun: true });
      assert.deepEqual([kept, forgotten].map((entries) => entries.map(({ name }) => name)), [['quote'], ['hotel', 'car', 'undo']]);
      await jobs[0].redrive();
      await jobs[1].redrive({ fromStep: 'hotel' });
      for (const job of jobs) assert.equal(await job.wait(), 'booked');
    });
    assert.deepEqual([ran, keys.size], [['quote', 'hotel', 'undo', 'hotel'], 3]);
  });

  void test('onCancel runs after the running step has been recorded', async () => {
    const regent = client();
    const [ended, noteEnd] = gate();
    let seen: unknown;
    const task = regent.task(randomUUID(), {
      steps: true,
      async onCancel({ payload, job }: Cancellation<number>, { step }) {
        seen = [payload, await step('read', () => summary(job))];
        noteEnd();
      },
    }, async (_: number, { step, reference }): Promise<void> => {
      await step('hotel', () => task.job(reference).cancel().then(() => sleep(200)));
      await step('car', () => {});
    });
    await working(regent, () => task.enqueue(7).then(() => ended));
    assert.deepEqual(seen, [7, ['step hotel completed']]);
    assert.throws(() => regent.task('t', { steps: false, onCancel() {} }, () => {}), /onCancel needs steps/);
  });

  void test('new code may reorder, add and remove steps, and code without steps refuses the job', async () => {
    const [first, plain, second, name] = [client(), client(), client(), randomUUID()];
    const ran: string[] = [];
    const body = (names: string[]) => async (_: void, { step, waitForSignal }: StepMessage) => {
      for (const each of names) await (each === 'go' ? waitForSignal(each) : step(each, () => ran.push(each)));
    };
    const task = first.task(name, STEPS, body(['a', 'b', 'gone', 'go']));
    plain.task(name, { rolloutMs: 0 }, () => void ran.push('plain'));
    second.task(name, STEPS, body(['b', 'new', 'a', 'go', 'z']));
    const job = await task.enqueue();
    await working(first, () => waitsFor(job, 'go'));
    await job.sendSignal('go');
    await working(plain, async () => assert.equal(await deadLetter(job), 'the job has recorded steps, but this version of the task has none'));
    await task.jobs({ state: 'dead_letter' }).redrive();
    const patient = client();
    patient.task(name, {}, () => void ran.push('patient'));
    await working(patient, () => until(job, ({ state, lastError }) => state === 'retrying' && /has recorded steps/.test(lastError ?? '')));
    await job.retry();
    await working(second, () => job.wait());
    assert.deepEqual(ran, ['a', 'b', 'gone', 'new', 'z']);
  });

  void test('a task makes no request for a journal until its first call', async () => {
    const routes: string[] = [];
    const regent = intercepted((route, send) => (routes.push(route), send()));
    const plain = regent.task(randomUUID(), {}, (_: void, message) => Object.keys(message).filter((key) => /step|sleep|wait/i.test(key)));
    const task = regent.task(randomUUID(), STEPS, (count: number, { step }) => Promise.all(Array.from({ length: count }, (_, i) => step(`s${i}`, () => i))));
    await working(regent, async () => {
      assert.deepEqual([await (await plain.enqueue()).wait(), await (await task.enqueue(0)).wait(), routes], [[], [], []]);
      assert.deepEqual(await (await task.enqueue(2)).wait(), [0, 1]);
    });
    assert.deepEqual(routes, ['open', 'record', 'record']);
  });

  void test('steps run concurrently, and a retry repeats only the one that has failed', async () => {
    const regent = client();
    const ran: string[] = [];
    const [failed, noteFailure] = gate();
    const task = regent.task(randomUUID(), STEPS, (_: void, { step, attempt }) => Promise.all([
      step('slow', () => failed.then(() => sleep(100)).then(() => ran.push('slow'))),
      step('flaky', () => (ran.push('flaky'), noteFailure(), attempt === 1 ? fail('once') : 'ok')),
    ]));
    await working(regent, async () => assert.deepEqual(await (await task.enqueue()).wait(), [2, 'ok']));
    assert.deepEqual(ran, ['flaky', 'slow', 'flaky']);
  });

  void test('a saga learns of a failure only when the steps beside it have ended, also in a replay', async () => {
    const regent = client();
    const [ran, undone]: string[][] = [[], []];
    const book = (item: string) => (item === 'hotel' ? sleep(200).then(() => ran.filter((each) => each === item).length < 2 && fail('once')) : fail('none left'));
    const task = regent.task(randomUUID(), STEPS, async (_: void, { step }) => {
      const booked: string[] = [];
      try {
        await Promise.all(['car', 'boat', 'hotel'].map(async (item) => {
          await step(item, () => (ran.push(item), book(item)), { retryLimit: item === 'hotel' ? 1 : 0 });
          booked.push(item);
        }));
      } catch (error) {
        if (error instanceof StepFailed) await step('undo', () => undone.push(...booked));
        throw error;
      }
    });
    await working(regent, async () => {
      const job = await task.enqueue();
      await deadLetter(job);
      assert.deepEqual([undone, (await job.redrive({ dryRun: true })).forgotten], [['hotel'], []]);
    });
  });

  void test('a step that fails for good and is awaited later does not end the job, also in a replay', async () => {
    const regent = client();
    const task = regent.task(randomUUID(), STEPS, async (_: void, { step, sleep: nap }) => {
      const failing = step('a', () => fail('no'), { retryLimit: 0 });
      await step('slow', () => sleep(200));
      const [{ status }] = await Promise.allSettled([failing]);
      await nap('nap', 50);
      return status;
    });
    await working(regent, async () => assert.equal(await (await task.enqueue()).wait(), 'rejected'));
  });

  void test('the first record of a step counts', async () => {
    const regent = client();
    const task = regent.task(randomUUID(), STEPS, (_: void, { step, partitionId, offset = 0, leaseId }) => step('a', async () => {
      await api.recordResult({ client: regent.client, body: { partitionId, offset, leaseId, name: 'a', value: 'first' }, throwOnError: true });
      return 'second';
    }));
    await working(regent, async () => assert.equal(await (await task.enqueue()).wait(), 'first'));
  });

  void test('a change to a result does not reach the journal, and a step that fails after a signal ends a job without retries', async () => {
    const regent = client();
    const task = regent.task(randomUUID(), { steps: true, retryLimit: 0 }, async (_: void, { step, waitForSignal }) => {
      const source = ['stored'];
      const copy = await step('read', () => source);
      for (const list of [source, copy]) list.push('added');
      await waitForSignal('go');
      await step('report', () => fail(copy.join()));
    });
    await working(regent, async () => {
      const job = await task.enqueue();
      await waitsFor(job, 'go').then(() => job.sendSignal('go'));
      assert.equal(await deadLetter(job), 'StepFailed: step "report" has failed: Error: stored,added');
    });
  });

  void test('a job waits for calls that are not awaited, and their errors fail the attempt', async () => {
    const regent = client();
    const ran: string[] = [];
    const task = regent.task(randomUUID(), STEPS, (_: void, { step, attempt }) => {
      void (async () => {
        await step('first', () => sleep(50).then(() => ran.push('first')));
        await step('second', () => sleep(50).then(() => ran.push('second')));
        void step('flaky', () => (ran.push('flaky') === 3 ? fail(`attempt ${attempt}`) : null)).then(() => ran.push('last'));
      })();
    });
    const logged = await working(regent, async () => (await task.enqueue()).wait());
    assert.deepEqual(ran, ['first', 'second', 'flaky', 'flaky', 'last']);
    assert.match(logged.join(), /handler failed .* Error: attempt 1$/);
  });

  void test('a wait or a failed step in a helper that is awaited later does not end the process, but another rejection still does', () => {
    const program = `
      import { setTimeout as sleep } from 'node:timers/promises';
      import { Regent } from 'regent-client';
      import { capture } from 'regent-client/testing';
      const regent = new Regent('http://localhost');
      const task = regent.task('t', { steps: true }, async (_, message) => {
        const failing = (async () => { await message.step('a', () => { throw new Error('no'); }, { retryLimit: 0 }); })();
        await sleep(20);
        await failing.catch(() => {});
        const helper = (async () => { await message.sleep('nap', 1e6); })();
        const aborted = (async () => { await sleep(200, undefined, { signal: message.signal }); })();
        await sleep(20);
        await helper;
        await aborted;
      });
      const jobs = capture(regent);
      await task.enqueue();
      console.log(await jobs.run(), await jobs.run({ scheduled: true }));
      Promise.reject(new Error('unrelated'));
      await sleep(20);
      console.log('survived');`;
    const { status, stdout, stderr } = spawnSync(process.execPath, ['--input-type=module', '--eval', program], { cwd: new URL('.', import.meta.url), encoding: 'utf8' });
    assert.deepEqual([status, stdout.replace(/\p{Cc}\[\d+m/gu, '')], [1, '0 1\n'], stderr);
    assert.match(stderr, /Error: unrelated/);
  });

  void test('misuse makes a dead letter at once, even if it is caught', async () => {
    const regent = client();
    const misuses: [RegExp, (message: StepMessage) => Promise<unknown>][] = [
      [/the name "a" is used for more than one step/, async ({ step }) => [await step('a', () => 1), await step('a', () => 2)]],
      [/the name "a" is used for more than one sleep/, async ({ sleep }) => [await sleep('a', 0), await sleep('a', 0)]],
      [/step "a" cannot contain/, ({ step }) => step('a', () => sleep(1).then(() => step('b', () => 1)).catch(() => 'caught'))],
      [/step "a" cannot contain/, (m) => m.step('a', () => m.sleep('b', 1))],
      [/the wait for the signal "b" cannot begin while sleep "a" is in progress/, (m) => Promise.race([m.sleep('a', HOUR_MS), m.waitForSignal('b')])],
      [/sleep "b" cannot begin while step "a" is in progress/, (m) => Promise.all([m.step('a', () => 1), m.sleep('b', 0)])],
      [/step "b" cannot begin while sleep "a" is in progress/, (m) => Promise.allSettled([m.sleep('a', 0), m.step('b', () => 1)])],
      [/retryLimit must be a whole number/, ({ step }) => step('a', () => 1, { retryLimit: -1 })],
      [/name must have .* unlike ''/, ({ step }) => step('', () => 1)],
      [/name must have 1 to 255/, ({ step }) => step('x'.repeat(256), () => 1)],
      [/name must have 1 to 255/, (m) => m.waitForSignal('a\0')],
      [/timeoutMs must be at least 0/, ({ step }) => step('a', () => 1, { timeoutMs: -1 })],
      [/run must be a function/, ({ step }) => step('a', 1 as never)],
      [/retries is not an option of a step/, ({ step }) => step('a', () => 1, { retries: 1 } as never)],
      [/transaction must be/, ({ step }) => step('a', () => 1, { transaction: undefined as never })],
      [/until must be a .*number, not NaN/, (m) => m.sleep('a', NaN)],
      [/until must be a valid Date/, (m) => m.sleep('a', '1h')],
      [/timeout is not an option/, (m) => m.waitForSignal('a', { timeout: 1 } as never)],
      [/the result of step "a" cannot be stored: result holds a Map/, ({ step }) => step('a', () => new Map())],
      [/MiB|too large|1048576/, ({ step }) => step('a', () => 'x'.repeat(1 << 20))],
      [/cannot acknowledge its own job/, (m) => regent.commit(new Transaction().ack({ ...m }))],
      [/cannot acknowledge its own job/, (m) => m.step('a', (tx) => regent.within(tx).ack(m), { transaction: pool })],
    ];
    const task = regent.task(randomUUID(), STEPS, async (i: number, message) => {
      await misuses[i][1](message).catch(() => {});
      await message.step('after', () => {}).catch(() => {});
    });
    const racing = regent.task(randomUUID(), STEPS, (_: void, m) => Promise.race([m.sleep('a', HOUR_MS), Promise.resolve()]));
    const plain = regent.task(randomUUID(), {}, (_: void, message) => (message as StepMessage).step('a', () => 1).catch(() => fail('another error')));
    await working(regent, async () => {
      for (const [i, job] of (await task.enqueueMany(misuses.keys())).entries()) {
        assert.match(await deadLetter(job), misuses[i][0]);
        assert.equal((await job.status()).attempts, 1);
        assert.deepEqual((await job.journal()).length, i < 2 ? 1 : 0, String(misuses[i][0]));
      }
      assert.match(await deadLetter(await racing.enqueue()), /returned without the result of sleep "a"/);
      assert.equal(await deadLetter(await plain.enqueue()), 'steps, sleeps, signals and child jobs need a task with steps: true');
    });
    assert.throws(() => regent.task('t', { steps: 'yes' as never }, () => {}), /steps must be a boolean/);
    assert.throws(() => regent.task('t', { steps: true, oneRunPer: () => 'k' }, () => {}), /steps cannot be combined with oneRunPer/);
  });

  void test('a callback that a step has left behind is not inside that step, and a name may have 255 of any characters', async () => {
    const regent = client();
    const task = regent.task(randomUUID(), STEPS, async (_: void, { step }) => {
      const [ended, noteEnd] = gate();
      let later: Promise<number> | undefined;
      await step('😀'.repeat(255), () => void (later = ended.then(() => step('__proto__', () => 2))));
      noteEnd();
      return later;
    });
    await working(regent, async () => assert.equal(await (await task.enqueue()).wait(), 2));
  });

  void test('an error of the journal cannot be swallowed, and a step does not run without its journal', async () => {
    const answers: [string, Response, RegExp, string[]][] = [
      ['open', Response.json({ error: 'unreadable', retryable: false }, { status: 500 }), /unreadable/, ['a', 'b']],
      ['record', Response.json({ error: 'broken', retryable: false }, { status: 500 }), /broken/, ['a', 'a', 'b']],
      ['record', Response.json({ error: 'no lease', code: 'QN409' }, { status: 409 }), /LeaseLost: no lease/, ['a', 'a', 'b']],
    ];
    for (const [broken, response, text, expected] of answers) {
      const regent = intercepted((route, send) => (route === broken && !response.bodyUsed ? response : send()));
      const ran: string[] = [];
      const task = regent.task(randomUUID(), STEPS, async (_: void, { step, attempt }) => {
        for (const name of ['a', 'b']) await step(name, () => ran.push(name)).catch(() => {});
        return attempt;
      });
      assert.match((await working(regent, async () => assert.equal(await (await task.enqueue()).wait(), 2))).join(), text);
      assert.deepEqual(ran, expected);
    }
  });

  void test('a job whose journal cannot be decrypted is postponed', async () => {
    const regent = intercepted(() => Response.json({ error: 'no key', code: 'undecryptable', retryable: true }, { status: 503 }));
    const task = regent.task(randomUUID(), { steps: true, retryLimit: 0 }, (_: void, { step }) => step('a', () => 1));
    await working(regent, async () => until(await task.enqueue(), ({ state }) => !['pending', 'running'].includes(state)));
    assert.equal((await task.counts()).postponed, 1);
  });

  void test('every request to the journal can be repeated after its response is lost', async () => {
    let requests = 0;
    const regent = intercepted((_, send) => send().then((response) => (requests++ % 2 === 0 ? fail('connection reset') : response)));
    const ran: unknown[] = [];
    const child = regent.task(randomUUID(), {}, (n: number) => (ran.push(n), n));
    const task = regent.task(randomUUID(), STEPS, async (_: void, message) =>
      [await message.step('a', () => ran.push('a')), await (await child.spawnMany(message, 'b', [5, 5])).results()]);
    await working(regent, async () => assert.deepEqual(await (await task.enqueue()).wait(), [1, [5, 5]]));
    assert.deepEqual(ran, ['a', 5, 5]);
  });

  void test('a step that is running at a cancellation returns its value, and no further one starts', async () => {
    const regent = client();
    const seen: unknown[] = [];
    const task = regent.task(randomUUID(), STEPS, async (_: void, { step, reference }): Promise<void> => {
      seen.push(await step('a', async () => (await task.job(reference).cancel()).state));
      await step('b', () => seen.push('b')).catch((error: unknown) => seen.push(error));
    });
    assert.deepEqual(await working(regent, async () => until(await task.enqueue(), 'canceled')), []);
    assert.deepEqual(seen, ['canceling']);
  });

  void test('no step starts after the timeout of the attempt', async () => {
    const regent = client();
    const ran: string[] = [];
    const task = regent.task(randomUUID(), { steps: true, timeoutMs: 50, retryLimit: 0 }, async (_: void, { step, signal }) => {
      while (!signal.aborted) await sleep(10);
      await step('late', () => ran.push('late')).catch(() => {});
    });
    await working(regent, async () => assert.match(await deadLetter(await task.enqueue()), /^HandlerTimeout/));
    assert.deepEqual(ran, []);
  });

  void test('a stopping worker gives the job back between steps, and no error is final then', async () => {
    for (const error of [undefined, new Error('killed'), new DeadLetter('killed')]) {
      const regent = client();
      const [ran, stop] = [[] as number[], new AbortController()];
      const task = regent.task(randomUUID(), { ...STEPS, retryLimit: 0 }, async (_: void, { step }) => {
        for (const i of [0, 1]) await step(`s${i}`, () => (stop.abort(), ran.push(i) === 1 && error ? Promise.reject(error) : sleep(20))).catch(() => {});
      });
      const job = await task.enqueue();
      await regent.work({ signal: stop.signal, noSignals: true, logger: { warn() {} } });
      assert.deepEqual(ran, [0]);
      await working(regent, () => job.wait());
      assert.deepEqual(ran, error ? [0, 0, 1] : [0, 1]);
    }
  });

  void test('onFailure has its own journal, and gets a message only if the task has steps', async () => {
    const regent = client();
    const ran: unknown[] = [];
    const [[ended, noteEnd], [called, noteCall]] = [gate(), gate()];
    const onFailure = async ({ payload }: Failure<number>, { step, sleep }: StepMessage) => {
      await step('a', () => ran.push(['hook', payload]));
      await sleep('nap', 100);
      noteEnd();
    };
    const task = regent.task(randomUUID(), { steps: true, retryLimit: 0, onFailure }, (_: number, { step }) => step('a', () => ran.push('job')).then(() => fail('no')));
    const plain = regent.task(randomUUID(), { retryLimit: 0, onFailure: (...given: unknown[]) => (ran.push(given.length), noteCall()) }, () => fail('no'));
    await working(regent, async () => {
      while ((await pool.query('SELECT FROM queen.queues WHERE name = ANY ($1)', [[task, plain].map(({ name }) => `${name}.on_failure`)])).rowCount !== 2) await sleep(20);
      await task.enqueue(9).then(() => ended);
      await plain.enqueue().then(() => called);
    });
    assert.deepEqual(ran, ['job', ['hook', 9], 1]);
  });

  void test('values of an encrypted queue are not stored as plain text, and in a transaction they must be null', async () => {
    const regent = client();
    const task = regent.task(randomUUID(), STEPS, async (inTransaction: string | null, { step, waitForSignal }) =>
      [await step('a', () => 'secret result'), await step('b', () => inTransaction, { transaction: pool }), await waitForSignal('go')]);
    await regent.queue(task.name).configure({ ordered: false, encryptionEnabled: true });
    await working(regent, async () => {
      const [job, refused] = await task.enqueueMany([null, 'secret']);
      await waitsFor(job, 'go').then(() => job.sendSignal('go', 'secret signal'));
      assert.deepEqual(await job.wait(), ['secret result', null, 'secret signal']);
      assert.doesNotMatch((await pool.query<{ text: string }>('SELECT queen.get_journal_v1($1)::text AS text', [job.reference])).rows[0].text, /secret/);
      assert.match(await deadLetter(refused), /encrypted/);
    });
  });

  void test('a transaction sends no value to an encrypted queue', async (t) => {
    const regent = client();
    const task = regent.task(randomUUID(), STEPS, (text: string) => text);
    await regent.queue(task.name).configure({ ordered: false, encryptionEnabled: true });
    const job = await task.enqueue('');
    const within = await pool.connect();
    t.after(() => within.release(true));
    const query = t.mock.method(within, 'query');
    for (const call of [
      () => task.enqueue('secret', { within }),
      () => task.enqueueMany(['secret', 'secret'], { within }),
      () => regent.within(within).push(task.name, { value: 'secret' }),
      () => regent.within(within).schedule(task.name, 'key', 'secret', { delayMs: 1 }),
      () => job.sendSignal('go', 'secret', { within }),
    ]) {
      await within.query('BEGIN');
      await assert.rejects(call, /the queue is encrypted/);
      await within.query('ROLLBACK');
    }
    assert.doesNotMatch(JSON.stringify(query.mock.calls.map((call) => call.arguments)), /secret/);
  });

  void test('a transaction sends no result of a step and no output to an encrypted queue', async (t) => {
    const regent = client();
    const connection = await pool.connect();
    t.after(() => connection.release(true));
    const query = t.mock.method(Object.getPrototypeOf(connection) as typeof connection, 'query'); // of every connection
    const task = regent.task(randomUUID(), STEPS, async (kind: string, m) => {
      if (kind === 'step') return m.step('a', () => 'confidential', { transaction: pool });
      await connection.query('BEGIN');
      return regent.within(connection).setOutput(m, 'confidential').finally(() => connection.query('ROLLBACK'));
    });
    await regent.queue(task.name).configure({ ordered: false, encryptionEnabled: true });
    await working(regent, async () => {
      for (const kind of ['step', 'output']) assert.match(await deadLetter(await task.enqueue(kind)), /the queue is encrypted/);
    });
    assert.doesNotMatch(JSON.stringify(query.mock.calls.map((call) => call.arguments)), /confidential/);
  });

  void test('journal returns the entries of all pages', async () => {
    const regent = client();
    const names = Array.from({ length: 1001 }, (_, i) => `s${i}`);
    const task = regent.task(randomUUID(), STEPS, async (_: void, { step }) => {
      for (let i = 0; i < names.length; i += 20) await Promise.all(names.slice(i, i + 20).map((name) => step(name, () => name)));
    });
    const job = await task.enqueue();
    await working(regent, () => job.wait());
    assert.deepEqual((await job.journal()).map(({ value }) => value).sort(), names.sort());
  });
});

await pool.end();
