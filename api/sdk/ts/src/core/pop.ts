import { popQueue } from '../gen/sdk.gen.js';
import type { PopResponse } from '../gen/types.gen.js';
import type { Message } from './types.js';

export const ENCODING = 'regent-encoding';
/** Every message of a Kafka producer has this header. */
const TIMESTAMP = 'regent-timestamp';

/** What valueBytes needs of a message as it was received. */
interface Received {
  id: string;
  data: unknown;
  index: number;
  /** Returns the text of all payloads of the response. Only a JSON value of a Kafka producer has it. */
  payloads?: () => string[];
}

/** The key is a message's headers, which its copies share, so that the message needs no further property. */
const originals = new WeakMap<object, Received>();

/** Returns what pop has noted about a message. */
export function received({ id, headers }: Message<unknown>): Received | undefined {
  const original = headers ? originals.get(headers) : undefined;
  return original?.id === id ? original : undefined;
}

/** Is popQueue, but keeps the text of a response for as long as one of its JSON values from a Kafka producer is in use. */
export async function pop(options: Parameters<typeof popQueue<false>>[0]) {
  const result = await popQueue({ ...options, parseAs: 'text' });
  const text: unknown = result.data;
  if (typeof text !== 'string' || text === '' || !result.response?.headers.get('Content-Type')?.includes('json')) return result;
  const popped = JSON.parse(text) as PopResponse;
  let texts: string[] | undefined;
  const payloads = () => (texts ??= splitPayloads(text));
  popped.messages?.forEach(({ id, data, headers }, index) => {
    if (headers?.[ENCODING] !== undefined) originals.set(headers, { id, data, index });
    else if (headers?.[TIMESTAMP] !== undefined) originals.set(headers, { id, data, index, payloads });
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
