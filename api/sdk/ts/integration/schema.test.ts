// Payloads that real schema libraries validate, and the types of handlers. Runs against the server at REGENT_URL.
import assert from 'node:assert/strict';
import { randomUUID } from 'node:crypto';
import { test } from 'node:test';
import { api, check, Regent, type Message, type PoppedMessage, type StandardSchema } from 'regent-client';
import { drain, drainBatch } from 'regent-client/testing';
import * as v from 'valibot';
import { z } from 'zod';

const url = process.env.REGENT_URL ?? '';
const regent = new Regent(url);
const logger = { warn() {} };

const zodOrder = z.object({ lines: z.array(z.number()), at: z.string().transform((text) => new Date(text)) });
const valibotOrder = v.object({ lines: v.array(v.number()), at: v.pipe(v.string(), v.transform((text) => new Date(text))) });
type Order = z.output<typeof zodOrder>;
const schemas: Record<string, StandardSchema<Order>> = {
  zod: zodOrder, valibot: valibotOrder, 'asynchronous zod': zodOrder.refine(() => Promise.resolve(true)),
};

/** Returns a queue of three orders, of which the second is invalid. */
async function orders(): Promise<string> {
  const queue = randomUUID();
  await regent.push(queue, ...[1, 'two', 3].map((line) => ({ value: { lines: [0, line], at: '2001-01-01Z' }, id: String(line) })));
  return queue;
}

async function deadLetters(queue: string): Promise<string[]> {
  const page = check(await api.listDeadLetters({ client: regent.client, query: { queue } }));
  return page?.messages.map((letter) => `${letter.transactionId} ${letter.errorMessage}`) ?? [];
}

type Options = { schema: StandardSchema<Order>; logger: typeof logger; signal: AbortSignal };
const loops: Record<string, (queue: string, options: Options, see: (m: Message<Order>) => void) => Promise<unknown>> = {
  consume: (queue, options, see) => regent.consume(queue, options, see),
  consumeBatch: (queue, options, see) => regent.consumeBatch(queue, options, (all) => all.forEach(see)),
  stream: (queue, options, see) => regent.stream<Order>(queue, queue).run(options, (cycle) => cycle.messages.forEach(see)),
  handle: (queue, { signal, ...options }, see) => regent.worker().handle(queue, options, see).run({ signal }),
  handleBatch: (queue, { signal, ...options }, see) => regent.worker().handleBatch(queue, options, (all) => all.forEach(see)).run({ signal }),
  drain: (queue, { schema }, see) => drain(regent, queue, see, { schema, logger, onError() {} }),
  drainBatch: (queue, { schema }, see) => drainBatch(regent, queue, (all) => all.forEach(see), { schema, logger, onError() {} }),
};

for (const [library, schema] of Object.entries(schemas)) {
  for (const [name, loop] of Object.entries(loops)) {
    await test(`${name} passes on the output of ${library} and dead-letters a mismatch`, async () => {
      const queue = await orders();
      const stop = new AbortController();
      const seen: unknown[] = [];
      await loop(queue, { schema, logger, signal: stop.signal }, (m) => {
        if (seen.push([m.value.lines[1], m.value.at.getUTCFullYear(), m.attempt]) === 2) stop.abort();
      });
      assert.deepEqual(seen, [[1, 2001, 1], [3, 2001, 1]]);
      assert.match((await deadLetters(queue)).join('\n'), /^two the payload cannot be decoded: lines\.1: .*number.*$/);
    });
  }
}

await test('the error of a mismatch names fields, but no value and no key of a record', async () => {
  const strict: StandardSchema<unknown>[] = [
    z.strictObject({ pin: z.number(), tries: z.record(z.string(), z.object({ count: z.number() })) }),
    v.strictObject({ pin: v.number(), tries: v.record(v.string(), v.object({ count: v.number() })) }),
  ];
  for (const schema of strict) {
    const queue = randomUUID();
    await regent.push(queue, { value: { pin: 'secret', tries: { secret: { count: 'secret' } }, secret: 1 } });
    await drain(regent, queue, () => {}, { schema, logger, onError() {} });
    const [error] = await deadLetters(queue);
    assert.match(error, /pin: expected number.*; tries\.\*\.count: expected number/);
    assert.doesNotMatch(error, /secret/);
  }
});

await test('the error of an output names none of its keys', async () => {
  const cycle: Record<string, unknown> = {};
  cycle.secret = cycle;
  const outputs: unknown[] = ['\\ud800 \u{1f600}', cycle, { secret: new Error() }, { secret: '\\\ud800' }];
  const task = regent.task(randomUUID(), {}, (i: number) => outputs[i]);
  const [valid, ...jobs] = await Promise.all(outputs.map((_, i) => task.enqueue(i)));
  await drain(regent, task, { logger });
  for (const job of jobs) await assert.rejects(job.wait(), /output holds (a circular structure|an Error|text that)/);
  assert.equal(await valid.wait(), outputs[0]);
});

await test('a schema that throws causes a retry, and a repeated call validates the payload again', async () => {
  const twice = new Regent(url, { handlerMiddleware: [(_, next) => next().then(next)] });
  const queue = randomUUID();
  await regent.push(queue, { value: 'text' });
  let failing = true;
  const schema = z.string().transform((text) => (failing ? assert.fail('not now') : text.length));
  const seen: unknown[] = [];
  await drain(twice, queue, (m) => void seen.push([m.value, m.attempt, m.signal.aborted]), { schema, logger, onError: () => (failing = false) });
  assert.deepEqual(seen, [[4, 2, false], [4, 2, false]]);
});

await test('anything else is refused as a schema', async () => {
  for (const schema of [null, {}, JSON.parse] as never[]) {
    await assert.rejects(regent.consume('q', { schema }, () => {}), /schema must be/);
    assert.throws(() => regent.worker().handle('q', { schema }, () => {}), /schema must be/);
  }
});

/** The compiler checks this. */
export function types({ data, ...popped }: PoppedMessage): Message<unknown> {
  const isRetry = (m: Message<Order>): boolean => m.attempt > 1 && !m.signal?.aborted;
  regent.worker()
    .handle('zod', { schema: zodOrder }, (m) => void (isRetry(m) && m.value.at.getTime()))
    .handleBatch('valibot', { schema: valibotOrder }, ([m]) => void m.value.at.getTime())
    // @ts-expect-error The schema has no such member.
    .handle('inferred', { schema: zodOrder }, (m) => void m.value.total)
    // @ts-expect-error The handler needs another type.
    .handle('annotated', { schema: zodOrder }, (m: Message<string>) => void m);
  void regent.consume('inferred', { schema: valibotOrder }, (m) => void m.value.at.getTime());
  return { ...popped, value: data }; // a program can build a message without an attempt
}
