// The interface behind which the tests use a database library, and its implementation for node-postgres.
import pg from 'pg';
import type { TransactionHandle } from 'regent-client';

/** An open transaction. */
export interface Open {
  handle: TransactionHandle;
  execute: (text: string) => PromiseLike<unknown>;
  /** Runs body in a savepoint, which is rolled back if it throws. */
  savepoint: (body: Body) => Promise<unknown>;
}

export type Body = (open: Open) => Promise<unknown>;

export interface Library {
  /** Runs body in a transaction, which is rolled back if it throws. */
  transaction: (body: Body) => Promise<unknown>;
  /** The pool or client, and what the refusal of it must recommend. */
  topLevel: [unknown, RegExp];
  close: () => Promise<unknown>;
}

export const connectionString = process.env.DATABASE_URL ?? '';
export const convertingTypes = { getTypeParser: () => (text: string) => ({ converted: text }) };

/** For the libraries that have no call for a savepoint. */
export function withSavepointsInSQL(handle: TransactionHandle, execute: Open['execute']): Open {
  const open: Open = {
    handle,
    execute,
    async savepoint(body) {
      await execute('SAVEPOINT s');
      await body(open).catch(async (error: unknown) => {
        await execute('ROLLBACK TO s');
        throw error;
      });
    },
  };
  return open;
}

export function nodePostgres(): Library {
  const pool = new pg.Pool({ connectionString, types: convertingTypes });
  return {
    async transaction(body) {
      const client = await pool.connect();
      try {
        await client.query('BEGIN');
        await body(withSavepointsInSQL(client, (text) => client.query(text)));
        await client.query('COMMIT');
      } catch (error) {
        await client.query('ROLLBACK');
        throw error;
      } finally {
        client.release();
      }
    },
    topLevel: [pool, /pool\.connect\(\)/],
    close: () => pool.end(),
  };
}
