// Middleware that does not simply await next once.
import assert from 'node:assert/strict';
import { test } from 'node:test';
import { setTimeout as sleep } from 'node:timers/promises';
import { api, Batcher, check, Regent, Transaction, type HandlerMiddleware, type PushMiddleware } from '../src/index.js';
import { drain, pushed } from '../src/testing.js';
import { exceptLivez, latch, logger, queueOf, regent, url } from './fixture.js';

type Layer = (argument: unknown, next: () => Promise<void>) => Promise<void>;

const forget = (start: (next: () => Promise<void>) => unknown): Layer => (_, next) => Promise.resolve(void start(next));
const pass: Layer = (_, next) => next();
const swallow: Layer = (_, next) => next().catch(() => {});
const retry: Layer = (_, next) => next().catch(next);
const notWaiting: Record<string, Layer[]> = {
  'drops the promise': [forget((next) => next())],
  'drops a promise of then': [forget((next) => next().then(() => {}))],
  'drops a promise of catch': [forget((next) => next().catch(() => {}))],
  'drops the promise between other layers': [pass, forget((next) => next()), pass],
  'waits for something else': [(_, next) => (void next(), sleep(40))],
  'waits for something else, and drops a promise of finally': [(_, next) => (void next().finally(() => {}), sleep(40))],
};

/** Consumes a partition whose first message fails later and whose second fails at once. */
async function consume(handlerMiddleware: HandlerMiddleware[]): Promise<{ calls: string; dead: string[] }> {
  const queue = await queueOf([1, 2, 3]);
  const calls: string[] = [];
  await drain<number>(new Regent(url, { handlerMiddleware }), queue, ({ value }) => {
    calls.push(String(value));
    if (value === 2) throw new Error('at once');
    return sleep(10).then(() => {
      calls.push('end');
      if (value === 1) throw new Error('later');
    });
  }, { logger, onError() {} });
  const { messages } = check(await api.listDeadLetters({ client: regent.client, query: { queue } }))!;
  return { calls: calls.join(' '), dead: messages.map((m) => `${String(m.data)} ${m.errorMessage}`).sort() };
}

const inOrder = '1 end 2 3 end';
const failures = ['1 Error: later', '2 Error: at once'];

for (const [name, layers] of Object.entries(notWaiting)) {
  await test(`the outcome and the order are the handler's if middleware ${name}`, async () => {
    assert.deepEqual(await consume(layers), { calls: inOrder, dead: failures });
  });

  await test(`a push has the result of its request if middleware ${name}`, async () => {
    const client = new Regent(url, { pushMiddleware: layers });
    assert.equal((await client.push(await queueOf([1]), { value: 2 }))[0].status, 'queued');
    await assert.rejects(client.push('x'.repeat(300), { value: 1 }), { status: 400 });
  });
}

await test('handler middleware that waits can replace the outcome, repeat the call or skip it', async () => {
  const catching: Layer = async (_, next) => {
    try {
      await next();
    } catch {
      return;
    }
    throw new Error('replaced');
  };
  assert.deepEqual(await consume([catching]), { calls: inOrder, dead: ['3 Error: replaced'] });
  assert.deepEqual(await consume([swallow, forget((next) => next())]), { calls: inOrder, dead: [] });
  assert.deepEqual(await consume([retry]), { calls: '1 end 1 end 2 2 3 end', dead: failures });
  assert.deepEqual(await consume([async () => {}]), { calls: '', dead: [] });
});

await test('the partition waits for every call that middleware has started', async () => {
  assert.deepEqual(await consume([(_, next) => (void next(), next())]), { calls: '1 1 end end 2 2 3 3 end end', dead: failures });
  const dead = [1, 2, 3].map((n) => `${n} Error: gave up`);
  assert.deepEqual(await consume([(_, next) => Promise.race([Promise.reject(new Error('gave up')), next()])]), { calls: inOrder, dead });
});

await test('a late call of next is reported, and runs the handler only if nothing else will', async () => {
  for (const fails of [false, true]) {
    let late!: () => Promise<void>;
    const defer: Layer = (_, next) => ((late = next), fails ? Promise.reject(new Error('declined')) : Promise.resolve());
    const errors: unknown[] = [];
    const options = { logger, onError: (error: unknown) => errors.push(error) };
    await drain(new Regent(url, { handlerMiddleware: [defer] }), await queueOf([1]), () => Promise.reject(new Error('ran')), options);
    await late().catch(() => {});
    assert.match(errors.join(), fails ? /declined,.*called next after it had ended[^,]*$/ : /called next after it had ended.*,Error: ran$/);
  }
});

await test('a push that was not stored fails, whatever its middleware does', async () => {
  const queue = await queueOf([1]);
  const late: (() => Promise<void>)[] = [];
  const client = new Regent(url, { pushMiddleware: [forget((next) => late.push(next))] });
  for (const send of [
    () => client.push(queue, { value: 2 }),
    () => new Batcher(client, queue).push({ value: 3 }),
    () => client.commit(new Transaction().push(queue, { value: 4 })),
    () => client.timers(queue).schedule('k', 5, { delayMs: 0 }),
  ]) await assert.rejects(send, /without calling next, so nothing was sent/);
  for (const next of late) await assert.rejects(next, /after it had ended/);
  assert.equal((await pushed(regent, queue)).length, 1);
  await assert.rejects(new Regent(url, { pushMiddleware: [swallow] }).push('x'.repeat(300), { value: 1 }), { status: 400 });
});

await test('push middleware can repeat a failed request or give up early, and cannot commit twice', async () => {
  const queue = await queueOf([1]);
  let requests = 0;
  const failsOnce = exceptLivez((request) => (requests++ === 0 ? Promise.reject(new Error('reset')) : fetch(request)));
  await new Regent(url, { pushMiddleware: [retry], fetch: failsOnce, tries: 1 }).push(queue, { value: 2 });

  const twice: PushMiddleware = (_, next) => Promise.all([next(), next()]).then(next);
  await new Regent(url, { pushMiddleware: [twice] }).commit(new Transaction().push(queue, { value: 3 }).increment(queue, 'n'));
  assert.equal((await regent.kv(queue).get('n'))?.value, 1);

  const { opened, open } = latch();
  const giveUp: PushMiddleware = (_, next) => Promise.race([next(), Promise.reject(new Error('gave up'))]);
  const held: typeof fetch = (request) => opened.then(() => fetch(request));
  await assert.rejects(new Regent(url, { pushMiddleware: [giveUp], fetch: held }).push(queue, { value: 4 }), /gave up/);
  open();
});
