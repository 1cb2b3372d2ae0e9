// The check of the server's release, against the server at REGENT_URL behind a proxy that can change what it reports.
import assert from 'node:assert/strict';
import { randomUUID } from 'node:crypto';
import { test } from 'node:test';
import { Batcher, Regent, Transaction, type RegentOptions } from '../src/index.js';
import { pushed, redirect } from '../src/testing.js';
import { latch, logger, loops, regent, url } from './fixture.js';

const [LIVEZ, PUSH] = ['/livez', '/api/v1/push'];
const REFUSAL = {
  name: 'RegentError', status: 501, code: 'unsupported', retryable: false,
  message: /^the server is Regent 0\.8\.0, but this client needs 0\.\d+\.0 or later; upgrade the server first$/,
};

const release = (number: number, status = 200) => new Response('{}', { status, headers: { 'Regent-Release': String(number) } });

/** Returns a client whose requests go to the server unless answer returns a response, and the paths of its requests. */
function proxied(answer: (path: string, request: Request) => Response | void | Promise<Response | void>, options?: RegentOptions) {
  const paths: string[] = [];
  const client = new Regent(url, {
    ...options,
    async fetch(input) {
      const { pathname } = new URL((input as Request).url);
      paths.push(pathname);
      return (await answer(pathname, input as Request)) ?? fetch(input);
    },
  });
  return { client, paths };
}

await test('no call and no worker sends anything else to a server of a lower release', async () => {
  const work = { noSignals: true, logger };
  const calls: ((client: Regent) => Promise<unknown>)[] = [
    (client) => client.push('q', { value: 1 }),
    (client) => new Batcher(client, 'q').push({ value: 1 }),
    (client) => client.commit(new Transaction().push('q', { value: 1 })),
    (client) => client.queue('a/b').pause(),
    (client) => client.task('q', {}, () => {}).enqueue(),
    (client) => client.task('q', {}, () => {}).job(Buffer.from(['q', 'Default', 'id', ''].join('\x1f')).toString('base64url')).wait(),
    (client) => (client.task('a', { onFailure() {} }, () => {}), client.task('b', {}, () => {}), client.work(work)),
    (client) => client.worker().schedule('q', 's', '@daily', 1).handle('q', {}, () => {}).run(work),
    ...Object.values(loops).map((loop) => (client: Regent) => loop(client, 'q', { logger }, () => {})),
  ];
  for (const call of calls) {
    const { client, paths } = proxied((path) => (path === LIVEZ ? release(8) : Response.json({ code: 'QN400' }, { status: 400 })));
    await assert.rejects(call(client), REFUSAL, String(call));
    assert.deepEqual(paths, [LIVEZ], String(call));
  }
});

await test('the same client works once the server is upgraded, and then stops asking', async () => {
  let isOld = true;
  const { client, paths } = proxied(() => (isOld ? release(8, 503) : undefined));
  const task = client.task(randomUUID(), {}, () => {});
  await assert.rejects(task.enqueue(), REFUSAL);
  isOld = false;
  await assert.rejects((await task.enqueue()).wait({ timeoutMs: 100 }), { name: 'WaitTimeout' });
  assert.equal(paths.lastIndexOf(LIVEZ), 1);
});

await test("concurrent callers share one request, which has the client's headers, and wait for its response", async () => {
  const [asked, answered] = [latch(), latch()];
  let token: string | null = null;
  const { client, paths } = proxied(async (path, request) => {
    if (path !== LIVEZ) return;
    token = request.headers.get('Authorization');
    asked.open();
    await answered.opened;
  }, { token: 'secret' });
  const pushes = Promise.all([1, 2, 3].map((value) => client.push(randomUUID(), { value })));
  await Promise.race([asked.opened, pushes]);
  await regent.kv('n').get('k'); // the pushes have this time to go ahead
  assert.deepEqual([paths, token], [[LIVEZ], 'Bearer secret']);
  answered.open();
  await pushes;
  assert.deepEqual(paths, [LIVEZ, PUSH, PUSH, PUSH]);
});

