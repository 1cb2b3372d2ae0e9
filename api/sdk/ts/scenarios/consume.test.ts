// The context, options and errors of a worker.
import assert from 'node:assert/strict';
import { AsyncLocalStorage } from 'node:async_hooks';
import { randomUUID } from 'node:crypto';
import { hostname } from 'node:os';
import { test } from 'node:test';
import { setTimeout as sleep } from 'node:timers/promises';
import * as sdk from '../src/index.js';
import { drain, drainBatch, Server } from '../src/testing.js';
import { intercepting, latch, logger, loops, queueOf, regent, url } from './fixture.js';

const { api, check, Regent } = sdk;

for (const [name, loop] of Object.entries(loops)) {
  await test(`each call of ${name} starts from the context of its caller`, async () => {
    const tenant = new AsyncLocalStorage<string>();
    const unset = new AsyncLocalStorage<string>();
    for (const withMiddleware of [false, true]) {
      const seen: unknown[] = [];
      const stop = new AbortController();
      const enter = () => {
        if (seen.push([tenant.getStore(), unset.getStore()]) === 12) stop.abort();
        for (const storage of [tenant, unset]) storage.enterWith('leaked');
      };
      const client = new Regent(url, { handlerMiddleware: withMiddleware ? [(_, next) => (enter(), next())] : [] });
      const queue = await queueOf([1, 2, 3, 4], [1, 2, 3, 4], [1, 2, 3, 4]);
      await tenant.run('caller', () =>
        loop(client, queue, { concurrency: 2, batch: 2, signal: stop.signal, logger }, async () => {
          if (!withMiddleware) enter();
          const first = seen.length === 1;
          await regent.push(queue, { value: 0, partition: `more${seen.length}` });
          tenant.enterWith('leaked later');
          if (first) throw new Error('the messages of a failed batch get a call each');
        }),
      );
      assert.deepEqual(seen, Array(12).fill(['caller', undefined]));
    }
  });
}

const asText = { batch: '5', waitMs: '25', leaseMs: '30000', concurrency: '4', backoffMs: '0', graceMs: ' 2e4 ', timeoutMs: '60000', maxAbandoned: '3' };

await test('numeric options can be decimal text', async () => {
  const options = { ...asText, giveUpAfterMs: '60000', logger } as object;
  assert.equal(await drain(regent, await queueOf([1]), () => sleep(20), options), 1);
});

await test('the error for any other value names the option', async () => {
  const signal = AbortSignal.abort();
  const runs = [
    ...Object.values(loops).map((loop) => (options: object) => loop(regent, 'refused', { ...options, signal }, () => {})),
    ...[drain, drainBatch].map((helper) => (options: object) => helper(regent, 'refused', () => {}, options)),
  ];
  for (const value of [NaN, '', '5s', '0x10', true, [5]]) {
    for (const run of runs) for (const name of Object.keys(asText)) await assert.rejects(run({ [name]: value }), RegExp(`: ${name} must be a number`));
    await assert.rejects(runs[3]({ giveUpAfterMs: value }), /giveUpAfterMs must be a number/);
    await assert.rejects(Server.start({ program: '/nonexistent', startTimeoutMs: value as number }), /startTimeoutMs must be a number/);
  }
  for (const name of ['batch', 'waitMs', 'leaseMs', 'concurrency']) await assert.rejects(runs[0]({ [name]: Infinity }), RegExp(`${name} must be finite`));
  await assert.rejects(runs[0]({ releaseAbandoned: 'false' }), /releaseAbandoned must be a boolean/);
});

await test('times beyond the range of a timer do not expire at once', async () => {
  for (const long of [2 ** 31, Infinity]) {
    const stop = new AbortController();
    const errors: unknown[] = [];
    const options = { graceMs: long, logger, onError: (error: unknown) => errors.push(error) };
    await regent.consume(await queueOf([1]), { ...options, timeoutMs: long, signal: stop.signal }, async ({ signal }) => {
      stop.abort();
      await sleep(20, undefined, { signal });
    });
    await drain(regent, await queueOf([1]), ({ signal }) => sleep(20_000, undefined, { signal }), { ...options, timeoutMs: 1 });
    assert.deepEqual(errors.map(String), ['HandlerTimeout: the handler timed out after 1 ms']);
  }
});

