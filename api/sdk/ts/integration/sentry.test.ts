// What Sentry receives from a worker, against the server at REGENT_URL.
import assert from 'node:assert/strict';
import { randomUUID } from 'node:crypto';
import { test } from 'node:test';
import { setTimeout as sleep } from 'node:timers/promises';
import * as Sentry from '@sentry/node';
import { Regent } from 'regent-client';
import { drain } from 'regent-client/testing';

await test('Sentry receives only the last failure, with its exception and the scope of its attempt', async () => {
  const events: Sentry.Event[] = [];
  Sentry.init({
    dsn: 'http://key@127.0.0.1/1',
    defaultIntegrations: false,
    integrations: [Sentry.captureConsoleIntegration({ levels: ['error'] })],
    transport: () => ({
      send: ([, items]) => (events.push(...items.filter(([{ type }]) => type === 'event').map(([, event]) => event as Sentry.Event)), Promise.resolve({})),
      flush: () => Promise.resolve(true),
    }),
  });
  const regent = new Regent(process.env.REGENT_URL ?? '');
  const task = regent.task(randomUUID(), { retryLimit: 2 }, async (user: string, m) => {
    if (user !== 'nobody') Sentry.setUser({ id: user });
    await sleep(10);
    throw new RangeError(`attempt ${m.attempt}`);
  });
  const users = ['a', 'b', 'c', 'd', 'nobody'];
  for (const user of users) await task.enqueue(user, { id: user });
  await drain(regent, task, { onError() {} });
  await Sentry.close();
  const found = events.map(({ tags, user, exception }) => [tags?.['regent.job'], tags?.['regent.task'], user?.id ?? 'nobody', exception?.values?.[0].value]);
  assert.deepEqual(found.sort(), users.map((user) => [user, task.name, user, 'attempt 3']));
});

await test("Sentry records the client's requests in the span of their caller", async () => {
  const spans: { op: unknown; name: string; parent?: string }[] = [];
  const sentry = Sentry.init({
    dsn: 'http://key@127.0.0.1/1',
    tracesSampleRate: 1,
    defaultIntegrations: false,
    integrations: [Sentry.nativeNodeFetchIntegration()],
    transport: () => ({ send: () => Promise.resolve({}), flush: () => Promise.resolve(true) }),
  });
  sentry!.on('spanEnd', (span) => {
    const { attributes, parent_span_id: parent } = Sentry.spanToJSON(span);
    spans.push({ op: attributes['sentry.op'], name: String(attributes['url.path']), parent });
  });
  const regent = new Regent(process.env.REGENT_URL ?? '');
  const parent = await Sentry.startSpan({ name: 'checkout' }, async (span) => {
    await regent.push(randomUUID(), { value: 1 });
    return span.spanContext().spanId;
  });
  await Sentry.close();
  assert.deepEqual(spans.filter(({ name }) => name === '/api/v1/push'), [{ op: 'http.client', name: '/api/v1/push', parent }]);
});
