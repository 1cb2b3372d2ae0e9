import type { Caller } from './caller.js';
import { RolledBack } from './errors.js';
import { commitStreamCycle, getStreamState, popQueue, registerStreamQuery } from './gen/sdk.gen.js';
import type { StreamPushItem, StreamStateOp } from './gen/types.gen.js';
import type { Item, Message } from './index.js';
import { pushItems } from './items.js';

/** How a stream query is registered. */
export interface StreamOptions {
  /** Change it when the format of the state changes. The default is "1". */
  version?: string;
  /** Whether to delete the state of another version instead of failing. */
  reset?: boolean;
  /** Deletes keys that are not written for this long; 0 keeps them. By default the setting is unchanged. */
  stateTtlMs?: number;
}

/** One step of a stream query in one partition, with messages of type T and state values of type S. */
export class Cycle<T, S> {
  private readonly changes = new Map<string, StreamStateOp>();
  private readonly pushes: StreamPushItem[] = [];

  constructor(
    readonly partitionId: string,
    readonly messages: readonly Message<T>[],
    private readonly values: Map<string, S>,
  ) {}

  /** The partition's state, including this cycle's changes. */
  get state(): ReadonlyMap<string, S> {
    return this.values;
  }

  /** Stores a key of the state. */
  put(key: string, value: S): void {
    this.values.set(key, value);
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
    return { partition_id: this.partitionId, state_ops: [...this.changes.values()], push_items: this.pushes, ack };
  }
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
    this.group = `streams.${name}`;
  }

  /** Leases a batch of one partition and reads its state. Resolves to undefined if none arrives in time. */
  async next({ batch = 100, waitMs = 20_000, leaseMs = 60_000 } = {}): Promise<Cycle<T, S> | undefined> {
    await this.queryId();
    const query = {
      consumerGroup: this.group, subscriptionMode: 'all', partitions: 1, batch,
      wait: waitMs > 0, timeout: Math.ceil(waitMs), leaseSeconds: Math.ceil(leaseMs / 1000),
    };
    const popped = await this.caller.read((client) => popQueue({ client, path: { queue: this.source }, query }));
    if (!popped || !popped.messages?.length) return undefined;
    const messages = popped.messages.map(({ data, ...message }) => ({ ...message, value: data as T }));
    return new Cycle(messages[0].partitionId, messages, await this.readState(messages[0].partitionId));
  }

  /** Reads a partition's state into a cycle without messages or a lease. */
  async open(partitionId: string): Promise<Cycle<T, S>> {
    return new Cycle(partitionId, [], await this.readState(partitionId));
  }

  /** Commits a cycle's state, its output and the ack of its messages, or throws RolledBack. */
  async commit(cycle: Cycle<T, S>): Promise<void> {
    const body = { ...cycle.body, query_id: await this.queryId(), consumer_group: this.group };
    const result = await this.caller.write((client) => commitStreamCycle({ client, body }));
    if (!result.success) throw new RolledBack(result.error, result.code);
  }

  private async readState(partitionId: string): Promise<Map<string, S>> {
    const body = { query_id: await this.queryId(), partition_id: partitionId };
    const { rows } = await this.caller.read((client) => getStreamState({ client, body }));
    return new Map(rows.map((row) => [row.key, row.value as S]));
  }

  /** Registers the query on its first use. */
  private async queryId(): Promise<string> {
    const { version = '1', reset, stateTtlMs } = this.options;
    const body = {
      name: this.name, source_queue: this.source, config_hash: version, reset,
      state_idle_seconds: stateTtlMs && Math.ceil(stateTtlMs / 1000),
    };
    this.id ??= (await this.caller.read((client) => registerStreamQuery({ client, body }))).query_id;
    return this.id;
  }
}
