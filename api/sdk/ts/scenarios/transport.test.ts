// The requests that bypass fetch, against a server of this test.
import assert from 'node:assert/strict';
import { execFile } from 'node:child_process';
import { once } from 'node:events';
import { createServer, type IncomingMessage, type ServerResponse } from 'node:http';
import type { AddressInfo } from 'node:net';
import { text } from 'node:stream/consumers';
import { test, type TestContext } from 'node:test';
import { promisify } from 'node:util';
import type { Call } from '../src/core/caller.js';
import { pauseSchedule, popQueue, push } from '../src/gen/sdk.gen.js';
import { Regent, type RegentOptions } from '../src/index.js';

const QUEUED = JSON.stringify([{ index: 0, status: 'queued' }]);
type Handler = (request: IncomingMessage, response: ServerResponse) => void;

const queued: Handler = (_, response) => response.writeHead(201, { 'Content-Type': 'application/json', 'Regent-Release': '1000' }).end(QUEUED);
/** Only fetch adds this header. */
const isFetch = (request: IncomingMessage) => 'sec-fetch-mode' in request.headers;

/** Returns a client of a server that passes all requests but the check of its release to handle, and records them. */
async function serve(t: TestContext, handle: Handler, options?: RegentOptions) {
  const requests: (IncomingMessage & { body: string })[] = [];
  const server = createServer((request, response) => {
    if (request.url?.endsWith('/livez')) return void response.end();
    void text(request).then((body) => {
      requests.push(Object.assign(request, { body }));
      handle(request, response);
    });
  });
  await once(server.listen(0, '127.0.0.1'), 'listening');
  t.after(() => {
    server.closeAllConnections();
    server.close();
  });
  const url = `http://127.0.0.1:${(server.address() as AddressInfo).port}/prefix`;
  return { client: new Regent(url, { tries: 1, ...options }), requests, url };
}

await test('a request has the same path, headers, body and result with and without fetch', async (t) => {
  const names = ['accept', 'authorization', 'content-type', 'content-length', 'user-agent', 'x-tenant'];
  const path = { queue: 'é q' };
  const calls: Call<unknown>[] = [
    (client) => push({ client, body: { items: [{ queue: 'q', payload: 'é\u{1F600}' }] } }),
    (client) => popQueue({ client, path, query: { consumerGroup: 'a&b' }, parseAs: 'text' }),
    (client) => pauseSchedule({ client, path: { ...path, name: 'n' } }), // a POST without a body
  ];
  for (const headers of [{ 'X-Tenant': 'a' }, { 'User-Agent': 'shop' }]) {
    for (const call of calls) {
      const { client, requests } = await serve(t, queued, { token: 'secret' });
      client.client.setConfig({ headers });
      const result = await client['caller'].once(call);
      client.client.interceptors.request.use((request) => request);
      assert.deepEqual(await client['caller'].once(call), result);
      assert.deepEqual(requests.map(isFetch), [false, true]);
      const [direct, fetched] = requests.map(({ method, url, body, headers }) => [method, url, body, ...names.map((name) => headers[name])]);
      assert.deepEqual(direct, fetched);
    }
  }
});

await test("the application's fetch, interceptors and options of fetch see every request", async (t) => {
  const original = globalThis.fetch;
  const changes: ((client: Regent) => unknown)[] = [
    ({ client }) => client.setConfig({ fetch: (request) => original(request) }),
    ({ client }) => client.setConfig({ redirect: 'error' }),
    ({ client }) => client.setConfig({ parseAs: 'json' }),
    ({ client }) => client.interceptors.response.use((response) => response),
    ({ client }) => client.interceptors.error.use((error) => error),
    () => t.mock.method(globalThis, 'fetch', (request: Request) => original(request)),
  ];
  for (const change of changes) {
    const { client, requests } = await serve(t, queued);
    await client.push('q', { value: 1 });
    change(client);
    await client.push('q', { value: 1 });
    assert.deepEqual(requests.map(isFetch), [false, true], String(change));
  }
});

