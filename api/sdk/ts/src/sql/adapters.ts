// The libraries are recognized by the shape of their objects, so that neither they nor their types need be installed.

/** A method whose signature does not matter to the caller of within. */
type Method = (...args: never[]) => unknown;

/** A node-postgres Client, or the result of pool.connect(), that has run BEGIN. */
interface NodePostgresClient {
  query: Method;
  escapeLiteral: Method;
}

/** The argument of the callback of sql.begin(). */
interface PostgresJsTransaction {
  unsafe: Method;
  savepoint: Method;
}

/** A transaction from knex.transaction(). */
interface KnexTransaction {
  raw: Method;
  isCompleted: Method;
}

/** A transaction from db.transaction() or db.startTransaction(). */
interface KyselyTransaction {
  isTransaction: true;
  withoutPlugins: Method;
}

/** The argument of the callback of db.transaction(), on node-postgres or postgres.js. */
interface DrizzleTransaction {
  rollback: Method;
  setTransaction: Method;
}

/** The argument of the callback of prisma.$transaction(), or from Prisma 8 on of db.transaction(). */
type PrismaTransaction = { $queryRawUnsafe: Method; $connect?: undefined } | { query: Method; raw: { sql: Method }; close?: undefined };

/** A transaction from sequelize.transaction(). */
interface SequelizeTransaction {
  afterCommit: Method;
  rollback: Method;
}

/** The argument of the callback of dataSource.transaction(), or a QueryRunner that has started a transaction. */
type TypeOrmTransaction = { query: Method; withRepository: Method } | { query: Method; startTransaction: Method };

/** Runs a query with the parameters $1, $2 and so on in an open transaction. Each row is an object or an array. */
type QueryFunction = (text: string, values: string[]) => PromiseLike<readonly unknown[] | { rows: readonly unknown[] }>;

/** An open transaction of one of the supported libraries, or a function that runs a query in one. */
export type TransactionHandle =
  | NodePostgresClient
  | PostgresJsTransaction
  | KnexTransaction
  | KyselyTransaction
  | DrizzleTransaction
  | PrismaTransaction
  | SequelizeTransaction
  | TypeOrmTransaction
  | QueryFunction;

/** Runs queries through the application's library. */
export interface Adapter {
  /** Returns the rows, as objects or arrays. The text has each of $1, $2 and so on once, in this order, and selects the text column result. */
  query(text: string, values: string[]): PromiseLike<readonly object[]>;
  /** Whether the handle is a connection, which can run one transaction after another. */
  reusable?: boolean;
  /** What to pass to within, for an error message. */
  expected: string;
}

type Rows = { rows: object[] };

/** What the adapters call. A handle has only the members of its own library. */
interface Members {
  query(config: object): Promise<Rows>;
  query(text: string, valuesOrOptions: object): Promise<object[]>;
  sequelize: Members;
  queryRunner?: Members;
  unsafe(text: string, values: string[]): { raw(): PromiseLike<object[]> };
  raw(text: string, values: string[]): { options(options: object): PromiseLike<Rows | object[]> };
  withoutPlugins(): { executeQuery(query: object): Promise<Rows> };
  $queryRawUnsafe(text: string, ...values: string[]): PromiseLike<object[]>;
  $connect?: unknown;
  isTransaction?: boolean;
  session: { client?: unknown };
}

/** What the adapter calls in Prisma 8, where these names have other types than in Members. */
interface Prisma8Members {
  raw: { sql(parts: string[], ...values: string[]): { returnsRow(codecs: object): { build(): object } } };
  query(plan: object): PromiseLike<object[]>;
}

/** Makes node-postgres ignore the application's type parsers. */
const UNPARSED = { types: { getTypeParser: () => String } };

const QUERY_FUNCTION = 'a function that runs all queries in one open transaction';

/** The error for a pool or a top-level client. */
class NotTransaction extends TypeError {}

/** Returns the adapter for a handle, or throws an error that says what to pass instead. */
export function adapt(handle: unknown): Adapter {
  const adapter = recognize(handle);
  if (adapter) return adapter;
  const hint = has(handle, 'then') ? '; await the promise first' : '';
  throw new TypeError(`within needs a transaction of node-postgres, postgres.js, Knex, Kysely, Drizzle, Prisma, Sequelize or TypeORM, or a function that runs a query${hint}`);
}

/** Tells a library's transaction or single connection from its pool or top-level client. */
export function kindOfHandle(handle: unknown): 'transaction' | 'client' | 'unknown' {
  try {
    const adapter = recognize(handle);
    return adapter && adapter.expected !== QUERY_FUNCTION ? 'transaction' : 'unknown';
  } catch (error) {
    return error instanceof NotTransaction ? 'client' : 'transaction';
  }
}

