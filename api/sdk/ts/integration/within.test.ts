// Regent.within with every supported library. Runs against the server at REGENT_URL and its database at DATABASE_URL.
import assert from 'node:assert/strict';
import { randomUUID } from 'node:crypto';
import { after, describe, test } from 'node:test';
import { inspect } from 'node:util';
import pg from 'pg';
import { Regent, Transaction, type ConsumeHandler, type Outgoing, type TransactionHandle } from 'regent-client';
import { libraries } from './libraries.js';

const url = process.env.REGENT_URL ?? '';
const regent = new Regent(url);
const offline = new Regent(url, { tries: 1, fetch: () => assert.fail('within has made an HTTP request') });
const pool = new pg.Pool({ connectionString: process.env.DATABASE_URL, allowExitOnIdle: true });
await pool.query('CREATE TABLE IF NOT EXISTS effects (queue text, value int)');

const AWKWARD = `? ?? \\? %s :name $1 $2 ' " \\ {a,b} NULL 😀`;
const rollback = new Error('roll back');

async function column(text: string, ...values: unknown[]): Promise<unknown[]> {
  return (await pool.query({ text, values, rowMode: 'array' })).rows.map((row: unknown[]) => row[0]);
}

const stored = (queue: string) => column(`SELECT payload::text FROM queen.pop_v1($1, 100)`, queue);
const effects = (queue: string) => column('SELECT value FROM effects WHERE queue = $1 ORDER BY value', queue);
const effect = (queue: string, value: number) => `INSERT INTO effects VALUES ('${queue}', ${value})`;

/** Consumes until the handler has been called with last, and returns the values of its calls and the reported errors. */
async function consumeUntil(queue: string, last: number, handle: ConsumeHandler<number>) {
  const stop = new AbortController();
  const calls: number[] = [];
  const errors: unknown[] = [];
  const options = { signal: stop.signal, backoffMs: 0, leaseMs: 3_600_000, logger: { warn() {} }, onError: (error: unknown) => errors.push(error) };
  await regent.consume<number>(queue, options, (m) => {
    calls.push(m.value);
    if (m.value === last) stop.abort();
    return handle(m);
  });
  return { calls, errors };
}

