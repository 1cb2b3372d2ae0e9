import type { Caller } from '../core/caller.js';
import { requiredText } from '../core/encoding.js';
import { members } from '../core/items.js';
import { checkNumbers, fromText } from '../core/numbers.js';
import { parse, type StandardSchema } from '../core/schema.js';
import { toMs } from '../core/time.js';
import { warnOnce } from '../core/warnings.js';
import { queueOf } from '../operations/jobs.js';
import { deliverAt, timeText, type TimerOptions } from '../operations/timers.js';
import { DatabaseStore } from './database-store.js';
import { TaskJob } from './job.js';
import type { EncodedJob, EnqueueOptions, JobStore, StoredJob } from './job-store.js';
import { checkKey, checkPriority, expiry, jobKeys, requireKnown, type TaskSettings } from './options.js';
import { encodeTaskValue, NO_PAYLOAD } from './values.js';

/** The options of Task.debounce, which needs delayMs or at. */
export type DebounceOptions = Omit<EnqueueOptions, 'id'>;

const OPTIONS = ['delayMs', 'at', 'id', 'uniqueKey', 'expiresMs', 'expiresAt', 'priority', 'headers', 'within'];
const NOT_ENQUEUED = 'job was not enqueued: the job with its id has been canceled; give it another id or a time';

/** Enqueues and finds the jobs of one task. */
export class Enqueuer<T, R> {
  readonly database: DatabaseStore;

  constructor(
    readonly caller: Caller,
    readonly queue: string,
    private readonly settings: TaskSettings<T>,
    /** parameters is the length of the handler, which leaves out those with a default. hasDefault means that it has only such. */
    private readonly task: { schema?: StandardSchema<T>; parameters: number; hasDefault: boolean },
  ) {
    this.database = new DatabaseStore(caller, queue, settings.definition, settings.worker.group);
  }

  get store(): JobStore {
    return this.caller.captured?.(this.queue) ?? this.database;
  }

  async enqueue(payload: unknown, options: EnqueueOptions = {}, debounceKey?: string): Promise<TaskJob<R>> {
    const { store } = this;
    const job = await this.encode(payload, options);
    job.members.debounceKey = debounceKey;
    return this.handle(store, (await store.store([job], true))[0]);
  }

  async debounce(key: string, payload: unknown, options: DebounceOptions): Promise<TaskJob<R>> {
    requireKnown('debounce', options, OPTIONS.filter((name) => name !== 'id'));
    if ((options.delayMs ?? options.at ?? null) === null) throw new TypeError('debounce needs delayMs or at');
    return this.enqueue(payload, options, checkKey('key', requiredText('key', key), 512));
  }

  /** Checks a job. It reads the payload and the options before it first waits, so later changes to them have no effect. */
  async encode(payload: unknown, options: EnqueueOptions): Promise<EncodedJob> {
    const { settings, task: { schema, parameters, hasDefault } } = this;
    requireKnown('enqueue', options, OPTIONS);
    options = { ...options };
    checkPriority(options.priority, settings.key);
    const delayMs = toMs('delayMs', options.delayMs);
    checkNumbers({ delayMs });
    const due = { delayMs: fromText(delayMs ?? undefined), deliverAt: deliverAt(options as TimerOptions) };
    due.delayMs &&= Math.max(Math.ceil(due.delayMs), 0);
    // JSON has no undefined. A handler without parameters does not miss it, and for one with a default or its message a header marks it.
    const isMarked = payload === undefined && (parameters > 1 || hasDefault) && !schema && !settings.schedule;
    const isAbsent = isMarked || (payload === undefined && (parameters === 0 || settings.schedule !== undefined));
    const text = isAbsent ? 'null' : encodeTaskValue(payload, 'payload', { keepsObjects: !schema });
    const given = members({ id: options.id, headers: options.headers, priority: options.priority ?? settings.priority });
    const headers = isMarked ? { ...given.headers, [NO_PAYLOAD]: 'true' } : given.headers;
    const expires = this.expiry(options);
    // The schema checks what the worker is going to receive, in which a Date has become a string, for example.
    const received = schema ? await parse(schema, JSON.parse(text), invalid) : (payload as T);
    return { text, options, members: { ...due, ...expires, ...jobKeys(settings, received, options.uniqueKey), transactionId: given.id, headers } };
  }

  /** Checks a reference, which an application may have taken from a request, and returns its job. */
  job(reference: string): TaskJob<R> {
    return this.handle(this.store, { reference, duplicate: false, unseenForMs: 0 });
  }

  handle(store: JobStore, { reference = '', duplicate, canceling, unseenForMs }: StoredJob): TaskJob<R> {
    if (queueOf(reference) !== this.queue) throw new TypeError(`reference is not that of a job of task ${JSON.stringify(this.queue)}`);
    if (canceling) warnOnce(`task ${JSON.stringify(this.queue)}: ${NOT_ENQUEUED}`);
    return new TaskJob(store, reference, duplicate, unseenForMs, canceling);
  }

  private expiry(options: EnqueueOptions): { expiresMs?: number; expiresAt?: string } {
    const [expiresMs, expiresAt] = [expiry(options.expiresMs), timeText('expiresAt', options.expiresAt)];
    if (expiresMs && expiresAt) throw new TypeError('a job must have either expiresMs or expiresAt');
    return expiresAt ? { expiresAt } : { expiresMs: expiresMs ?? this.settings.expiresMs };
  }
}

function invalid(issues: string): Error {
  return new TypeError(`the payload does not match the schema: ${issues}`);
}
