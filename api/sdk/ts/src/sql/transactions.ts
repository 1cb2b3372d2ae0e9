// Begins the transaction of a step with the application's library. As in adapters.ts, the libraries are recognized by their shape.
import { has, kindOfHandle } from './adapters.js';

type Method = (...args: never[]) => unknown;

/**
 * What can run the transaction of a step: a node-postgres Pool, the top-level client of another supported library, or any
 * object whose method transaction calls its callback with a TransactionHandle, and commits when that has resolved.
 */
export type TransactionSource = { transaction: Method } | { $transaction: Method } | { begin: Method } | { connect: Method; totalCount: number };

/** The parameter of the callback that one of the overloads of a method takes first. */
type CallbackParameter<F> =
  F extends { (...a: infer A): unknown; (...b: infer B): unknown; (...c: infer C): unknown; (...d: infer D): unknown } ? FirstCallback<A | B | C | D> : never;
type FirstCallback<P> = P extends [(transaction: infer Tx) => unknown, ...unknown[]] ? Tx : never;

/** The transaction that a step receives from a TransactionSource. */
export type TransactionOf<D> =
  D extends { $transaction: infer F } ? CallbackParameter<F>
  : D extends { withoutPlugins: Method; transaction(): { execute: infer F } } ? CallbackParameter<F>
  : D extends { transaction: infer F } ? CallbackParameter<F>
  : D extends { begin: infer F } ? CallbackParameter<F>
  : D extends { connect(): Promise<infer Client>; connect(callback: never): void } ? Client
  : never;

/** By default, Prisma waits two seconds for a connection, and ends a transaction after five. */
const PRISMA_LIMIT_MS = 86_400_000;

type Callback = (transaction: unknown) => Promise<void>;

/** Runs callbacks in new transactions. */
export interface Transactor {
  run(callback: Callback): PromiseLike<unknown>;
  /** The source is the application's own object, so the end of run does not prove a commit. */
  isCustom: boolean;
}

/** A source has only the members of its own library. */
interface Members {
  transaction(callback?: Callback, options?: object): PromiseLike<unknown> & { execute(callback: Callback): PromiseLike<unknown> };
  $transaction(callback: Callback, options?: object): PromiseLike<unknown>;
  begin(callback: Callback): PromiseLike<unknown>;
  connect(): Promise<PoolClient>;
  raw?: unknown;
  session?: { client?: unknown };
}

interface PoolClient {
  query(text: string): Promise<unknown>;
  release(destroy: boolean): void;
  on(event: 'error', listener: () => void): unknown;
  off(event: 'error', listener: () => void): unknown;
}

/** Returns the transactor of a source, or throws an error that says what to pass instead. */
export function toTransactor(given: unknown): Transactor {
  const kind = kindOfHandle(given);
  if (kind === 'transaction') throw new TypeError('transaction must be a pool or a top-level client, because a step cannot run inside another transaction');
  const source = given as Members;
  const offers = (method: string): boolean => has(given, method);
  const isCustom = kind === 'unknown';
  if (offers('selectDistinctOn') && kindOfHandle(source.session?.client) === 'transaction') {
    throw new TypeError('transaction must be a Drizzle database on a pool, because the steps on a single pg.Client would share one transaction');
  }
  if (!isCustom && offers('$transaction')) return { isCustom, run: (callback) => source.$transaction(callback, { maxWait: PRISMA_LIMIT_MS, timeout: PRISMA_LIMIT_MS }) };
  if (!isCustom && has(source.raw, 'sql')) return { isCustom, run: (callback) => source.transaction(callback, { timeout: PRISMA_LIMIT_MS }) };
  if (offers('$transaction')) return { isCustom, run: (callback) => source.$transaction(callback) };
  if (offers('withoutPlugins')) return { isCustom, run: (callback) => source.transaction().execute(callback) };
  if (offers('transaction')) return { isCustom, run: (callback) => source.transaction(callback) };
  if (!isCustom && offers('begin')) return { isCustom, run: (callback) => source.begin(callback) };
  if (!isCustom && offers('connect')) return { isCustom, run: async (callback) => inTransaction(await source.connect(), callback) };
  throw new TypeError('transaction must be the pool or top-level client of a supported library, or an object with a method transaction(callback)');
}

async function inTransaction(client: PoolClient, callback: Callback): Promise<void> {
  let isBroken = false;
  // Without a listener, the loss of a connection that is checked out of its pool ends the process.
  const noteBreak = () => void (isBroken = true);
  client.on('error', noteBreak);
  try {
    await client.query('BEGIN');
    await callback(client);
    await client.query('COMMIT');
  } catch (error) {
    await client.query('ROLLBACK').catch(noteBreak);
    throw error;
  } finally {
    client.release(isBroken);
    client.off('error', noteBreak);
  }
}

/** Reports whether a transaction has failed because of a concurrent one. P2034 is Prisma's code for both SQLSTATEs. */
export function isConflict(error: unknown): boolean {
  return databaseMessage(error, ['40001', '40P01', 'P2034']) !== undefined;
}

/** Returns the message of the database if an error has one of the SQLSTATEs. Each library wraps it differently. */
export function databaseMessage(error: unknown, states: string[]): string | undefined {
  const found = new Set([error]);
  for (const each of found) {
    if (typeof each !== 'object' || each === null) continue;
    const { code, sqlState, originalCode, message, cause, original, meta, driverAdapterError } = each as Record<string, unknown>;
    // Knex puts the statement before the message.
    if (states.some((state) => [code, sqlState, originalCode].includes(state))) return String(message).replace(/^SELECT .*? AS result( WHERE .*?::text)? - /s, '');
    for (const inner of [cause, original, meta, driverAdapterError]) found.add(inner);
  }
  return undefined;
}
