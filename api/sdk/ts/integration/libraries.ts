// Each supported library behind one interface. This file has no casts, so tsc checks that within accepts the real types.
// The libraries are configured to rename columns and convert values, which must not affect within.
import { PrismaPg } from '@prisma/adapter-pg';
import { defineContract, postgres15, postgresDriver } from '@prisma/orm-postgres/contract-builder';
import prismaPostgres from '@prisma/orm-postgres/runtime';
import { sql as drizzleSQL } from 'drizzle-orm';
import { drizzle as drizzleOnPg } from 'drizzle-orm/node-postgres';
import type { PgDatabase, PgQueryResultHKT } from 'drizzle-orm/pg-core';
import { drizzle as drizzleOnPostgresJs } from 'drizzle-orm/postgres-js';
import createKnex, { type Knex } from 'knex';
import { CamelCasePlugin, Kysely, ParseJSONResultsPlugin, PostgresDialect, sql as kyselySQL, type Transaction } from 'kysely';
import pg from 'pg';
import postgres from 'postgres';
import postgres3 from 'postgres3';
import { Sequelize, type Options as SequelizeOptions, type Transaction as SequelizeTransaction } from 'sequelize';
import { DataSource, type EntityManager } from 'typeorm';
import { PrismaClient } from './generated/prisma/client.js';
import { connectionString, convertingTypes, nodePostgres, withSavepointsInSQL, type Body, type Library, type Open } from './library.js';

const transform = { column: { from: (name: string) => name.toUpperCase() }, value: { from: (converted: unknown) => ({ converted }) } };

function postgresJs4(): Library {
  const sql = postgres(connectionString, { transform });
  const open = (tx: postgres.TransactionSql): Open => ({
    handle: tx, execute: (text) => tx.unsafe(text), savepoint: (body) => tx.savepoint((inner) => body(open(inner))),
  });
  return { transaction: (body) => sql.begin((tx) => body(open(tx))), topLevel: [sql, /sql\.begin\(\)/], close: () => sql.end() };
}

function postgresJs3(): Library {
  const sql = postgres3(connectionString, { transform });
  const open = (tx: postgres3.TransactionSql): Open => ({
    handle: tx, execute: (text) => tx.unsafe(text), savepoint: (body) => tx.savepoint((inner) => body(open(inner))),
  });
  return { transaction: (body) => sql.begin((tx) => body(open(tx))), topLevel: [sql, /sql\.begin\(\)/], close: () => sql.end() };
}

function knex(config: Knex.Config): Library {
  const db = createKnex({ client: 'pg', connection: connectionString, ...config });
  const open = (trx: Knex.Transaction): Open => ({
    handle: trx, execute: (text) => trx.raw(text), savepoint: (body) => trx.transaction((inner) => body(open(inner))),
  });
  return { transaction: (body) => db.transaction((trx) => body(open(trx))), topLevel: [db, /knex\.transaction\(\)/], close: () => db.destroy() };
}

function kysely(controlled: boolean): Library {
  const dialect = new PostgresDialect({ pool: new pg.Pool({ connectionString }) });
  const db = new Kysely<object>({ dialect, plugins: [new ParseJSONResultsPlugin(), new CamelCasePlugin({ upperCase: true })] });
  const execute = (trx: Transaction<object>) => (text: string) => kyselySQL.raw(text).execute(trx);
  return {
    async transaction(body) {
      if (!controlled) return db.transaction().execute((trx) => body(withSavepointsInSQL(trx, execute(trx))));
      const trx = await db.startTransaction().execute();
      try {
        await body(withSavepointsInSQL(trx, execute(trx)));
      } catch (error) {
        await trx.rollback().execute();
        throw error;
      }
      return trx.commit().execute();
    },
    topLevel: [db, /db\.transaction\(\)/],
    close: () => db.destroy(),
  };
}

function drizzle(db: PgDatabase<PgQueryResultHKT> & { $client: { end(): Promise<void> } }): Library {
  const run = (on: PgDatabase<PgQueryResultHKT>, body: Body): Promise<unknown> =>
    on.transaction((tx) => body({ handle: tx, execute: (text) => tx.execute(drizzleSQL.raw(text)), savepoint: (inner) => run(tx, inner) }));
  return { transaction: (body) => run(db, body), topLevel: [db, /db\.transaction\(\)/], close: () => db.$client.end() };
}

