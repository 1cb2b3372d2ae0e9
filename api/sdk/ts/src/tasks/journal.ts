import type { Call, Caller } from '../core/caller.js';
import { RegentError } from '../core/errors.js';
import { transient } from '../core/retry.js';
import { awaitEntry, endMailbox, listChildren, reopenEntry, spawnJobs } from '../gen/sdk.gen.js';
import type {
  AwaitRequest, AwaitResponse, ChildPage, EndMailboxResponse, OpenJournalResponse, PoppedMessage, RecordResultResponse, ReopenRequest,
  SpawnRequest, SpawnResponse,
} from '../gen/types.gen.js';
import type { TransactionHandle } from '../sql/adapters.js';
import { DatabaseTransaction } from '../sql/within.js';
import type { EncodedJob, JobStore } from './job-store.js';
import type { JournalCalls } from './journal-calls.js';

/** Identifies a call. number counts the earlier waits of its run for the same kind and name. */
export interface EntryKey {
  kind: 'step' | 'spawn' | 'sleep' | 'signal_wait' | 'child_wait' | 'patch' | 'mailbox_wait' | 'mailbox_close';
  name: string;
  number: number;
}

/** The error of a step, from which the journal decides whether the step is retried. */
export interface StepError {
  error: string;
  errorType?: string;
  mayRetry: boolean;
  retryLimit?: number;
}

/** When a sleep ends or a wait times out. A wait with neither member has no timeout. */
export interface WaitLimit {
  timeoutMs?: number;
  until?: string;
}

/** The task of the children of a spawn. */
export interface ChildTask {
  queue: string;
  store: JobStore;
  database: { ensureQueue(): Promise<unknown> };
}

/** Some children of a spawn. position is the number that this run has sent before. */
export interface Chunk {
  name: string;
  call: number;
  position: number;
  last: boolean;
  jobs: EncodedJob[];
}

/** Begins a step in a transaction. The function that it returns records the step's value, and reports whether the job is canceled. */
export type StepRecorder = (name: string, call: number) => Promise<(text: string) => Promise<boolean>>;

/** The journal of a running job, in the database or in a test's capture. Values are passed as JSON text, and call orders the entries. */
export interface Journal {
  /** Returns the entries that have ended, or only that of one step. */
  open(step?: string): Promise<OpenJournalResponse>;
  record(name: string, call: number, result: { text: string } | StepError): Promise<RecordResultResponse>;
  /** Returns the part of the journal that works in the application's transaction. A capture lacks it. */
  within?(transaction: unknown): StepRecorder;
  wait(key: EntryKey, call: number, limit: WaitLimit): Promise<AwaitResponse>;
  /** Marks a failure, so that a redrive forgets it. */
  reopen(key: EntryKey): Promise<unknown>;
  /** Closes the mailbox of a function that has returned without doing so. */
  endMailbox(): Promise<EndMailboxResponse>;
  spawn(task: ChildTask, chunk: Chunk): Promise<SpawnResponse>;
  children(name: string, after?: string): Promise<ChildPage>;
}

/** The journal of a job that a worker has leased. */
export class DatabaseJournal implements Journal {
  private readonly lease: Required<Pick<PoppedMessage, 'partitionId' | 'offset' | 'leaseId' | 'consumerGroup'>>;

  constructor(
    private readonly caller: Caller,
    private readonly calls: JournalCalls,
    { partitionId, offset = 0, leaseId, consumerGroup }: PoppedMessage,
    private readonly reference: string,
  ) {
    this.lease = { partitionId, offset, leaseId, consumerGroup };
  }

  open(step?: string): Promise<OpenJournalResponse> {
    return this.calls.send('open', { ...this.lease, step }, isWorthRepeating);
  }

  record(name: string, call: number, result: { text: string } | StepError): Promise<RecordResultResponse> {
    const body = { ...this.lease, name, call, ...('text' in result ? { value: JSON.parse(result.text) as unknown } : result) };
    return this.calls.send('record', body, isWorthRepeating);
  }

  within(handle: unknown): StepRecorder {
    const transaction = new DatabaseTransaction(this.caller, handle as TransactionHandle);
    return (name, call) => transaction.beginStep(this.lease, name, call);
  }

  wait(key: EntryKey, call: number, limit: WaitLimit): Promise<AwaitResponse> {
    const body = { ...this.lease, ...key, call, ...limit } as AwaitRequest;
    return this.send((client) => awaitEntry({ client, body }));
  }

  reopen(key: EntryKey): Promise<unknown> {
    const body = { ...this.lease, ...key } as ReopenRequest;
    return this.send((client) => reopenEntry({ client, body }));
  }

  endMailbox(): Promise<EndMailboxResponse> {
    return this.send((client) => endMailbox({ client, body: this.lease }));
  }

  async spawn({ queue, database }: ChildTask, { jobs, ...chunk }: Chunk): Promise<SpawnResponse> {
    await database.ensureQueue();
    const children = jobs.map(({ text, members }) => ({ ...members, payload: JSON.parse(text) as unknown }));
    const body: SpawnRequest = { ...this.lease, ...chunk, queue, jobs: children };
    return this.send((client) => spawnJobs({ client, body }));
  }

  children(name: string, after?: string): Promise<ChildPage> {
    return this.send((client) => listChildren({ client, path: { reference: this.reference }, query: { name, after } }));
  }

  private send<D>(call: Call<D>): Promise<D> {
    return this.caller.retry(() => this.caller.once(call), isWorthRepeating);
  }
}

/** A missing key is not worth waiting for in a worker's slot. */
function isWorthRepeating(error: unknown): boolean {
  return transient(error) && !isUndecryptable(error);
}

/** Reports whether the server lacks the key of a value in the journal. */
export function isUndecryptable(error: unknown): error is RegentError {
  return error instanceof RegentError && error.code === 'undecryptable';
}
