import { push } from '../gen/sdk.gen.js';
import type { PushRequest } from '../gen/types.gen.js';
import type { Caller } from './caller.js';
import { chainPush } from './chain.js';
import { toText } from './encoding.js';
import { rejectIgnoredHeaders, unsupported, type RegentError } from './errors.js';
import { hasStatus } from './retry.js';
import type { MessageHeaders, Priority } from './types.js';

// Programs can import these names from dist/headers.js.
export { rejectIgnoredHeaders, type MessageHeaders };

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

/** Names what messages ask for that a server or schema from before priorities would store without acting on it. */
export function recentFeature(messages: { headers?: MessageHeaders | null }[]): string | undefined {
  if (messages.some((m) => m.headers?.[MESSAGE_KEY] !== undefined)) return 'the message keys of timers';
  return messages.some((m) => m.headers?.[PRIORITY] !== undefined) ? 'priorities' : undefined;
}

/** Tells whether requirePriorities must be called before these messages are sent. */
export function hasUncheckedPriority(caller: Caller, messages: { headers?: MessageHeaders | null }[]): boolean {
  return !caller.checks.priorities && recentFeature(messages) !== undefined;
}

/** Throws if the server would ignore priorities. It asks as requireSupport does. */
export async function requirePriorities(caller: Caller, feature = 'priorities'): Promise<void> {
  const body = { items: [{ queue: 'q', payload: 0, headers: { [PRIORITY]: '' } }, {}] } as unknown as PushRequest;
  try {
    await caller.read((client) => push({ client, body }));
  } catch (error) {
    if (!hasStatus(error, 400)) throw error;
    caller.checks.priorities = (error as RegentError).message.includes('priority');
    if (caller.checks.priorities) return;
  }
  throw unsupported(`the server does not support ${feature}, so nothing was sent; upgrade it`);
}

/** A message or a timer in a request that has not been sent. */
export interface Unsent {
  queue?: string;
  partition?: string | null;
  transactionId?: string | null;
  txn?: string | null;
  headers?: MessageHeaders;
}

/** Calls send inside the push middleware, unless the server would lose the headers of the messages. */
export function sending<R>(caller: Caller, messages: Unsent[], send: () => Promise<R>): Promise<R> {
  return throughMiddleware(caller, messages, async () => {
    if (!caller.checks.headers && messages.some((m) => m.headers)) await requireSupport(caller, 'headers');
    if (hasUncheckedPriority(caller, messages)) await requirePriorities(caller, recentFeature(messages));
    return send().catch(explainRefusedTime);
  });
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

/**
 * Throws if the server is older than headers and onlyGroup, which were added together.
 *
 * It sends a push that every server rejects, and that only a newer one rejects for its headers. Unlike a read, this
 * works with a key that may only push, and while the database is unavailable.
 */
export async function requireSupport(caller: Caller, feature: string): Promise<void> {
  const body = { items: [{ headers: 0 }] } as unknown as PushRequest;
  try {
    await caller.read((client) => push({ client, body }));
  } catch (error) {
    if (!hasStatus(error, 400)) throw error;
    caller.checks.headers = (error as RegentError).message.includes('headers');
    if (caller.checks.headers) return;
  }
  throw unsupported(`the server does not support ${feature}, so nothing was sent; upgrade it`);
}

/** Replaces the error with which an older server refuses a timer's deliverAt. */
function explainRefusedTime(error: unknown): never {
  if (!hasStatus(error, 400) || !(error as RegentError).message.includes('.deliverAt cannot be set')) throw error;
  throw unsupported('the server does not support timers at a given time, so nothing was stored; upgrade it');
}
