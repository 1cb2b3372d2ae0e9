// The programs of ../../input_programs_test.go.
import assert from 'node:assert/strict';
import { Batcher, Regent, Transaction, type Item, type WorkerOptions } from '../src/index.js';
import { outcome, pushWithin, say, type Program } from './programs.js';

const BROKEN = 'caf\ud83d';

export const inputPrograms: Record<string, Program> = {
  async batcher(regent) {
    const batcher = new Batcher<unknown>(regent, 'q', 5, 200);
    const items = [{ value: 1 }, { value: 2, partition: '\x01' }, { value: NaN }, { value: 'x'.repeat(3000) }, { value: 5 }];
    say(...(await Promise.all(items.map((item) => outcome(batcher.push(item))))));
    await batcher.close();
  },

  async inputs(regent, { dsn }) {
    const { Client } = await import('pg');
    const client = new Client(dsn);
    await client.connect();
    const items = [
      { value: 1, id: '' }, { value: 2, id: 0, partition: 17 }, { value: 3, id: BROKEN }, { value: 4, partition: BROKEN },
      { value: 5, headers: { a: BROKEN } }, { value: [NaN] },
    ] as Item<unknown>[];
    for (const item of items) say(await outcome(regent.push('q', item, item)), await outcome(pushWithin(client, 'sql', item, item)));
    await client.end();
    const [kv, timers] = [regent.kv('n'), regent.timers('later')];
    say(await outcome(kv.put(BROKEN, 1)), await outcome(kv.put('k', Infinity)));
    say(await outcome(timers.schedule(BROKEN, 1, { delayMs: 0 })), await outcome(timers.schedule('k', 1, { delayMs: 0, id: '' })));
  },

  async start(regent) {
    for (const from of ['newest', 'earliest', 'latest']) {
      const stop = new AbortController();
      let first = 0;
      const consuming = regent.consume<{ n: number }>('q', { group: from, from, signal: stop.signal } as WorkerOptions, (m) => {
        first = m.value.n;
        stop.abort();
      });
      say(from, await outcome(consuming), first);
    }
  },

  async bigCounter(regent) {
    await regent.kv('n').incrementBigInt('k', 2n ** 53n + 1n);
    say((await regent.kv('n').incrementBigInt('k', 2n)).value);
  },

  async noAnswer(_, { url }) {
    const regent = new Regent(url, { tries: 2, timeoutMs: 300 });
    const batcher = new Batcher(regent, 'q');
    say(await outcome(batcher.push({ value: 0 })), await outcome(regent.kv('n').put('k', 1)));
    await batcher.close();
  },

  async timersAt(regent, { dsn }) {
    const at = '2001-02-03T09:35:06.789+05:30';
    const timers = regent.timers('later');
    const transaction = new Transaction().schedule('later', 'transaction', 1, { at });
    say(await outcome(timers.schedule('timer', 1, { at: new Date(at) })), await outcome(regent.commit(transaction)));
    const { Client } = await import('pg');
    const client = new Client(dsn);
    await client.connect();
    await client.query('BEGIN');
    const within = regent.within(client);
    const both = { at, delayMs: 1000 } as never;
    say(await outcome(timers.schedule('both', 1, both)), await outcome(within.schedule('later', 'both', 1, both)));
    for (const invalid of [new Date(NaN), '2001-02-03T09:35:06', 981173106 as never]) {
      await assert.rejects(timers.schedule('invalid', 1, { at: invalid }), /^TypeError: at must be/);
      await assert.rejects(within.schedule('later', 'invalid', 1, { at: invalid }), /^TypeError: at must be/);
    }
    await within.schedule('later', 'within', 1, { at });
    await client.query('COMMIT');
    await client.end();
  },

  async messageKeys(regent, { dsn }) {
    const options = { delayMs: 3_600_000, messageKey: 'é' };
    const transaction = new Transaction().schedule('later', 'transaction', 1, options);
    say(await outcome(regent.timers('later').schedule('timer', 1, options)), await outcome(regent.commit(transaction)));
    say(await outcome(regent.schedules('later').set('s', '@yearly', 1, { messageKey: 'é' })));
    const { Client } = await import('pg');
    const client = new Client(dsn);
    await client.connect();
    await client.query('BEGIN');
    const within = regent.within(client);
    say(await outcome(within.schedule('later', 'within', 1, options)), await outcome(within.push('jobs', { value: 1, priority: 'high' })));
    await client.query('COMMIT');
    await client.end();
  },

  async slashes(regent) {
    const get = async (queue: string, key: string) => {
      const timer = regent.timers(queue).get(key);
      return (await outcome(timer)) === 'ok' && !(await timer) ? 'absent' : outcome(timer);
    };
    await regent.timers('a/b').schedule('k', 1, { delayMs: 3_600_000 });
    await regent.timers('c').schedule('d/e', 1, { delayMs: 3_600_000 });
    await regent.push('q/partition/Default', { value: 1 });
    const stop = new AbortController();
    const consumed = await outcome(regent.consume('q/partition/Default', { signal: stop.signal }, () => stop.abort()));
    say(await get('a/b', 'k'), await get('c', 'd/e'), consumed);
  },
};
