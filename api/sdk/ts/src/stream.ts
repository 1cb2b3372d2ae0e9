import type { Caller } from './core/caller.js';
import { RolledBack } from './core/errors.js';
import { throughMiddleware } from './core/headers.js';
import { checkNumbers, fromText } from './core/numbers.js';
import { pop } from './core/pop.js';
import type { SchemaOptions } from './core/schema.js';
import { toMs, type Duration } from './core/time.js';
import type { Message } from './core/types.js';
import { commitStreamCycle, getStreamState, listStreamPartitions, registerStreamQuery } from './gen/sdk.gen.js';
import type { StreamCycleRequest, StreamPartition } from './gen/types.gen.js';
import { Cycle, cycleCalls, type CycleHandler } from './stream-run.js';
import { defaultName, requireFunction, type ConsumeOptions } from './worker/consumer.js';
import { Worker } from './worker/worker.js';

/** How a stream query is registered. */
export interface StreamOptions {
  /** Change it when the format of the state changes. The default is "1". */
  version?: string;
  /** Whether to delete the state of another version instead of failing. */
  reset?: boolean;
  /** Deletes keys that are not written for this long; 0 keeps them. By default the setting is unchanged. */
  stateTtlMs?: Duration;
}

/** A stream query; see Regent.stream. */
export class Stream<T, S> {
  /** The query's consumer group. */
  readonly group: string;
  private id?: string;

  constructor(
    private readonly caller: Caller,
    private readonly name: string,
    private readonly source: string,
    private readonly options: StreamOptions,
  ) {
    checkNumbers({ stateTtlMs: toMs('stateTtlMs', options.stateTtlMs) });
    this.group = `streams.${name}`;
  }

  /**
   * Calls handle with a cycle for each batch, and commits the cycle when it returns. It stops, renews leases and treats
   * errors as Regent.consumeBatch does, so handle must have no effects outside the cycle. A cycle that cannot be
   * committed because of an outage or a conflict is repeated without counting a failure.
   */
  async run(options: Omit<ConsumeOptions, 'group' | 'from'> & SchemaOptions<T>, handle: CycleHandler<T, S>): Promise<void> {
    if (options?.conflation) throw new TypeError('conflation cannot be used with a stream, whose state needs every message');
    const requests = { open: this.readCycle.bind(this), commit: this.send.bind(this) };
    const calls = cycleCalls(requests, requireFunction(handle), options?.schema);
    const worker = new Worker(this.caller, this.source, { ...options, group: this.group, from: 'all' }, calls);
    await this.queryId();
    await worker.run();
  }

  /** Leases a batch of one partition and reads its state. Resolves to undefined if none arrives in time. */
  async next({ batch = 100, waitMs = 20_000, leaseMs = 60_000 }: { batch?: number; waitMs?: Duration; leaseMs?: Duration } = {}): Promise<Cycle<T, S> | undefined> {
    waitMs = toMs('waitMs', waitMs);
    leaseMs = toMs('leaseMs', leaseMs);
    checkNumbers({ batch, waitMs, leaseMs });
    await this.queryId();
    const query = {
      consumerGroup: this.group, subscriptionMode: 'all', partitions: 1, batch, worker: defaultName(),
      wait: waitMs > 0, timeout: Math.ceil(waitMs), leaseSeconds: Math.ceil(leaseMs / 1000),
    };
    const popped = await this.caller.read((client) => pop({ client, path: { queue: this.source }, query }), fromText(waitMs));
    if (!popped || !popped.messages?.length) return undefined;
    const messages = popped.messages.map(({ data, ...message }, i) => ({ ...message, value: data as T, attempt: i === 0 ? message.deliveryAttempt : 1 }));
    return this.readCycle(messages[0].partitionId, messages);
  }

  /** Reads a partition's state into a cycle without messages or a lease. */
  async open(partitionId: string): Promise<Cycle<T, S>> {
    return this.readCycle(partitionId, []);
  }

  /** Yields the source partitions with state, or only those with a value whose windowEnd is at most ripeAtOrBefore. */
  async *partitions({ ripeAtOrBefore }: { ripeAtOrBefore?: number } = {}): AsyncGenerator<StreamPartition> {
    checkNumbers({ ripeAtOrBefore });
    await this.queryId();
    let after: string | undefined;
    do {
      const query = { ripe_at_or_before: ripeAtOrBefore, after };
      const page = await this.caller.read((client) => listStreamPartitions({ client, path: { name: this.name }, query }));
      yield* page.rows;
      after = page.nextAfter ?? undefined;
    } while (after);
  }

  /**
   * Commits a cycle's state, its output and the ack of its messages, or throws RolledBack. It fails if another cycle
   * has changed a key that this one puts or deletes.
   */
  async commit(cycle: Cycle<T, S>): Promise<void> {
    await this.send(cycle, {}, async () => {
      // Releasing the batch lets it be processed again at once.
      if (cycle.messages.length > 0) await this.release(cycle.messages[0]);
    });
  }

  /** Commits a cycle with further members. It calls onConflict if this fails because of another cycle's write. */
  private async send(cycle: Cycle<T, S>, more: Partial<StreamCycleRequest>, onConflict?: () => Promise<void>): Promise<void> {
    const body = { ...cycle.body, query_id: await this.queryId(), consumer_group: this.group, ...more };
    const pushes = (body.push_items = body.push_items.map((item) => ({ ...item })));
    await throughMiddleware(this.caller, pushes, async () => {
      const result = await this.caller.write((client) => commitStreamCycle({ client, body }));
      if (result.success) return cycle.committed(result.state_updated_at);
      if (result.state_changed) await onConflict?.();
      throw new RolledBack(result.error, result.code);
    });
  }

  /** Ends a lease without completing a message or counting a failure. If this fails, the lease expires. */
  private async release({ partitionId, leaseId }: Pick<Message<T>, 'partitionId' | 'leaseId'>): Promise<void> {
    const body = { query_id: await this.queryId(), consumer_group: this.group, partition_id: partitionId, ack: { leaseId, status: 'failed' } };
    await this.caller.write((client) => commitStreamCycle({ client, body })).catch(() => undefined);
  }

  private async readCycle(partitionId: string, messages: Message<T>[]): Promise<Cycle<T, S>> {
    const body = { query_id: await this.queryId(), partition_id: partitionId };
    const { rows } = await this.caller.read((client) => getStreamState({ client, body }));
    const values = new Map(rows.map((row) => [row.key, row.value as S]));
    return new Cycle(partitionId, messages, values, new Map(rows.map((row) => [row.key, row.updated_at])));
  }

  /** Registers the query on its first use. */
  private async queryId(): Promise<string> {
    const { version = '1', reset } = this.options;
    const stateTtlMs = toMs('stateTtlMs', this.options.stateTtlMs);
    const body = {
      name: this.name, source_queue: this.source, config_hash: version, reset,
      state_idle_seconds: stateTtlMs && Math.ceil(stateTtlMs / 1000),
    };
    this.id ??= (await this.caller.read((client) => registerStreamQuery({ client, body }))).query_id;
    return this.id;
  }
}
