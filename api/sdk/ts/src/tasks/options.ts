import { inspect } from 'node:util';
import { toText } from '../core/encoding.js';
import { fromText, toNumber } from '../core/numbers.js';
import type { StandardSchema } from '../core/schema.js';
import { toMs, type Duration } from '../core/time.js';
import type { Priority } from '../core/types.js';
import type { QueueDefinition, RateLimit, TaskSchedule } from '../gen/types.gen.js';
import { toSettings, type WorkerOptions } from '../worker/consumer.js';
import type { Failure, RetryOn } from '../worker/task-failure.js';

/** Returns the key of a payload, which becomes the partition or the unique key of its job. */
export type KeyFunction<T> = (payload: T) => string | number | bigint;

/**
 * The options of Regent.task. T is the payload that the handler receives, and Input the one that enqueue takes.
 *
 * The retries and limits are settings of the queue. A worker applies those that have changed in the code since they were
 * last applied, so an operator's change lasts until the code changes the same option.
 */
export interface TaskOptions<T, Input = T> extends Pick<WorkerOptions, 'timeoutMs' | 'graceMs' | 'leaseMs' | 'onError'> {
  /** Checks each payload when it is enqueued, and again before the handler receives the schema's output. */
  schema?: StandardSchema<T> & { readonly '~standard': { readonly types?: { readonly input: Input } } };
  /** The retries after the first attempt. A queue that the task creates has 12. */
  retryLimit?: number;
  /** The delay before the first retry, which doubles with each. A queue that the task creates has 5 seconds, up to an hour. */
  backoffMs?: Duration;
  /** The longest delay between attempts. A queue that the task creates has an hour. */
  maxBackoffMs?: Duration;
  /**
   * The classes of the errors that are retried, or a function that tells. Any other error makes a dead letter at once, also a
   * HandlerTimeout. It does not apply to crashes, RetryAfter and Postpone.
   */
  retryOn?: readonly (abstract new (...parameters: never[]) => unknown)[] | ((error: unknown) => boolean);
  /**
   * Enqueues a job without a payload at these times, once for all workers, so the handler must not need one. Removing the
   * option ends the schedule. With unique, a time is skipped while the previous job is unfinished.
   */
  cron?: undefined extends T ? string : never;
  /** The time zone of cron, such as Europe/Berlin. Default UTC. */
  timezone?: string;
  /** Stores no job while an unfinished one has an equal payload, or the same result of this function; see TaskJob.duplicate. */
  unique?: boolean | KeyFunction<T>;
  /** A job that has not started this long after it became due never starts. One that has started is retried as usual. */
  expiresMs?: Duration;
  /** The handlers that run at the same time in each worker. Default 10. */
  concurrency?: number;
  /** The handlers that run at the same time in all workers. */
  maxConcurrency?: number;
  /** Limits the attempts in all workers. */
  rateLimit?: NonNullable<RateLimit>;
  /** The default of enqueue. With a key function, it only ranks the task among those of a worker. */
  priority?: Priority;
  /** Runs the jobs with equal keys one at a time, in order. */
  orderBy?: KeyFunction<T>;
  /** Runs one job of a key at a time, and only the newest of those that wait. The others complete without an output. */
  oneRunPer?: KeyFunction<T>;
  /** Lets the keys take turns, without an order among the jobs of one. */
  partitionBy?: KeyFunction<T>;
  /** The handlers that run at the same time for each key of partitionBy. */
  partitionConcurrency?: number;
  /** Limits the attempts for each key. */
  partitionRate?: NonNullable<RateLimit>;
  /** How long a job that does not match the schema waits for a newer worker, before it becomes a dead letter. Default 600000. */
  rolloutMs?: Duration;
  /**
   * Runs at least once for each dead letter, also after a crash, in any worker that has it. It is the handler of a task with
   * the default options, whose name is this one's followed by .on_failure.
   */
  onFailure?: (failure: Failure<T>) => unknown;
  /** Gives each job a journal, so that it can have steps, sleep, wait for signals and spawn children; see Steps. */
  steps?: boolean;
  /** Lets each job take values from TaskJob.send with receive and closeMailbox. It needs steps. */
  mailbox?: boolean;
}

/** Matches the names of the partitions for jobs without a key. */
const CHOSEN_PARTITION = /^Default((-high|-low)?-[0-9]{1,4})?$/;
const KEY_OPTIONS = ['orderBy', 'oneRunPer', 'partitionBy'] as const;
const OTHER_OPTIONS = [
  'schema', 'retryLimit', 'backoffMs', 'concurrency', 'maxConcurrency', 'rateLimit', 'priority', 'partitionConcurrency', 'partitionRate',
  'timeoutMs', 'graceMs', 'leaseMs', 'onError', 'rolloutMs', 'onFailure', 'maxBackoffMs', 'retryOn', 'cron', 'timezone', 'unique', 'expiresMs',
  'steps', 'onCancel', 'mailbox',
];
/** The server does not conflate in queue mode. */
const CONFLATING_GROUP = 'tasks';
/** What the database gives the queue of a task that sets neither. */
export const DEFAULT_RETRY_LIMIT = 12;
export const DEFAULT_BACKOFF_MS = 5000;
const CONTROL = /[^\x20-\x7e\x80-\uffff]/;
export const MAX_INTEGER = 2 ** 31 - 1;

