// How a job with steps ends at a wait, a cancellation or a timeout. Most cases run with a server and with capture, which must agree.
import assert from 'node:assert/strict';
import { randomUUID } from 'node:crypto';
import { describe, test } from 'node:test';
import { setTimeout as sleep } from 'node:timers/promises';
import { setFlagsFromString } from 'node:v8';
import { runInNewContext } from 'node:vm';
import pg from 'pg';
import {
  DeadLetter, HandlerTimeout, JobCanceled, JobFailed, Postpone, Regent, StepFailed, Suspended,
  type Cancellation, type RegentOptions, type StepContext, type StepMessage, type TaskJob,
} from 'regent-client';
import { capture } from 'regent-client/testing';
import { gate, until, waitsFor, working } from './support.js';

const client = (options?: RegentOptions) => new Regent(process.env.REGENT_URL ?? '', options);
const pool = new pg.Pool({ connectionString: process.env.DATABASE_URL });
const STEPS = { steps: true, backoffMs: 0 };
const HOUR_MS = 3_600_000;
/** Long enough for a step to begin on a busy machine. */
const TIMEOUT_MS = 1500;
const fail = (text: string) => Promise.reject(new Error(text));
const hang = ({ signal }: Pick<StepContext, 'signal'>) => sleep(HOUR_MS, undefined, { signal });
const summary = async (job: TaskJob<unknown>) => (await job.journal()).map(({ name, state }) => `${name} ${state}`);

/** Resolves to the state in which a job ends. Under capture, it also runs the job. */
const ending = (job: TaskJob<unknown>) => job.wait().then(() => 'completed', (error: unknown) => (error instanceof JobFailed ? error.status.state : Promise.reject(error as Error)));

/** Defines a test twice. The function defines its tasks, and returns what happens while their jobs can run. */
function both(name: string, define: (regent: Regent) => (settle: () => Promise<unknown>) => Promise<unknown>): void {
  void test(`${name}, with a server`, async () => {
    const regent = client();
    const body = define(regent);
    await working(regent, () => body(() => Promise.resolve()));
  });
  void test(`${name}, with capture`, async () => {
    const regent = client();
    const body = define(regent);
    using jobs = capture(regent);
    await body(() => jobs.run());
  });
}

await describe('a run that ends', { concurrency: 4, timeout: 300_000 }, () => {
  both('never continues after a wait or the error of a step', (regent) => {
    const [seen, signals] = [[] as string[], [] as AbortSignal[]];
    const task = regent.task(randomUUID(), STEPS, async (_: void, m) => {
      signals.push(m.signal);
      try {
        await m.step('flaky', () => (signals.length === 1 ? fail('once') : null));
        return await m.waitForSignal('approved').catch(() => false);
      } catch {
        seen.push('catch');
      } finally {
        seen.push('finally');
      }
    });
    return async (settle) => {
      const job = await task.enqueue();
      await settle().catch(settle);
      await waitsFor(job, 'approved');
      await job.sendSignal('approved', true);
      assert.deepEqual([await job.wait(), seen], [true, ['finally']]);
      assert.deepEqual(signals.map(({ reason }) => reason instanceof Suspended), [true, true, false]);
    };
  });

  both('records its running steps before it aborts their signal, and passes on no result', (regent) => {
    const seen: string[] = [];
    const [failed, noteFailure] = gate();
    const task = regent.task(randomUUID(), STEPS, (_: void, { step, signal, attempt }) => Promise.all([
      step('slow', () => failed.then(() => sleep(500, undefined, { signal })).then(() => seen.push('slow'))).then(() => seen.push('result')),
      step('flaky', () => (noteFailure(), seen.push('flaky') === 1 ? fail(`attempt ${attempt}`) : null)),
    ]));
    return async () => assert.deepEqual([await ending(await task.enqueue()), seen.slice(0, 2), seen.slice(2).sort()], ['completed', ['flaky', 'slow'], ['flaky', 'result']]);
  });

  void test('is collected, although a step has left a timer behind, and middleware sees its outcome', async () => {
    setFlagsFromString('--expose-gc');
    const gc = runInNewContext('gc') as (options: object) => void;
    const collect = () => gc({ type: 'major', execution: 'sync', flavor: 'last-resort' }); // an ordinary collection sometimes keeps the object
    const [outcomes, held] = [[] as unknown[], [] as WeakRef<object>[]];
    const regent = client({ handlerMiddleware: [(_, next) => next().catch((error: unknown) => void outcomes.push(error instanceof Postpone))] });
    let timer: NodeJS.Timeout | undefined;
    const task = regent.task(randomUUID(), STEPS, async (_: void, m) => {
      const local = { name: 'go' };
      held.push(new WeakRef(local));
      await m.step('connect', () => void (timer = setTimeout(Date.now, HOUR_MS)));
      return [await m.waitForSignal(local.name), local];
    });
    await working(regent, async () => {
      await waitsFor(await task.enqueue(), 'go');
      for (let i = 0; i < 20 && held[0].deref(); i++) await sleep(50).then(collect);
      clearTimeout(timer);
      assert.deepEqual([held.map((each) => each.deref()), outcomes], [[undefined], [true]]);
    });
  });
});

