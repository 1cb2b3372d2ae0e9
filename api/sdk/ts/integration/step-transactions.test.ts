// Steps that commit with a transaction of each library. This file has no casts, so tsc checks the type that each step receives.
import assert from 'node:assert/strict';
import { randomUUID } from 'node:crypto';
import { describe, test } from 'node:test';
import { setTimeout as sleep } from 'node:timers/promises';
import { PrismaPg } from '@prisma/adapter-pg';
import { defineContract, postgres15, postgresDriver } from '@prisma/orm-postgres/contract-builder';
import prismaPostgres from '@prisma/orm-postgres/runtime';
import { sql as drizzleSQL } from 'drizzle-orm';
import { drizzle as drizzleOnPg } from 'drizzle-orm/node-postgres';
import { drizzle as drizzleOnPostgresJs } from 'drizzle-orm/postgres-js';
import createKnex from 'knex';
import { Kysely, PostgresDialect, sql as kyselySQL } from 'kysely';
import pg from 'pg';
import postgres from 'postgres';
import postgres3 from 'postgres3';
import { Regent, type StepMessage } from 'regent-client';
import { Sequelize } from 'sequelize';
import { DataSource } from 'typeorm';
import { PrismaClient, type Prisma } from './generated/prisma/client.js';
import { libraries } from './libraries.js';
import { connectionString } from './library.js';
import { deadLetter, gate, waitsFor, working } from './support.js';

const client = () => new Regent(process.env.REGENT_URL ?? '');
const STEPS = { steps: true, backoffMs: 0 };
const pool = new pg.Pool({ connectionString });
await pool.query('CREATE TABLE IF NOT EXISTS step_effects (job text)');
const role = `steps_${randomUUID().slice(0, 8)}`;
await pool.query(`CREATE ROLE ${role}`);
const schema = `customer_${randomUUID().slice(0, 8)}`;
await pool.query(`CREATE SCHEMA ${schema} CREATE TABLE step_effects (job text)`);
const insert = ({ transactionId }: StepMessage) => `INSERT INTO step_effects VALUES ('${transactionId}')`;
const effects = async (id: string) => (await pool.query('SELECT FROM step_effects WHERE job = $1', [id])).rowCount;

const { host, port, user, password, database } = new pg.Client(connectionString);
const [sql4, sql3] = [postgres(connectionString), postgres3(connectionString)];
const knex = createKnex({ client: 'pg', connection: connectionString });
const kysely = new Kysely<object>({ dialect: new PostgresDialect({ pool: new pg.Pool({ connectionString }) }) });
const [drizzlePg, drizzleJs] = [drizzleOnPg(pool), drizzleOnPostgresJs(postgres(connectionString))];
// A step must replace these limits, as it must the default of five seconds.
const prisma7 = new PrismaClient({ adapter: new PrismaPg({ connectionString }), transactionOptions: { timeout: 1 } });
const contract = defineContract({ requiredCapabilities: [...postgres15, ...postgresDriver] });
const prisma8 = prismaPostgres({ contract, url: connectionString, transactionOptions: { timeout: 1 } });
const sequelize = new Sequelize({ dialect: 'postgres', host, port, username: user, password, database, logging: false });
const typeOrm = await new DataSource({ type: 'postgres', extra: { connectionString } }).initialize();
const serializable = { transaction: (run: (tx: Prisma.TransactionClient) => Promise<unknown>) => prisma7.$transaction(run, { isolationLevel: 'Serializable', maxWait: 60_000, timeout: 60_000 }) };

type Body = (execute: (text: string) => PromiseLike<unknown>) => Promise<unknown>;