function recognize(handle: unknown): Adapter | undefined {
  if (has(handle, '$queryRawUnsafe')) return prisma(handle);
  if (has((handle as Partial<Prisma8Members> | undefined)?.raw, 'sql')) return prisma8(handle as Prisma8Members);
  if (has(handle, 'unsafe', 'typed')) return postgresJs(handle);
  if (has(handle, 'raw', 'queryBuilder')) return knex(handle);
  if (has(handle, 'withoutPlugins', 'executeQuery')) return kysely(handle);
  if (has(handle, 'selectDistinctOn', 'transaction')) return drizzle(handle);
  if (has(handle, 'query', 'connect') && ('connectionParameters' in handle || 'totalCount' in handle)) return nodePostgres(handle);
  if (has(handle, 'afterCommit', 'rollback') || has(handle, 'authenticate', 'getQueryInterface')) return sequelize(handle);
  if (has(handle, 'query', 'getRepository') || has(handle, 'query', 'startTransaction')) return typeOrm(handle);
  return typeof handle === 'function' ? queryFunction(handle as QueryFunction) : undefined;
}

function nodePostgres(client: Members): Adapter {
  const expected = 'a client from pool.connect() that has run BEGIN';
  if ('totalCount' in client) refuse('a node-postgres pool', expected);
  return { expected, reusable: true, query: async (text, values) => (await client.query({ text, values, ...UNPARSED })).rows };
}

function postgresJs(sql: Members): Adapter {
  const expected = 'the argument of the callback of sql.begin()';
  if (!('savepoint' in sql)) refuse('a postgres.js pool or reserved connection', expected);
  return { expected, query: (text, values) => sql.unsafe(text, values).raw() };
}

function knex(trx: Members): Adapter {
  const expected = 'the transaction from knex.transaction()';
  if (!trx.isTransaction) refuse('a Knex instance', expected);
  return {
    expected,
    async query(text, values) {
      const result = await trx.raw(text.replace(/\$\d/g, '?'), values).options(UNPARSED);
      return Array.isArray(result) ? result : result.rows; // postProcessResponse often unwraps the rows
    },
  };
}

function kysely(trx: Members): Adapter {
  const expected = 'the transaction from db.transaction() or db.startTransaction()';
  if (!trx.isTransaction) refuse('a Kysely instance', expected);
  return {
    expected,
    async query(sql, parameters) {
      // This is the result of CompiledQuery.raw, which cannot be imported here.
      const query = { sql, parameters, query: { kind: 'RawNode', sqlFragments: [sql], parameters: [] }, queryId: { queryId: 'regent' } };
      return (await trx.withoutPlugins().executeQuery(query)).rows;
    },
  };
}

function drizzle(tx: Members): Adapter {
  const expected = 'the argument of the callback of db.transaction()';
  if (!('rollback' in tx)) refuse('a Drizzle database', expected);
  // Drizzle's own methods take parameters only through its sql tag, which cannot be imported here.
  const driver = recognize(tx.session.client);
  if (!driver) throw new TypeError('within supports Drizzle only on node-postgres and postgres.js');
  return { ...driver, expected, reusable: false };
}

function prisma(tx: Members): Adapter {
  const expected = 'the argument of the callback of prisma.$transaction()';
  if (tx.$connect) refuse('a Prisma client', expected);
  return { expected, query: (text, values) => tx.$queryRawUnsafe(text, ...values) };
}

function prisma8(tx: Prisma8Members): Adapter {
  const expected = 'the argument of the callback of db.transaction()';
  if ('close' in tx || typeof tx.query !== 'function') refuse('a Prisma client', expected);
  return { expected, query: (text, values) => tx.query(tx.raw.sql(text.split(/\$\d+/), ...values).returnsRow({ result: 'pg/text@1' }).build()) };
}

function sequelize(transaction: Members): Adapter {
  const expected = 'the transaction from sequelize.transaction()';
  if ('authenticate' in transaction) refuse('a Sequelize instance', expected);
  // A query with parameters can have neither the SET of prependSearchPath before it nor the instance's default replacements.
  const options = { transaction, type: 'SELECT', raw: true, plain: false, supportsSearchPath: false, replacements: undefined };
  return { expected, query: (text, bind) => transaction.sequelize.query(text, { ...options, bind }) };
}

function typeOrm(handle: Members): Adapter {
  const expected = 'the argument of the callback of dataSource.transaction(), or a QueryRunner after startTransaction()';
  const runner = 'startTransaction' in handle ? handle : handle.queryRunner;
  if (!runner) refuse('a TypeORM DataSource or its manager', expected);
  return { expected, reusable: true, query: (text, values) => runner.query(text, values) };
}

function queryFunction(run: QueryFunction): Adapter {
  return {
    expected: QUERY_FUNCTION,
    reusable: true,
    async query(text, values) {
      const result: unknown = await run(text, values);
      const rows = (result as Partial<Rows> | undefined)?.rows ?? result;
      // Every query of within has at most one row, with one column of text. The first one changes nothing.
      if (Array.isArray(rows) && rows.every((row: object | null) => typeof row === 'object' && typeof Object.values(row ?? {})[0] === 'string')) return rows as object[];
      throw new TypeError('the function of within must resolve to the rows of its query, or to an object with the member rows');
    },
  };
}

function refuse(given: string, expected: string): never {
  throw new NotTransaction(`within needs a transaction, not ${given}: pass ${expected}`);
}

export function has(handle: unknown, ...methods: string[]): handle is Members {
  return methods.every((name) => typeof (handle as Record<string, unknown> | undefined)?.[name] === 'function');
}
