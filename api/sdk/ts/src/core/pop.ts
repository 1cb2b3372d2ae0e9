import { popQueue } from '../gen/sdk.gen.js';
import type { PopResponse } from '../gen/types.gen.js';
import type { Message } from './types.js';

export const ENCODING = 'regent-encoding';
/** Every message of a Kafka producer has this header. */
const TIMESTAMP = 'regent-timestamp';
export const KEY = 'regent-kafka-key';
const RECORD_HEADERS = [ENCODING, TIMESTAMP, KEY, 'regent-kafka-headers'];

/** What valueBytes needs of a message as it was received. */
interface Received {
  id: string;
  data: unknown;
  index: number;
  /** Returns the text of all payloads of the response. Only a JSON value of a Kafka producer has it. */
  payloads?: () => string[];
}

/** The key is a message's recordHeaders, which its copies share, so that the message needs no further property. */
const originals = new WeakMap<object, Received>();

/** Returns what pop has noted about a message. */
export function received({ id, recordHeaders }: Message<unknown>): Received | undefined {
  const original = recordHeaders && originals.get(recordHeaders);
  return original?.id === id ? original : undefined;
}

/**
 * Is popQueue, but separates recordHeaders, and keeps the text of a response for as long as one of its JSON values from a
 * Kafka producer is in use.
 */
export async function pop(options: Parameters<typeof popQueue<false>>[0]) {
  const result = await popQueue({ ...options, parseAs: 'text' });
  const text: unknown = result.data;
  if (typeof text !== 'string' || text === '' || !result.response?.headers.get('Content-Type')?.includes('json')) return result;
  const popped = JSON.parse(text) as PopResponse;
  let texts: string[] | undefined;
  const payloads = () => (texts ??= splitPayloads(text));
  popped.messages?.forEach((message, index) => {
    const { id, data, headers } = message;
    if (!headers || !RECORD_HEADERS.some((name) => name in headers)) return;
    const recordHeaders: Record<string, string> = {};
    for (const name of RECORD_HEADERS) {
      if (name in headers) recordHeaders[name] = headers[name];
      delete headers[name];
    }
    Object.assign(message, { recordHeaders });
    if (ENCODING in recordHeaders) originals.set(recordHeaders, { id, data, index });
    else if (TIMESTAMP in recordHeaders) originals.set(recordHeaders, { id, data, index, payloads });
  });
  return { ...result, data: popped };
}

/** The depth of a message's members: {"messages": [{ */
const MESSAGE_DEPTH = 3;

/** Returns the payloads of a valid response, with the whitespace around them. */
function splitPayloads(text: string): string[] {
  const payloads: string[] = [];
  for (let i = 0, depth = 0, start = 0; i < text.length; i++) {
    const c = text[i];
    if (depth === MESSAGE_DEPTH && start > 0 && (c === ',' || c === '}')) {
      payloads.push(text.slice(start, i));
      start = 0;
    }
    if (c === '{' || c === '[') depth++;
    else if (c === '}' || c === ']') depth--;
    else if (c === '"') {
      if (depth === MESSAGE_DEPTH && text.startsWith('"data":', i)) start = i + '"data":'.length;
      for (i++; text[i] !== '"'; i++) if (text[i] === '\\') i++;
    }
  }
  return payloads;
}