/** Each makes a step whose function calls body. */
const steps: Record<string, (m: StepMessage, body: Body) => Promise<unknown>> = {
  'node-postgres': (m, body) => m.step('a', (tx) => body((text) => tx.query(text)), { transaction: pool }),
  'postgres.js 4': (m, body) => m.step('a', (tx) => body((text) => tx.unsafe(text)), { transaction: sql4 }),
  'postgres.js 3': (m, body) => m.step('a', (tx) => body((text) => tx.unsafe(text)), { transaction: sql3 }),
  'Knex': (m, body) => m.step('a', (trx) => body((text) => trx.raw(text)), { transaction: knex }),
  'Kysely': (m, body) => m.step('a', (trx) => body((text) => kyselySQL.raw(text).execute(trx.withoutPlugins())), { transaction: kysely }),
  'Drizzle on node-postgres': (m, body) => m.step('a', (tx) => body((text) => tx.execute(drizzleSQL.raw(text))), { transaction: drizzlePg }),
  'Drizzle on postgres.js': (m, body) => m.step('a', (tx) => body((text) => tx.execute(drizzleSQL.raw(text))), { transaction: drizzleJs }),
  'Prisma 7': (m, body) => m.step('a', (tx) => body((text) => tx.$executeRawUnsafe(text)), { transaction: prisma7 }),
  'Prisma 8': (m, body) =>
    m.step('a', (tx) => body((text) => tx.execute(tx.raw.sql(Object.assign([text], { raw: [text] })).affectedCount().build())), { transaction: prisma8 }),
  'Sequelize': (m, body) => m.step('a', (transaction) => (transaction.afterCommit(() => {}), body((text) => sequelize.query(text, { transaction }))), { transaction: sequelize }),
  'TypeORM': (m, body) => m.step('a', (manager) => body((text) => manager.query(text)), { transaction: typeOrm }),
  "the application's own object": (m, body) => m.step('a', (tx) => body((text) => tx.$executeRawUnsafe(text)), { transaction: serializable }),
};

/** It is never called: each directive fails the build if the step's transaction has the type any. */
export const types = ({ step }: StepMessage) => [
  // @ts-expect-error it has no such member
  step('a', (tx) => tx.missing, { transaction: pool }),
  // @ts-expect-error it has no such member
  step('a', (tx) => tx.missing, { transaction: sql4 }),
  // @ts-expect-error it has no such member
  step('a', (tx) => tx.missing, { transaction: knex }),
  // @ts-expect-error it has no such member
  step('a', (tx) => tx.missing, { transaction: prisma7 }),
  // @ts-expect-error it has no such member
  step('a', (tx) => tx.missing, { transaction: sequelize }),
  // @ts-expect-error it has no such member
  step('a', (tx) => tx.missing, { transaction: typeOrm }),
];

