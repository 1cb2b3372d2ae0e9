// What Sentry receives from a worker, against the server at REGENT_URL.
import assert from 'node:assert/strict';
import { randomUUID } from 'node:crypto';
import { test } from 'node:test';
import * as Sentry from '@sentry/node';
import { Regent } from 'regent-client';
import { drain } from 'regent-client/testing';

await test('Sentry receives only the last failure, with its exception', async () => {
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
  const task = regent.task(randomUUID(), { retryLimit: 2 }, (_: null, m) => Promise.reject(new RangeError(`attempt ${m.attempt}`)));
  await task.enqueue(null);
  await drain(regent, task, { onError() {} });
  await Sentry.close();
  assert.deepEqual(events.map(({ exception }) => exception?.values?.map(({ type, value }) => `${type}: ${value}`)), [['RangeError: attempt 3']]);
});
