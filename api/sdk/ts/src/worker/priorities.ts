import { check } from '../core/errors.js';
import { bounded, RESPONSE_TIMEOUT_MS, sleep } from '../core/retry.js';
import { Signal } from '../core/waiting.js';
import type { Client } from '../gen/client/index.js';
import { waitForPriorities } from '../gen/sdk.gen.js';
import type { Share, Slots } from './slots.js';

/** How long a request waits for an urgent job, and how long the next is delayed after a failure. */
const WAIT_MS = 2000;

/**
 * Keeps a request at the server while tasks compete for slots, until the signal is aborted. A task that waits for one does
 * not pop, so only this shows it an urgent job behind its backlog. The pops report any outage. The Go and Python clients do the same.
 */
export async function followPriorities(client: Client, slots: Slots, stopping: AbortSignal): Promise<void> {
  const contested = new Signal();
  slots.onContest = () => contested.send();
  stopping.addEventListener('abort', slots.onContest);
  while (!stopping.aborted) {
    const shares = slots.isContested ? slots.shares.filter(({ keyed }) => !keyed) : [];
    const sent = performance.now();
    if (shares.length === 0) await contested.wait();
    else if (!(await raise(client, shares, stopping).catch(() => false))) await sleep(sent + WAIT_MS - performance.now(), stopping);
  }
}

/** Makes one request, and reports whether it has raised the rank of any share. */
async function raise(client: Client, shares: Share[], stopping: AbortSignal): Promise<boolean> {
  const tasks = shares.map(({ task, group, rank }) => ({ queue: task, consumerGroup: group, priority: ['low', 'normal', 'high'][rank + 1] }));
  const send = (signal: AbortSignal) => waitForPriorities({ client, body: { tasks, timeoutMs: WAIT_MS }, signal });
  const risen = check(await bounded({ timeoutMs: WAIT_MS + RESPONSE_TIMEOUT_MS, signal: stopping }, send))?.tasks ?? [];
  for (const { queue, priority } of risen) shares.find(({ task }) => task === queue)?.noteReady(priority);
  return risen.length > 0;
}
