// The programs of ../../bytes_programs_test.go.
import assert from 'node:assert/strict';
import { Batcher, encodeBytes, keyBytes, Transaction, valueBytes } from '../src/index.js';
import { message } from '../src/tasks/unleased-message.js';
import { pushWithin, say, type Program } from './programs.js';

const show = (bytes: Buffer | null) => (bytes ? `x${bytes.toString('hex')}` : 'null');

export const bytesPrograms: Record<string, Program> = {
  async relayBytes(regent, { dsn }) {
    assert.throws(() => encodeBytes({ value: 'text' as never }), /^TypeError: value must be/);
    const { Client } = await import('pg');
    const client = new Client(dsn);
    await client.connect();
    const batcher = new Batcher(regent, 'batcher', 1);
    const stop = new AbortController();
    const schema = { '~standard': { validate: () => ({ value: 'replaced' }) } };
    await regent.consume('q', { group: 'g', signal: stop.signal, schema }, async (m) => {
      const key = keyBytes(m);
      if (key?.toString() === 'end') return stop.abort();
      const value = valueBytes(m);
      say(show(key), show(value));
      const item = encodeBytes({ value, key: 'k', headers: { 'regent-encoding': 'stale', a: 'b' } });
      say(show(valueBytes(message(item.value, { headers: item.headers }))));
      await regent.push('derived', { value: 1, headers: m.headers });
      await regent.push('push', item);
      await batcher.push(item);
      await regent.commit(new Transaction().push('transaction', item));
      await pushWithin(client, 'database', item);
      await regent.timers('timer').schedule(m.id, item.value, { delayMs: 0, headers: item.headers });
    });
    await batcher.close();
    await client.end();
  },

  async streamBytes(regent) {
    for (const m of (await regent.stream('s', 'q').next())!.messages) say(show(valueBytes(m)));
  },
};
