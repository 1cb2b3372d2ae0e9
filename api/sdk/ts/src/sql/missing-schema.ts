import { messageOf, RegentError, UNSUPPORTED } from '../core/errors.js';

/** The SQLSTATEs invalid_schema_name and undefined_function. */
const MISSING: unknown[] = ['3F000', '42883'];

/** The places in which the database libraries keep the SQLSTATE. */
interface LibraryError {
  code?: unknown;
  /** Prisma 8. */
  sqlState?: unknown;
  /** Sequelize. */
  parent?: { code?: unknown };
  /** Prisma 7. */
  meta?: { driverAdapterError?: { cause?: { originalCode?: unknown } } };
  /** A query function can use a library that wraps the error of its driver, as Drizzle does. */
  cause?: { code?: unknown };
}

/** Rethrows the error of a library, or tells what to do if the database lacks Regent's schema or one of its functions. */
export function explainMissingSchema(error: unknown): never {
  const { code, sqlState, parent, meta, cause } = (error ?? {}) as LibraryError;
  const codes = [code, sqlState, parent?.code, meta?.driverAdapterError?.cause?.originalCode, cause?.code];
  // An application's trigger can lack a function too. PostgreSQL names the schema in every language.
  if (!codes.some((each) => MISSING.includes(each)) || !messageOf(error).includes('queen')) throw error;
  const text = "Regent's schema in this database is missing or too old; install or upgrade it with regent migrate up";
  throw Object.assign(new RegentError(text, 501, UNSUPPORTED, false, 0), { cause: error });
}
