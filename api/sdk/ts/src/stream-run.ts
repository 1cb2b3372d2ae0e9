import { surround, type Calls, type Span } from './calls.js';
import { RegentError, RolledBack } from './errors.js';
import type { StreamCycleRequest } from './gen/types.gen.js';
import type { Message } from './index.js';
import { hasStatus, sleep, transient } from './retry.js';
import type { Cycle } from './stream.js';
import type { Worker } from './worker.js';

/** How long a batch is held after its state could not be read or committed, before it is released. */
const PAUSE_MS = 1000;

/** Processes one cycle. Its signal is aborted after the timeout, or when the grace period after a stop is over. */
export type CycleHandler<T, S> = (cycle: Cycle<T, S>, signal: AbortSignal) => Promise<void> | void;

/** The requests of a stream that its loop uses. */
export interface CycleRequests<T, S> {
  open(partitionId: string, messages: Message<T>[]): Promise<Cycle<T, S>>;
  commit(cycle: Cycle<T, S>, more: Partial<StreamCycleRequest>): Promise<void>;
  release(message: Pick<Message<T>, 'partitionId' | 'leaseId'>): Promise<void>;
}

/** Returns the calls of a worker that commits a cycle for each span. */
export function cycleCalls<T, S>(requests: CycleRequests<T, S>, handle: CycleHandler<T, S>): Calls {
  /** Releases a lease whose cycle may or may not have committed. Unlike an ack, this is right in both cases. */
  async function giveUp(worker: Worker, { lease }: Span, error: unknown): Promise<void> {
    worker.report('cycle failed', error);
    lease.abandoned = true;
    const rejected = error instanceof RegentError && !transient(error) && error.status < 500;
    if (rejected || (error instanceof RolledBack && error.reason === 'QN404')) worker.fail(error);
    else if (!(error instanceof RolledBack)) await sleep(PAUSE_MS, worker.stopping.signal);
    await requests.release(lease.messages[0]);
  }

  async function runCycle(worker: Worker, span: Span): Promise<void> {
    const { lease, start, end } = span;
    const messages = lease.messages.slice(start, end).map(({ data, ...message }) => ({ ...message, value: data as T }));
    let cycle: Cycle<T, S>;
    try {
      cycle = await requests.open(lease.partition, messages);
    } catch (error) {
      return giveUp(worker, span, error);
    }
    await surround(worker, span, ([{ signal }]) => handle(cycle, signal));
    const whole = end === lease.messages.length;
    const ack = { leaseId: lease.id, transactionId: lease.messages[end - 1].transactionId, count: messages.length };
    try {
      await requests.commit(cycle, whole ? {} : { ack, release_lease: false });
    } catch (error) {
      if (hasStatus(error, 400, 413)) throw error; // the handler has made a cycle that can never be committed
      return giveUp(worker, span, error);
    }
    lease.selfAcked = true;
    lease.abandoned ||= whole;
  }

  return { batches: true, handle: runCycle };
}