for (const [name, connect] of Object.entries(libraries)) {
  await describe(name, () => {
    const { transaction, topLevel, close } = connect();
    after(close);

    void test('jobs are found and canceled', async () => {
      const queue = randomUUID();
      await regent.queue(queue).configure({ ordered: false });
      const references: string[] = [];
      await transaction(async ({ handle }) => {
        const tx = offline.within(handle);
        const [pushed] = await tx.push(queue, { value: 1, id: AWKWARD, priority: 'high' });
        const timer = await tx.schedule(queue, 'k', 2, { at: '2030-01-01T00:00:00.000999Z', id: 'id' });
        assert.deepEqual(await column(`SELECT queen.reference_v1($1, NULL, 'id', NULL, '2030-01-01Z')`, queue), [timer.reference]);
        assert.deepEqual(await tx.jobStatus(timer.reference), {
          reference: timer.reference, state: 'scheduled', attempts: 0, lastError: undefined, runAt: new Date('2030-01-01T00:00:00.000Z'),
          worker: undefined, output: undefined, startedAt: undefined, finishedAt: undefined,
        });
        assert.equal((await tx.cancelJob(pushed.reference)).state, 'canceled');
        references.push(pushed.reference, timer.reference);
      });
      assert.deepEqual(await Promise.all(references.map(async (r) => (await regent.job(r).status()).state)), ['canceled', 'scheduled']);
      assert.match(String(await column('SELECT partition FROM queen.get_job_v2($1)', references[0])), /^Default-high-/);
    });

    void test('a commit stores the messages unchanged', async () => {
      const queue = randomUUID();
      const values = [{ snake_case: AWKWARD, nul: '\0', big: 12345678901234567890n }, null, 1e21];
      await transaction(async ({ handle, execute }) => {
        await execute(effect(queue, 1));
        const tx = offline.within(handle);
        assert.deepEqual(await tx.push(queue), []);
        const pushed = await tx.push<unknown>(queue, ...values.map((value, i) => ({ value, partition: AWKWARD, id: `${AWKWARD}${i}` })));
        assert.deepEqual(pushed, values.map((_, i) => (
          { status: 'queued', messageId: pushed[i].messageId, transactionId: `${AWKWARD}${i}`, partition: AWKWARD, offset: pushed[0].offset + i, reference: pushed[i].reference })));
        assert.match(pushed[0].messageId, /^[0-9a-f-]{36}$/);
        assert.deepEqual(await tx.push(queue, { value: 0, partition: AWKWARD, id: `${AWKWARD}1` }), [{ ...pushed[1], status: 'duplicate' }]);
        assert.deepEqual(await stored(queue), []);
      });
      assert.deepEqual(await effects(queue), [1]);
      assert.deepEqual(await stored(queue), [`{"snake_case":${JSON.stringify(AWKWARD)},"nul":"\\u0000","big":"12345678901234567890"}`, 'null', '1e+21']);
    });

    void test('a rollback discards messages and timers, and undoes a cancellation', async () => {
      const queue = randomUUID();
      await regent.timers(queue).schedule('kept', 1, { delayMs: 3_600_000 });
      await assert.rejects(transaction(async ({ handle }) => {
        const tx = offline.within(handle);
        await tx.push(queue, { value: 1, headers: { a: 'b' } });
        await tx.schedule(queue, 'discarded', 1, { delayMs: 3_600_000 });
        assert.equal(await tx.cancel(queue, 'kept'), true);
        throw rollback;
      }), rollback);
      assert.deepEqual(await stored(queue), []);
      assert.ok(await regent.timers(queue).get('kept'));
      assert.equal(await regent.timers(queue).get('discarded'), undefined);
    });

    void test('a savepoint rolls back only its own messages', async () => {
      const queue = randomUUID();
      await transaction(async ({ handle, savepoint }) => {
        const tx = offline.within(handle);
        await tx.push(queue, { value: 1 });
        await assert.rejects(savepoint(async (inner) => {
          await offline.within(inner.handle).push(queue, { value: 2 });
          throw rollback;
        }), rollback);
        await savepoint((inner) => offline.within(inner.handle).push(queue, { value: 3 }));
        await tx.push(queue, { value: 4 });
      });
      assert.deepEqual(await stored(queue), ['1', '3', '4']);
    });

    void test('timers are scheduled, replaced and canceled', async () => {
      const queue = randomUUID();
      let expected = {};
      await transaction(async ({ handle, execute }) => {
        const tx = offline.within(handle);
        await execute(`SET LOCAL timezone = 'Asia/Tokyo'`);
        const [earliest] = await column(`SELECT to_char((clock_timestamp() + '1 h') AT TIME ZONE 'UTC', 'YYYY-MM-DD"T"HH24:MI:SS.US"Z"')`);
        assert.equal((await tx.schedule(queue, AWKWARD, 0, { delayMs: 1 })).status, 'scheduled');
        const timer = await tx.schedule(queue, AWKWARD, AWKWARD, { delayMs: 3_600_000, partition: 'p', id: 'id', headers: { snake_case: AWKWARD } });
        const { messageId, deliverAt, reference } = timer;
        assert.deepEqual(timer, { status: 'rescheduled', key: AWKWARD, transactionId: 'id', messageId, deliverAt, reference });
        assert.ok(deliverAt > String(earliest), 'the delay counts from the call');
        const payload = Buffer.from(JSON.stringify(AWKWARD)).toString('base64');
        expected = { messageId, deliverAt, payload, partition: 'p', txn: 'id', headers: { snake_case: AWKWARD } };
        await tx.schedule(queue, 'canceled', 0, { delayMs: 0 });
        assert.deepEqual([await tx.cancel(queue, 'canceled'), await tx.cancel(queue, 'canceled')], [true, false]);
      });
      const found = await regent.timers(queue).get(AWKWARD);
      assert.deepEqual(found, { ...found, ...expected });
    });

    void test('an effect with its ack happens once, whenever the handler fails', async () => {
      const queue = randomUUID();
      await regent.push(queue, ...[1, 2, 3, 4].map((value) => ({ value })));
      const afterCommit = new Error('after the commit');
      const { calls, errors } = await consumeUntil(queue, 4, async (m) => {
        await transaction(async ({ handle, execute }) => {
          await execute(effect(queue, m.value));
          await offline.within(handle).ack({ ...m });
          if (m.value === 2 && m.attempt === 1) throw rollback;
        });
        if (m.value === 3) throw afterCommit;
      });
      assert.deepEqual(calls, [1, 2, 2, 3, 4]);
      assert.deepEqual(errors, [rollback, afterCommit]);
      assert.deepEqual(await effects(queue), [1, 2, 3, 4]);
      assert.deepEqual(await stored(queue), []);
    });

    void test('a second ack aborts its transaction', async () => {
      const queue = randomUUID();
      await regent.push(queue, { value: 1 });
      const { errors } = await consumeUntil(queue, 1, async (m) => {
        const once = () => transaction(async ({ handle, execute }) => {
          await execute(effect(queue, 1));
          await offline.within(handle).ack(m);
        });
        await once();
        await assert.rejects(once(), (error) => inspect(error).includes('QN409'));
      });
      assert.deepEqual(errors, []);
      assert.deepEqual(await effects(queue), [1]);
    });

    void test('the pool and an ended transaction are refused', async () => {
      const queue = randomUUID();
      assert.throws(() => offline.within(topLevel[0] as TransactionHandle), topLevel[1]);
      const ended: ReturnType<Regent['within']>[] = [];
      await transaction(async ({ handle }) => {
        ended.push(offline.within(handle), offline.within(handle));
        await ended[0].cancel(queue, 'k');
      });
      const refusal = /transaction has ended|already complete|already committed|already closed|already released|commit has been called/i;
      for (const tx of ended) {
        await assert.rejects(tx.push(queue, { value: 1 }), refusal);
        await assert.rejects(tx.schedule(queue, 'k', 1, { delayMs: 3_600_000 }), refusal);
      }
      // A pool gives the same connection to the next transaction.
      await transaction(async ({ handle }) => {
        if (name !== 'node-postgres') await assert.rejects(ended[0].push(queue, { value: 1 }), refusal);
        await offline.within(handle).push(queue, { value: 2 });
      });
      assert.deepEqual(await stored(queue), ['2']);
      assert.equal(await regent.timers(queue).get('k'), undefined);
    });
  });
}

