import { encodeValue } from '../core/encoding.js';
import { members } from '../core/items.js';
import type { Item, MessageHeaders } from '../core/types.js';
import { reference, type WithReference } from '../operations/jobs.js';

/** The result for one item that was pushed in a database transaction. A duplicate has the original's id and offset. */
export interface Pushed {
  status: 'queued' | 'duplicate';
  messageId: string;
  transactionId: string;
  partition: string;
  /** -1 for a job that is still scheduled. */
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
  return {
    text: `SELECT p.status, p.message_id AS "messageId", p.transaction_id AS "transactionId", p.partition, p."offset"
      FROM json_to_record($1::text::json) AS i (queue text, payloads text[], partitions text[], ids text[], keys text[], headers text[]),
        queen.push_many_v2(i.queue, i.payloads::json[], i.partitions, i.ids, i.keys, i.headers::jsonb[]) AS p
      ORDER BY p.item`,
    argument: JSON.stringify({
      queue,
      payloads: rows.map((row) => row.payload),
      partitions: rows.map((row) => row.partition ?? 'Default'),
      ids: rows.map((row) => row.transactionId),
      keys: rows.map((row) => row.key),
      headers: rows.some((row) => row.headers) ? rows.map((row) => row.headers && JSON.stringify(row.headers)) : undefined,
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
  const call = `queen.push_v2(${text(row.queue)}, ${text(row.payload)}::json, ${text(row.partition ?? 'Default')}, ${text(row.transactionId)},
    ${text(row.key)}, ${text(row.headers && JSON.stringify(row.headers))}::jsonb)`;
  return { call, values };
}

/** Adds the references to the rows of pushStatement. */
export function withReferences(queue: string, rows: Pushed[]): WithReference<Pushed>[] {
  return rows.map((row) => ({ ...row, offset: row.offset ?? -1, reference: reference(queue, row.partition, row.transactionId, row.offset ?? '') }));
}
