// Behavior that only the TypeScript client has. Runs against the server at REGENT_URL.
import assert from 'node:assert/strict';
import { AsyncLocalStorage } from 'node:async_hooks';
import { test } from 'node:test';
import { setTimeout as sleep } from 'node:timers/promises';
import { Batcher, Regent } from '../src/index.js';
import { exceptLivez, url } from './fixture.js';

await test('a batcher keeps call order when its first request is slow', async () => {
  let requests = 0;
  const regent = new Regent(url, { fetch: exceptLivez((request) => sleep(requests++ === 0 ? 100 : 0).then(() => fetch(request))) });
  const values = Array.from({ length: 5001 }, (_, n) => n);
  const batcher = new Batcher<number>(regent, 'batcher-order');
  await Promise.all(values.map((value) => batcher.push({ value })));
  assert.equal(requests, 11);

  const seen: number[] = [];
  const stop = new AbortController();
  await regent.consume<number>('batcher-order', { batch: 1000, signal: stop.signal }, (m) => {
    if (seen.push(structuredClone(m).value) === values.length) stop.abort();
  });
  assert.deepEqual(seen, values);
});

await test("an application's fetch sees the context of each push", async () => {
  const [caller, seen, callers] = [new AsyncLocalStorage<number>(), new Set<number | undefined>(), [0, 1, 2, 3, 4, 5]];
  const regent = new Regent(url, { fetch: (request) => (seen.add(caller.getStore()), fetch(request)) });
  await Promise.all(callers.map((value) => caller.run(value, () => regent.push('own-fetch', { value }))));
  assert.deepEqual(seen, new Set(callers));
});

await test('invalid arguments are rejected before any message is taken', async () => {
  const regent = new Regent(url);
  await assert.rejects(regent.consume('q', { concurrency: 0 }, () => {}), /concurrency must be at least 1/);
  await assert.rejects(regent.consume('q', {}, function* () {} as () => void), /plain or async function/);
});