await describe('timeouts', { concurrency: 6, timeout: 300_000 }, () => {
  both('a function that returns late has completed unless it has read its signal', (regent) => {
    const task = regent.task(randomUUID(), { timeoutMs: 20, retryLimit: 0 }, (reads: boolean, m) => sleep(100, reads && m.signal.aborted));
    const withSteps = regent.task(randomUUID(), { steps: true, timeoutMs: TIMEOUT_MS, retryLimit: 0 }, (_: void, m) => m.step('a', () => sleep(TIMEOUT_MS + 50, 1)));
    return async () => {
      const [unaware, told] = await task.enqueueMany([false, true]);
      assert.deepEqual([await unaware.wait(), await (await withSteps.enqueue()).wait()], [false, 1]);
      await assert.rejects(told.wait(), /HandlerTimeout/);
    };
  });

  both("the job's timeout is an error of the running steps, so a new run can undo", (regent) => {
    const ran: unknown[] = [];
    const task = regent.task(randomUUID(), { ...STEPS, timeoutMs: TIMEOUT_MS, retryLimit: 0 }, async (_: void, { step, signal }) => {
      try {
        await step('pay', () => (ran.push('pay'), hang({ signal })), { retryLimit: 1 });
      } catch (error) {
        await step('undo', () => ran.push(error instanceof StepFailed && error.errorType, signal.aborted));
      }
    });
    return async () => assert.deepEqual([await ending(await task.enqueue()), ran], ['completed', ['pay', 'pay', 'HandlerTimeout', false]]);
  });

  both('a late result is recorded, and the job goes on without using an attempt', (regent) => {
    const ran: string[] = [];
    const late = (name: string) => (context: StepContext) => hang(context).catch(() => ran.push(name));
    const task = regent.task(randomUUID(), { ...STEPS, timeoutMs: TIMEOUT_MS, retryLimit: 0 }, async (_: void, { step, signal }) => {
      await step('a', late('a'));
      await step('b', late('b'));
      return signal.aborted;
    });
    return async () => assert.deepEqual([await (await task.enqueue()).wait(), ran], [false, ['a', 'b']]);
  });

  both("a step's own timeout interrupts only that step, and counts only with an error", (regent) => {
    const seen: unknown[] = [];
    const task = regent.task(randomUUID(), { ...STEPS, retryLimit: 0 }, async (_: void, m) => {
      const late = await m.step('late', (context) => hang(context).catch(() => context.signal.reason instanceof HandlerTimeout), { timeoutMs: 10 });
      const failure = await m.step('pay', (context) => (seen.push([m.lastAttempt, context.lastAttempt]), hang(context)), { timeoutMs: 10, retryLimit: 1 })
        .catch((error: StepFailed) => error.error);
      return [late, failure, m.signal.aborted, m.lastAttempt];
    });
    return async () => {
      assert.deepEqual(await (await task.enqueue()).wait(), [true, 'HandlerTimeout: step "pay" timed out after 10 ms', false, true]);
      assert.deepEqual(seen, [[false, false], [true, true]]);
    };
  });

  void test('a step that is abandoned and then ends does not use up the job', async () => {
    const regent = client();
    const task = regent.task(randomUUID(), { steps: true, timeoutMs: TIMEOUT_MS, graceMs: 10, retryLimit: 0 }, (_: void, { step }) =>
      step('pay', () => sleep(TIMEOUT_MS + 200).then(() => fail('reset'))).catch((error: StepFailed) => error.errorType));
    assert.match((await working(regent, async () => assert.equal(await (await task.enqueue()).wait(), 'HandlerTimeout'))).join(), /abandoned/);
  });

  void test('a step in a transaction rolls back at its timeout', async () => {
    const regent = client();
    const marker = client().task(randomUUID(), {}, () => {});
    const task = regent.task(randomUUID(), STEPS, (_: void, { step }) =>
      step('a', (within, context) => marker.enqueue(undefined, { within }).then(() => hang(context)), { transaction: pool, timeoutMs: 200, retryLimit: 0 })
        .catch((error: StepFailed) => error.errorType));
    await working(regent, async () => assert.equal(await (await task.enqueue()).wait(), 'HandlerTimeout'));
    assert.equal(await marker.jobs().count(), 0);
  });
});

