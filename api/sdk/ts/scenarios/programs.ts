// The programs of ../../programs_test.go.
import { writeSync } from 'node:fs';
import type { Client } from 'pg';
import { Batcher, RegentError, Transaction, within, type GroupControls, type Item, type Regent } from '../src/index.js';

/** See remoteTask in remote_tasks_test.go. */
export interface RemoteConfig {
  tasks?: { name: string; priority?: 'high' | 'low'; keyed?: boolean; hook?: boolean; retryLimit?: number; timeoutMs?: number }[];
  maxRunning?: number;
  leaseMs?: number;
  graceMs?: number;
}

export type Program = (regent: Regent, config: { url: string; dsn?: string; release?: number } & RemoteConfig) => Promise<void>;

export function say(...words: unknown[]): void {
  writeSync(1, `say ${words.join(' ')}\n`);
}

/** Returns "ok", the status of an error response, or "error". */
export function outcome(call: Promise<unknown>): Promise<string> {
  return call.then(() => 'ok', (error) => (error instanceof RegentError ? String(error.status) : 'error'));
}

/** Pushes items in a transaction of their own. */
export async function pushWithin(client: Client, queue: string, ...items: Item<unknown>[]): Promise<void> {
  await client.query('BEGIN');
  await within(client).push(queue, ...items).finally(() => client.query('COMMIT')); // after an error of the database, this rolls back
}

const value = { do: 'headers' };

export const programs: Record<string, Program> = {
  async headers(regent) {
    const item = (via: string) => ({ value, headers: { via } });
    const timer = (via: string) => ({ delayMs: 0, headers: { via } });
    say(await outcome(regent.push('q', { value, headers: {} })));
    say(await outcome(regent.push('q', item('push é"'))));
    say(await outcome(new Batcher(regent, 'q').push(item('batcher'))));
    say(await outcome(regent.commit(new Transaction().push('q', item('transaction')))));
    say(await outcome(regent.commit(new Transaction().schedule('later', 'scheduling', 1, timer('scheduling')))));
    say(await outcome(regent.timers('later').schedule('timer', 1, timer('timer'))));
    const stream = regent.stream('s', 'in');
    const cycle = (await stream.next())!;
    cycle.push('q', item(`stream from ${cycle.messages[0].headers?.via}`));
    say(await outcome(stream.commit(cycle)));
  },

  async outboxHeaders(_, { dsn }) {
    const { Client } = await import('pg');
    const client = new Client(dsn);
    await client.connect();
    say(await outcome(pushWithin(client, 'q', { value, headers: {} })));
    say(await outcome(pushWithin(client, 'q', { value }, { value, headers: { via: 'outbox é"' } })));
    await client.end();
  },

  async controls(regent) {
    const queue = regent.queue('a/b');
    const show = ({ consumerGroup, paused, queuePaused, maxConcurrency, rateLimit }: NonNullable<GroupControls>) =>
      say(consumerGroup, paused, queuePaused, maxConcurrency ?? '-', rateLimit ? `${rateLimit.messages}/${rateLimit.perSeconds}` : '-');
    const group = queue.group('g');
    say(await outcome(group.controls()));
    await queue.configure({ retryLimit: 7, leaseTime: 9 });
    const { options } = await queue.configure({ retryLimit: null });
    say(options.retryLimit, options.leaseTime);
    show(await group.setControls({ paused: true, maxConcurrency: 4, rateLimit: { messages: 10, perSeconds: 2 } }));
    show(await group.setControls({ maxConcurrency: null }));
    say((await queue.pause()).paused);
    show(await group.setControls({ paused: false, rateLimit: null }));
    say((await queue.resume()).paused);
    show(await queue.group().controls());
    say(await outcome(group.setControls({ maxConcurrency: 0 })));
  },

  async sharedPushes(regent) {
    await regent.push('q', { value: -1, headers: { caller: '-1' }, priority: 'normal' });
    await Promise.all(Array.from({ length: 40 }, (_, n) =>
      regent.push('q', { value: n, headers: { caller: String(n) }, priority: n === 20 ? 'high' : undefined }).then(
        ([result]) => say(n, n, result.index, result.status, result.transaction_id),
        (error: RegentError) => say(n, error.status),
      )));
  },

  async redrive(regent) {
    const queue = regent.queue('q');
    for (let i = 0; i < 2; i++) say(await outcome(queue.group('g').deadLetter('a', 0, 'blocked')));
    for (const options of [{ partition: '\0' }, { partition: 'a', allGroups: true }, { group: 'g' }]) {
      let moved = 0;
      say(await outcome(queue.redrive(options).then((total) => (moved = total.moved))), moved);
    }
  },
};