/** Options that are checked, divided by who needs them. */
export interface TaskSettings<T> {
  /** It lacks the schedule, which only workers send. */
  definition: QueueDefinition;
  schedule?: TaskSchedule;
  worker: WorkerOptions;
  rolloutMs: number;
  key?: { option: string; of: KeyFunction<T> };
  unique?: boolean | KeyFunction<T>;
  expiresMs?: number;
  /** The default of its jobs. */
  priority?: Priority;
  retryOn?: RetryOn;
}

/** Checks the options of a task. parameters is the length of its handler. */
export function toTaskSettings<T>(options: TaskOptions<T, unknown> & { onCancel?: unknown }, parameters: number): TaskSettings<T> {
  requireKnown('a task', options, [...KEY_OPTIONS, ...OTHER_OPTIONS]);
  const key = keyFunction(options);
  checkPriority(options.priority);
  const { unique = false, priority } = options;
  if (typeof unique !== 'boolean' && typeof unique !== 'function') throw new TypeError('unique must be a boolean or a function of the payload');
  const expiresMs = expiry(options.expiresMs);
  const definition: QueueDefinition = {
    ordered: key !== undefined && key.option !== 'partitionBy',
    conflation: key?.option === 'oneRunPer' || undefined,
    retryLimit: whole('retryLimit', options.retryLimit, 0, MAX_INTEGER),
    retryBackoffMs: whole('backoffMs', toMs('backoffMs', options.backoffMs), 0, MAX_INTEGER),
    retryBackoffMaxMs: whole('maxBackoffMs', toMs('maxBackoffMs', options.maxBackoffMs), 1, MAX_INTEGER),
    maxConcurrency: whole('maxConcurrency', options.maxConcurrency, 1, 1_000_000),
    rateLimit: rate('rateLimit', options.rateLimit),
    partitionConcurrency: whole('partitionConcurrency', options.partitionConcurrency, 1, 1000),
    partitionRate: rate('partitionRate', options.partitionRate),
    jobs: {
      unique: unique === true || undefined, needsUniqueKey: typeof unique === 'function' || undefined, needsPartition: key && true, priority, expiresMs,
      onCancel: options.onCancel ? true : undefined, mailbox: options.mailbox ? true : undefined,
    },
  };
  // To a queue, the first delay is a lower bound even above the maximum.
  if ((definition.retryBackoffMaxMs ?? Infinity) < (definition.retryBackoffMs ?? DEFAULT_BACKOFF_MS)) definition.retryBackoffMs = definition.retryBackoffMaxMs;
  if (definition.partitionConcurrency && key?.option !== 'partitionBy') throw new TypeError('partitionConcurrency needs partitionBy');
  if (definition.partitionRate && !key) throw new TypeError('partitionRate needs orderBy, oneRunPer or partitionBy');
  const { timeoutMs, graceMs, leaseMs, onError } = options;
  const worker: WorkerOptions = {
    timeoutMs, graceMs, leaseMs, onError,
    concurrency: options.concurrency ?? 10,
    ...(definition.conflation && { conflation: true, group: CONFLATING_GROUP }),
    // The queue's back-off takes precedence, but to the queue 0 means that the worker's applies.
    backoffMs: definition.retryBackoffMs === 0 ? 0 : undefined,
  };
  toSettings(worker);
  for (const hook of ['onFailure', 'onCancel'] as const) {
    if (options[hook] !== undefined && typeof options[hook] !== 'function') throw new TypeError(`${hook} must be a function`);
  }
  if (typeof (options.steps ?? false) !== 'boolean') throw new TypeError('steps must be a boolean');
  if (typeof (options.mailbox ?? false) !== 'boolean') throw new TypeError('mailbox must be a boolean');
  if (options.mailbox && !options.steps) throw new TypeError('mailbox needs steps: true');
  if (options.onCancel && !options.steps) throw new TypeError('onCancel needs steps: true');
  if (options.steps && definition.conflation) throw new TypeError('steps cannot be combined with oneRunPer, because a newer job would replace one that is halfway done; use orderBy');
  const rolloutMs = toNumber('rolloutMs', options.rolloutMs ?? 600_000, { least: 0 });
  const settings = { definition, worker, key, unique, rolloutMs, expiresMs, priority: key ? undefined : priority, retryOn: retryFilter(options.retryOn) };
  return { ...settings, schedule: schedule(options, settings, parameters) };
}

/** Returns the partition for a key of a task, as queen._key_partition does. */
export function keyPartition(key: string): string {
  return CHOSEN_PARTITION.test(key) ? `regent-key:${key}` : key;
}

/** Returns the members of a job that depend on its payload. */
export function jobKeys<T>({ key, unique }: TaskSettings<T>, payload: T, given?: string): { partition?: string; unique?: true; uniqueKey?: string } {
  const partition = key && keyPartition(callKey(key.option, key.of, payload));
  const uniqueKey = toText('uniqueKey', given) ?? (typeof unique === 'function' ? callKey('unique', unique, payload) : undefined);
  return uniqueKey === undefined ? { partition, unique: unique === true || undefined } : { partition, uniqueKey: checkKey('uniqueKey', uniqueKey, 1024) };
}

