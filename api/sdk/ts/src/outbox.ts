import { copyHeaders } from './headers.js';
import type { Item } from './index.js';

/** The part of a node-postgres client that pushInTransaction uses. */
export interface Queryable {
  query(text: string, values: unknown[]): Promise<{ rows: unknown[] }>;
}

/** The result for one item of pushInTransaction. A duplicate has the original's id and offset. */
export interface Pushed {
  status: 'queued' | 'duplicate';
  messageId: string;
  transactionId: string;
  partition: string;
  offset: number;
}

const SELECT = 'SELECT status, message_id AS "messageId", transaction_id AS "transactionId", partition, "offset"::float8';
const ARGUMENTS = '$1, $2::text[]::json[], $3::text[], $4::text[], $5::text[]';
const STATEMENT = `${SELECT} FROM queen.push_many_v1(${ARGUMENTS}) ORDER BY item`;
/** Used only for items with headers, because an older database does not have its function. */
const HEADERS_STATEMENT = `${SELECT} FROM queen.push_many_v2(${ARGUMENTS}, $6::text[]::jsonb[]) ORDER BY item`;

/**
 * Pushes messages inside a node-postgres transaction on Regent's database. They commit or roll back
 * with it. Pass the client that ran BEGIN, not its pool. Errors are the driver's and are not retried.
 */
export async function pushInTransaction<T>(client: Queryable, queue: string, ...items: Item<T>[]): Promise<Pushed[]> {
  const payloads = items.map((item, i) => {
    const payload = JSON.stringify(item.value) as string | undefined;
    if (payload === undefined) throw new TypeError(`items[${i}].value cannot be encoded as JSON`);
    return payload;
  });
  const partitions = items.map((item) => item.partition ?? 'Default');
  const ids = items.map((item) => item.id ?? null);
  const keys = items.map((item) => item.key ?? null);
  const headers = items.map((item) => (copyHeaders(item.headers) ? JSON.stringify(item.headers) : null));
  const values = [queue, payloads, partitions, ids, keys];
  const { rows } = await (headers.some(Boolean) ? client.query(HEADERS_STATEMENT, [...values, headers]) : client.query(STATEMENT, values));
  return rows as Pushed[];
}
