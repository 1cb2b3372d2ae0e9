import type { Caller } from '../core/caller.js';
import { toText } from '../core/encoding.js';
import { parse, validator } from '../core/schema.js';
import type { Delivered, MessageHeaders } from '../core/types.js';
import type { PeriodicSchedule } from '../gen/types.gen.js';
import type { Registration } from '../supervisor/supervisor.js';
import { requireFunction } from '../worker/consumer.js';
import { hookHandler, type Failure } from '../worker/task-failure.js';
import { taskCalls } from './calls.js';
import { Enqueuer, type DebounceOptions } from './enqueue.js';
import { enqueueMany, isPrepared, prepare, type EnqueueManyOptions, type PreparedJob, type PrepareOptions } from './enqueue-many.js';
import type { TaskJob } from './job.js';
import type { EnqueueOptions } from './job-store.js';
import type { JobSource, ListedTaskJob } from './listed-job.js';
import { toTaskMessage, type TaskMessage } from './message.js';
import { toTaskSettings, type TaskOptions } from './options.js';
import { findJob, TaskJobs, type FindOptions, type JobFilter, type JobStateCounts } from './query.js';
import { setTaskSchedule, type TaskScheduleOptions } from './schedule.js';
import { spawner, type TaskSpawner } from './spawn.js';
import { withSteps, type StepHandler, type StepMessage } from './steps.js';
import { message } from './unleased-message.js';
import { NO_PAYLOAD, type Json } from './values.js';

/** A task whose handler takes T and returns R; see Regent.task. With a schema, Input is the type that the schema accepts. */
export interface Task<T, R, Input = T> {
  /** Calls the handler directly, as a unit test would. */
  (payload: T, message?: Delivered<T>): Promise<R>;
  /** Also the name of its queue. */
  readonly name: string;
  /** Stores a job, and creates the queue if it does not exist. */
  readonly enqueue: (payload: Input, options?: EnqueueOptions) => Promise<TaskJob<R>>;
  /**
   * Stores many jobs and returns them in order. It sends them in chunks, so an iterable need not fit in memory.
   * Without within, each chunk commits by itself. It throws EnqueueFailed, which has the jobs that were stored.
   */
  readonly enqueueMany: (jobs: Iterable<Input | PreparedJob> | AsyncIterable<Input | PreparedJob>, options?: EnqueueManyOptions) => Promise<TaskJob<R>[]>;
  /** Gives one job of enqueueMany its own options. It stores nothing. */
  readonly prepare: (payload: Input, options?: PrepareOptions) => PreparedJob;
  /** Stores a delayed job, which replaces the one with this key if that is not due yet. */
  readonly debounce: (key: string, payload: Input, options: DebounceOptions) => Promise<TaskJob<R>>;
  /** Creates or replaces a schedule that enqueues the payload with the task's options. Regent.schedules lists, pauses and deletes it. */
  readonly setSchedule: (name: string, cron: string, payload: Input, options?: TaskScheduleOptions) => Promise<PeriodicSchedule>;
  /** Returns the job with a reference. It makes no request. */
  readonly job: (reference: string) => TaskJob<R>;
}

/** The queries of a task. Regent.task returns both types; Task lacks these methods so that it also fits a task that accepts more payloads. */
export interface TaskQueries<T, R, Input = T> {
  /** Returns the task's stored jobs that match a filter, to list them with for await, or to count or change them. */
  jobs(filter?: JobFilter<Input>): TaskJobs<T, R>;
  /** Returns the number of the task's stored jobs in each state. */
  counts(): Promise<JobStateCounts>;
  /** Returns the newest stored job with an id, or that has or had a unique key. */
  find(options: FindOptions): Promise<ListedTaskJob<T, R> | undefined>;
}

/** A task whose jobs have the output that R becomes as JSON. A direct call still returns R. */
export type JsonTask<T, R, Input = T> = ((payload: T, message?: Delivered<T>) => Promise<R>) & Task<T, Json<R>, Input>;

/** A job with steps that has been canceled; see StepTaskOptions.onCancel. */
export interface Cancellation<T> extends Omit<Failure<T>, 'error' | 'deadLetterId'> {
  /** Its journal shows the steps that have run, and its method children what has become of those. */
  job: TaskJob<unknown>;
}

/** The options of a task whose handler receives a StepMessage. With steps, onFailure also receives that of its own job, which has its own journal. */
export type StepTaskOptions<T, Input = T> = Omit<TaskOptions<T, Input>, 'steps' | 'onFailure'> & {
  steps: boolean;
  onFailure?: (failure: Failure<T>, message: StepMessage) => unknown;
  /**
   * Runs at least once for each canceled job that has ever started, to release what it has reserved. The cancellation interrupts
   * neither the job nor its descendants: the hook runs when they have ended, and the job stays canceling until the hook has
   * completed. It is the handler of a task whose name is this one's followed by .on_cancel.
   */
  onCancel?: (cancellation: Cancellation<T>, message: StepMessage) => unknown;
};

/** Any task, whatever its types. */
export type AnyTask = Pick<Task<never, unknown>, 'name' | 'enqueue' | 'job'>;

export interface TaskRegistration extends Registration {
  /** The tasks that run its hooks. */
  hooks: { onFailure?: AnyTask; onCancel?: AnyTask };
  /** With these, a test runs a job without a worker. decode returns the payload that the handler receives. */
  decode(data: unknown, headers?: MessageHeaders): Promise<unknown>;
  source(this: void): JobSource;
  handler(this: void, payload: unknown, message: TaskMessage<unknown>): unknown;
  steps: boolean;
}

