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

const STATEMENT = `
SELECT status, message_id AS "messageId", transaction_id AS "transactionId", partition, "offset"::float8
FROM queen.push_many_v1($1, $2::text[]::json[], $3::text[], $4::text[], $5::text[]) ORDER BY item`;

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
  const { rows } = await client.query(STATEMENT, [queue, payloads, partitions, ids, keys]);
  return rows as Pushed[];
}
