// Keys, timers, transactions and stream state. Runs against the server at REGENT_URL.
import assert from 'node:assert/strict';
import { test } from 'node:test';
import { Regent, RolledBack, Transaction } from '../src/index.js';
import { exceptLivez, regent, url } from './fixture.js';

const hour = 3_600_000;

async function all<T>(source: AsyncIterable<T>): Promise<T[]> {
  const values: T[] = [];
  for await (const value of source) values.push(value);
  return values;
}

await test('keys', async () => {
  const kv = regent.kv('keys');
  const first = await kv.put('a/1', null, { ttlMs: hour, expect: 0 });
  assert.ok((await kv.get('a/1'))?.expiresAt);
  assert.equal((await kv.put('a/1', 2, { expect: 0 })).reason, 'exists');
  await assert.rejects(kv.put('a/1', 2, { expect: first.version }), /has a time to live/);
  assert.equal((await kv.increment('a/2', 2, { max: 3 })).value, 2);
  assert.equal((await kv.increment('a/2', 2, { max: 3 })).applied, false);
  assert.deepEqual((await all(kv.list('a/'))).map((e) => e.value), [null, 2]);
  assert.ok((await kv.delete('a/1', { expect: first.version })).applied);
  assert.equal(await kv.get('a/1'), undefined);
  await assert.rejects(kv.put('a/1', 1, { ttlMs: 0 }), /ttlSeconds/);
});

await test('only reads are repeated after a lost response', async () => {
  let requests = 0;
  const lose = (response: Response) => (requests++ < 2 ? Promise.reject(new Error('lost')) : response);
  const kv = new Regent(url, { fetch: exceptLivez((request) => fetch(request).then(lose)) }).kv('lost');
  await assert.rejects(kv.increment('n'), /lost/);
  assert.equal((await kv.get('n'))?.value, 1);
});

await test('timers', async () => {
  const timers = regent.timers('later');
  const tx = new Transaction();
  for (let n = 0; n < 101; n++) tx.schedule('later', `a/${n}`, n, { delayMs: hour, partition: 'p' });
  await regent.commit(tx);
  assert.equal((await all(timers.list())).length, 101);
  assert.equal((await timers.get('a/1'))?.partition, 'p');
  assert.deepEqual([await timers.cancel('a/1'), await timers.cancel('a/1'), await timers.get('a/1')], [true, false, undefined]);
  const due = await timers.schedule('a/2', 'é', { delayMs: 0 });
  const fired = await regent.stream('fired', 'later').next({ waitMs: 60_000 });
  assert.deepEqual(fired?.messages.map((m) => [m.id, m.value]), [[due.messageId, 'é']]);
});

await test('a transaction in a handler', async () => {
  await regent.push('payments', { value: 5 }, { value: 7 });
  const stop = new AbortController();
  const errors: unknown[] = [];
  await regent.consume<number>('payments', { signal: stop.signal, onError: (error) => void errors.push(error) }, async (m) => {
    if (m.value === 7) stop.abort();
    await regent.commit(new Transaction().ack(m).increment('tx', 'sum', m.value).push('paid', { value: 1 }).delete('tx', 'none'));
  });
  assert.deepEqual(errors, []);
  const conflict = new Transaction().cancel('later', 'a/3').put('tx', 'sum', 0, { expect: 0 });
  await assert.rejects(regent.commit(conflict), { name: 'RolledBack', reason: 'kv_precondition' });
  assert.equal((await regent.kv('tx').get('sum'))?.value, 12);
});

await test('a stream', async () => {
  await regent.push('sales', { value: 40 }, { value: 2 });
  const stream = regent.stream<number, number>('revenue', 'sales');
  let partitionId = '';
  for (let cycle; (cycle = await stream.next({ batch: 1, waitMs: 0 })); partitionId = cycle.partitionId) {
    cycle.put('total', (cycle.state.get('total') ?? 0) + cycle.messages[0].value);
    await stream.commit(cycle);
  }
  const flush = await stream.open(partitionId);
  flush.push('totals', { value: flush.state.get('total') });
  flush.delete('total');
  await stream.commit(flush);
  await assert.rejects(stream.commit(flush), RolledBack);
  assert.deepEqual((await regent.stream('reader', 'totals').next())?.messages.map((m) => m.value), [42]);
});

await test('a window is emitted once', async () => {
  await regent.push('clicks', { value: 1 }, { value: 2 });
  const stream = regent.stream<number, { windowEnd: number }>('counts', 'clicks');
  const first = await stream.next({ batch: 1, waitMs: 0 });
  assert.ok(first);
  first.put('w', { windowEnd: 10 });
  await stream.commit(first);
  const leased = await stream.next({ waitMs: 0 });
  const flush = await stream.open(first.partitionId);
  assert.ok(leased);
  for (const cycle of [leased, flush]) {
    cycle.delete('w');
    cycle.push('counted', { value: 1 });
  }
  await stream.commit(flush);
  await assert.rejects(stream.commit(leased), RolledBack);
  // The batch returns without waiting for its lease to expire.
  assert.deepEqual((await stream.next({ waitMs: 0 }))?.messages.map((m) => m.value), [2]);
  // A cycle's own commit does not make it stale.
  for (const windowEnd of [20, 30]) {
    flush.put('w', { windowEnd });
    await stream.commit(flush);
  }
  for (const [ripeAtOrBefore, count] of [[undefined, 1], [0, 0], [29, 0], [30, 1]]) {
    const ids = [];
    for await (const partition of stream.partitions({ ripeAtOrBefore })) ids.push(partition.partition_id);
    assert.deepEqual(ids, [first.partitionId].slice(0, count));
  }
});
