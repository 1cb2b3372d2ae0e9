import { randomBytes } from 'node:crypto';
import { copyHeaders } from './headers.js';
import type { Item } from './index.js';

/** Converts items for a request. Every item gets an id, so that a repeated request stores nothing twice. */
export function pushItems<T>(queue: string, items: Item<T>[]) {
  return items.map((i) => ({
    queue, payload: i.value, partition: i.partition, key: i.key, transactionId: i.id ?? uuidv7(), headers: copyHeaders(i.headers),
  }));
}

/** A time-ordered id, which the server deduplicates cheaply. */
function uuidv7(): string {
  const bytes = randomBytes(16);
  bytes.writeUIntBE(Date.now(), 0, 6);
  bytes[6] = (bytes[6] & 0x0f) | 0x70;
  bytes[8] = (bytes[8] & 0x3f) | 0x80;
  const hex = bytes.toString('hex');
  return `${hex.slice(0, 8)}-${hex.slice(8, 12)}-${hex.slice(12, 16)}-${hex.slice(16, 20)}-${hex.slice(20)}`;
}