await describe('rewinds', { concurrency: 4, timeout: 300_000 }, () => {
  both('entries are in the order of the calls, whichever ends first and in whichever attempt', (regent) => {
    const ran: string[] = [];
    const task = regent.task(randomUUID(), STEPS, async (_: void, { step }) => {
      await Promise.all([
        step('hotel', () => sleep(100).then(() => (ran.includes('hotel') ? null : (ran.push('hotel'), fail('once'))))),
        step('flight', () => void ran.push('flight')),
      ]);
      await step('undo', () => {});
      throw new DeadLetter('undone');
    });
    return async () => {
      const job = await task.enqueue();
      assert.deepEqual([await ending(job), await summary(job)], ['dead_letter', ['hotel completed', 'flight completed', 'undo completed']]);
      assert.deepEqual((await job.redrive({ fromStep: 'hotel', dryRun: true })).kept, []);
      assert.deepEqual((await job.redrive({ fromStep: 'flight', dryRun: true })).kept.map(({ name }) => name), ['hotel']);
    };
  });

  both('the job waits for the children that it has forgotten, and for their hooks', (regent) => {
    const ran: string[] = [];
    const child = regent.task(randomUUID(), { ...STEPS, onCancel: () => sleep(300).then(() => ran.push('hook')) }, (_: void, m) => m.waitForSignal('never'));
    const task = regent.task(randomUUID(), STEPS, async (_: void, m) => {
      await child.spawn(m, 'part', undefined);
      if (await m.step('check', () => ran.push('parent')) === 1) throw new DeadLetter('first');
    });
    return async (settle) => {
      const job = await task.enqueue();
      await ending(job).then(settle);
      await waitsFor(child.job((await job.children('part'))[0].reference), 'never');
      await job.redrive({ fromStep: 'part' });
      assert.deepEqual([await ending(job), ran], ['completed', ['parent', 'hook', 'parent']]);
    };
  });

  void test('outputs that come with the journal need no request', async () => {
    let requests = 0;
    const regent = client({ fetch: (input, init) => ((requests += Number((input as Request).url.includes('/children'))), fetch(input, init)) });
    const model = regent.task(randomUUID(), {}, (n: number) => n || undefined);
    const task = regent.task(randomUUID(), STEPS, async (_: void, m) => {
      const answers = [];
      for (const n of [0, 1, 2]) answers.push(await (await model.spawn(m, `turn-${n}`, n)).result());
      return answers;
    });
    await working(regent, async () => assert.deepEqual([await (await task.enqueue()).wait(), requests], [[null, 1, 2], 0]));
  });
});

