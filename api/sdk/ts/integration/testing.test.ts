// The helpers of regent-client/testing other than Server. Runs against the server at REGENT_URL.
import assert from 'node:assert/strict';
import { randomUUID } from 'node:crypto';
import { once } from 'node:events';
import { test } from 'node:test';
import { setTimeout as sleep } from 'node:timers/promises';
import pg from 'pg';
import { api, check, HandlerTimeout, Postpone, Regent, Transaction } from 'regent-client';
import { assertNotPushed, assertPushed, drain, drainBatch, message, pushed } from 'regent-client/testing';

const regent = new Regent(process.env.REGENT_URL ?? '');
const { client } = regent;
const logger = { warn() {} };

async function queueOf(...values: number[]): Promise<string> {
  const queue = randomUUID();
  await regent.push(queue, ...values.map((value) => ({ value })));
  return queue;
}

await test('pushed lists all messages in order, and consumes none', async () => {
  const values = Array.from({ length: 2500 }, (_, i) => i);
  const queue = await queueOf(...values);
  await regent.push(queue, { value: -1, partition: 'other', id: 'id', key: 'key', headers: { a: 'b' } });
  const messages = await pushed<number>(regent, queue);
  assert.deepEqual(messages.filter((m) => m.partition === 'Default').map((m) => m.value), values);
  assert.deepEqual(messages.filter((m) => m.partition === 'other').map((m) => [m.value, m.transactionId, m.key, m.headers]), [[-1, 'id', 'key', { a: 'b' }]]);
  assert.equal(await drain(regent, queue, () => {}), 2501);
  assert.deepEqual(await pushed(regent, queue), messages);
});

await test('a job counts while it is being moved into the log', async (t) => {
  const connection = new pg.Client({ connectionString: process.env.DATABASE_URL });
  await connection.connect();
  t.after(() => connection.end());
  await connection.query("SELECT queen.define_job_queue_v1('moved', '{}')");
  async function duringMove<T>(call: () => Promise<T>): Promise<T> {
    await connection.query("SELECT queen.enqueue_v2('moved', '1')");
    await connection.query('BEGIN; SELECT queen.log_move_arrivals_step_v1()');
    const [result] = await Promise.all([call(), connection.query('SELECT pg_sleep(0.3); COMMIT')]);
    return result;
  }
  assert.equal(await duringMove(() => drain(regent, 'moved', () => {}, { group: 'g' })), 1);
  assert.equal((await duringMove(() => pushed(regent, 'moved'))).length, 2);
});

await test('a queue that does not exist is empty and is not created', async () => {
  const queue = randomUUID();
  assert.deepEqual(await pushed(regent, queue), []);
  await assertNotPushed(regent, queue);
  await assert.rejects(assertPushed(regent, queue, 1), /the queue has no messages/);
  assert.equal(await drain(regent, queue, () => {}), 0);
  assert.equal((await api.getQueue({ client, path: { queue } })).response?.status, 404);
  await assert.rejects(assertNotPushed(new Regent(`${process.env.REGENT_URL}/api/v1`), queue), { status: 404 });
  await assert.rejects(pushed(regent, ''), /queue must not be empty/);
});

await test('assertions compare as JSON and show what was pushed', async () => {
  const queue = randomUUID();
  await regent.push(queue, { value: { at: new Date(0), n: 1n }, partition: 'p', id: 'id' });
  assert.equal((await assertPushed(regent, queue, { n: 1n, at: new Date(0), absent: undefined }, { partition: 'p' })).transactionId, 'id');
  const failure = { name: 'AssertionError', message: /\n {2}\{"at":"1970-01-01T00:00:00.000Z","n":"1"\} in partition "p"$/ };
  await assert.rejects(assertPushed(regent, queue, { n: 1n }), failure);
  await assert.rejects(assertPushed(regent, queue, { at: new Date(0), n: 1n }, { partition: 'q' }), failure);
  await assert.rejects(assertNotPushed(regent, queue), failure);
});

