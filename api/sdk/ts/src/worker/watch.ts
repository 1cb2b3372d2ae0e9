import type { WorkerBase } from './base.js';
import { HOLD_MS } from './controls.js';
import type { Lease } from './lease.js';

/**
 * Logs the handlers that have run for longer than their timeout, or without one the lease time, and does so again
 * whenever that time has doubled. The renewer calls it, which spares the handlers from reading the clock.
 */
export function warnOfSlowHandlers(worker: WorkerBase, running: Iterable<Lease>): void {
  const now = performance.now();
  const { timeoutMs, leaseSeconds } = worker.options;
  for (const lease of running) {
    if (lease.call !== 'started' && !lease.timedOut) continue;
    if (lease.watch?.index !== lease.completed) {
      lease.watch = { index: lease.completed, since: now, limitMs: timeoutMs < Infinity ? timeoutMs : leaseSeconds * 1000 };
    } else if (now - lease.watch.since >= lease.watch.limitMs) {
      const { partition, transactionId } = lease.messages[lease.completed];
      const seconds = Math.floor((now - lease.watch.since) / 1000);
      const blocks = lease.unordered ? '' : ' and blocks its partition';
      worker.log(`handler is still running${blocks}`, { partition, transactionId, seconds });
      lease.watch.limitMs = 2 * (now - lease.watch.since);
    }
  }
}

/**
 * Returns the number of messages that wait behind a call that has outlasted HOLD_MS. Under a rate limit they will not
 * start, so a renewal offers their tokens to other partitions.
 */
export function overdue(worker: WorkerBase, lease: Lease): number {
  const { offered, watch, completed, messages } = lease;
  if (offered || watch?.index !== completed || performance.now() - watch.since < HOLD_MS) return 0;
  return Math.max(messages.length - completed - lease.callSize(worker.batches), 0);
}