await describe('steps in transactions', { concurrency: 3, timeout: 300_000 }, () => {
  for (const [name, step] of Object.entries(steps)) {
    void test(`a step of ${name} commits once, or not at all`, async () => {
      const regent = client();
      const awkward = `? $1 :a ' " \\ QN413 \0 😀`;
      const calls: Record<string, number> = {};
      const task = regent.task(randomUUID(), { ...STEPS, retryLimit: 2 }, async (way: string, m) => {
        const { attempt } = m;
        const value = await step(m, async (execute) => {
          calls[way] = (calls[way] ?? 0) + 1;
          await execute(insert(m));
          if (way === 'retried') return attempt === 1 ? Promise.reject(new Error('rollback')) : [awkward, attempt];
          if (way === 'conflict' && calls[way] < 5) await execute(`DO 'BEGIN RAISE SQLSTATE ''${calls[way] % 2 ? '40001' : '40P01'}''; END'`);
          if (way === 'role') await execute(`SET LOCAL ROLE ${role}`);
          if (way.startsWith('commit')) await execute('COMMIT');
          if (way === 'commitAndFail') throw new Error('after its own commit');
          return way === 'large' ? 'x'.repeat(1 << 20) : way === 'map' ? new Map() : attempt;
        });
        if (way === 'retried' && attempt === 2) throw new Error('after the commit');
        return value;
      });
      const ids = ['retried', 'conflict', 'role', 'commit', 'commitAndFail', 'large', 'map'].map((way) => `${way}-${randomUUID()}`);
      await working(regent, async () => {
        const [retried, conflict, withRole, commit, commitAndFail, large, map] = await task.enqueueMany(ids.map((id) => task.prepare(id.split('-')[0], { id })));
        assert.deepEqual([await retried.wait(), await conflict.wait(), await withRole.wait()], [[awkward, 2], 1, 1]);
        for (const job of [commit, commitAndFail]) assert.match(await deadLetter(job), /^(?!SELECT).*must not commit/);
        await commit.redrive();
        assert.match(await deadLetter(commit), /^(?!SELECT).*must not commit/);
        assert.match(await deadLetter(large), /^(?!SELECT).*the value of step.*MiB/);
        assert.match(await deadLetter(map), /^the result of step "a" cannot be stored: result holds a Map/);
      });
      assert.deepEqual(await Promise.all(ids.map(effects)), [1, 1, 1, 1, 1, 0, 0]);
    });
  }

  for (const [name, step] of Object.entries(steps)) {
    void test(`a step of ${name} has the settings of its function, or else fails`, async () => {
      const regent = client();
      const task = regent.task(randomUUID(), { steps: true, retryLimit: 0 }, (statement: string, m) => step(m, async (execute) => {
        await execute(statement);
        await execute(insert(m));
      }));
      const ids = [randomUUID(), randomUUID()];
      const statements = [`SET LOCAL search_path = ${schema}`, 'SET TRANSACTION ISOLATION LEVEL REPEATABLE READ'];
      await working(regent, async () => {
        const [inSchema, isolated] = await task.enqueueMany(ids.map((id, i) => task.prepare(statements[i], { id })));
        await inSchema.wait();
        assert.match(await deadLetter(isolated), /ISOLATION LEVEL/);
      });
      assert.deepEqual(await Promise.all(ids.map(effects)), [0, 0]);
      assert.equal((await pool.query(`SELECT FROM ${schema}.step_effects WHERE job = $1`, [ids[0]])).rowCount, 1);
    });
  }

  for (const [name, open] of Object.entries(libraries)) {
    void test(`a step refuses an open transaction of ${name}, in which a signal can be sent`, async () => {
      const [regent, library] = [client(), open()];
      const task = regent.task(randomUUID(), STEPS, async (_: void, m) => {
        const value = await m.waitForSignal<string>('go');
        await library.transaction(({ handle }) => m.step(value, () => assert.fail(), { transaction: Object(handle) }));
      });
      const job = await task.enqueue();
      await library.transaction(({ handle }) => job.sendSignal('go', 'a', { within: handle }));
      await working(regent, async () => assert.match(await deadLetter(job), /cannot run inside another transaction/));
      await library.close();
    });
  }

  void test("a library's own commit happens once, an error after the commit is logged, and a single connection is refused", async () => {
    const regent = client();
    const single = new pg.Client(connectionString);
    const ways: Record<string, (m: StepMessage) => Promise<unknown>> = {
      knex: (m) => m.step('a', (trx) => trx.raw(insert(m)).then(() => trx.commit()).then(() => {}), { transaction: knex }),
      sequelize: (m) => m.step('a', (transaction) => sequelize.query(insert(m), { transaction }).then(() => transaction.commit()), { transaction: sequelize }),
      callback: (m) => m.step('a', (transaction) => void transaction.afterCommit(() => Promise.reject(new Error('in the callback'))), { transaction: sequelize }),
      single: (m) => m.step('a', () => assert.fail(), { transaction: drizzleOnPg(single) }),
    };
    const task = regent.task(randomUUID(), STEPS, (way: string, m) => ways[way](m));
    const ids = Object.keys(ways).map((way) => `${way}-${randomUUID()}`);
    const logged = await working(regent, async () => {
      const jobs = await task.enqueueMany(ids.map((id) => task.prepare(id.split('-')[0], { id })));
      for (const job of jobs.slice(0, 2)) assert.match(await deadLetter(job), /must not commit/);
      await jobs[2].wait();
      assert.match(await deadLetter(jobs[3]), /single pg.Client/);
    });
    assert.deepEqual(await Promise.all(ids.map(effects)), [1, 1, 0, 0]);
    assert.match(logged.join('\n'), /step has committed.*in the callback/);
  });

  void test('serializable steps that conflict at their commit use no attempt', async () => {
    const regent = client();
    const [id, [overlapping, noteOverlap]] = [randomUUID(), gate()];
    let calls = 0;
    const task = regent.task(randomUUID(), { steps: true, retryLimit: 0 }, (_: void, m) => m.step('a', async (tx) => {
      const { length } = await tx.$queryRawUnsafe<unknown[]>(`SELECT job FROM step_effects WHERE job = '${id}'`);
      await tx.$executeRawUnsafe(`INSERT INTO step_effects VALUES ('${id}')`);
      if (++calls === 2) noteOverlap();
      return overlapping.then(() => sleep(1, length));
    }, { transaction: serializable }));
    await working(regent, async () => {
      const jobs = await task.enqueueMany([undefined, undefined]);
      assert.deepEqual([await jobs[0].wait(), await jobs[1].wait()].sort(), [0, 1]);
    });
  });

  void test("a step notices if the application's method does not commit, or only loses the answer", async () => {
    const regent = client();
    type Run = Parameters<typeof drizzlePg.transaction>[0];
    const run = (m: StepMessage, transaction: { transaction(run: Run): Promise<unknown> }) =>
      m.step('a', (tx) => tx.execute(drizzleSQL.raw(insert(m))).then(() => m.attempt), { transaction });
    const ways: Record<string, (m: StepMessage) => Promise<unknown>> = {
      savepoint: (m) => drizzlePg.transaction((outer) => run(m, { transaction: (callback) => outer.transaction(callback) })),
      rollback: (m) => run(m, { transaction: (callback) => drizzlePg.transaction((tx) => callback(tx).then(() => tx.rollback())).catch(() => {}) }),
      lost: (m) => run(m, { transaction: (callback) => drizzlePg.transaction(callback).then(() => Promise.reject(new Error('connection reset'))) }),
    };
    const task = regent.task(randomUUID(), STEPS, (way: string, m) => ways[way](m));
    const ids = Object.keys(ways).map((way) => `${way}-${randomUUID()}`);
    await working(regent, async () => {
      const [savepoint, rollback, lost] = await task.enqueueMany(ids.map((id) => task.prepare(id.split('-')[0], { id })));
      for (const job of [savepoint, rollback]) assert.match(await deadLetter(job), /step "a" has not committed/);
      assert.deepEqual([await lost.wait(), (await lost.status()).attempts], [1, 1]);
    });
    assert.deepEqual(await Promise.all(ids.map(effects)), [0, 0, 1]);
  });

  void test('a step of node-postgres survives the loss of its connection, and a failed statement that it has caught commits nothing', async () => {
    const regent = client();
    const own = new pg.Pool({ connectionString, max: 1 });
    const task = regent.task(randomUUID(), STEPS, async (_: void, m) => {
      const attempt = await m.step('a', async (tx) => {
        await tx.query(insert(m));
        await tx.query(['SELECT pg_terminate_backend(pg_backend_pid())', 'SELECT 1 / 0', 'SELECT'][m.attempt - 1]).catch(() => {});
        return m.attempt;
      }, { transaction: own });
      return [attempt, await m.waitForSignal('go')];
    });
    const id = randomUUID();
    await working(regent, async () => {
      const job = await task.enqueue(undefined, { id });
      await waitsFor(job, 'go').then(() => job.sendSignal('go'));
      assert.deepEqual(await job.wait(), [3, null]);
    });
    assert.deepEqual([await effects(id), own.idleCount], [1, own.totalCount]);
    await own.end();
  });
});

await pool.query(`DROP ROLE ${role}`);
await Promise.all([
  pool.end(), sql4.end(), sql3.end(), knex.destroy(), kysely.destroy(), drizzleJs.$client.end(), prisma7.$disconnect(), prisma8.close(), sequelize.close(), typeOrm.destroy(),
]);