await describe('cancellations', { concurrency: 6, timeout: 300_000 }, () => {
  /** Resolves when the worker knows that a job is canceled. It throws if that interrupts the job. */
  async function learns(m: Pick<StepMessage, 'jobCanceled' | 'signal'>): Promise<void> {
    while (!m.jobCanceled) await sleep(20, undefined, { signal: m.signal });
    m.signal.throwIfAborted();
  }

  both('the running step is recorded and undone before the next job with the key starts', (regent) => {
    const ran: string[] = [];
    const [started, noteStart] = gate();
    const onCancel = async ({ job }: Cancellation<string>) => ran.push(`free ${(await summary(job)).join()} ${(await job.status()).state}`);
    const task = regent.task(randomUUID(), { ...STEPS, unique: () => 'seat', onCancel }, async (name: string, m) => {
      await m.step('reserve', () => (ran.push(`reserve ${name}`), name === 'first' ? (noteStart(), learns(m)) : undefined));
      await m.step('mail', () => ran.push(`mail ${name}`)).catch(() => ran.push('catch'));
    });
    return async () => {
      const job = await task.enqueue('first');
      const ended = ending(job);
      assert.equal((await started.then(() => job.cancel())).state, 'canceling');
      assert.deepEqual([await ending(await task.enqueue('second')), await ended], ['completed', 'canceled']);
      assert.deepEqual(ran, ['reserve first', 'free reserve completed canceling', 'reserve second', 'mail second']);
    };
  });

  both("no further step begins, although the worker has not yet asked for the job's cancellation", (regent) => {
    const ran: string[] = [];
    const task = regent.task(randomUUID(), { ...STEPS, onCancel: () => ran.push('free') }, async (_: void, m) => {
      await m.step('reserve', async () => void (await regent.job(m.reference).cancel()));
      await m.step('mail', () => ran.push('mail'));
    });
    return async () => assert.deepEqual([await ending(await task.enqueue()), ran], ['canceled', ['free']]);
  });

  both('the hook sees the output of a child that was running, and no children of a spawn that was not reached', (regent) => {
    let seen: unknown;
    const [started, noteStart] = gate();
    const charge = regent.task(randomUUID(), {}, (_: void, m) => (noteStart(), learns(m).then(() => 'receipt')));
    const task = regent.task(randomUUID(), {
      ...STEPS,
      async onCancel({ job }: Cancellation<void>) {
        seen = [(await job.children<string>('charge')).map(({ state, output }) => [state, output]), await job.children('ship')];
      },
    }, async (_: void, m) => (await charge.spawn(m, 'charge', undefined)).wait());
    return async () => {
      const job = await task.enqueue();
      const ended = ending(job);
      await started.then(() => waitsFor(job, 'charge')).then(() => job.cancel());
      assert.deepEqual([await ended, seen], ['canceled', [[['completed', 'receipt']], []]]);
      await assert.rejects(task.job(Buffer.from(`${task.name}\x1fDefault\x1fnone\x1f`).toString('base64url')).children('charge'), { status: 404 });
    };
  });

  both('the hook runs for each job that has started, also a dead letter, unless its function returns', (regent) => {
    const undone: string[] = [];
    const task = regent.task(randomUUID(), { ...STEPS, onCancel: ({ payload }: Cancellation<string>) => undone.push(payload!) }, async (way: string, m): Promise<void> => {
      if (way !== 'dead') await task.job(m.reference).cancel();
      if (way !== 'returns') throw new DeadLetter('no');
    });
    return async () => {
      const [dead, throws, returns, unstarted] = await task.enqueueMany(['dead', 'throws', 'returns', task.prepare('unstarted', { delayMs: HOUR_MS })]);
      assert.deepEqual([await ending(throws), await ending(returns), await ending(dead)], ['canceled', 'completed', 'dead_letter']);
      assert.deepEqual([(await unstarted.cancel()).state, (await dead.cancel()).state], ['canceled', 'canceling']);
      assert.deepEqual([await ending(dead), undone], ['canceled', ['throws', 'dead']]);
    };
  });

  both("a child's hook runs before its parent's", (regent) => {
    const undone: string[] = [];
    const child = regent.task(randomUUID(), { ...STEPS, onCancel: () => sleep(100).then(() => undone.push('child')) }, (_: void, m) => m.waitForSignal('never'));
    const task = regent.task(randomUUID(), { ...STEPS, onCancel: () => undone.push('parent') }, async (_: void, m) => (await child.spawn(m, 'part', undefined)).wait());
    return async (settle) => {
      const job = await task.enqueue();
      await settle().then(() => waitsFor(job, 'part'));
      await waitsFor(child.job((await job.children('part'))[0].reference), 'never');
      await job.cancel();
      assert.deepEqual([await ending(job), undone], ['canceled', ['child', 'parent']]);
    };
  });

  both('a dead letter among the children is canceled with the jobs below it', (regent) => {
    const undone: string[] = [];
    const leaf = regent.task(randomUUID(), { ...STEPS, onCancel: () => undone.push('leaf') }, () => Promise.reject(new DeadLetter('no')));
    const middle = regent.task(randomUUID(), STEPS, async (_: void, m) => (await leaf.spawn(m, 'part', undefined)).wait());
    const task = regent.task(randomUUID(), { ...STEPS, onCancel: () => undone.push('top') }, async (_: void, m) => (await middle.spawn(m, 'part', undefined)).wait());
    return async () => {
      const job = await task.enqueue();
      assert.equal(await ending(job), 'dead_letter');
      await job.cancel();
      assert.deepEqual([await ending(job), undone], ['canceled', ['leaf', 'top']]);
      assert.equal((await middle.job((await job.children('part'))[0].reference).status()).state, 'canceled');
    };
  });

  both('a child that an enqueue has returned as a duplicate goes on', (regent) => {
    const child = regent.task(randomUUID(), { ...STEPS, unique: true }, (_: number, m) => m.waitForSignal('go'));
    const task = regent.task(randomUUID(), { ...STEPS, onCancel() {} }, async (_: void, m) => (await child.spawnMany(m, 'parts', [1, 2])).wait());
    return async (settle) => {
      const job = await task.enqueue();
      await settle().then(() => waitsFor(job, 'parts'));
      const own = await child.enqueue(1);
      await job.cancel();
      assert.deepEqual([own.duplicate, await ending(job), (await job.children('parts')).map(({ state }) => state)], [true, 'canceled', ['canceled', 'canceled']]);
      await own.sendSignal('go', 'done');
      assert.equal(await own.wait(), 'done');
    };
  });

  both('force interrupts the step and skips the hook', (regent) => {
    const seen: unknown[] = [];
    const [[started, noteStart], [knows, noteKnowledge]] = [gate(), gate()];
    const task = regent.task(randomUUID(), { ...STEPS, onCancel: () => seen.push('hook') }, (_: void, m) => m.step('a', async (context) => {
      noteStart();
      await learns(m).then(noteKnowledge);
      await hang(context).finally(() => seen.push(context.signal.reason instanceof JobCanceled));
    }));
    return async (settle) => {
      const job = await task.enqueue();
      const ended = ending(job);
      await started.then(() => job.cancel()).then(() => knows);
      await assert.rejects(job.cancel({ forced: true } as never), /forced is not an option/);
      await job.cancel({ force: true });
      assert.deepEqual([await ended, await settle().then(() => seen)], ['canceled', [true]]);
    };
  });

  for (const way of ['force', 'its own cancellation']) both(`a hook that is a dead letter holds its job until ${way}`, (regent) => {
    const hook = Promise.withResolvers<string>();
    const onCancel = (_: unknown, m: StepMessage) => (hook.resolve(m.reference), Promise.reject(new DeadLetter('broken')));
    const task = regent.task(randomUUID(), { ...STEPS, onCancel }, (_: void, m) => m.waitForSignal('never'));
    return async (settle) => {
      const job = await task.enqueue();
      await settle().then(() => waitsFor(job, 'never')).then(() => job.cancel());
      const hookJob = regent.job(await settle().catch(() => {}).then(() => hook.promise));
      assert.deepEqual([await ending(hookJob), await sleep(500).then(async () => (await job.status()).state)], ['dead_letter', 'canceling']);
      await (way === 'force' ? job.cancel({ force: true }) : hookJob.cancel());
      assert.equal(await ending(job), 'canceled');
    };
  });

  both('a job that expires after it has been postponed gets its hook', (regent) => {
    let hooks = 0;
    const task = regent.task(randomUUID(), { ...STEPS, expiresMs: TIMEOUT_MS, onCancel: () => hooks++ }, () => Promise.reject(new Postpone(TIMEOUT_MS + 100)));
    return async () => {
      const job = await task.enqueue();
      assert.deepEqual([await ending(job), (await job.status()).expired, hooks], ['canceled', true, 1]);
    };
  });

  void test('force works in a transaction', async () => {
    const regent = client();
    const task = regent.task(randomUUID(), { ...STEPS, onCancel: () => assert.fail() }, (_: void, m) => m.waitForSignal('never'));
    await working(regent, async () => {
      const job = await task.enqueue();
      await waitsFor(job, 'never');
      const connection = await pool.connect();
      await connection.query('BEGIN');
      await regent.within(connection).cancelJob(job.reference, { force: true }).finally(() => connection.query('COMMIT').finally(() => connection.release()));
      await until(job, 'canceled');
    });
  });
});

await pool.end();