await test('a fetch that was replaced before the import sees every request', async (t) => {
  const { requests, url } = await serve(t, queued);
  const program = `
    const original = fetch;
    globalThis.fetch = (request) => original(request);
    const { Regent } = await import(${JSON.stringify(new URL('../src/index.js', import.meta.url))});
    await new Regent(${JSON.stringify(url)}).push('q', { value: 1 });`;
  await promisify(execFile)(process.execPath, ['--input-type=module', '-e', program]);
  assert.deepEqual(requests.map(isFetch), [true]);
});

await test("requests go through the application's global dispatcher, such as that of a proxy", async (t) => {
  const [direct, proxy] = [await serve(t, queued), await serve(t, queued)];
  await direct.client.push('q', { value: 1 });
  const { origin } = new URL(proxy.url);
  const key = [2, 1].map((version) => Symbol.for(`undici.globalDispatcher.${version}`)).find((each) => each in globalThis)!;
  const dispatcher = Reflect.get(globalThis, key) as { dispatch(request: object, handler: object): unknown };
  Reflect.set(globalThis, key, { dispatch: (request: object, handler: object) => dispatcher.dispatch({ ...request, origin }, handler) });
  t.after(() => Reflect.set(globalThis, key, dispatcher));
  await direct.client.push('q', { value: 2 });
  assert.deepEqual([direct.requests.length, proxy.requests.map(isFetch)], [1, [true]]);
});

await test('a redirect is followed, and another origin does not receive the token', async (t) => {
  const target = await serve(t, queued);
  const { client } = await serve(t, (_, response) => response.writeHead(307, { Location: target.url }).end(), { token: 'secret' });
  assert.equal((await client.push('q', { value: 1 }))[0].status, 'queued');
  assert.deepEqual(target.requests.map(({ method, headers }) => [method, headers.authorization]), [['POST', undefined]]);
});

await test('a read follows every kind of redirect', async (t) => {
  const target = await serve(t, (_, response) => response.writeHead(200, { 'Content-Type': 'application/json' }).end('{"cron": "@daily"}'));
  for (const status of [301, 302, 307, 308]) {
    const { client } = await serve(t, (_, response) => response.writeHead(status, { Location: target.url }).end());
    assert.deepEqual(await client.schedules('q').get('daily'), { cron: '@daily' }, String(status));
  }
});

await test("a proxy's page with the status 200 is an error", async (t) => {
  const { client } = await serve(t, (_, response) => response.writeHead(200, { 'Content-Type': 'text/html' }).end('\n<h1>Please log in</h1>'));
  const calls = [
    () => client.push('q', { value: 1 }),
    () => client.queue('q').configure({ encryptionEnabled: true }),
    () => client.queue('q').pause(),
    () => client.schedules('q').delete('daily'),
    () => client.kv('n').put('k', 1),
  ];
  for (const usesFetch of [false, true]) {
    if (usesFetch) client.client.interceptors.request.use((request) => request);
    for (const call of calls) await assert.rejects(call, { name: 'RegentError', message: 'the response is not from Regent', status: 200 });
  }
});

await test("a proxy's page is an error with any type, and without one", async (t) => {
  for (const type of ['text/plain', 'application/xhtml+xml', 'application/octet-stream', undefined]) {
    const { client } = await serve(t, (_, response) => response.writeHead(200, type ? { 'Content-Type': type } : {}).end('We will be back soon'));
    for (const usesFetch of [false, true]) {
      if (usesFetch) client.client.interceptors.request.use((request) => request);
      await assert.rejects(client.queue('q').pause(), { message: 'the response is not from Regent', status: 200 }, `${type}, fetch: ${usesFetch}`);
    }
  }
});

