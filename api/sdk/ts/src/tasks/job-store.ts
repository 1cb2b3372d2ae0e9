import type { Duration, Time } from '../core/time.js';
import type { JobAction, MessageHeaders, Priority } from '../core/types.js';
import type { Child, EmittedPage, GetJobUpdateData, Job, JournalEntry, NewJob, RedriveJobRequest, RedriveJobResponse } from '../gen/types.gen.js';
import type { TransactionHandle } from '../sql/adapters.js';

/** The options of Task.enqueue. */
export interface EnqueueOptions {
  /** Starts the job after this delay. */
  delayMs?: Duration;
  /** Starts the job at this time, by the database's clock. Text must be RFC 3339, with a zone. */
  at?: Time;
  /** Jobs with the same id and key are stored once within the deduplication window, and while the first is unfinished. A scheduled one is replaced. */
  id?: string;
  /** No job is stored while another of the task with this key is unfinished. It replaces the key of the task's option unique. */
  uniqueKey?: string;
  /** No attempt starts later than this long after the job became due. It replaces the task's expiresMs. */
  expiresMs?: Duration;
  /** Is expiresMs with a time, in the form of at. */
  expiresAt?: Time;
  priority?: Priority;
  /** Text that travels with the job. */
  headers?: MessageHeaders;
  /** The application's transaction, with which the job commits or rolls back. No server is needed once there is a schema. */
  within?: TransactionHandle;
}

/** A job that has been checked. */
export interface EncodedJob {
  /** The payload as JSON. */
  text: string;
  /** The job's options together with those of its task. The priority is one of the headers. */
  members: { [K in Exclude<keyof NewJob, 'payload' | 'priority'>]?: NonNullable<NewJob[K]> };
  /** The options as the application has given them. */
  options: EnqueueOptions;
}

export interface StoredJob {
  reference?: string;
  duplicate: boolean;
  canceling?: boolean;
  /** How long the state unknown may mean that the job is not visible yet. */
  unseenForMs: number;
}

export type StoredStatus = Partial<Job> & Pick<Job, 'state'>;

/** What a follower knows of its job, and how long it waits for news. */
export type UpdateQuery = Omit<NonNullable<GetJobUpdateData['query']>, 'consumerGroup'>;

/** A store that does not wait has no version, and always the status. */
export interface StoredUpdate {
  version?: string;
  job?: StoredStatus;
  emitted?: EmittedPage;
}

/** Where the jobs of one task go: to the database, or to a test's capture. */
export interface JobStore {
  /** Stores all jobs or none. They all have the same option within. isSingle means that they are not from enqueueMany. */
  store(jobs: EncodedJob[], isSingle?: boolean): Promise<StoredJob[]>;
  /** Reports whether the locks of a chunk with this job outlast its call. */
  needsLargeChunks?(job: EncodedJob): boolean;
  call(action: JobAction, reference: string): Promise<StoredStatus>;
  /** Makes one attempt at waiting for news, until the signal is aborted. With mayRun, a capture runs the job meanwhile. */
  update(reference: string, query: UpdateQuery, waiting: AbortSignal, mayRun: boolean): Promise<StoredUpdate>;
  /** Sends a signal whose value is JSON text, and reports whether it is a duplicate. */
  signal(reference: string, name: string, text: string, within?: TransactionHandle): Promise<boolean>;
  /** Adds a value to the job's mailbox, and reports whether it is a duplicate. */
  send(reference: string, text: string, id?: string, within?: TransactionHandle): Promise<boolean>;
  journal(reference: string): Promise<JournalEntry[]>;
  children(reference: string, name: string): Promise<Child[]>;
  redrive(reference: string, request: RedriveJobRequest): Promise<RedriveJobResponse>;
}
