import type { Caller } from '../core/caller.js';
import { toText } from '../core/encoding.js';
import type { JobAction } from '../core/types.js';
import { cancelJob, getJob, retryJob } from '../gen/sdk.gen.js';
import type { Job } from '../gen/types.gen.js';

/** What has become of a job whose handler returns R. */
export interface JobStatus<R> {
  reference: string;
  /**
   * retrying means that it has failed, and postponed that it waits for a time, a signal or children. unknown also means that the
   * job's transaction has not committed.
   */
  state: Job['state'] | 'postponed';
  /** The deliveries so far. */
  attempts?: number;
  lastError?: string;
  /** The time of its timer or of its next retry. */
  runAt?: Date;
  /** The name of the worker that has it or had it last. */
  worker?: string;
  /** What the handler has returned, as it was decoded from JSON. It stays as long as the job. */
  output?: R;
  /** When it was last delivered. */
  startedAt?: Date;
  /** When it ended. */
  finishedAt?: Date;
  /** Why the handler's result could not be stored. */
  outputError?: string;
  /** The handler has completed the job in its own transaction, and its result has yet to be stored. */
  outputPending?: boolean;
  /** The latest value of the handler's setProgress. It stays through retries and after the end. */
  progress?: unknown;
  /** The time after which it does not start. */
  expiresAt?: Date;
  /** The state is canceled because that time has passed. */
  expired?: boolean;
}

/** Converts what a route or a statement has returned for a job. */
export function statusOf<R>(reference: string, job: Partial<Job> & Pick<Job, 'state'>): JobStatus<R> {
  const { state, attempts, lastError, runAt, worker, output, startedAt, finishedAt, outputError, outputPending, progress, expiresAt, expired } = job;
  return {
    reference, state: job.postponed ? 'postponed' : state, attempts: attempts ?? undefined, lastError: lastError ?? undefined,
    runAt: runAt ? new Date(runAt) : undefined, worker: worker ?? undefined, output: output as R | undefined,
    startedAt: startedAt ? new Date(startedAt) : undefined, finishedAt: finishedAt ? new Date(finishedAt) : undefined,
    ...(outputError && { outputError }), ...(outputPending && { outputPending }), ...(progress !== undefined && { progress }),
    ...(expiresAt && { expiresAt: new Date(expiresAt) }), ...(expired && { expired }),
  };
}

/** Selects the consumer group of a job. */
export interface JobOptions {
  /**
   * Queue mode is __QUEUE_MODE__. By default, the status is that of the task's group, or else of the group furthest behind, and a
   * change affects all.
   */
  group?: string;
}

/** The options of a cancellation. */
export interface CancelOptions {
  /** Interrupts whatever still runs of the job, its descendants and its hook onCancel, and skips their hooks. */
  force?: boolean;
}

/** Returns the action of a cancellation. */
export function cancelAction({ force = false }: CancelOptions): 'cancel' | 'force' {
  if (typeof force !== 'boolean') throw new TypeError('force must be a boolean');
  return force ? 'force' : 'cancel';
}

/** A result with the reference of its job. */
export type WithReference<T> = T & { reference: string };

/**
 * Returns the reference of a job from the queue, partition and id of its push or timer. The job is found within the
 * deduplication window or among the newest messages of its partition; the reference that a push returns has no such limit.
 */
export function jobReference(queue: string, partition: string | undefined, id: string): string {
  if (!id) throw new TypeError('id must not be empty');
  return reference(toText('queue', queue), toText('partition', partition), toText('id', id), '');
}

/** Builds the same text as queen.reference_v1. */
export function reference(queue: string, partition: string | undefined, id: string, position: string | number): string {
  return Buffer.from([queue, partition ?? 'Default', id, position].join('\x1f')).toString('base64url');
}

/** Returns a reference, which the result of a push has unless it has failed. */
export function requireReference(text: string | undefined): string {
  if (typeof text !== 'string' || text === '') throw new TypeError('reference must be the text that a push has returned');
  return text;
}

/** Returns the queue that a reference names, or undefined if it is not a reference. */
export function queueOf(text: string): string | undefined {
  const fields = Buffer.from(requireReference(text), 'base64url').toString().split('\x1f');
  return fields.length >= 4 ? fields[0] : undefined;
}

/** Calls one of the routes that return a job. All are safe to repeat. */
export async function callJob(caller: Caller, action: JobAction, text: string, { group }: JobOptions): Promise<Job> {
  const request = { path: { reference: requireReference(text) }, query: { consumerGroup: group || undefined } };
  if (action === 'cancel') return caller.read((client) => cancelJob({ client, ...request }));
  if (action === 'force') return caller.read((client) => cancelJob({ client, ...request, query: { ...request.query, force: true } }));
  if (action === 'retry') return caller.read((client) => retryJob({ client, ...request }));
  return caller.read((client) => getJob({ client, ...request }));
}

/** The members that get_job_v2 has, and the result of a cancellation lacks. */
const DETAILS = `, 'startedAt', j.started_at, 'finishedAt', j.finished_at, 'outputError', j.output_error, 'outputPending', j.output_pending,
  'progress', j.progress::text, 'expiresAt', j.expires_at, 'expired', j.expired,
  'postponed', CASE WHEN j.state = 'retrying' AND j.run_at IS NOT NULL THEN queen.describe_job_v1(j.reference, i.consumers) -> 'postponed' END`;

/** Returns the query that calls a function for a job. The output and the progress are text, so that none differs from the JSON null. */
export function jobStatement(action: 'status' | 'cancel' | 'force', text: string | undefined, { group }: JobOptions) {
  const call = { status: 'get_job_v2(i.reference', cancel: 'cancel_job_v2(i.reference', force: 'cancel_job_v2(i.reference, p_force => true' }[action];
  return {
    text: `SELECT json_build_object('reference', i.reference, 'state', j.state, 'attempts', j.attempts, 'lastError', j.last_error,
        'worker', j.worker, 'runAt', j.run_at, 'output', j.output::text${action === 'status' ? DETAILS : ''})::text AS job
      FROM json_to_record($1::text::json) AS i (reference text, consumers text), queen.${call}, p_group => i.consumers) AS j`,
    argument: JSON.stringify({ reference: requireReference(text), consumers: group || undefined }),
  };
}

/** Returns the id with which a job was enqueued. A redrive gives its message another one. */
export function enqueuedId({ transactionId, headers }: { transactionId: string; headers?: Record<string, string | undefined> }): string {
  return (transactionId.startsWith('dlq:') ? headers?.['regent-original-transaction-id'] : undefined) ?? transactionId;
}
