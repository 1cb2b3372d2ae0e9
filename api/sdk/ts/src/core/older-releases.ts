// How a client learns what its server and schema can do, and all that it does differently for those of earlier releases.
// The Go client's older_releases.go lists the requests that need no fallback.
import type { Client } from '../gen/client/index.js';
import { applyTimers, extendLease, push } from '../gen/sdk.gen.js';
import type { NewJob, PopResponse, PushRequest, QueueDefinition, TimerOperation } from '../gen/types.gen.js';
import { check, RegentError } from './errors.js';
import { delayMs } from './outcome.js';
import { bounded, hasStatus } from './retry.js';
import type { MessageHeaders } from './types.js';

type WithHeaders = { headers?: MessageHeaders | null };
type JobMembers = { [K in Exclude<keyof NewJob, 'payload'>]?: NonNullable<NewJob[K]> };
type Schema = { hasFunction(name: string): Promise<boolean> };
type Caller = {
  checks: Capabilities;
  read<D>(call: (client: Client) => Promise<{ data?: D; error?: unknown; response?: Response }>): Promise<D>;
};

/** Reports whether the server withholds the jobs that it cannot decrypt, and takes a definition with a push. */
export function hasJobSafeguards(response?: Response): boolean {
  return Number(response?.headers.get('Regent-Release')) >= 8;
}

/** Reports whether a payload is still encrypted, as an older server without the key delivers it. */
export function isEnvelope(payload: unknown): boolean {
  const { encrypted, iv, authTag, kid } = (payload ?? {}) as Record<string, unknown>;
  const hasSixteenBytes = (base64: unknown) => typeof base64 === 'string' && base64.length === 24;
  return hasSixteenBytes(iv) && hasSixteenBytes(authTag) && [encrypted, kid].every((text) => typeof text === 'string' && text) && Object.keys(payload!).length === 4;
}

/** What a client has found its server and schema to support. A lack is not remembered, because an upgrade ends it. */
export class Capabilities {
  headers = false;
  priorities = false;
  slashes = false;
  currentSchema = false;
}

export const CURRENT_RELEASE = 7;
/** A function that each release has added, newest first. */
const ADDED_FUNCTIONS = [[CURRENT_RELEASE, 'enqueue_v2'], [6, 'enqueue_many_v1'], [5, 'reference_v1']] as const;
const JOBS_OF_RELEASE_6 = 'unique jobs, expiry and enqueueMany';

/** Returns the release of the schema, or 0 if it is missing or has no tasks. Calling a missing function would abort the transaction. */
export async function schemaRelease(known: Capabilities, schema: Schema): Promise<number> {
  if (known.currentSchema) return CURRENT_RELEASE;
  for (const [release, name] of ADDED_FUNCTIONS) {
    if (!(await schema.hasFunction(name))) continue;
    known.currentSchema = release === CURRENT_RELEASE;
    return release;
  }
  return 0;
}

/**
 * Sends a push that every server rejects, and throws unless the error names a member that only a newer server checks. Unlike
 * a read, this works with a key that may only push, and while the database is unavailable.
 */
async function probe(caller: Caller, items: object[], member: string, feature: string): Promise<void> {
  try {
    await caller.read((client) => push({ client, body: { items } as PushRequest }));
  } catch (error) {
    if (!hasStatus(error, 400)) throw error;
    if (refuses(error, member)) return;
  }
  throw unsupported(`the server does not support ${feature}, so nothing was sent; upgrade it`);
}

/** Returns the error for a feature that the server is too old for. */
function unsupported(text: string): RegentError {
  return new RegentError(text, 501, 'unsupported', false, 0);
}

export function lacksRoute(error: unknown): boolean {
  return hasStatus(error, 404, 405);
}

function refuses(error: unknown, text: string): boolean {
  return hasStatus(error, 400) && (error as RegentError).message.includes(text);
}

/** Throws if the server is older than headers and onlyGroup, which were added together. */
export async function requireSupport(caller: Caller, feature: string): Promise<void> {
  await probe(caller, [{ headers: 0 }], 'headers', feature);
  caller.checks.headers = true;
}

/** Throws if a write has reached an older server than the one that requireSupport asked. */
export function rejectIgnoredHeaders(response?: Response): void {
  if (response?.ok && response.headers.get('Regent-Warning')?.includes('unknown member "headers"')) {
    throw unsupported('the server does not support headers and has applied the request without them; upgrade all servers');
  }
}

/** Names what messages ask for that a server or schema before release 5 would store without acting on it. */
function recentFeature(messages: WithHeaders[]): string | undefined {
  if (messages.some((m) => m.headers?.['regent-message-key'] !== undefined)) return 'the message keys of timers';
  return messages.some((m) => m.headers?.['regent-priority'] !== undefined) ? 'priorities' : undefined;
}

/** Throws if the server would ignore such a header. */
export async function requireRecentHeaders(caller: Caller, messages: WithHeaders[]): Promise<void> {
  const feature = recentFeature(messages);
  if (!feature || caller.checks.priorities) return;
  await probe(caller, [{ queue: 'q', payload: 0, headers: { 'regent-priority': '' } }, {}], 'priority', feature);
  caller.checks.priorities = true;
}

