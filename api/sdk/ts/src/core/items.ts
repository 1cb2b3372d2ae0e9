import { randomBytes } from 'node:crypto';
import { checked, toText } from './encoding.js';
import { withPriority } from './headers.js';
import type { Item } from './types.js';

/** Returns the members of a message other than its payload, with no id if it has none. */
export function members<T>({ partition, id, key, headers, priority }: Omit<Item<T>, 'value'>) {
  return { partition: toText('partition', partition), id: toText('id', id) || undefined, key: toText('key', key), headers: withPriority(headers, priority) };
}

/** Returns those members for a request. Every message gets an id, so that a repeated request stores nothing twice. */
export function envelope<T>(queue: string, item: Item<T>, generate = uuidv7) {
  const { partition, id, key, headers } = members(item);
  return { queue: toText('queue', queue), partition, key, transactionId: id ?? generate(), headers };
}

/** Converts items for a transaction or a stream cycle, in which an undefined value means an empty object. */
export function pushItems<T>(queue: string, items: Item<T>[]) {
  return items.map((item, i) => ({ ...envelope(queue, item), payload: item.value === undefined ? undefined : checked(item.value, `items[${i}].value`) }));
}

/** A time-ordered id, which the server deduplicates cheaply. */
export function uuidv7(): string {
  const bytes = randomBytes(16);
  bytes.writeUIntBE(Date.now(), 0, 6);
  bytes[6] = (bytes[6] & 0x0f) | 0x70;
  bytes[8] = (bytes[8] & 0x3f) | 0x80;
  const hex = bytes.toString('hex');
  return `${hex.slice(0, 8)}-${hex.slice(8, 12)}-${hex.slice(12, 16)}-${hex.slice(16, 20)}-${hex.slice(20)}`;
}
