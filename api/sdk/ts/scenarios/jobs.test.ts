// The status, cancellation and priority of jobs. Runs against the server at REGENT_URL.
import assert from 'node:assert/strict';
import { test } from 'node:test';
import { api, check, JobCanceled, jobReference, Regent, Transaction } from '../src/index.js';
import { reference } from '../src/operations/jobs.js';
import { logger, regent, url } from './fixture.js';

await test('references are those of SQL', () => {
  assert.equal(reference('é?', 'p>>', 'id', 7), 'w6k_H3A-Ph9pZB83');
});

await test('jobs', async () => {
  await assert.rejects(regent.push('jobs', { value: 1, priority: 'high' }), /unordered queue/);
  await regent.queue('jobs').configure({ ordered: false });
  assert.throws(() => regent.job(undefined), /reference must be/);
  const [pushed] = await regent.push('jobs', { value: 1, id: 'é', priority: 'high' });
  const found = check(await api.getJob({ client: regent.client, path: { reference: jobReference('jobs', undefined, 'é') } }));
  assert.match(found!.partition, /^Default-high-/);
  assert.equal((await regent.job(pushed.reference).retry()).state, 'pending');
  assert.equal((await regent.job(pushed.reference, { group: '__QUEUE_MODE__' }).cancel()).state, 'canceled');

  const [timer] = await regent.commit(new Transaction().schedule('jobs', 'k', 1, { delayMs: 3_600_000, priority: 'low' }));
  assert.equal((await regent.job(timer.reference).status()).state, 'scheduled');
  const schedule = await regent.schedules('jobs').set('s', '@yearly', 1, { priority: 'low' });
  for (const stored of [await regent.timers('jobs').get('k'), schedule]) assert.deepEqual(stored?.headers, { 'regent-priority': 'low' });

  const limits = { partitionConcurrency: 2, partitionRate: { messages: 3, perSeconds: 4 } };
  const controls = await regent.queue('jobs').group('g').setControls(limits);
  assert.deepEqual(controls, { ...controls, ...limits });
  await assert.rejects(regent.queue('jobs').group('g').setControls({ partitionConcurrency: NaN }), /partitionConcurrency/);
});

await test('a search applies an object as match', async () => {
  const task = new Regent(url).task('searched', {}, ({ user }: { user: number }) => user);
  await task.enqueue({ user: 7 }, { id: 'wanted' });
  await task.enqueue({ user: 8 });
  for (const match of ['{"user":7}', { user: 7 } as never]) {
    const found = check(await api.searchJobs({ client: regent.client, query: { queue: 'searched', match } }));
    assert.deepEqual(found?.jobs.map((job) => job.transactionId), ['wanted']);
  }
});

await test('wait throws when the waiting job is canceled', async () => {
  const client = new Regent(url);
  const stop = new AbortController();
  const child = await new Regent(url).task('awaited', {}, (n: number) => n).enqueue(1);
  let thrown: unknown;
  const job = await client.task('waiting', {}, async (timeoutMs: number): Promise<void> => {
    [thrown] = await Promise.all([child.wait({ timeoutMs }).catch((error: unknown) => error), job.cancel()]);
    stop.abort();
  }).enqueue(20_000);
  await client.work({ signal: stop.signal, noSignals: true });
  assert.ok(thrown instanceof JobCanceled, String(thrown));
});

await test("a worker stores progress again after a proxy's outage", async () => {
  let refusals = 1;
  const client = new Regent(url, {
    fetch: async (input) => ((input as Request).url.endsWith('/progress') && refusals-- > 0 ? new Response('no route', { status: 404 }) : fetch(input)),
  });
  const stop = new AbortController();
  const task = client.task('progressing', {}, (n: number, m) => m.setProgress(n));
  const working = client.work({ signal: stop.signal, noSignals: true, logger });
  await (await task.enqueue(1)).wait();
  const job = await task.enqueue(2);
  await job.wait();
  stop.abort();
  await working;
  assert.equal((await job.status()).progress, 2);
});
