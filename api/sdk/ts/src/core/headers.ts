import type { Caller } from './caller.js';
import { chainPush } from './chain.js';
import { toText } from './encoding.js';
import type { MessageHeaders, Priority } from './types.js';

/** Returns a copy that the caller cannot change, or undefined if there are no headers. */
export function copyHeaders(headers?: MessageHeaders | null): MessageHeaders | undefined {
  if (headers === undefined || headers === null) return undefined;
  // A Map or the Headers of fetch would be encoded as an empty object.
  if (Object.prototype.toString.call(headers) !== '[object Object]') throw new TypeError('headers must be an object of strings');
  const entries = Object.entries(headers);
  for (const [name, value] of entries) {
    if (typeof value !== 'string') throw new TypeError(`headers[${JSON.stringify(name)}] must be a string`);
    toText('headers', `${name} ${value}`);
  }
  return entries.length > 0 ? { ...headers } : undefined;
}

const PRIORITY = 'regent-priority';
const MESSAGE_KEY = 'regent-message-key';

/** Is copyHeaders with the header for a priority, if there is one. */
export function withPriority(headers: MessageHeaders | null | undefined, priority?: Priority): MessageHeaders | undefined {
  const copy = copyHeaders(headers);
  if (priority === undefined || priority === null) return copy;
  if (typeof priority !== 'string') throw new TypeError('priority must be high, normal or low');
  return { ...copy, [PRIORITY]: priority };
}

/** Returns the headers of a pending timer, which include the key of its message. */
export function withMessageKey(headers: MessageHeaders | undefined, messageKey?: string): MessageHeaders | undefined {
  const key = toText('messageKey', messageKey);
  return key === undefined ? headers : { ...headers, [MESSAGE_KEY]: key };
}

/** A message or a timer in a request that has not been sent. */
export interface Unsent {
  queue?: string;
  partition?: string | null;
  transactionId?: string | null;
  txn?: string | null;
  headers?: MessageHeaders;
}

/** Calls send inside the push middleware, after storing in the messages the headers that it has given them. */
export async function throughMiddleware<R>(caller: Pick<Caller, 'middleware'>, messages: Unsent[], send: () => Promise<R>): Promise<R> {
  const { pushMiddleware = [] } = caller.middleware;
  if (pushMiddleware.length === 0 || messages.length === 0) return send();
  const visible = messages.map(({ queue = '', partition, transactionId, txn, headers }) => ({
    queue, partition: partition ?? undefined, id: transactionId ?? txn ?? undefined, headers: { ...headers },
  }));
  let result: R;
  await chainPush(pushMiddleware, visible, async () => {
    for (const [i, m] of messages.entries()) m.headers = copyHeaders(visible[i].headers);
    result = await send();
  });
  return result!;
}
