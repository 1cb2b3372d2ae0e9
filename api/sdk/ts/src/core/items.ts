import { randomUUID } from 'node:crypto';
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

/** Returns a time-ordered id, which the server deduplicates cheaply. Deno and Node 26.0 have no randomUUIDv7. */
export function uuidv7(): string {
  const time = Date.now().toString(16).padStart(12, '0');
  return `${time.slice(0, 8)}-${time.slice(8)}-7${randomUUID().slice(15)}`;
}
