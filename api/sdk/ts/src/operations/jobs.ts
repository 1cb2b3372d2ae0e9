import type { Caller } from '../core/caller.js';
import { toText } from '../core/encoding.js';
import type { JobAction } from '../core/types.js';
import { cancelJob, getJob, retryJob } from '../gen/sdk.gen.js';
import type { Job } from '../gen/types.gen.js';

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
function requireReference(text: string | undefined): string {
  if (typeof text !== 'string' || text === '') throw new TypeError('reference must be the text that a push has returned');
  return text;
}

/** Returns the queue that a reference names, or undefined if it is not a reference. */
export function queueOf(text: string): string | undefined {
  const fields = Buffer.from(requireReference(text), 'base64url').toString().split('\x1f');
  return fields.length >= 4 ? fields[0] : undefined;
}

/** Calls one of the routes that return a job. All are safe to repeat. */
export async function callJob(caller: Caller, action: JobAction, text: string | undefined, { group }: JobOptions): Promise<Job> {
  const request = { path: { reference: requireReference(text) }, query: { consumerGroup: group || undefined } };
  if (action === 'cancel') return caller.read((client) => cancelJob({ client, ...request }));
  if (action === 'force') return caller.read((client) => cancelJob({ client, ...request, query: { ...request.query, force: true } }));
  if (action === 'retry') return caller.read((client) => retryJob({ client, ...request }));
  return caller.read((client) => getJob({ client, ...request }));
}

/** Returns the query that calls a function for a job. The output is text, so that none differs from the JSON null. */
export function jobStatement(action: 'status' | 'cancel' | 'force', text: string | undefined, { group }: JobOptions) {
  const call = { status: 'get_job_v1(i.reference', cancel: 'cancel_job_v1(i.reference', force: 'cancel_job_v2(i.reference, p_force => true' }[action];
  return {
    text: `SELECT i.reference, j.state, j.queue, j.partition, j.transaction_id AS "transactionId", j.partition_id AS "partitionId",
        j."offset", j.consumer_group AS "consumerGroup", j.attempts, j.last_error AS "lastError", j.worker,
        to_char(j.run_at AT TIME ZONE 'UTC', 'YYYY-MM-DD"T"HH24:MI:SS.MS"Z"') AS "runAt", j.limited,
        j.dead_letter_id AS "deadLetterId", j.output::text
      FROM json_to_record($1::text::json) AS i (reference text, consumers text), queen.${call}, p_group => i.consumers) AS j`,
    argument: JSON.stringify({ reference: requireReference(text), consumers: group || undefined }),
  };
}

/** Returns the id with which a job was enqueued. A redrive gives its message another one. */
export function enqueuedId({ transactionId, headers }: { transactionId: string; headers?: Record<string, string | undefined> }): string {
  return (transactionId.startsWith('dlq:') ? headers?.['regent-original-transaction-id'] : undefined) ?? transactionId;
}
