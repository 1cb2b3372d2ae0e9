// The jobs of a task that fail, and values that would not arrive as they are. The build checks the types.
import assert from 'node:assert/strict';
import { randomUUID } from 'node:crypto';
import { once } from 'node:events';
import { describe, test } from 'node:test';
import { setTimeout as sleep } from 'node:timers/promises';
import pg from 'pg';
import { DeadLetter, HandlerTimeout, Postpone, Regent, RetryAfter, type Failure, type JobStatus, type Task, type TaskJob, type TaskMessage, type TaskOptions } from 'regent-client';
import { drain } from 'regent-client/testing';
import { z } from 'zod';
import { seeded, working } from './support.js';

const client = () => new Regent(process.env.REGENT_URL ?? '');
const pool = new pg.Pool({ connectionString: process.env.DATABASE_URL });

async function retrying<R>(job: TaskJob<R>): Promise<JobStatus<R>> {
  for (; ; await sleep(20)) {
    const status = await job.status();
    assert.notEqual(status.state, 'dead_letter');
    if (['retrying', 'postponed'].includes(status.state)) return status;
  }
}

class Money {
  readonly #cents = 150;
  toJSON() { return String(this.#cents); }
}

class User {
  constructor(readonly name: string) {}
  toJSON() { return { name: this.name }; }
}

interface Tree { name: string; children: Tree[]; extra?: unknown }

/** It is never called: each directive fails the build unless its line is an error. */
export async function types(regent: Regent): Promise<unknown[]> {
  const dated = regent.task('a', {}, (event: { at: Date[] }, m) => ({ at: event.at[0], attempt: BigInt(m.attempt) }));
  // @ts-expect-error the handler would receive a string
  await dated.enqueue({ at: [new Date()] });
  const output: { at: string; attempt: string } = await dated.job('').wait();
  // @ts-expect-error wait returns a string
  const at: Date = (await dated.job('').wait()).at;
  const direct: Date = (await dated({ at: [] })).at;
  const parsed = regent.task('b', { schema: z.coerce.date(), onFailure: ({ payload }) => payload?.getTime() }, (date) => date);
  const text: string = await (await parsed.enqueue(new Date())).wait();
  const files = regent.task('e', {}, (file: { bytes?: Buffer; links?: URL[]; price?: Money; tags?: Set<string>; owner?: User }) => file.owner?.name);
  // @ts-expect-error the handler would receive an object with an array
  await files.enqueue({ bytes: Buffer.from('x') });
  // @ts-expect-error the handler would receive a string
  await files.enqueue({ links: [new URL('http://a/')] });
  // @ts-expect-error likewise
  await files.enqueue({ price: new Money() });
  // @ts-expect-error JSON has no sets
  await files.enqueue({ tags: new Set(['a']) });
  await files.enqueue({ owner: new User('its toJSON keeps all its data') });
  await regent.task('f', { schema: z.coerce.string() }, () => {}).enqueue(new URL('http://a/'));
  // @ts-expect-error one class must be in an array
  regent.task('g', { retryOn: DeadLetter }, () => {});
  const trees = regent.task('c', {}, (tree: Tree) => tree);
  const tree: Tree = await (await trees.enqueue({ name: '', children: [] })).wait();
  const annotated: Task<Tree, Tree> = trees;
  const generic = async <T, R>(payload: T, handle: (payload: T) => R): Promise<R> => (await regent.task('d', {}, handle).enqueue(payload)).wait();
  const narrowed: Task<'a', number> = regent.task('h', {}, (name: string) => name.length);
  return [output, at, direct, text, tree, annotated, generic, narrowed];
}

class Point {
  constructor(readonly x: number) {}
  readonly move = () => this.x;
}

/** Returns a value, what its type says that it becomes, and whether enqueue must accept it. */
function draw(random: (limit: number) => number, depth: number): [sent: unknown, want: unknown, ordinary: boolean] {
  if (depth > 0) {
    const [sent, want, ordinary] = draw(random, random(depth));
    return random(2) ? [[1, sent], [1, want], ordinary] : [{ a: sent, b: undefined }, { a: want }, ordinary];
  }
  const converted = [[new Date(0), '1970-01-01T00:00:00.000Z'], [7n, '7'], [new Point(1), { x: 1 }]];
  const ordinary = [...[0, 0.5, 2 ** 53, '', 'é\0{}', null, false, [], {}, { then: 'later' }].map((value) => [value, value]), ...converted];
  const others = [
    Promise.resolve(1), { then() {} }, new Error('x'), Object.assign(new TypeError('x'), { code: 7 }), /x/, new Map([[1, 2]]), new WeakSet(), NaN,
    new Date(NaN), new URL('http://a/'), new Uint8Array(2), new ArrayBuffer(2), new Blob(['x']), new URLSearchParams('a=1'), new Response('x'), () => 1, Symbol('x'), [1].values(),
  ];
  const other = others[random(others.length)];
  return random(2) ? [...(ordinary[random(ordinary.length)] as [unknown, unknown]), true] : [other, other, false];
}

await describe('failures', { concurrency: 3 }, () => {
  void test('a job waits for a worker that understands it', async () => {
    const [old, current, name] = [client(), client(), randomUUID()];
    const oldTask = old.task(name, { schema: z.literal('mail') }, () => 0);
    const task = current.task(name, { schema: z.enum(['mail', 'fax']) }, (_, m) => m.attempt);
    let job = await task.enqueue('fax');
    assert.deepEqual(await working(old, async () => {
      assert.match((await retrying(job)).lastError ?? '', /^waiting for a worker .*: the payload cannot be decoded/);
      await working(current, async () => assert.equal(await job.wait(), 1));
      await retrying((job = await task.enqueue('fax')));
    }), []);
    await pool.query("UPDATE queen.log_open_messages SET refused_at = refused_at - interval '10 minutes' WHERE refused_at IS NOT NULL");
    await working(old, () => assert.rejects(job.wait(), /dead letter: the payload cannot be decoded/));
    await task.enqueue('fax');
    await assert.rejects(drain(old, oldTask, { logger: { warn() {} } }), /cannot be decoded/);
  });

  void test('the last failure is an error, and reaches the hook', async () => {
    const regent = client();
    const failures: Failure<number>[] = [];
    const onFailure = (failure: Failure<number>) => failures.push(failure);
    const task = regent.task(randomUUID(), { schema: z.string().transform(Number), retryLimit: 1, backoffMs: 0, rolloutMs: 0, onFailure }, (_, m) => {
      throw new Error(m.lastAttempt ? 'last' : 'early');
    });
    await task.enqueue('7', { headers: { tenant: 'acme' } });
    const lines = await working(regent, async () => {
      while (failures.length < 1) await sleep(20);
      assert.deepEqual(failures[0].headers, { tenant: 'acme' });
      await regent.push(task.name, { value: 8 });
      while (failures.length < 2) await sleep(20);
    });
    assert.match(lines.join('\n'), /^warn .*Error: early\nerror .*Error: last\nerror .*cannot be decoded.*$/);
    assert.deepEqual(failures.map(({ payload, data }) => [payload, data]), [[7, '7'], [undefined, 8]]);
    assert.deepEqual([failures[0].error, (await task.job(failures[0].reference).status()).state], ['Error: last', 'dead_letter']);
  });

  void test('only the errors of retryOn are retried', async () => {
    class Busy extends Error {}
    const errors: Record<string, unknown> = {
      listed: new Busy(), derived: new (class extends Busy {})(), other: new RangeError('no'), text: 'no', dead: new DeadLetter('no'),
      asked: new RetryAfter(0), postponed: new Postpone(0),
    };
    const regent = client();
    const failed: string[] = [];
    const define = (retryOn: TaskOptions<string>['retryOn'], timeoutMs?: number) => {
      const seen = new Set<string>();
      return regent.task(randomUUID(), { retryOn, timeoutMs, retryLimit: 1, backoffMs: 0, onFailure: ({ error }) => failed.push(error) }, async (name: string, m: TaskMessage<string>) => {
        if (timeoutMs) await once(m.signal, 'abort');
        if (!seen.has(name) && seen.add(name)) throw errors[name];
      });
    };
    const listed = define([Busy, DeadLetter]);
    const jobs = await Promise.all([
      ...Object.keys(errors).map((name) => listed.enqueue(name)),
      define((error) => error === 'no').enqueue('text'), define(() => assert.fail('a broken filter')).enqueue('other'),
      define([Busy], 1).enqueue('slow'), define([HandlerTimeout], 1).enqueue('slow'),
    ]);
    const lines = await working(regent, async () => {
      await Promise.allSettled(jobs.map((job) => job.wait()));
      while (failed.length < 5) await sleep(20);
    });
    assert.deepEqual(await Promise.all(jobs.map((job) => job.status().then(({ state, attempts }) => `${state} ${attempts}`))), [
      'completed 2', 'completed 2', 'dead_letter 1', 'dead_letter 1', 'dead_letter 1', 'completed 2', 'completed 1',
      'completed 2', 'completed 2', 'dead_letter 1', 'dead_letter 2',
    ]);
    assert.ok(failed.includes('RangeError: no'));
    assert.equal(lines.filter((line) => line.startsWith('error')).length, 5);
    assert.match(lines.join('\n'), /retryOn failed.*a broken filter/);
  });

  void test('an object that would arrive as something else is refused, unless a schema reads it', async () => {
    const regent = client();
    const [plain, checked] = [regent.task(randomUUID(), {}, (_: unknown) => _), regent.task(randomUUID(), { schema: z.unknown() }, (_) => _)];
    await assert.rejects(plain.enqueue({ link: new URL('http://a/') }), /^TypeError: payload holds an object of type URL, .* give the task a schema$/);
    for (const payload of [new Money(), [Buffer.from('x')]]) await assert.rejects(plain.enqueue(payload), /an object of type (Money|Buffer)/);
    for (const payload of [new Date(), new User('Ada')]) await plain.enqueue(payload);
    await checked.enqueue([Buffer.from('x'), new URL('http://a/')]);
  });

  void test('a delay can last for months', async () => {
    const regent = client();
    const dayMs = 86_400_000;
    const task = regent.task(randomUUID(), {}, (fails: boolean) => Promise.reject(new (fails ? RetryAfter : Postpone)(90 * dayMs)));
    await working(regent, async () => {
      for (const fails of [false, true]) assert.equal(Math.round((Number((await retrying(await task.enqueue(fails))).runAt) - Date.now()) / dayMs), 90);
    });
  });

  void test('a handler receives what was enqueued, unless that is refused', async () => {
    const regent = client();
    const random = seeded(1);
    const [received, wanted] = [new Map<string, unknown>(), new Map<string, unknown>()];
    const task = regent.task(randomUUID(), {}, (payload: unknown, m) => void received.set(m.transactionId, payload));
    await Promise.all(Array.from({ length: 200 }, async (_, i) => {
      const [sent, want, ordinary] = draw(random, random(4));
      await task.enqueue(sent, { id: String(i) }).then(() => wanted.set(String(i), want), (error) => assert.ok(!ordinary && error instanceof TypeError, String(error)));
    }));
    await task.enqueue(undefined, { id: 'none' }).then(() => wanted.set('none', undefined));
    await drain(regent, task);
    assert.equal(received.size, wanted.size);
    for (const [id, want] of wanted) assert.deepEqual(received.get(id), want);
  });
});

await pool.end();