/** Throws if the schema would ignore such a header. */
export async function requireRecentSchema(known: Capabilities, schema: Schema, messages: WithHeaders[]): Promise<void> {
  const feature = recentFeature(messages);
  if (feature && (await schemaRelease(known, schema)) < 5) {
    throw unsupported(`the schema does not support ${feature}, so nothing was stored; run regent migrate up`);
  }
}

/** Replaces the error with which an older server refuses a timer's deliverAt. */
export function explainRefusedTime(error: unknown): never {
  if (!refuses(error, '.deliverAt cannot be set')) throw error;
  throw unsupported('the server does not support timers at a given time, so nothing was stored; upgrade it');
}

/** Replaces the error of a server that lacks the route for a feature. */
export function explainMissingRoute(error: unknown, feature: string): never {
  throw error instanceof RegentError && error.code === 'no_such_route' ? unsupported(`the server does not support ${feature}; upgrade it`) : error;
}

/** An older server takes the path of a query for that of a job, and refuses the member strict of a change. */
export function explainMissingQueries(error: unknown): never {
  const isOlder = error instanceof RegentError && (error.code === 'no_such_route' || error.status === 405 || error.message.includes('unknown field'));
  throw isOlder ? unsupported('the server does not support queries of jobs; upgrade it') : error;
}

export function explainMissingSteps(error: unknown): never {
  const isOlder = error instanceof RegentError && (error.code === 'no_such_route' || error.status === 405);
  throw isOlder ? unsupported('the server does not support steps and signals; upgrade it') : error;
}

/** Throws if the schema has no journals. Calling a missing function would abort the transaction. */
export async function requireSignals(schema: Schema): Promise<void> {
  if (await schema.hasFunction('signal_job_v1')) return;
  throw unsupported("Regent's schema in this database is missing or too old for signals; install or upgrade it with regent migrate up");
}

export function explainMissingOutputs(error: unknown): never {
  throw hasStatus(error, 404) ? unsupported('the server does not support outputs; upgrade it') : error;
}

/** Returns a reference, which an application may have taken from the result of an older server. */
export function requireReference(text: string | undefined): string {
  if (typeof text !== 'string' || text === '') throw new TypeError('reference must be the text that a push has returned; an older server returns none');
  return text;
}

/** Returns a call of the function that takes headers only if there are any, because an older schema does not have it. */
export function versionedCall(name: string, common: string, headers: string | undefined): string {
  return headers ? `${name}_v2(${common}, ${headers})` : `${name}_v1(${common})`;
}

/** Calls send with a definition, and again without its rules for jobs if the schema does not know them. */
export async function sendDefinition<R>(definition: QueueDefinition, send: (body: QueueDefinition) => Promise<R>): Promise<R> {
  try {
    return await send(definition);
  } catch (error) {
    return refuses(error, '"jobs" is unknown') ? send({ ...definition, jobs: undefined }) : explainMissingRoute(error, 'tasks');
  }
}

/** Returns the only job if a push or timer of release 5 can store it. */
function plainJob([job, other]: JobMembers[]): JobMembers | undefined {
  return other || job.unique || job.uniqueKey || job.expiresMs || job.expiresAt ? undefined : job;
}

/** Handles an error of the route for jobs. Release 5 lacks it, but takes one delayed job as a timer, which reports no duplicate. */
export async function enqueueOnOlderServer(error: unknown, caller: Caller, queue: string, payloads: string[], jobs: JobMembers[]) {
  const lacksDebounce = refuses(error, 'debounceKey') && (refuses(error, 'unknown') || refuses(error, 'unexpected'));
  if (jobs[0].debounceKey && (lacksRoute(error) || lacksDebounce)) throw unsupported('debounce needs a newer Regent server; upgrade it');
  if (!lacksRoute(error)) throw error;
  const { partition, transactionId, headers, delayMs, deliverAt } = plainJob(jobs) ?? {};
  if ((delayMs ?? deliverAt) === undefined) throw unsupported(`${JOBS_OF_RELEASE_6} need a newer Regent server; upgrade it`);
  const timer: TimerOperation = {
    op: 'schedule', queue, partition, txn: transactionId, delayMs, deliverAt, payload: Buffer.from(payloads[0]).toString('base64'),
    timerKey: (partition ? `${partition.replaceAll('%', '%25').replaceAll('/', '%2F')}/` : '') + transactionId,
    // This makes it safe to repeat the request, even if the timer has fired.
    headers: { ...headers, 'regent-deduplicate': 'true' },
  };
  const { results } = await caller.read((client) => applyTimers({ client, body: { operations: [timer] } }));
  return { jobs: [{ reference: results[0].reference, duplicate: false, transactionId }] };
}

