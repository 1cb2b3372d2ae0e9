import { checked } from './core/encoding.js';
import { isProxyRefusal, RolledBack } from './core/errors.js';
import { pushItems } from './core/items.js';
import { hasStatus, sleep } from './core/retry.js';
import { validator, type StandardSchema } from './core/schema.js';
import type { Item, Message } from './core/types.js';
import type { StreamCycleRequest, StreamPushItem, StreamStateOp } from './gen/types.gen.js';
import { surround, type CallingWorker, type Calls } from './worker/calls.js';
import { Repeat } from './worker/failure.js';
import type { Span } from './worker/lease.js';
import { ProxyOutage } from './worker/proxy.js';

/** How long a batch is held after its state could not be read or committed, before it is released. */
const PAUSE_MS = 1000;

/** One step of a stream query in one partition, with messages of type T and state values of type S. */
export class Cycle<T, S> {
  private readonly changes = new Map<string, StreamStateOp>();
  private readonly pushes: StreamPushItem[] = [];

  constructor(
    readonly partitionId: string,
    readonly messages: readonly Message<T>[],
    private readonly values: Map<string, S>,
    /** The updated_at of the stored keys, as this cycle last saw them. Without it, writes have no conditions. */
    private readonly updatedAt?: Map<string, string | undefined>,
  ) {}

  /** The partition's state, including this cycle's changes. */
  get state(): ReadonlyMap<string, S> {
    return this.values;
  }

  /** Stores a key of the state. */
  put(key: string, value: S): void {
    this.values.set(key, checked(value));
    this.changes.set(key, { type: 'upsert', key, value });
  }

  /** Deletes a key of the state. */
  delete(key: string): void {
    this.values.delete(key);
    this.changes.set(key, { type: 'delete', key });
  }

  /** Adds output messages. */
  push<O>(queue: string, ...items: Item<O>[]): void {
    this.pushes.push(...pushItems(queue, items));
  }

  /** This cycle's part of the request that Stream.commit sends. */
  get body() {
    const ack = this.messages.length > 0 ? { leaseId: this.messages[0].leaseId } : undefined;
    const stateOps = [...this.changes.values()].map((op) => this.ifUnchanged(op));
    return { partition_id: this.partitionId, state_ops: stateOps, push_items: this.pushes, ack };
  }

  /** Notes the cycle's own writes for Stream.commit, so that it can be changed and committed again. */
  committed(updatedAt?: string): void {
    for (const [key, op] of this.changes) {
      if (op.type === 'upsert') this.updatedAt?.set(key, updatedAt);
      else this.updatedAt?.delete(key);
    }
  }

  private ifUnchanged(op: StreamStateOp): StreamStateOp {
    if (!this.updatedAt) return op;
    return this.updatedAt.has(op.key) ? { ...op, if_updated_at: this.updatedAt.get(op.key) } : { ...op, if_absent: true };
  }
}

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
  let outage = new ProxyOutage();

  async function prepare(worker: CallingWorker, { lease, start, end, attempt }: Span): Promise<Cycle<T, S>> {
    let messages = lease.messages.slice(start, end).map(({ data, ...message }) => ({ ...message, value: data as T, attempt }));
    if (validate) messages = await Promise.all(messages.map(validate));
    return requests.open(lease.partition, messages).catch((error: unknown) => repeatCycle(worker, error, outage));
  }

  async function runCycle(worker: CallingWorker, span: Span, cycle: Cycle<T, S>): Promise<void> {
    const { lease, start, end } = span;
    await surround(worker, span, ([{ signal }]) => handle(cycle, signal));
    if (span.unstarted) return;
    const whole = end === lease.messages.length;
    const ack = { leaseId: lease.id, transactionId: lease.messages[end - 1].transactionId, count: end - start };
    lease.ownAcks = end;
    try {
      await requests.commit(cycle, whole ? {} : { ack, release_lease: false });
    } catch (error) {
      if (hasStatus(error, 400, 413) && !isProxyRefusal(error)) throw error; // the handler has made a cycle that can never be committed
      return repeatCycle(worker, error, outage);
    }
    lease.sent = end;
    outage = new ProxyOutage();
    if (whole) lease.hold = 'dropped';
  }

  return { batches: true, prepare, handle: runCycle };
}

/** Reports a cycle that may or may not have committed, and has what is left of its batch delivered again. */
async function repeatCycle(worker: CallingWorker, error: unknown, outage: ProxyOutage): Promise<never> {
  worker.report('cycle failed', error);
  if (outage.isFinal(error, 1, true) || (error instanceof RolledBack && error.reason === 'QN404')) worker.fail(error);
  else if (!(error instanceof RolledBack)) await sleep(PAUSE_MS, worker.stopping.signal);
  throw new Repeat();
}
