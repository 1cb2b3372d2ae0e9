import { errorText } from '../core/errors.js';
import type { MessageHeaders, Priority } from '../core/types.js';
import type { StoredJob } from '../gen/types.gen.js';
import { TaskJob } from './job.js';
import type { JobStore } from './job-store.js';

export const STATES = ['scheduled', 'pending', 'running', 'retrying', 'postponed', 'dead_letter', 'canceled', 'completed'] as const;

/** The state of a listed job. retrying means that it has failed, and postponed that it has asked to wait. */
export type ListedState = (typeof STATES)[number];

/** What a query needs to know about the task of a job. */
export interface JobSource {
  store: JobStore;
  decode(data: unknown, headers?: MessageHeaders): unknown;
}

/** A job as a query has found it. Its properties do not change; status returns the current state. */
export class ListedTaskJob<T, R> extends TaskJob<R> {
  /** The name of its task. */
  readonly task: string;
  readonly state: ListedState;
  readonly id: string;
  readonly key?: string;
  readonly priority: Priority;
  readonly attempts: number;
  /** At most its first 1,000 characters. */
  readonly lastError?: string;
  /** It is renewed when a delay ends and by a redrive. A dead letter that has outlived its retention has none. */
  readonly enqueuedAt?: Date;
  readonly runAt?: Date;
  readonly startedAt?: Date;
  readonly finishedAt?: Date;
  readonly worker?: string;
  /** The payload as JSON, unless it is lost or cannot be decrypted. */
  readonly payloadText?: string;
  /** The reference of the job that has spawned it; see Regent.job. */
  readonly parent?: string;
  /** The latest value of the handler's setProgress. */
  readonly progress?: unknown;
  /** What the handler has returned, as it was decoded from JSON. */
  readonly output?: R;
  /** Why the handler's result could not be stored or decrypted. */
  readonly outputError?: string;

  /** @internal */
  constructor(
    store: JobStore,
    row: StoredJob,
    /** What the handler receives. It is undefined after a payloadError. */
    readonly payload: T | undefined,
    /** Why the payload cannot be decoded. */
    readonly payloadError?: string,
  ) {
    super(store, row.reference, false, 0);
    ({ task: this.task, id: this.id, key: this.key, attempts: this.attempts, lastError: this.lastError, worker: this.worker } = row);
    this.state = row.state as ListedState;
    this.priority = row.priority as Priority;
    ({ payloadText: this.payloadText, parent: this.parent, outputError: this.outputError } = row);
    if (row.progressText) this.progress = JSON.parse(row.progressText);
    if (row.outputText) this.output = JSON.parse(row.outputText) as R;
    const times = [row.enqueuedAt, row.runAt, row.startedAt, row.finishedAt].map((text) => (text ? new Date(text) : undefined));
    [this.enqueuedAt, this.runAt, this.startedAt, this.finishedAt] = times;
  }
}

export async function toListedJob<T, R>(source: JobSource, row: StoredJob): Promise<ListedTaskJob<T, R>> {
  if (row.payloadError) return new ListedTaskJob<T, R>(source.store, row, undefined, row.payloadError);
  try {
    return new ListedTaskJob<T, R>(source.store, row, (await source.decode(JSON.parse(row.payloadText ?? ''), row.headers)) as T);
  } catch (error) {
    return new ListedTaskJob<T, R>(source.store, row, undefined, `the payload cannot be decoded: ${errorText(error)}`);
  }
}
