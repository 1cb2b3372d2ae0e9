import { encodeValue, toText } from './encoding.js';
import type { Item } from './index.js';
import { members } from './items.js';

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
  const payloads = items.map((item, i) => encodeValue(item.value, `items[${i}].value`));
  const messages = items.map(members);
  const partitions = messages.map((m) => m.partition ?? 'Default');
  const ids = messages.map((m) => m.id ?? null);
  const keys = messages.map((m) => m.key ?? null);
  const headers = messages.map((m) => (m.headers ? JSON.stringify(m.headers) : null));
  const values = [toText('queue', queue), payloads, partitions, ids, keys];
  const { rows } = await (headers.some(Boolean) ? client.query(HEADERS_STATEMENT, [...values, headers]) : client.query(STATEMENT, values));
  return rows as Pushed[];
}