/** Returns a key if the server would accept it. */
export function checkKey(name: string, key: string, maxBytes: number): string {
  if (key !== '' && Buffer.byteLength(key) <= maxBytes && !CONTROL.test(key)) return key;
  throw new RangeError(`${name} must have from 1 to ${maxBytes} bytes, and no control character`);
}

/** Checks the option expiresMs of a task or a job. */
export function expiry(value: Duration | undefined): number | undefined {
  return value === undefined || value === null ? undefined : Math.ceil(toNumber('expiresMs', value, { least: 1, finite: true }));
}

function callKey<T>(option: string, of: KeyFunction<T>, payload: T): string {
  const key = of(payload);
  if ((typeof key === 'string' && key !== '') || typeof key === 'bigint' || Number.isFinite(key)) return toText(option, key as string);
  throw new TypeError(`${option} must return a string that is not empty, or a number, not ${typeof key === 'object' && key !== null ? 'an object' : inspect(key)}`);
}

function schedule<T>(options: TaskOptions<T, unknown>, settings: TaskSettings<T>, parameters: number): TaskSchedule | undefined {
  const { timezone } = options;
  const cron: unknown = options.cron;
  if (cron === undefined && timezone !== undefined) throw new TypeError('timezone needs cron');
  if (cron === undefined) return undefined;
  if (typeof cron !== 'string' || cron.trim() === '') throw new TypeError('cron must be an expression such as "0 6 * * *"');
  if (timezone !== undefined && typeof timezone !== 'string') throw new TypeError('timezone must be a name such as "Europe/Berlin"');
  // A handler that wants its message has two parameters, even if it has no payload.
  if (parameters === 1 || options.schema) throw new TypeError('the jobs of cron have no payload, so the task cannot have a schema or a handler that needs one');
  try {
    return { name: 'cron', cron, timezone, priority: settings.priority, expiresMs: settings.expiresMs, ...jobKeys(settings, undefined as T) };
  } catch (cause) {
    throw new TypeError('the jobs of cron have no payload, so the task cannot have a key function that needs one', { cause });
  }
}

function retryFilter(retryOn: TaskOptions<unknown>['retryOn']): RetryOn | undefined {
  if (retryOn === undefined) return undefined;
  const isErrorClass = retryOn === (Error as unknown) || (retryOn as { prototype?: unknown } | null)?.prototype instanceof Error;
  if (typeof retryOn === 'function' && !isErrorClass) return retryOn;
  const classes = Array.isArray(retryOn) ? [...(retryOn as (typeof Error)[])] : undefined;
  if (classes?.every((each) => typeof each === 'function' && each.prototype)) return (error) => classes.some((each) => error instanceof each);
  throw new TypeError('retryOn must be an array of classes, such as [TypeError], or a function of the error');
}

/** Throws unless options is an object with only these members, so that a misspelled option does not go unnoticed. */
export function requireKnown(owner: string, options: object, names: readonly string[]): void {
  if (typeof options !== 'object' || options === null) throw new TypeError(`the options of ${owner} must be an object`);
  const unknown = Object.keys(options).find((name) => !names.includes(name));
  if (unknown !== undefined) throw new TypeError(`${unknown} is not an option of ${owner}, which has ${names.join(', ')}`);
}

/** Throws for a priority that the server would refuse. */
export function checkPriority(priority: Priority | undefined, key?: { option: string }): void {
  if (priority === undefined || priority === null) return;
  if (!['high', 'normal', 'low'].includes(priority)) throw new RangeError(`priority must be high, normal or low, not ${inspect(priority)}`);
  if (key) throw new TypeError(`priority cannot be combined with ${key.option}`);
}

function keyFunction<T>(options: TaskOptions<T, unknown>): TaskSettings<T>['key'] {
  const [option, other] = KEY_OPTIONS.filter((name) => options[name] !== undefined);
  if (!option) return undefined;
  if (other) throw new TypeError(`${option} cannot be combined with ${other}`);
  const of = options[option];
  if (typeof of !== 'function') throw new TypeError(`${option} must be a function of the payload`);
  return { option, of };
}

/** Checks an option that is a whole number. */
export function whole(name: string, value: number | undefined, least: number, most: number): number | undefined {
  if (value === undefined) return undefined;
  const number = fromText(value);
  if (Number.isInteger(number) && number >= least && number <= most) return number;
  throw new RangeError(`${name} must be a whole number from ${least} to ${most}, not ${inspect(value)}`);
}

function rate(name: string, value: RateLimit | undefined): RateLimit | undefined {
  if (value === undefined) return undefined;
  const messages = whole(`${name}.messages`, value?.messages, 1, 1_000_000_000);
  const perSeconds = whole(`${name}.perSeconds`, value?.perSeconds, 1, 31_536_000);
  if (!messages || !perSeconds) throw new TypeError(`${name} must have the members messages and perSeconds`);
  return { messages, perSeconds };
}
