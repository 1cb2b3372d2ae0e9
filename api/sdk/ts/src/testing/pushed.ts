import { AssertionError } from 'node:assert';
import { isDeepStrictEqual } from 'node:util';
import { encodeValue, toText } from '../core/encoding.js';
import { sleep } from '../core/retry.js';
import { searchMessages } from '../gen/sdk.gen.js';
import type { StoredMessage } from '../gen/types.gen.js';
import type { Regent } from '../index.js';
import { readBacklog } from './backlog.js';
import { ignoreMissing } from './missing.js';

/** A stored message with its payload. */
export type PushedMessage<T> = Omit<StoredMessage, 'data'> & { value: T };

/** How many messages a failed assertion shows. */
const MAX_LISTED = 20;
/** How long pushed waits for the jobs of committed transactions to enter the log. */
const MAX_ARRIVAL_WAIT_MS = 30_000;

/**
 * Returns all stored messages of a queue, consumed or not, in order within each partition. It changes nothing. A queue
 * that does not exist has none.
 */
export async function pushed<T = unknown>(regent: Regent, queue: string): Promise<PushedMessage<T>[]> {
  if (!queue) throw new TypeError('queue must not be empty'); // the search would return the messages of all queues
  await waitForArrivals(regent, queue);
  const messages: PushedMessage<T>[] = [];
  let after: string | undefined;
  do {
    const page = await regent['caller'].read((client) => searchMessages({ client, query: { queue, order: 'oldest', after } })).catch(ignoreMissing);
    if (!page) break;
    for (const { data, ...fields } of page.messages) messages.push({ ...fields, value: data as T });
    after = page.next;
  } while (after);
  return messages;
}

/** Returns the first message whose payload equals value as JSON, or throws an AssertionError that lists the others. */
export async function assertPushed<T>(regent: Regent, queue: string, value: T, options: { partition?: string } = {}): Promise<PushedMessage<unknown>> {
  const text = encodeValue(value);
  const expected: unknown = JSON.parse(text);
  const partition = toText('partition', options.partition);
  const messages = await pushed(regent, queue);
  const match = messages.find((m) => (partition ?? m.partition) === m.partition && isDeepStrictEqual(m.value, expected));
  if (match) return match;
  const place = partition === undefined ? '' : `partition ${JSON.stringify(partition)} of `;
  throw new AssertionError({ message: `${text} was not pushed to ${place}queue ${JSON.stringify(queue)}; ${list(messages)}`, stackStartFn: assertPushed });
}

/** Throws an AssertionError that lists the queue's messages, if it has any. */
export async function assertNotPushed(regent: Regent, queue: string): Promise<void> {
  const messages = await pushed(regent, queue);
  if (messages.length === 0) return;
  throw new AssertionError({ message: `expected no messages in queue ${JSON.stringify(queue)}; ${list(messages)}`, stackStartFn: assertNotPushed });
}

async function waitForArrivals(regent: Regent, queue: string): Promise<void> {
  const deadline = performance.now() + MAX_ARRIVAL_WAIT_MS;
  for (;;) {
    const { arrivals } = await readBacklog(regent, queue);
    if (arrivals === 0) return;
    if (performance.now() >= deadline) throw new Error(`${arrivals} jobs of queue ${JSON.stringify(queue)} are not in a partition after ${MAX_ARRIVAL_WAIT_MS} ms`);
    await sleep(20);
  }
}

function list(messages: PushedMessage<unknown>[]): string {
  if (messages.length === 0) return 'the queue has no messages';
  const lines = messages.slice(0, MAX_LISTED).map((m) => `${JSON.stringify(m.value)} in partition ${JSON.stringify(m.partition)}`);
  if (messages.length > MAX_LISTED) lines.push(`and ${messages.length - MAX_LISTED} more`);
  return ['the queue has:', ...lines].join('\n  ');
}