/** Returns what replaces the call of enqueue_many_v2 in an earlier release. Its arguments are the columns of the row i. */
export function olderEnqueueCall(release: number, jobs: JobMembers[]): string {
  const lacking = release < 5 ? 'tasks' : jobs[0].debounceKey ? 'debounce' : release < 6 && !plainJob(jobs) ? JOBS_OF_RELEASE_6 : undefined;
  if (lacking) throw unsupported(`Regent's schema in this database is missing or too old for ${lacking}; install or upgrade it with regent migrate up`);
  // The name depends on the call that creates the queue, which therefore runs first.
  const queue = `CASE WHEN queen.ensure_job_queue_v1(i.queue, i.definition - 'jobs') IS NOT NULL THEN i.queue END`;
  if (release === 6) return `queen.enqueue_many_v1(${queue}, i.payloads::json[], i.options)`;
  const options = 'jsonb_to_recordset(i.options) AS o (partition text, "transactionId" text, headers jsonb, "delayMs" float8, "deliverAt" timestamptz)';
  if ((jobs[0].delayMs ?? jobs[0].deliverAt) === undefined) {
    return `(SELECT 0 AS item, queen.reference_v1(i.queue, p.partition, p.transaction_id, p."offset") AS reference, p.status = 'duplicate' AS duplicate
      FROM ${options}, queen.push_v2(${queue}, i.payloads[1]::json, coalesce(o.partition, 'Default'), o."transactionId", NULL, o.headers) AS p)`;
  }
  return `(SELECT 0 AS item, queen.reference_v1(i.queue, o.partition, t.transaction_id, NULL, t.deliver_at) AS reference, false AS duplicate
    FROM ${options}, coalesce(o."transactionId", gen_random_uuid()::text) AS id,
      queen.schedule_v2(${queue}, i.payloads[1]::json, coalesce(o."deliverAt", clock_timestamp() + o."delayMs" * interval '1 millisecond'),
        concat(replace(replace(o.partition, '%', '%25'), '/', '%2F') || '/', id), coalesce(o.partition, 'Default'), id,
        coalesce(o.headers, '{}') || '{"regent-deduplicate": "true"}') AS t)`;
}

/** What a worker has learned from the responses to its requests. */
export class ServerFeatures {
  /** An output can follow another ack that completes its job. An older schema would lose it. */
  awaitsOutputs = false;
  /** It silences further warnings. Progress is still sent, because the refusal may have been a proxy's. */
  lacksProgress = false;

  /** Records whether the route for progress is missing, and returns what to log. */
  explainRefusedProgress(error: unknown): unknown {
    this.lacksProgress ||= lacksRoute(error);
    return this.lacksProgress ? 'progress needs a newer Regent server; upgrade it' : error;
  }
}

/** What the response to a pop shows about the server of a lease. */
export class LeaseTerms {
  /** The server marked the response with separateLeases, and so accepts acks by offset. */
  readonly separate: boolean;
  /**
   * The server returns tokens and isolates crashes. With an older one, a lease that has started runs to its end, because
   * releasing it early would waste its tokens.
   */
  readonly governed: boolean;
  /** The pop had leaseAhead, so the lease may wait for a slot. */
  readonly ahead: boolean;
  /** The earliest time at which the server can have sent the lease. */
  readonly granted: number;
  /** An older server may dead-letter the message if the lease expires: it was not taken ahead, or it has been extended. */
  counts: boolean;
  /** The server delivers the jobs that it cannot decrypt. */
  mayBeEncrypted = false;
  /** An older server does not tell when in a long poll the lease began, so it may have begun at once. */
  protected readonly leasedAfterMs: number;

  constructor(popped: Partial<PopResponse>, ahead: boolean, sent: number) {
    this.separate = popped.separateLeases ?? false;
    this.governed = popped.waitedMs !== undefined;
    this.ahead = ahead && this.separate;
    this.counts = !this.governed && !this.ahead;
    // The response may have been under way for long, for example while a handler blocked the event loop.
    this.granted = popped.waitedMs === undefined ? performance.now() : sent + popped.waitedMs;
    this.leasedAfterMs = popped.leasedAfterMs ?? 0;
  }

  noteExtension(): void {
    this.counts = !this.governed;
  }

  get isBlamedOnlyIfExtended(): boolean {
    return !this.governed && this.ahead;
  }
}

/** Extends leases by the only route that an older server has. */
export function extendEach(client: Client, leaseIds: string[], seconds: number, limits: { timeoutMs: number; signal: AbortSignal }) {
  return Promise.all(leaseIds.map(async (leaseId) => {
    try {
      return { success: check(await bounded(limits, (signal) => extendLease({ client, path: { leaseId }, body: { seconds }, signal })))?.success };
    } catch (error) {
      return { error };
    }
  }));
}

export function warningsOfRefusedReport(error: RegentError, hasHook: boolean): string[] {
  if (error.status !== 404) return [`it cannot report itself: ${error.message}`];
  return hasHook ? ['its server is too old to run onFailure'] : []; // it has no list of workers
}

/** Returns the members of an ack for a delay. An older server knows only the milliseconds. */
export function delayMembers(request: { delayMs: number }): { retryAfterMs: number; retryAfterSeconds?: number } {
  const retryAfterSeconds = request.delayMs > 2 ** 31 - 1 ? Math.min(Math.ceil(request.delayMs / 1000), 2 ** 31 - 1) : undefined;
  return { retryAfterMs: delayMs(request), retryAfterSeconds };
}
