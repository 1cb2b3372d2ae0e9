// Steps that commit with a transaction of each library. This file has no casts, so tsc checks the type that each step receives.
import assert from 'node:assert/strict';
import { randomUUID } from 'node:crypto';
import { describe, test } from 'node:test';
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
import { deadLetter, waitsFor, working } from './support.js';

const client = () => new Regent(process.env.REGENT_URL ?? '');
const STEPS = { steps: true, backoffMs: 0 };
const pool = new pg.Pool({ connectionString });
await pool.query('CREATE TABLE IF NOT EXISTS step_effects (job text)');
const insert = ({ transactionId }: StepMessage) => `INSERT INTO step_effects VALUES ('${transactionId}')`;
const effects = async (id: string) => (await pool.query('SELECT FROM step_effects WHERE job = $1', [id])).rowCount;

const { host, port, user, password, database } = new pg.Client(connectionString);
const [sql4, sql3] = [postgres(connectionString), postgres3(connectionString)];
const knex = createKnex({ client: 'pg', connection: connectionString });
const kysely = new Kysely<object>({ dialect: new PostgresDialect({ pool: new pg.Pool({ connectionString }) }) });
const [drizzlePg, drizzleJs] = [drizzleOnPg(pool), drizzleOnPostgresJs(postgres(connectionString))];
const prisma7 = new PrismaClient({ adapter: new PrismaPg({ connectionString }), transactionOptions: { maxWait: 60_000, timeout: 60_000 } });
const contract = defineContract({ requiredCapabilities: [...postgres15, ...postgresDriver] });
const prisma8 = prismaPostgres({ contract, url: connectionString, transactionOptions: { timeout: 60_000 } });
const sequelize = new Sequelize({ dialect: 'postgres', host, port, username: user, password, database, logging: false });
const typeOrm = await new DataSource({ type: 'postgres', extra: { connectionString } }).initialize();
const serializable = { transaction: (run: (tx: Prisma.TransactionClient) => Promise<unknown>) => prisma7.$transaction(run, { isolationLevel: 'Serializable' }) };

/** Each makes a step that inserts a row for its job, and then returns the result of finish. */
const steps: Record<string, (m: StepMessage, finish: () => unknown) => Promise<unknown>> = {
  'node-postgres': (m, finish) => m.step('a', (tx) => tx.query(insert(m)).then(finish), { transaction: pool }),
  'postgres.js 4': (m, finish) => m.step('a', (tx) => tx.unsafe(insert(m)).then(finish), { transaction: sql4 }),
  'postgres.js 3': (m, finish) => m.step('a', (tx) => tx.unsafe(insert(m)).then(finish), { transaction: sql3 }),
  'Knex': (m, finish) => m.step('a', (trx) => trx.raw(insert(m)).then(finish), { transaction: knex }),
  'Kysely': (m, finish) => m.step('a', (trx) => kyselySQL.raw(insert(m)).execute(trx.withoutPlugins()).then(finish), { transaction: kysely }),
  'Drizzle on node-postgres': (m, finish) => m.step('a', (tx) => tx.execute(drizzleSQL.raw(insert(m))).then(finish), { transaction: drizzlePg }),
  'Drizzle on postgres.js': (m, finish) => m.step('a', (tx) => tx.execute(drizzleSQL.raw(insert(m))).then(finish), { transaction: drizzleJs }),
  'Prisma 7': (m, finish) => m.step('a', (tx) => tx.$executeRawUnsafe(insert(m)).then(finish), { transaction: prisma7 }),
  'Prisma 8': (m, finish) =>
    m.step('a', (tx) => tx.execute(tx.raw.sql(Object.assign([insert(m)], { raw: [insert(m)] })).affectedCount().build()).then(finish), { transaction: prisma8 }),
  'Sequelize': (m, finish) => m.step('a', (transaction) => (transaction.afterCommit(() => {}), sequelize.query(insert(m), { transaction }).then(finish)), { transaction: sequelize }),
  'TypeORM': (m, finish) => m.step('a', (manager) => manager.query(insert(m)).then(finish), { transaction: typeOrm }),
  "the application's own object": (m, finish) => m.step('a', (tx) => tx.$executeRawUnsafe(insert(m)).then(finish), { transaction: serializable }),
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
      const task = regent.task(randomUUID(), { ...STEPS, retryLimit: 2 }, async (way: string, m) => {
        const value = await step(m, async () => {
          if (way === 'retried') return m.attempt === 1 ? Promise.reject(new Error('rollback')) : [awkward, m.attempt];
          if (way !== 'overtaken') return way === 'large' ? 'x'.repeat(1 << 20) : new Map();
          // This stands for a frozen worker that commits just before this one.
          await pool.query(`SELECT queen.record_result_v1($1, $2, $3, 'a', '"other"', $4)`, [m.partitionId, m.offset, m.leaseId, m.consumerGroup]);
          return 'own';
        });
        if (way === 'retried' && m.attempt === 2) throw new Error('after the commit');
        return value;
      });
      const ids = ['retried', 'overtaken', 'large', 'map'].map((way) => `${way}-${randomUUID()}`);
      await working(regent, async () => {
        const [retried, overtaken, large, map] = await task.enqueueMany(ids.map((id) => task.prepare(id.split('-')[0], { id })));
        assert.deepEqual([await retried.wait(), await overtaken.wait()], [[awkward, 2], 'other']);
        assert.match(await deadLetter(large), /^(?!SELECT).*the value of step.*MiB/);
        assert.match(await deadLetter(map), /^the result of step "a" cannot be stored: result holds a Map/);
      });
      assert.deepEqual(await Promise.all(ids.map(effects)), [1, 0, 0, 0]);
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

await Promise.all([
  pool.end(), sql4.end(), sql3.end(), knex.destroy(), kysely.destroy(), drizzleJs.$client.end(), prisma7.$disconnect(), prisma8.close(), sequelize.close(), typeOrm.destroy(),
]);
