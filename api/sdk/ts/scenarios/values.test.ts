import assert from 'node:assert/strict';
import { test } from 'node:test';
import { z } from 'zod';
import { Regent } from '../src/index.js';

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
