import { encodeValue, toText } from '../core/encoding.js';
import { members } from '../core/items.js';
import { versionedCall } from '../core/older-releases.js';
import type { Item, MessageHeaders } from '../core/types.js';
import { reference, type WithReference } from '../operations/jobs.js';

/** The part of a node-postgres client that pushInTransaction uses. */
export interface Queryable {
  query(text: string, values: unknown[]): Promise<{ rows: unknown[] }>;
}

/** The result for one item that was pushed in a database transaction. A duplicate has the original's id and offset. */
export interface Pushed {
  status: 'queued' | 'duplicate';
  messageId: string;
  transactionId: string;
  partition: string;
  offset: number;
}

/** A query whose only parameter is JSON text, because the libraries disagree on how to pass anything else. */
export interface Statement {
  text: string;
  argument: string;
}

/** A message for pushStatement. Its payload is JSON text. */
interface Row {
  queue: string;
  payload: string;
  partition?: string;
  transactionId?: string;
  key?: string;
  headers?: MessageHeaders;
}

/** Encodes items now, so that later changes to their values have no effect. */
export function toRows<T>(queue: string, items: Item<T>[]): Row[] {
  return items.map((item, i) => {
    const payload = encodeValue(item.value, `items[${i}].value`);
    const { id, ...others } = members(item);
    return { ...others, queue, payload, transactionId: id };
  });
}

/** Returns the query that pushes rows and selects a Pushed for each. */
export function pushStatement(queue: string, rows: Row[]): Statement {
  const common = 'i.queue, i.payloads::json[], i.partitions, i.ids, i.keys';
  const call = versionedCall('push_many', common, rows.some((row) => row.headers) ? 'i.headers::jsonb[]' : undefined);
  return {
    text: `SELECT ${PUSHED}
      FROM json_to_record($1::text::json) AS i (queue text, payloads text[], partitions text[], ids text[], keys text[], headers text[]),
        queen.${call} AS p
      ORDER BY p.item`,
    argument: JSON.stringify({
      queue,
      payloads: rows.map((row) => row.payload),
      partitions: rows.map((row) => row.partition ?? 'Default'),
      ids: rows.map((row) => row.transactionId),
      keys: rows.map((row) => row.key),
      headers: rows.map((row) => row.headers && JSON.stringify(row.headers)),
    }),
  };
}

/**
 * Returns the call that pushes one row, and the values of its parameters. Most libraries prepare no statements. Without
 * arrays and JSON to unpack, PostgreSQL plans and runs this one with a third less work than pushStatement.
 */
export function pushOneCall(row: Row): { call: string; values: string[] } {
  const values: string[] = [];
  const text = (value?: string | null): string => (value === undefined || value === null ? 'NULL' : `$${values.push(value)}::text`);
  const common = `${text(row.queue)}, ${text(row.payload)}::json, ${text(row.partition ?? 'Default')}, ${text(row.transactionId)}, ${text(row.key)}`;
  const call = row.headers ? `queen.push_v2(${common}, ${text(JSON.stringify(row.headers))}::jsonb)` : `queen.push_v1(${common})`;
  return { call, values };
}

/** Selects a Pushed from the result p of a push. */
const PUSHED = 'p.status, p.message_id AS "messageId", p.transaction_id AS "transactionId", p.partition, p."offset"::float8';

/** Adds the references to the rows of pushStatement. */
export function withReferences(queue: string, rows: Pushed[]): WithReference<Pushed>[] {
  return rows.map((row) => ({ ...row, reference: reference(queue, row.partition, row.transactionId, row.offset) }));
}

/**
 * Pushes messages inside a node-postgres transaction on Regent's database. They commit or roll back
 * with it. Pass the client that ran BEGIN, not its pool. Errors are the driver's and are not retried.
 * Regent.within does the same for more libraries, and checks that there is a transaction.
 */
export async function pushInTransaction<T>(client: Queryable, queue: string, ...items: Item<T>[]): Promise<WithReference<Pushed>[]> {
  const name = toText('queue', queue);
  const rows = toRows(name, items);
  if (rows.length === 1) {
    const { call, values } = pushOneCall(rows[0]);
    return withReferences(name, (await client.query(`SELECT ${PUSHED} FROM ${call} AS p`, values)).rows as Pushed[]);
  }
  const { text, argument } = pushStatement(name, rows);
  return withReferences(name, (await client.query(text, [argument])).rows as Pushed[]);
}