await test("a higher release passes, and so does a proxy's own response", async () => {
  for (const response of [release(1000), new Response('no route', { status: 404 }), new Response('<html>')]) {
    const { client, paths } = proxied((path) => (path === LIVEZ ? response : undefined));
    for (const value of [1, 2]) await client.push(randomUUID(), { value });
    assert.deepEqual(paths, [LIVEZ, PUSH, PUSH]);
  }
});

await test('a mock may throw for an unknown URL, or have one response for all', async () => {
  const results = [{ index: 0, status: 'queued' }];
  const { client, paths } = proxied((path) => (path === PUSH ? Response.json(results) : assert.fail('unknown URL')));
  for (const value of [1, 2]) assert.deepEqual(await client.push('q', { value }), results);
  assert.deepEqual(paths, [LIVEZ, PUSH, PUSH]);
  const only = Response.json(results);
  assert.deepEqual(await proxied(() => only, { tries: 1 }).client.push('q', { value: 1 }), results);
});

await test('a definition is repeated after a 503 that names no release', async () => {
  const { client, paths } = proxied(() => (paths.length === 2 ? new Response('', { status: 503 }) : undefined));
  await client.task(randomUUID(), {}, () => {}).enqueue();
  assert.deepEqual(paths.map((path) => path.split('/').pop()), ['livez', 'definition', 'definition', 'push']);
});

await test('a server that is down at first is refused at the next attempt', async () => {
  for (const down of [() => assert.fail('connection refused'), () => new Response('', { status: 502 })]) {
    for (const call of [(client: Regent) => client.push('q', { value: 1 }), (client: Regent) => client.consume('q', { logger }, () => {})]) {
      const { client, paths } = proxied(() => (paths.length <= 2 ? down() : release(8, 400)));
      await assert.rejects(call(client), REFUSAL);
      assert.deepEqual(paths.map((path) => path === LIVEZ), [true, false, true]);
    }
  }
});

await test('the stop of the caller that has asked neither fails the others nor lets them pass', async () => {
  const [asked, stop] = [latch(), new AbortController()];
  const { client, paths } = proxied(() => (paths.length > 1 ? release(8, 400) : (asked.open(), latch().opened)));
  const consuming = client.consume('q', { signal: stop.signal, logger }, () => {});
  await asked.opened;
  const pushing = assert.rejects(client.push('q', { value: 1 }), REFUSAL);
  stop.abort();
  await Promise.all([consuming, pushing]);
  assert.deepEqual(paths, [LIVEZ, LIVEZ]);
});

await test('the check counts toward the timeout of each caller', async () => {
  const [asked, stop] = [latch(), new AbortController()];
  const { client, paths } = proxied(() => (asked.open(), latch().opened), { tries: 1, timeoutMs: 20 });
  const consuming = client.consume('q', { signal: stop.signal, logger }, () => {});
  await asked.opened;
  await assert.rejects(client.push('q', { value: 1 }), /timed out/);
  stop.abort();
  await consuming;
  await assert.rejects(client.push('q', { value: 1 }), /timed out/);
  assert.deepEqual(paths, [LIVEZ, LIVEZ]);
});

await test('the check does not repeat the failed start of an embedded server', async () => {
  let starts = 0;
  const client = Regent.embed(() => Promise.reject(new Error(`start ${++starts}`)));
  await assert.rejects(client.push('q', { value: 1 }), /cannot start.*start 1$/);
  await client.close();
});

await test('a redirected client checks its other server', async () => {
  const [client, queue] = [new Regent(url), randomUUID()];
  await client.push(queue, { value: 1 });
  const redirection = redirect(client, proxied((path) => (path === LIVEZ ? release(8) : undefined)).client);
  await assert.rejects(client.push(queue, { value: 2 }), REFUSAL);
  redirection.restore();
  assert.equal((await pushed(client, queue)).length, 1);
});
