import type { Caller } from '../core/caller.js';
import {
  configureQueue, deadLetterMessage, getGroupControls, pauseQueue, redriveDeadLetters, resumeQueue, setGroupControls, summarizeDeadLetters,
} from '../gen/sdk.gen.js';
import { checkNumbers } from '../core/numbers.js';
import type { ConfigureOptions, ConfigureResponse, GroupControls, GroupControlsRequest, QueuePause, RedriveResponse } from '../gen/types.gen.js';

/** The name of the group of consumers without one. */
export const QUEUE_MODE = '__QUEUE_MODE__';

/** Selects dead letters. By default these are all of the queue. */
export interface RedriveOptions {
  group?: string;
  partition?: string;
  /** A transaction id. */
  id?: string;
  /** Text that the dead letter's error must contain. */
  error?: string;
  /** Delivers each message to every group, including those that have already handled it, and not only to the one that failed. */
  allGroups?: boolean;
}

/** Administers one queue; see Regent.queue. */
export class Queue {
  constructor(
    private readonly caller: Caller,
    private readonly queue: string,
  ) {}

  /**
   * Creates the queue or changes its options. An absent option keeps its value, and null resets it. The result's
   * warnings name the options that have no effect.
   */
  async configure(options: ConfigureOptions = {}): Promise<ConfigureResponse> {
    // The server knows which options are numbers, and rejects text for them.
    checkNumbers(Object.fromEntries(Object.entries(options ?? {}).filter(([, value]) => typeof value === 'number')));
    return this.caller.read((client) => configureQueue({ client, body: { queue: this.queue, options } }));
  }

  /** Stops deliveries to all groups. Pushes and acks continue. */
  pause(): Promise<QueuePause> {
    return this.caller.read((client) => pauseQueue({ client, path: { queue: this.queue } }));
  }

  /** Ends a pause. Groups that were paused separately stay paused. */
  resume(): Promise<QueuePause> {
    return this.caller.read((client) => resumeQueue({ client, path: { queue: this.queue } }));
  }

  /** Returns a consumer group, which need not exist yet. Without a name it is that of queue mode. */
  group(name?: string): Group {
    return new Group(this.caller, { queue: this.queue, group: name || QUEUE_MODE });
  }

  /** Pushes again the selected dead letters that exist now, and returns the totals. */
  async redrive({ group, partition, id, error, allGroups }: RedriveOptions = {}): Promise<RedriveResponse> {
    const { caller, queue } = this;
    // The database's time is the upper bound, so that a message that fails again is not redriven again.
    const { at } = await caller.read((client) => summarizeDeadLetters({ client, query: { queue } }));
    const filter = { queue, consumerGroup: group, partition, transactionId: id, error, to: at, allGroups };
    const total: RedriveResponse = { moved: 0, duplicate: 0, failed: 0, busy: 0, gone: 0, kept: [] };
    let after: string | undefined;
    do {
      const step = await caller.read((client) => redriveDeadLetters({ client, body: { ...filter, after } }));
      for (const count of ['moved', 'duplicate', 'failed', 'busy', 'gone'] as const) total[count] += step[count];
      total.kept.push(...step.kept);
      after = step.next;
    } while (after);
    return total;
  }
}

/** Administers one consumer group on one queue; see Queue.group. */
export class Group {
  constructor(
    private readonly caller: Caller,
    private readonly path: { queue: string; group: string },
  ) {}

  /** Returns the group's pause and limits. */
  controls(): Promise<NonNullable<GroupControls>> {
    return this.caller.read((client) => getGroupControls({ client, path: this.path })) as Promise<NonNullable<GroupControls>>;
  }

  /** Changes the controls and returns all of them. An absent member is kept, and null resets it. */
  async setControls(body: GroupControlsRequest): Promise<NonNullable<GroupControls>> {
    const { maxConcurrency, partitionConcurrency, rateLimit, partitionRate } = body;
    checkNumbers({ maxConcurrency, partitionConcurrency });
    for (const [name, rate] of Object.entries({ rateLimit, partitionRate })) {
      checkNumbers(typeof rate === 'object' ? { [`${name}.messages`]: rate?.messages, [`${name}.perSeconds`]: rate?.perSeconds } : { [name]: rate });
    }
    return this.caller.read((client) => setGroupControls({ client, path: this.path, body })) as Promise<NonNullable<GroupControls>>;
  }

  /**
   * Makes the message that blocks a partition a dead letter. It fails with status 409 unless offset is still that of
   * the group's next message.
   */
  async deadLetter(partition: string, offset: number, reason?: string): Promise<void> {
    checkNumbers({ offset });
    await this.caller.write((client) => deadLetterMessage({ client, path: { ...this.path, partition }, body: { offset, reason } }));
  }
}
