import { isUtf8 } from 'node:buffer';
import { types } from 'node:util';
import { DeadLetter } from '../core/errors.js';
import { copyHeaders } from '../core/headers.js';
import { ENCODING, KEY, received } from '../core/pop.js';
import type { Item, Message } from '../core/types.js';

/**
 * Returns an item whose value a Kafka consumer, or valueBytes, receives as exactly the bytes of item.value. null is a
 * null value. For a timer, use the result's value and headers, and its key as messageKey.
 */
export function encodeBytes(item: Item<Uint8Array | null>): Item<string | null> {
  const { value } = item;
  const headers = copyHeaders(item.headers) ?? {};
  delete headers[ENCODING];
  if (value === null) return { ...item, value, headers };
  if (!types.isUint8Array(value)) throw new TypeError('value must be a Uint8Array or null');
  const bytes = Buffer.from(value.buffer, value.byteOffset, value.byteLength);
  const text = isUtf8(bytes) && !bytes.includes(0);
  headers[ENCODING] = text ? 'text' : 'base64';
  return { ...item, value: bytes.toString(text ? 'utf8' : 'base64'), headers };
}

/**
 * Returns the bytes that a Kafka producer or encodeBytes was given, or null for a null value, whatever a schema has made
 * of the value. It throws for any other JSON payload, and DeadLetter for a malformed header.
 */
export function valueBytes(message: Message<unknown>): Buffer | null {
  const original = received(message);
  const value = original ? original.data : message.value;
  const encoding = (message.recordHeaders ?? message.headers)?.[ENCODING];
  if (encoding === undefined) {
    if (value === null) return null;
    if (original?.payloads) return Buffer.from(original.payloads()[original.index]);
    throw new TypeError('the bytes of a JSON value are known only in a message delivered from a Kafka producer');
  }
  if (encoding !== 'text' && encoding !== 'base64') throw malformed(ENCODING, 'it must be text or base64');
  if (typeof value !== 'string' || /\p{Surrogate}/u.test(value)) throw malformed(ENCODING, 'the payload is not a string of valid Unicode');
  return encoding === 'text' ? Buffer.from(value) : decodeBase64(ENCODING, 'the payload', value);
}

/** Returns the key as a Kafka client sees it, or null if there is none. It throws DeadLetter for a malformed header. */
export function keyBytes(message: Message<unknown>): Buffer | null {
  const { key, recordHeaders: headers = message.headers } = message;
  if (headers?.[KEY] !== undefined) return decodeBase64(KEY, 'it', headers[KEY]);
  return typeof key === 'string' ? Buffer.from(key) : null;
}

/** Accepts what the server does: padded base64 with any line breaks. Buffer.from alone would accept anything. */
function decodeBase64(header: string, subject: string, lines: string): Buffer {
  const text = lines.replace(/[\r\n]/g, '');
  if (text.length % 4 !== 0 || /[^A-Za-z0-9+/]/.test(text.replace(/==?$/, ''))) throw malformed(header, `${subject} is not base64`);
  return Buffer.from(text, 'base64');
}

function malformed(header: string, reason: string): DeadLetter {
  return new DeadLetter(`the header ${header} cannot be applied: ${reason}`);
}
