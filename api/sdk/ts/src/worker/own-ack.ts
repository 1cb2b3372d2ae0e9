import type { Lease } from './lease.js';

/** The lease of every captured job. No database knows such a job, which completes when its handler returns. */
export const CAPTURED_LEASE = 'regent-captured-job';

/** The leases of this process whose handlers are running, by id. A handler may pass a copy of its message to ack. */
export const runningLeases = new Map<string, Lease>();

type Acknowledged = { leaseId?: string | null; transactionId: string };

/** For each running job with steps, a function that refuses its own ack, after which the rest of the job would be lost. */
const refusals = new Map<string, () => never>();

/** Makes requireOwnAckAllowed call refuse for a message. Returns a function that undoes this. */
export function forbidOwnAck({ leaseId, transactionId }: Acknowledged, refuse: () => never): () => void {
  refusals.set(`${leaseId} ${transactionId}`, refuse);
  return () => refusals.delete(`${leaseId} ${transactionId}`);
}

/** Precedes a handler's own ack. */
export function requireOwnAckAllowed({ leaseId, transactionId }: Acknowledged): void {
  refusals.get(`${leaseId} ${transactionId}`)?.();
}

/** Sends the latest progress of a handler that is about to end its lease. It returns undefined if there is none. */
export function flushProgress({ leaseId }: { leaseId?: string | null }): Promise<void> | undefined {
  return runningLeases.get(leaseId ?? '')?.flushProgress?.();
}

/** Tells the worker that holds a message's lease, if any, that the handler is acknowledging the message itself. */
export function noteOwnAck({ leaseId, offset }: { leaseId?: string | null; offset?: number }): void {
  const lease = runningLeases.get(leaseId ?? '');
  if (lease) lease.ownAcks = Math.max(lease.ownAcks, lease.messages.findIndex((m) => m.offset === offset) + 1);
}

/** Returns the id by which the server knows a message. The handler of a redriven job sees another one. */
export function storedId({ leaseId, offset, transactionId }: Acknowledged & { offset?: number }): string {
  return runningLeases.get(leaseId ?? '')?.messages.find((m) => m.offset === offset)?.transactionId ?? transactionId;
}