await test('drain handles what the handler pushes, for each group', async () => {
  const queue = await queueOf(3);
  const countDown = async (m: { value: number }) => {
    if (m.value > 0) await regent.push(queue, { value: m.value - 1, partition: String(m.value) });
  };
  assert.equal(await drain(regent, queue, countDown, { group: 'a' }), 4);
  assert.equal(await drain(regent, queue, countDown, { group: 'a' }), 0);
  assert.equal(await drain(regent, queue, () => {}), 4);
  assert.equal(await drainBatch(regent, queue, () => {}, { group: 'b', concurrency: 4 }), 4);
  assert.equal(await drain(regent, queue, () => {}, { group: 'c', from: 'new' }), 0);
});

await test('drain handles what a handler pushes after its own ack', async () => {
  const queue = await queueOf(1);
  const handled = await drain<number>(regent, queue, async (m) => {
    if (m.value === 2) return;
    await regent.commit(new Transaction().ack(m));
    await sleep(200 * Number(process.env.REGENT_TEST_SLOWDOWN ?? 1)); // a drain that does not wait would end now
    await regent.push(queue, { value: 2 });
  });
  assert.equal(handled, 2);
});

await test('drain throws the first error of a handler', async () => {
  const queue = await queueOf(1, 2, 3);
  const error = new Error('declined');
  const calls: number[] = [];
  await assert.rejects(drain<number>(regent, queue, (m) => {
    calls.push(m.value);
    if (m.value === 2) throw error;
  }, { logger }), error);
  assert.deepEqual(calls, [1, 2]);
  await assert.rejects(drainBatch(regent, queue, () => Promise.reject(error), { logger, group: 'batch' }), error);
  await assert.rejects(drain(regent, queue, async (m) => void (await once(m.signal, 'abort')), { logger, timeoutMs: 1 }), HandlerTimeout);
});

await test('with onError, drain retries and dead-letters', async () => {
  const queue = await queueOf(1, 2, 3);
  const failed: unknown[] = [];
  const handled = await drain<number>(regent, queue, (m) => assert.notEqual(m.value, 2), { logger, onError: (_, m) => failed.push(m?.data), giveUpAfterMs: 20_000 });
  assert.deepEqual([handled, failed], [2, Array(13).fill(2)]);
  assert.deepEqual(check(await api.listDeadLetters({ client, query: { queue } }))?.messages.map((m) => m.data), [2]);
});

await test('drain gives up and says what is left', async () => {
  const options = { logger, giveUpAfterMs: 300 };
  const left = /was not drained after 300 ms, with 0 messages handled:\n {2}partition "Default" has 2 pending/;
  await assert.rejects(drain(regent, await queueOf(1, 2), () => Promise.reject(new Postpone(3_600_000)), options), left);
  const sleeper = regent.task(randomUUID(), { steps: true }, (_: void, message) => message.sleep('nap', 3_600_000));
  await sleeper.enqueue();
  await assert.rejects(drain(regent, sleeper, options), /has 1 pending.*\n.*a job that sleeps or waits is pending/);

  let release!: () => void;
  const released = new Promise<void>((resolve) => (release = resolve));
  await assert.rejects(drain(regent, await queueOf(1, 2), () => released, options), left);
  release();
  await assert.rejects(drain(regent, 'q', () => {}, { giveUpAfterMs: NaN }), /giveUpAfterMs must be a number/);
});

await test('message has the members of a delivered message', async () => {
  const built = message({ n: 1 }, { attempt: 3, partition: 'p' });
  assert.deepEqual([built.value, built.attempt, built.deliveryAttempt, built.partition, built.signal.aborted], [{ n: 1 }, 3, 3, 'p', false]);
  assert.notEqual(built.transactionId, message(1).transactionId);
  const shape = (m: object) => Object.entries(m).map(([name, value]) => `${name} ${typeof value}`).sort();
  assert.equal(await drain(regent, await queueOf(1), (m) => assert.deepEqual(shape(message(1)), shape(m))), 1);
});
