import { check, DeadLetter, errorText } from '../core/errors.js';
import { RetryAfter } from '../core/outcome.js';
import { bounded, hasStatus, rejected, RESPONSE_TIMEOUT_MS } from '../core/retry.js';
import { isUndecodable, parse, type StandardSchema } from '../core/schema.js';
import type { Delivered } from '../core/types.js';
import { ensureJobQueue, refuseJob } from '../gen/sdk.gen.js';
import type { PoppedMessage } from '../gen/types.gen.js';
import type { WorkerBase } from './base.js';
import { sendOptional } from './proxy.js';

const REFUSAL_TIMEOUT_MS = 5000;
/** The delay of a job that the worker does not understand, if the server cannot be asked. */
const REFUSAL_RETRY_MS = 1000;

/** A job that has become a dead letter; see TaskOptions.onFailure. */
export interface Failure<T> {
  /** undefined if data does not match the schema. */
  payload: T | undefined;
  /** The payload as it was decoded from JSON. */
  data: unknown;
  /** The first 2000 characters of the last error. */
  error: string;
  /** That of the job, for Task.job. */
  reference: string;
  /** It is the same if the hook runs again for the same failure. */
  deadLetterId: string;
  /** Those of the job, except for Regent's own. */
  headers?: Record<string, string>;
}

/** The option retryOn as a function. */
export type RetryOn = (error: unknown) => unknown;

/** Returns the name of the task to which a hook belongs, or else the name itself. */
export function withoutHookSuffix(name: string): string {
  return name.replace(/\.on_(failure|cancel)$/, '');
}

/** Returns the headers that a failed job passes on to its hook. */
export function applicationHeaders(headers: Record<string, string> = {}): Record<string, string> {
  return Object.fromEntries(Object.entries(headers).filter(([name]) => !name.startsWith('regent-')));
}

/** Reports whether retryOn lets a job be retried after an error. If it throws, the job keeps its retries. */
export async function mayRetry(retryOn: RetryOn | undefined, error: unknown, report: (error: unknown) => void): Promise<boolean> {
  if (!retryOn || error instanceof RetryAfter) return true;
  try {
    return Boolean(await retryOn(error));
  } catch (failure) {
    report(failure);
    return true;
  }
}

/** Returns the handler of the task that runs onFailure or onCancel. */
export function hookHandler<T>(onFailure: (failure: Failure<T>, message: Delivered<unknown>) => unknown, schema?: StandardSchema<T>) {
  return async (data: unknown, message: Delivered<unknown>): Promise<void> => {
    const { headers = {} } = message;
    const payload = schema ? await parse(schema, data, (issues) => new DeadLetter(issues)).catch(() => undefined) : (data as T);
    const header = (name: string) => headers[`regent-failure-${name}`] ?? '';
    await onFailure({ payload, data, error: header('error'), reference: header('reference'), deadLetterId: header('dead-letter'), headers: applicationHeaders(headers) }, message);
  };
}

/** Creates the queue of a task's hook. The task's worker must wait for that, or its first jobs would miss the hook. */
export async function createHookQueue(worker: WorkerBase, queue: string): Promise<void> {
  const { caller, client, stopping } = worker;
  const path = { queue };
  const create = async (signal: AbortSignal) => check(await caller.guarded(path, signal, () => ensureJobQueue({ client, path, body: {}, signal })));
  await worker.retry(stopping.signal, () => bounded({ timeoutMs: RESPONSE_TIMEOUT_MS, signal: stopping.signal }, create));
}

/** Tells the server if a job is not understood. Returns the milliseconds for which it waits for a newer worker, or 0 if it fails. */
export async function refusalDelayMs({ client, canceled, rolloutMs }: WorkerBase, m: PoppedMessage, error: unknown): Promise<number> {
  if (!rolloutMs || !isUndecodable(error)) return 0;
  const { partitionId, offset = 0, leaseId, consumerGroup } = m;
  const body = { partitionId, offset, leaseId, consumerGroup, error: errorText(error), rolloutSeconds: Math.min(Math.ceil(rolloutMs / 1000), 2 ** 31 - 1) };
  try {
    const limits = { timeoutMs: REFUSAL_TIMEOUT_MS, signal: canceled.signal };
    const send = (signal: AbortSignal) => sendOptional(client, signal, async () => check(await refuseJob({ client, body, signal })));
    return (await bounded(limits, send))?.postponeMs ?? REFUSAL_RETRY_MS;
  } catch (failure) {
    // After a conflict, the ack reports the lost lease.
    return rejected(failure) && !hasStatus(failure, 409) ? 0 : REFUSAL_RETRY_MS;
  }
}