await test('abandoned handlers are named, keep nothing alive, and end unnoticed', async () => {
  for (const releaseAbandoned of [false, true]) {
    let events = 0;
    let calls = 0;
    const { opened, open } = latch();
    const client = new Regent(url, { fetch: intercepting(() => events++) });
    const options = { timeoutMs: 1, graceMs: 1, maxAbandoned: 2, releaseAbandoned, logger: { warn: () => events++ } };
    const timers = () => process.getActiveResourcesInfo().filter((name) => name === 'Timeout').length;
    const queue = await queueOf([1], [2]);
    const timersBefore = timers();
    const error: unknown = await client.consume(queue, options, () => (calls++ ? opened : opened.then(() => assert.fail()))).catch((e: unknown) => e);
    assert.ok(error instanceof sdk.HandlersAbandoned);
    assert.deepEqual(error.messages.map((m) => m.data).sort(), [1, 2]);
    assert.ok(timers() <= timersBefore);
    events = 0;
    open();
    await sleep(50);
    assert.equal(events, 0);
  }
});

await test('a message that must run alone waits for the handlers of another consume', async () => {
  const suspects = await queueOf([1]);
  await regent.queue(suspects).configure({ maxDeliveries: 2 });
  check(await api.popQueue({ client: regent.client, path: { queue: suspects }, query: { leaseSeconds: 1 } }));
  const [running, popped] = [latch(), latch()];
  const order: string[] = [];
  const other = drain(regent, await queueOf([1]), async () => {
    running.open();
    await popped.opened.then(() => sleep(100));
    order.push('other');
  });
  await running.opened;
  const client = new Regent(url, { fetch: intercepting(async (_, response) => (await response.text()).includes('"leaseId"') && popped.open()) });
  await Promise.all([other, drain(client, suspects, () => void order.push('suspect'), { logger })]);
  assert.deepEqual(order, ['other', 'suspect']);
});

await test('a dead letter has the frames of its error and of the causes, however long they are', async () => {
  const connect = () => Object.assign(new Error(`refused \0 ${'x'.repeat(20_000)}`), { password: 'secret' });
  const root = connect();
  let cause: Error = new AggregateError([root], 'all failed');
  for (let i = 0; i < 50; i++) cause = new Error('y'.repeat(20_000), { cause });
  root.cause = cause;
  const queue = await queueOf([1]);
  await drain(regent, queue, function charge() {
    throw new TypeError('z'.repeat(20_000), { cause });
  }, { logger, onError() {} });
  const { stack = '' } = check(await api.listDeadLetters({ client: regent.client, query: { queue } }))!.messages[0];
  assert.match(stack, /^TypeError: z+\n +at charge [^]*\nCaused by: Error: refused \uFFFD x+\n +at connect /);
  assert.doesNotMatch(stack, /secret/);
});

await test("a stream's next names its process as the holder of the lease", async () => {
  const queue = await queueOf([1]);
  const stream = regent.stream(queue, queue);
  await stream.next();
  const listed = check(await api.listPartitions({ client: regent.client, path: { queue }, query: { consumerGroup: stream.group } }));
  assert.equal(listed?.partitions[0].worker, `${hostname()}:${process.pid}`);
});

await test('conflation is a boolean and needs a group', async () => {
  await assert.rejects(regent.consume('q', { group: 'g', conflation: 'false' as never }, () => {}), /conflation must be a boolean/);
  assert.throws(() => regent.worker().handle('q', { conflation: true }, () => {}), /conflation needs a group/);
});

await test('a logger with the symbol of pino gets the error before the text', async () => {
  const lines: unknown[][] = [];
  const pino = { [Symbol.for('pino.serializers')]: {}, warn: (...values: unknown[]) => lines.push(values) };
  const err = new Error('declined');
  await drain(regent, await queueOf([1]), () => Promise.reject(err), { logger: pino, onError() {} });
  assert.deepEqual(lines.find(([, text]) => String(text).includes('handler failed'))?.[0], { err });
});

await test("many short jobs are drained under an application's fake timers", async (t) => {
  const task = new Regent(url).task(randomUUID(), {}, async () => {});
  await Promise.all(Array.from({ length: 60 }, () => task.enqueue()));
  // Fake timers stop all delays. Those of fetch must go on here, for the sake of other tests.
  const real = setTimeout;
  t.mock.method(globalThis, 'setTimeout', (action: (...values: unknown[]) => void, ms: number, ...values: unknown[]) =>
    real(ms >= 10 && ms <= 100 ? () => {} : action, ms, ...values));
  assert.equal(await drain(regent, task, { giveUpAfterMs: 120_000 }), 60);
});