/** The key is global, because a bundler can give a task and its worker separate copies of this module. */
const REGISTRATION = Symbol.for('regent-client.task');

/** Checks a definition and returns its task. */
export function defineTask<T, R, Input>(
  caller: Caller, name: string, options: TaskOptions<T, Input> | StepTaskOptions<T, Input>, handler: StepHandler<T, R>,
): Task<T, R, Input> & TaskQueries<T, R, Input> & TaskSpawner<R, Input> {
  if (typeof name !== 'string' || name === '') throw new TypeError('the name of a task must be a string that is not empty');
  const queue = toText('name', name);
  const parameters = requireFunction(handler).length;
  const settings = toTaskSettings(options as TaskOptions<T, Input>, parameters);
  const { definition, schedule, rolloutMs, retryOn } = settings;
  const { schema, graceMs, leaseMs, onError, steps = false } = options;
  validator(schema);
  // A job without a payload is stored with null.
  const revive = (data: T, headers?: MessageHeaders) => (data === null && (schedule || headers?.[NO_PAYLOAD]) ? (undefined as T) : data);
  const handle = taskCalls<T, R>((data, m) => handler(revive(data, m.headers), m), { schema, steps }, schedule ? { ...definition, schedules: [schedule] } : definition);
  const { onFailure, onCancel } = options as StepTaskOptions<T, Input>;
  const defineHook = (suffix: string, hook: (failure: Failure<T>, message: StepMessage) => unknown) =>
    defineTask<unknown, void, unknown>(caller, queue + suffix, { graceMs, leaseMs, onError, steps }, hookHandler<T>((failure, m) => hook(failure, m as StepMessage), schema));
  const hooks: TaskRegistration['hooks'] = {};
  // Without steps, the hook gets one argument, because it may be a function such as console.error.
  if (onFailure) hooks.onFailure = defineHook('.on_failure', steps ? onFailure : (failure) => (onFailure as (failure: Failure<T>) => unknown)(failure));
  if (onCancel) {
    hooks.onCancel = defineHook('.on_cancel', ({ payload, data, reference, headers }, m) => onCancel({ payload, data, reference, headers, job: enqueuer.job(reference) }, m));
  }
  const calls = { ...handle, retryOn, failures: { rolloutMs, hookQueues: Object.values(hooks).map((hook) => hook.name) } };
  const decode = async (data: T, headers?: MessageHeaders) => (schema ? parse(schema, data, (issues) => new TypeError(issues)) : revive(data, headers));
  const source = (): JobSource => ({ store: enqueuer.store, decode });
  const scope = { caller, queue, source };
  const registration: TaskRegistration = { queue, options: settings.worker, calls, hooks, decode, source, handler, steps };
  // Only its source tells a handler whose parameter has a default from one that has no parameter.
  const hasDefault = parameters === 0 && !/^[^(]*\(\s*\)/.test(String(handler));
  const enqueuer = new Enqueuer<T, R>(caller, queue, settings, { schema, parameters, hasDefault });
  const call = async (payload: T, given: Delivered<T> = toTaskMessage(message(payload), { queue })) => handler(payload, asStepMessage(asTaskMessage(given, queue)));
  return Object.assign(Object.defineProperties(call, { name: { value: queue }, [REGISTRATION]: { value: registration } }), {
    enqueue: async (payload: Input, options?: EnqueueOptions) => enqueuer.enqueue(unprepared(payload), options),
    enqueueMany: (jobs: Iterable<unknown> | AsyncIterable<unknown>, options?: EnqueueManyOptions) => enqueueMany(enqueuer, jobs, options),
    prepare: (payload: Input, options?: PrepareOptions) => prepare(queue, payload, options),
    debounce: async (key: string, payload: Input, options: DebounceOptions) => enqueuer.debounce(key, unprepared(payload), options),
    setSchedule: async (name: string, cron: string, payload: Input, options?: TaskScheduleOptions) =>
      setTaskSchedule(caller, enqueuer, name, cron, unprepared(payload), options),
    job: (reference: string) => enqueuer.job(reference),
    jobs: (filter?: JobFilter<Input>) => new TaskJobs<T, R>(scope, filter as JobFilter | undefined),
    counts: () => new TaskJobs(scope).counts(),
    find: (options: FindOptions) => findJob<T, R>(scope, options),
    ...spawner<T, R, Input>(enqueuer),
  });
}

function unprepared(payload: unknown): unknown {
  if (isPrepared(payload)) throw new TypeError('the result of prepare is for enqueueMany');
  return payload;
}

/** A direct call can pass on the message of a plain handler, whose progress is ignored. */
function asTaskMessage<T>(given: Delivered<T>, queue: string): TaskMessage<T> {
  return Object.isExtensible(given) && !('setProgress' in given) ? toTaskMessage(given, { queue }) : (given as TaskMessage<T>);
}

function asStepMessage<T>(given: TaskMessage<T>): StepMessage<T> {
  return Object.isExtensible(given) && !('step' in given) ? withSteps(given) : (given as StepMessage<T>);
}

/** Returns what a worker needs to run a task. */
export function registrationOf(task: AnyTask): TaskRegistration {
  const registration = (task as { [REGISTRATION]?: TaskRegistration } | undefined)?.[REGISTRATION];
  if (!registration) throw new TypeError('task must be a result of Regent.task');
  return registration;
}
