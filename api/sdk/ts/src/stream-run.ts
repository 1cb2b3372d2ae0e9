import { surround, type Calls, type Span } from './calls.js';
import { RolledBack } from './errors.js';
import { Repeat } from './failure.js';
import type { StreamCycleRequest } from './gen/types.gen.js';
import type { Message } from './index.js';
import { hasStatus, rejected, sleep } from './retry.js';
import { validator, type StandardSchema } from './schema.js';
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
}

/** Returns the calls of a worker that commits a cycle for each span. */
export function cycleCalls<T, S>(requests: CycleRequests<T, S>, handle: CycleHandler<T, S>, schema?: StandardSchema<T>): Calls<Cycle<T, S>> {
  const validate = validator(schema);

  async function prepare(worker: Worker, { lease, start, end, attempt }: Span): Promise<Cycle<T, S>> {
    let messages = lease.messages.slice(start, end).map(({ data, ...message }) => ({ ...message, value: data as T, attempt }));
    if (validate) messages = await Promise.all(messages.map(validate));
    return requests.open(lease.partition, messages).catch((error: unknown) => repeatCycle(worker, error));
  }

  async function runCycle(worker: Worker, span: Span, cycle: Cycle<T, S>): Promise<void> {
    const { lease, start, end } = span;
    await surround(worker, span, ([{ signal }]) => handle(cycle, signal));
    const whole = end === lease.messages.length;
    const ack = { leaseId: lease.id, transactionId: lease.messages[end - 1].transactionId, count: end - start };
    lease.ownAcks = end;
    try {
      await requests.commit(cycle, whole ? {} : { ack, release_lease: false });
    } catch (error) {
      if (hasStatus(error, 400, 413)) throw error; // the handler has made a cycle that can never be committed
      return repeatCycle(worker, error);
    }
    lease.selfAcked = true;
    lease.dropped ||= whole;
  }

  return { batches: true, prepare, handle: runCycle };
}

/** Reports a cycle that may or may not have committed, and has what is left of its batch delivered again. */
async function repeatCycle(worker: Worker, error: unknown): Promise<never> {
  worker.report('cycle failed', error);
  if (rejected(error) || (error instanceof RolledBack && error.reason === 'QN404')) worker.fail(error);
  else if (!(error instanceof RolledBack)) await sleep(PAUSE_MS, worker.stopping.signal);
  throw new Repeat();
}
