// Concurrent pushes of single messages share requests. The Go client's operation_shared_push.go has the rules.
import type { Caller, Checks } from '../core/caller.js';
import { throughMiddleware } from '../core/headers.js';
import { isIntercepted } from '../core/transport.js';
import type { Item } from '../core/types.js';
import type { PushItem, PushResult } from '../gen/types.gen.js';
import { Collector, isSharedError, MAX_SHARED_LENGTH, SHARED_LENGTH, type Collected } from './collector.js';
import { encodeItems, itemLength, ItemsFailed, pushEncoded, pushOnce, type EncodedItem } from './push.js';

type TaskMembers = Pick<PushItem, 'applyDefinition' | 'ordered' | 'definition'>;

const LIMITS = { atOnce: 1, most: Infinity, size: 500, length: SHARED_LENGTH, lingerMs: 1 };

/** The implementations of fetch that are known not to depend on their caller's context. */
export const plainFetches = new WeakSet<typeof fetch>([globalThis.fetch].filter(Boolean));

/** The destinations with requests in flight. The key stands for a client's server, which a test can replace. */
const active = new WeakMap<Checks, Map<string, Collector<EncodedItem, PushResult | undefined>>>();

/** Pushes an application's messages through the middleware. ofTask has the further members of a task's job. */
export function pushMessages<T>(caller: Caller, queue: string, items: Item<T>[], generateId?: () => string, ofTask?: TaskMembers): Promise<PushResult[]> {
  const encoded = encodeItems(queue, items, generateId);
  if (ofTask) Object.assign(encoded[0], ofTask);
  const mayShare = items.length === 1 && (items[0].id ?? '') === '' && encoded[0].key === undefined;
  return throughMiddleware(caller, encoded, () => {
    if (!mayShare || itemLength(encoded[0]) > MAX_SHARED_LENGTH || mayUseContext(caller)) return pushEncoded(caller, encoded);
    let attempts = 0;
    return caller.retry(() => (attempts++ === 0 ? pushShared(caller, encoded[0]) : pushOnce(caller, encoded)));
  });
}

/** Reports whether a request passes through code of the application, which may take credentials from an AsyncLocalStorage. */
function mayUseContext({ client }: Caller): boolean {
  const { fetch = globalThis.fetch, auth } = client.getConfig();
  return !plainFetches.has(fetch) || typeof auth === 'function' || isIntercepted(client);
}

/** Makes one attempt at a push of one message. */
async function pushShared(caller: Caller, item: EncodedItem): Promise<PushResult[]> {
  const collectors = active.get(caller.checks) ?? new Map<string, Collector<EncodedItem, PushResult | undefined>>();
  active.set(caller.checks, collectors);
  const destination = `${item.queue}\0${item.partition ?? ''}`;
  const collector = collectors.get(destination);
  if (collector && !collector.hasRoom) {
    const result = await collector.push(item);
    return result ? [result] : pushOnce(caller, [item]);
  }
  if (collector) return collector.run(() => pushOnce(caller, [item]));
  const fresh = new Collector<EncodedItem, PushResult | undefined>(LIMITS, itemLength, (batch) => pushTogether(caller, batch));
  collectors.set(destination, fresh);
  const results = fresh.run(() => pushOnce(caller, [item]));
  void fresh.idle().then(() => collectors.delete(destination));
  return results;
}

/** Makes one request. A message that gets no result needs a request of its own. */
async function pushTogether(caller: Caller, batch: Collected<EncodedItem, PushResult | undefined>[]): Promise<void> {
  let results: PushResult[] = [];
  try {
    results = await pushOnce(caller, batch.map(({ item }) => item));
  } catch (error) {
    if (error instanceof ItemsFailed) results = error.results;
    else if (isSharedError(error, batch)) return batch.forEach(({ reject }) => reject(error));
  }
  for (const [i, { resolve }] of batch.entries()) {
    resolve(results.length === batch.length && results[i].status !== 'failed' ? { ...results[i], index: 0 } : undefined);
  }
}
