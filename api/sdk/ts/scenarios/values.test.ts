/// <reference lib="esnext.temporal" />
import assert from 'node:assert/strict';
import { test } from 'node:test';
import { z } from 'zod';
import { jobReference, Postpone, Regent, RetryAfter, type Duration, type Time } from '../src/index.js';
import { capture } from '../src/testing.js';

await test('the errors of an enqueue quote no data', async () => {
  const regent = new Regent('http://regent.invalid', { fetch: () => assert.fail('no request is expected'), tries: 1 });
  const plain = regent.task('plain', {}, (payload: unknown) => payload);
  const typed = regent.task('typed', { schema: z.strictObject({ limits: z.record(z.string(), z.number()) }) }, () => {});
  const ordered = regent.task('ordered', { orderBy: (payload: unknown) => payload as string }, () => {});
  const circular: Record<string, unknown> = {};
  circular.secret = { secret: circular };
  const calls = [
    ...[{ secret: new URL('http://a/') }, { secret: Promise.resolve() }, circular].map((payload) => () => plain.enqueue(payload)),
    ...[{ limits: { secret: 'x' } }, { limits: {}, secret: 1 }].map((payload) => () => typed.enqueue(payload as never)),
    () => ordered.enqueue({ secret: 1 }),
    () => regent.push('q', { value: circular }),
  ];
  for (const call of calls) await assert.rejects(call, (error) => error instanceof TypeError && !error.message.includes('secret'));
});

await test("Temporal's times and durations are sent as a Date and milliseconds are", async () => {
  const at = '2100-01-01T12:00:00.123Z';
  async function requests(time: Time, duration: Duration): Promise<string[]> {
    const sent: string[] = [];
    const fetch = async (input: unknown) => {
      const request = input as Request;
      sent.push(`${request.url} ${await request.text()}`);
      const body = { results: [{}], jobs: [{ reference: jobReference('t', undefined, 'a') }], counts: {}, query_id: 'id' };
      return Response.json(body, { headers: { 'Regent-Release': '1000' } });
    };
    const regent = new Regent('http://regent.invalid', { fetch, timeoutMs: duration });
    const durations = { backoffMs: duration, maxBackoffMs: duration, expiresMs: duration, rolloutMs: duration, timeoutMs: duration, leaseMs: duration, graceMs: duration };
    const task = regent.task('t', durations, (payload: unknown) => payload);
    await task.enqueue(1, { id: 'a', at: time, expiresAt: time });
    await task.enqueue(1, { id: 'a', delayMs: duration, expiresMs: duration });
    await task.jobs({ since: time, until: time }).count();
    await regent.timers('q').schedule('k', 1, { at: time });
    await regent.timers('q').schedule('k', 1, { delayMs: duration });
    await regent.schedules('q').set('daily', '@daily', 1, { expiresMs: duration });
    await regent.kv('n').put('k', 1, { ttlMs: duration });
    await regent.stream('s', 'q', { stateTtlMs: duration }).next({ waitMs: duration, leaseMs: duration });
    return [...sent, ...[new RetryAfter(duration), new Postpone(duration)].map(({ delayMs, message }) => `${delayMs} ${message}`)];
  }
  const want = await requests(new Date(at), 8 * 86_400_000 + 1500);
  const duration = Temporal.Duration.from({ weeks: 1, days: 1, seconds: 1, milliseconds: 500 });
  for (const time of [Temporal.Instant.from(at), Temporal.Instant.from(at).toZonedDateTimeISO('Asia/Tokyo')]) assert.deepEqual(await requests(time, duration), want);
  await assert.rejects(requests(at, Temporal.Duration.from({ months: 1 })), /cannot have months or years/);
  // @ts-expect-error it has no zone
  await assert.rejects(requests(Temporal.PlainDateTime.from('2100-01-01T12:00'), 1000), /with a zone/);
});

await test("a job can sleep for Temporal's values, and its payload has them as text", async () => {
  const regent = new Regent('http://regent.invalid');
  const task = regent.task('t', { steps: true, timeoutMs: Temporal.Duration.from('PT1M') }, async (payload: unknown, message) => {
    await message.sleep('until', Temporal.Instant.from('2000-01-01T00:00Z'));
    await message.sleep('for', Temporal.Duration.from('PT0S'));
    return payload;
  });
  const jobs = capture(regent);
  const job = await task.enqueue({ day: Temporal.PlainDate.from('2100-01-01'), for: Temporal.Duration.from('P1M') });
  await jobs.run({ scheduled: true });
  assert.deepEqual(await job.wait({ timeoutMs: Temporal.Duration.from('PT1M') }), { day: '2100-01-01', for: 'P1M' });
});