await test('an empty body with the status 200 is an error', async (t) => {
  const json = { 'Content-Type': 'application/json', 'Content-Length': '0' };
  for (const headers of [{}, { 'Content-Length': '0' }, { 'Content-Type': 'text/plain' }, { 'Content-Type': 'application/octet-stream' }, json]) {
    const { client } = await serve(t, (_, response) => response.writeHead(200, headers).end());
    for (const usesFetch of [false, true]) {
      if (usesFetch) client.client.interceptors.request.use((request) => request);
      await assert.rejects(client.queue('q').pause(), { message: 'the response is not from Regent', status: 200 }, `${JSON.stringify(headers)}, fetch: ${usesFetch}`);
    }
  }
});

await test('nothing counts as stored without its result', async (t) => {
  let body: string;
  const { client } = await serve(t, (_, response) => response.writeHead(200, { 'Content-Type': 'application/json' }).end(body));
  const task = client.task('t', {}, () => undefined);
  const calls = [
    () => task.enqueue(undefined, { delayMs: 1000 }),
    () => task.setSchedule('daily', '@daily', undefined),
    () => client.schedules('q').fire('daily'),
    () => client.queue('q').pause(),
    () => client.timers('q').schedule('k', 1, { delayMs: 0 }),
    () => client.schedules('q').set('daily', '@daily', 1),
    () => client.kv('n').put('k', 1),
    () => client.kv('n').get('k'),
    () => client.job('cR9EZWZhdWx0H2EfMA').sendSignal('approved'),
  ];
  for (body of ['{"status": "maintenance", "success": true}', '{"jobs": [], "results": []}', '{}', '[]', 'null', 'true']) {
    for (const call of calls) await assert.rejects(call, { name: 'RegentError', message: 'the response is not from Regent' }, `${body}: ${String(call)}`);
  }
});

await test('a page does not pass the check of slashes', async (t) => {
  const bodies = ['<h1>Please log in</h1>', '{"found": false}'];
  const { client } = await serve(t, (_, response) => response.writeHead(200, { 'Content-Type': bodies.length > 1 ? 'text/html' : 'application/json' }).end(bodies.shift()));
  await assert.rejects(client.timers('a/b').get('k'), { message: 'the response is not from Regent' });
  await assert.rejects(client.timers('a/b').get('k'), { code: 'proxy' });
});

await test("a proxy's success is retried only if the call is safe to repeat, and its 404 finds nothing missing", async (t) => {
  let bodies = ['{}', '{"duplicate": true}'];
  const { client, requests } = await serve(t, (_, response) => {
    response.writeHead(bodies.length > 0 ? 200 : 404, { 'Content-Type': 'application/json' }).end(bodies.shift() ?? '{}');
  }, { tries: 3 });
  await client.job('cR9EZWZhdWx0H2EfMA').sendSignal('approved');
  bodies = ['{}'];
  await assert.rejects(client.kv('n').put('k', 1), { message: 'the response is not from Regent' });
  assert.equal(requests.length, 3);
  await assert.rejects(client.schedules('q').get('daily'), { status: 404 });
});

await test("a route's result is accepted with any type of text, and any response with the release", async (t) => {
  const responses: [number, Record<string, string>, string][] = [
    [200, { 'Content-Type': 'text/plain' }, ' {"paused": true}'],
    [200, { 'Regent-Release': '1000' }, '{}'],
  ];
  for (const [status, headers, body] of responses) {
    const { client } = await serve(t, (_, response) => response.writeHead(status, headers).end(body));
    await client.queue('q').pause();
    client.client.interceptors.request.use((request) => request);
    await client.queue('q').pause();
  }
});

await test('a request that has been answered with See Other is not sent again', async (t) => {
  const { client, requests } = await serve(t, (_, response) => response.writeHead(303, { Location: '/result' }).end());
  await assert.rejects(client.push('q', { value: 1 }), { name: 'RegentError', status: 303 });
  assert.equal(requests.length, 1);
});