function prisma7(): Library {
  const client = new PrismaClient({ adapter: new PrismaPg({ connectionString }) });
  const limits = { maxWait: 60_000, timeout: 60_000 };
  return {
    transaction: (body) => client.$transaction((tx) => body(withSavepointsInSQL(tx, (text) => tx.$executeRawUnsafe(text))), limits),
    topLevel: [client, /prisma\.\$transaction\(\)/],
    close: () => client.$disconnect(),
  };
}

function prisma8(): Library {
  const contract = defineContract({ requiredCapabilities: [...postgres15, ...postgresDriver] });
  const db = prismaPostgres({ contract, url: connectionString, transactionOptions: { timeout: 60_000 } });
  const open = (tx: Parameters<Parameters<typeof db.transaction>[0]>[0]): Open => ({
    handle: tx,
    execute: (text) => tx.execute(tx.raw.sql(Object.assign([text], { raw: [text] })).affectedCount().build()),
    savepoint: (body) => tx.transaction((inner) => body(open(inner))),
  });
  return { transaction: (body) => db.transaction((tx) => body(open(tx))), topLevel: [db, /db\.transaction\(\)/], close: () => db.close() };
}

function sequelize(options: SequelizeOptions): Library {
  const { host, port, user, password, database } = new pg.Client(connectionString);
  const db = new Sequelize({ dialect: 'postgres', host, port, username: user, password, database, logging: false, ...options });
  const run = (parent: SequelizeTransaction | undefined, body: Body): Promise<unknown> =>
    db.transaction({ transaction: parent }, (transaction) =>
      body({ handle: transaction, execute: (text) => db.query(text, { transaction }), savepoint: (inner) => run(transaction, inner) }));
  return { transaction: (body) => run(undefined, body), topLevel: [db, /sequelize\.transaction\(\)/], close: () => db.close() };
}

/** A transaction passes its EntityManager, and a savepoint its QueryRunner. */
function typeOrm(): Library {
  const source = new DataSource({ type: 'postgres', extra: { connectionString } });
  const ready = source.initialize();
  const run = (on: EntityManager, body: Body): Promise<unknown> =>
    on.transaction((manager) => body({ handle: on.queryRunner ?? manager, execute: (text) => manager.query(text), savepoint: (inner) => run(manager, inner) }));
  return {
    transaction: async (body) => run((await ready).manager, body),
    topLevel: [source.manager, /dataSource\.transaction\(\)/],
    close: async () => (await ready).destroy(),
  };
}

export const libraries: Record<string, () => Library> = {
  'node-postgres': nodePostgres,
  'postgres.js 4': postgresJs4,
  'postgres.js 3': postgresJs3,
  'Knex': () => knex({ version: '15', connection: { connectionString, types: convertingTypes } }),
  'Knex with postProcessResponse': () =>
    knex({ postProcessResponse: (result: { rows: { result: unknown }[] }) => result.rows.map((row) => ({ RESULT: row.result })) }),
  'Knex with searchPath': () => knex({ searchPath: ['tenant', 'public'] }),
  'Kysely': () => kysely(false),
  'Kysely with startTransaction': () => kysely(true),
  'Drizzle on node-postgres': () => drizzle(drizzleOnPg(connectionString, { casing: 'snake_case' })),
  'Drizzle on postgres.js': () => drizzle(drizzleOnPostgresJs(postgres(connectionString, { transform }))),
  'Prisma 7': prisma7,
  'Prisma 8': prisma8,
  'Sequelize': () => sequelize({ minifyAliases: true, query: { nest: true } }),
  'Sequelize with prependSearchPath': () => sequelize({ dialectOptions: { prependSearchPath: true }, quoteIdentifiers: false }),
  'Sequelize with default replacements': () => sequelize({ query: { replacements: { text: 'x', json: 'y' }, fieldMap: { result: 'renamed' } } }),
  'TypeORM': typeOrm,
};
