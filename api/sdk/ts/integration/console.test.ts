// The console of an embedded server. Runs the program at REGENT_BIN on the database at DATABASE_URL.
import assert from 'node:assert/strict';
import { randomUUID } from 'node:crypto';
import { once } from 'node:events';
import { createServer, get, type IncomingMessage, type RequestListener } from 'node:http';
import type { AddressInfo } from 'node:net';
import { test } from 'node:test';
import express from 'express';
import { Regent } from 'regent-client';

const regent = Regent.embed(process.env.DATABASE_URL);

type Send = (path: string, init?: RequestInit) => Promise<Response>;

/** Returns the origin of a new server, and a function that sends it requests. */
async function serve(listener: RequestListener): Promise<[string, Send]> {
  const server = createServer(listener).listen(0, '127.0.0.1').unref();
  await once(server, 'listening');
  const origin = `http://127.0.0.1:${(server.address() as AddressInfo).port}`;
  return [origin, (path, init) => fetch(origin + path, { redirect: 'manual', ...init })];
}

const listener = regent.consoleListener('/admin/jobs');
const route = regent.consoleRoute('/admin/jobs/');
const sites: Record<string, [string, Send]> = {
  'node:http': await serve(listener),
  'Express': await serve(express().use('/admin/jobs', listener).use(express.urlencoded())),
  'a route behind a proxy': ['https://shop.example.com', (path, init) => {
    const request = new Request(`http://localhost:3000${path}`, init);
    request.headers.set('x-forwarded-host', 'shop.example.com');
    return route(request);
  }],
};

for (const [name, [origin, send]] of Object.entries(sites)) {
  await test(`the console works in ${name}`, async () => {
    for (const path of ['/admin/jobs', '/admin/jobs/', '/admin/jobs/console']) {
      const target = new URL((await send(path)).headers.get('location') ?? '', origin + path);
      const overview = await send(target.pathname);
      assert.equal(overview.status, 200);
      assert.ok(overview.headers.has('content-security-policy'));
      const [, link] = /href="([^"]*\.css[^"]*)"/.exec(await overview.text()) ?? assert.fail('no style sheet');
      const { pathname, search } = new URL(link, target);
      const style = await send(pathname + search);
      assert.match(await style.text(), /color/);
      assert.equal((await send(pathname + search, { headers: { 'if-none-match': '*' } })).status, 304);
      assert.equal((await send(pathname + search, { method: 'HEAD' })).status, 200);
    }
    assert.equal((await send('/admin/jobsx/console/')).status, 404);

    const queue = `a/b &${randomUUID()}`;
    const body = JSON.stringify({ items: [{ queue, payload: 1 }] });
    assert.equal((await send('/admin/jobs/api/v1/push', { method: 'POST', body })).status, 201);
    assert.equal((await send(`/admin/jobs/api/v1/resources/queues/${encodeURIComponent(queue)}`)).status, 200);

    const pause = (headers: Record<string, string>) =>
      send(`/admin/jobs/console/pause-queue?${new URLSearchParams({ queue, paused: 'true' }).toString()}`, { method: 'POST', headers, body: new URLSearchParams({ a: 'b' }) });
    const paused = async () => (await regent.queue(queue).group().controls()).queuePaused;
    assert.equal((await pause({ origin: 'https://other.example.com' })).status, 403);
    assert.equal((await pause({ 'sec-fetch-site': 'cross-site' })).status, 403);
    assert.equal(await paused(), false);
    const accepted = await pause({ origin });
    assert.deepEqual([accepted.status, accepted.headers.getSetCookie().length, await paused()], [200, 1, true]);
  });
}

await test('dots in a path do not lead around the authentication of the prefix', async () => {
  const [origin] = await serve(express().use('/admin/jobs', (_, response) => response.sendStatus(401)).use(listener));
  const [response] = (await once(get(origin, { path: '/public/../admin/jobs/console/' }), 'response')) as [IncomingMessage];
  assert.equal(response.resume().statusCode, 404);
});

await test('a body parser before the console, and a server that cannot start, are explained', async () => {
  const [, send] = await serve(express().use(express.urlencoded()).use(listener));
  const parsed = await send('/admin/jobs/console/pause-queue', { method: 'POST', body: new URLSearchParams({ a: 'b' }) });
  assert.match(await parsed.text(), /mount the console before any body parser/);
  const down = await Regent.embed(undefined).consoleRoute('/')(new Request('http://localhost/console/'));
  assert.deepEqual([down.status, await down.text()], [503, 'regent: the server cannot start: dsn is undefined\n']);
  assert.throws(() => regent.consoleListener('admin'), /prefix must be a path/);
});

await regent.close();
