// Handlers that block the event loop.
import assert from 'node:assert/strict';
import { test } from 'node:test';
import { setTimeout as sleep } from 'node:timers/promises';
import { Regent } from '../src/index.js';
import { drain } from '../src/testing.js';
import { intercepting, latch, logger, loops, queueOf, regent, url } from './fixture.js';

/** Longer than a worker may rely on a response of the server. */
const BEYOND_HOLD_MS = 510;

function block(ms = BEYOND_HOLD_MS): void {
  Atomics.wait(new Int32Array(new SharedArrayBuffer(4)), 0, 0, ms);
}

/** Runs a loop with blocking handlers until it has released a lease or made more calls than allowed, and counts them. */
async function countCalls(loop: string, queue: string, allowed: number, intercept: (path: string) => unknown): Promise<number> {
  const stop = new AbortController();
  let calls = 0;
  const passOn = intercepting(intercept);
  const client = new Regent(url, {
    async fetch(request) {
      if ((await (request as Request).clone().text()).includes('"unstarted"')) stop.abort();
      return passOn(request);
    },
  });
  await loops[loop](client, queue, { concurrency: 3, signal: stop.signal }, () => (++calls > allowed ? stop.abort() : block()));
  return calls;
}

for (const loop of ['consume', 'stream']) {
  await test(`${loop} starts no call behind a blocking one after a pause`, async () => {
    const queue = await queueOf([1], [2], [3]);
    const statesRead = latch();
    let states = 0;
    const calls = await countCalls(loop, queue, 1, async (path) => {
      if (path.includes('/pop/')) await regent.queue(queue).pause();
      if (!path.endsWith('/state/get')) return;
      if (++states === 3) statesRead.open();
      await statesRead.opened;
    });
    assert.ok(calls <= 1, `${calls} calls`);
  });
}

await test('a read of the controls that has waited behind a block permits nothing', async () => {
  const queue = await queueOf([1]);
  let blocks = 0;
  const calls = await countCalls('consume', queue, 0, async (path) => {
    if (path.endsWith('/controls')) await regent.queue(queue).pause();
    if (blocks++ < 2) block(); // after the pop and after the first read
  });
  assert.equal(calls, 0);
});

await test('a worker makes progress if every response waits behind a block', async () => {
  const stop = new AbortController();
  const client = new Regent(url, { fetch: intercepting(() => stop.signal.aborted || block()) });
  await client.consume(await queueOf([1]), { signal: stop.signal }, () => stop.abort());
  assert.ok(stop.signal.aborted);
});

await test('no handler starts after another has blocked for the lease time while its payload was validated', async () => {
  const [stop, validating] = [new AbortController(), latch()];
  const attempts: number[] = [];
  let validations = 0;
  async function validate(value: unknown) {
    if (++validations === 2) validating.open();
    await validating.opened;
    return { value };
  }
  const options = { concurrency: 2, leaseMs: 1000, schema: { '~standard': { validate } }, signal: stop.signal, logger };
  await regent.consume(await queueOf([1], [2]), options, ({ attempt }) => (attempts.push(attempt) === 1 ? block(1100) : stop.abort()));
  assert.ok(attempts[1] > 1, 'the second call is a redelivery');
});

await test('under a rate limit, the messages behind a blocking call need new tokens', async () => {
  const queue = await queueOf([1, 2]);
  await regent.queue(queue).group().setControls({ rateLimit: { messages: 2, perSeconds: 86_400 } });
  const leases = new Set<string>();
  assert.equal(await drain<number>(regent, queue, (m) => void (leases.add(m.leaseId).size === 1 && block())), 2);
  assert.equal(leases.size, 2);
});

await test('only the handler that blocks beyond its timeout fails', async () => {
  const queue = await queueOf([1], [2], [3]);
  const failed: unknown[] = [];
  const blocked = latch();
  const started: number[] = [];
  await drain<number>(regent, queue, ({ value, signal }) => {
    signal.throwIfAborted(); // a handler that has never read it cannot time out
    if (started.push(value) === 1) return blocked.opened.then(() => sleep(1));
    if (started.length === 2) return;
    block(1600);
    blocked.open();
  }, { concurrency: 3, timeoutMs: 1500, logger, onError: (error, m) => failed.push([m?.data, String(error)]) });
  assert.deepEqual(failed, [[started[2], 'HandlerTimeout: the handler timed out after 1500 ms']]);
});

await test('a pop that is answered while the event loop is blocked after a stop is released', async () => {
  const [queue, stop] = [await queueOf([1]), new AbortController()];
  const client = new Regent(url, {
    async fetch(request) {
      const { signal, url: target } = request as Request;
      const response = await fetch(request);
      if (!target.includes('/pop/')) return response;
      // As a response that waits in the socket, it is read only in a later turn than the timers that are due.
      const body = await response.text();
      stop.abort();
      block(300);
      await sleep(1);
      signal.throwIfAborted();
      return new Response(body, response);
    },
  });
  await client.consume(queue, { signal: stop.signal, leaseMs: 3_600_000 }, () => assert.fail('the worker has stopped'));
  assert.equal(await drain(regent, queue, () => {}), 1);
});
