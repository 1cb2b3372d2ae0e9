import { check, isProxyRefusal } from '../core/errors.js';
import { JobCanceled } from '../core/outcome.js';
import { bounded, rejected, sleep } from '../core/retry.js';
import { listCancellations } from '../gen/sdk.gen.js';
import type { WorkerBase } from './base.js';
import type { Dispatcher } from './dispatch.js';
import type { Lease } from './lease.js';

/** How often a worker asks whether the messages of its leases have been canceled. */
const INTERVAL_MS = 2000;
/** The age from which it asks about a lease, so that quick handlers cause no requests. */
const AGE_MS = 1500;
/** Limits a request, so that a lost one does not delay the next for long. */
const TIMEOUT_MS = 3000;
/** How long it does not ask after the request has been rejected. */
const PAUSE_MS = 60_000;
/** The server's limit for one request. */
const MAX_RANGES = 10_000;

/** Runs until the worker has finished. It reports no errors, because the pops and renewals report an outage. */
export async function watchCancellations(worker: WorkerBase, dispatcher: Dispatcher, finished: AbortSignal): Promise<void> {
  let hasRoute = false; // so a proxy's refusal is an outage
  while (await sleep(INTERVAL_MS, finished)) {
    const before = performance.now() - AGE_MS;
    const held = [...dispatcher.running.values()].filter((lease) => lease.granted <= before);
    try {
      for (; held.length > 0; hasRoute = true) await readCancellations(worker, held.splice(0, MAX_RANGES), finished);
    } catch (error) {
      if (rejected(error) && !(hasRoute && isProxyRefusal(error))) await sleep(PAUSE_MS, finished);
    }
  }
}

/** Marks the canceled messages of some leases, and interrupts the calls that have one whose cancellation is not deferred. */
async function readCancellations({ client, options, batches }: WorkerBase, leases: Lease[], finished: AbortSignal): Promise<void> {
  const ranges = leases.map(({ partition, messages }) => ({
    partitionId: partition, firstOffset: messages[0].offset ?? 0, lastOffset: messages[messages.length - 1].offset ?? 0,
  }));
  const body = { consumerGroup: options.group || undefined, ranges };
  const response = check(await bounded({ timeoutMs: TIMEOUT_MS, signal: finished }, (signal) => listCancellations({ client, body, signal })));
  const canceled = new Map(response?.canceled.map((m) => [`${m.partitionId} ${m.offset}`, m]));
  if (canceled.size === 0) return;
  for (const lease of leases) {
    const found = lease.messages.map((m) => canceled.get(`${m.partitionId} ${m.offset}`));
    // The journal may have reported a cancellation that is newer than this response.
    lease.canceled = found.map((each, i) => each !== undefined || lease.hasCanceled(i, i + 1));
    const current = found.slice(lease.completed, lease.completed + lease.callSize(batches));
    if (current.some((each) => each && !each.deferred)) lease.controller?.abort(new JobCanceled());
  }
}
