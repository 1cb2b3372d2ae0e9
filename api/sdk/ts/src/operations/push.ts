import type { Caller } from '../core/caller.js';
import { encodeValue } from '../core/encoding.js';
import { RegentError } from '../core/errors.js';
import { envelope } from '../core/items.js';
import type { Item } from '../core/types.js';
import { push } from '../gen/sdk.gen.js';
import type { PushItem, PushResult } from '../gen/types.gen.js';

/** A message whose payload is JSON text. */
export type EncodedItem = Omit<PushItem, 'payload'> & { payload: string };

/** The error of a push in which some items failed. */
export class ItemsFailed extends RegentError {
  constructor(
    failed: PushResult,
    readonly results: PushResult[],
  ) {
    super(failed.error ?? 'a message failed', 201, '', true, 0);
  }
}

/** Encodes items now, so that later changes to their values have no effect. */
export function encodeItems<T>(queue: string, items: Item<T>[], generate?: () => string): EncodedItem[] {
  return items.map((item, i) => ({ ...envelope(queue, item, generate), payload: encodeValue(item.value, `items[${i}].value`) }));
}

/** Pushes messages. If one fails, all are retried; the ids prevent duplicates of those that were stored. */
export function pushEncoded(caller: Caller, items: EncodedItem[]): Promise<PushResult[]> {
  return caller.retry(() => pushOnce(caller, items));
}

/** Makes one attempt at a push. */
export async function pushOnce(caller: Caller, items: EncodedItem[]): Promise<PushResult[]> {
  const texts = items.map(({ payload, ...members }) => `${JSON.stringify(members).slice(0, -1)},"payload":${payload}}`);
  const text = `{"items":[${texts.join(',')}]}`;
  const results = await caller.once((client) => push({ client, body: { items }, bodySerializer: () => text }));
  const failed = results.find((r) => r.status === 'failed');
  if (failed) throw new ItemsFailed(failed, results);
  return results;
}

/** Returns the length of an item's payload and headers. */
export function itemLength({ payload, headers }: EncodedItem): number {
  let { length } = payload;
  for (const name in headers) length += name.length + headers[name].length;
  return length;
}