await test('failures are reported as with fetch', async (t) => {
  const cases: [Handler, object][] = [
    [(_, response) => response.writeHead(429, { 'Retry-After': '7' }).end('{"error": "wait", "code": "QN429"}'),
      { name: 'RegentError', message: 'wait', status: 429, code: 'QN429', afterMs: 7000 }],
    [(_, response) => response.writeHead(502).end('<html>'), { name: 'RegentError', message: 'Bad Gateway', status: 502 }],
    [(request) => request.socket.destroy(), { name: 'TypeError', message: 'fetch failed' }],
    [({ socket }, response) => response.writeHead(201, { 'Content-Type': 'application/json' }).write(QUEUED, () => socket.destroy()), { name: 'TypeError' }],
    [(_, response) => response.writeHead(201, { 'Content-Type': 'application/json' }).end('[{'), { name: 'SyntaxError' }],
  ];
  for (const [handle, expected] of cases) {
    const { client, requests } = await serve(t, handle);
    await assert.rejects(client.push('q', { value: 1 }), expected);
    client.client.interceptors.request.use((request) => request);
    await assert.rejects(client.push('q', { value: 1 }), expected);
    assert.deepEqual(requests.map(isFetch), [false, true]);
  }
});

await test('an empty response has the same result as with fetch', async (t) => {
  const { client, requests } = await serve(t, (_, response) => response.writeHead(204, { 'Content-Type': 'application/json' }).end());
  const results = () => Promise.all(([undefined, 'text'] as const).map((parseAs) =>
    client['caller'].once((client) => popQueue({ client, path: { queue: 'q' }, ...(parseAs && { parseAs }) }))));
  assert.deepEqual(await results(), [{}, '']);
  client.client.interceptors.request.use((request) => request);
  assert.deepEqual(await results(), [{}, '']);
  assert.deepEqual(requests.map(isFetch), [false, false, true, true]);
});

await test('a timeout closes the connection, so that the server stops waiting', async (t) => {
  let closed: Promise<unknown> | undefined;
  const { client } = await serve(t, (_, response) => void (closed = once(response, 'close')), { timeoutMs: 2000 });
  await assert.rejects(client.push('q', { value: 1 }), { message: 'the request timed out' });
  await (closed ?? assert.fail('the request has not arrived'));
});

await test("the timeouts of the application's global Agent do not end a pop's wait", async (t) => {
  const { client, requests } = await serve(t, (_, response) => void setTimeout(() => response.writeHead(204).end(), 2500));
  await fetch('data:,'); // creates the global dispatchers
  const [first, second] = [1, 2].map((version) => Symbol.for(`undici.globalDispatcher.${version}`));
  const before = [first, second].map((key) => Reflect.get(globalThis, key) as { constructor: new (options: unknown) => object });
  const agent = new before[1].constructor({ headersTimeout: 100 });
  Reflect.set(globalThis, second, agent);
  Reflect.set(globalThis, first, new before[0].constructor(agent));
  t.after(() => [first, second].forEach((key, i) => Reflect.set(globalThis, key, before[i])));
  for (let i = 0; i < 2; i++) {
    await client['caller'].once((client) => popQueue({ client, path: { queue: 'q' }, query: { wait: true } }));
    client.client.interceptors.request.use((request) => request);
  }
  assert.deepEqual(requests.map(isFetch), [false, true]);
});

await test('a Request gets no member client, which Deno would refuse', async (t) => {
  const { client } = await serve(t, queued);
  const constructor = t.mock.method(globalThis, 'Request');
  client.client.interceptors.request.use((request) => request);
  await client.push('q', { value: 1 });
  await push({ client: client.client, body: { items: [] } });
  assert.deepEqual(constructor.mock.calls.map((call) => (call.arguments[1] as { client?: unknown }).client), [undefined, undefined, undefined]);
});