await test('a node-postgres client is checked at each call', async (t) => {
  const queue = randomUUID();
  const client = new pg.Client(process.env.DATABASE_URL);
  await client.connect();
  t.after(() => client.end());
  const tx = offline.within(client);
  for (const value of [1, 2]) {
    await assert.rejects(tx.push(queue, { value: 0 }), /has not begun: pass a client .* that has run BEGIN/);
    await client.query('BEGIN');
    await tx.push(queue, { value });
    await client.query('COMMIT');
  }
  await client.query('BEGIN');
  await Promise.all([assert.rejects(tx.push(queue, { value: 0 }), /await each call/), client.query('ROLLBACK')]);
  assert.deepEqual(await stored(queue), ['1', '2']);
});

await test('a function that runs a query is a transaction, unless it uses a pool or returns something else', async (t) => {
  const task = offline.task(randomUUID(), { orderBy: () => 'k' }, (n: number) => n);
  const client = await pool.connect();
  t.after(() => client.release());
  await assert.rejects(task.enqueue(0, { within: (text, values) => pool.query(text, values) }), /has not begun: pass a function/);
  for (const end of ['ROLLBACK', 'COMMIT']) {
    await client.query('BEGIN');
    await task.enqueue(1, { within: (text, values) => client.query(text, values) });
    await task.enqueueMany([2, 3], { within: async (text, values) => (await client.query({ text, values, rowMode: 'array' })).rows });
    await assert.rejects(task.enqueue(0, { within: async (text, values) => [(await client.query(text, values)).rows, 1] }), /must resolve to the rows/);
    await client.query(end);
  }
  assert.deepEqual(await stored(task.name), ['1', '2', '3']);
});

await test('unknown handles and invalid arguments are refused, and the transaction goes on', async () => {
  for (const handle of [undefined, null, 'postgres://', {}, new Transaction(), { query() {} }]) {
    assert.throws(() => offline.within(handle as TransactionHandle), /needs a transaction of node-postgres, postgres.js, Knex/);
  }
  // @ts-expect-error The types refuse a pool too.
  assert.throws(() => offline.within(pool));
  assert.throws(() => offline.within(Promise.resolve() as never), /await the promise/);

  const queue = randomUUID();
  const { transaction, close } = libraries['node-postgres']();
  await transaction(async ({ handle }) => {
    const tx = offline.within(handle);
    await assert.rejects(tx.push(queue, { value: 1 }, { value: NaN }), /items\[1\]\.value holds NaN/);
    await assert.rejects(tx.schedule(queue, 'k', 1, { delayMs: NaN }), /delayMs must be/);
    await assert.rejects(tx.schedule(queue, undefined as never, 1, { delayMs: 1 }), /key must be/);
    await assert.rejects(tx.ack({} as never), /needs a delivered message/);
    await tx.push(queue, { value: 2 });
  }).finally(close);
  assert.deepEqual(await stored(queue), ['2']);
});

await test('push middleware sees the messages of within', async (t) => {
  const queue = randomUUID();
  const seen: Outgoing[] = [];
  const tagging = new Regent(url, {
    pushMiddleware: [(messages, next) => {
      seen.push(...structuredClone(messages));
      for (const m of messages) m.headers.tenant = 'acme';
      return next();
    }],
  });
  const client = await pool.connect();
  t.after(() => client.release());
  await client.query('BEGIN');
  await tagging.within(client).push(queue, { value: 2, partition: 'p', id: 'a', headers: { own: '1' } });
  await tagging.within(client).schedule(queue, 'k', 3, { delayMs: 0, partition: 'p', id: 'b' });
  await client.query('COMMIT');
  assert.deepEqual(seen, [{ queue, partition: 'p', id: 'a', headers: { own: '1' } }, { queue, partition: 'p', id: 'b', headers: {} }]);
  const headers: unknown[] = [];
  await consumeUntil(queue, 3, (m) => void headers.push(m.headers));
  assert.deepEqual(headers, [{ own: '1', tenant: 'acme' }, { tenant: 'acme' }]);
});

await test('a handler that fails after committing its ack over HTTP does not hold up its batch', async () => {
  const queue = randomUUID();
  await regent.push(queue, { value: 1 }, { value: 2 });
  const { calls, errors } = await consumeUntil(queue, 2, async (m) => {
    await regent.commit(new Transaction().ack(m));
    if (m.value === 1) throw rollback;
  });
  assert.deepEqual({ calls, errors }, { calls: [1, 2], errors: [rollback] });
});
