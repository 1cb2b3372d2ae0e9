/**
 * The TypeScript client of Regent. Everything in ./gen is generated from the
 * OpenAPI document and has every route; this file adds what one writes around it:
 * typed messages, a consume loop that renews its leases, batching, retries, and a
 * stop that gives back what was not worked on.
 */
export * as api from './gen/sdk.gen.js';
export type * from './gen/types.gen.js';
export { HandlersAbandoned } from './worker/abandon.js';
export type { TransactionHandle } from './sql/adapters.js';
export { Batcher } from './batcher.js';
export { encodeBytes, keyBytes, valueBytes } from './operations/bytes.js';
export type { RegentOptions } from './core/caller.js';
export { Regent, type EmbeddedRegent } from './client.js';
export type { BatchHandler, ConsumeHandler, ConsumeOptions, Handler, WorkerOptions } from './worker/consumer.js';
export type { Dsn, StartOptions } from './embedding/embed.js';
export type { DebounceOptions } from './tasks/enqueue.js';
export type { EnqueueOptions } from './tasks/job-store.js';
export type { TaskScheduleOptions } from './tasks/schedule.js';
export { EnqueueFailed, type EnqueueManyOptions, type PreparedJob, type PrepareOptions } from './tasks/enqueue-many.js';
export { check, DeadLetter, LeaseLost, RegentError, RolledBack } from './core/errors.js';
export { jobReference, type CancelOptions, type JobOptions, type JobStatus, type WithReference } from './operations/jobs.js';
export type { Delivery, HandlerMiddleware, Outgoing, PushMiddleware } from './core/middleware.js';
export { HandlerTimeout, JobCanceled, Postpone, RetryAfter, type HoldOptions } from './core/outcome.js';
export type { OutputOptions } from './operations/output.js';
export type { Cycle, CycleHandler } from './stream-run.js';
export type { Group, Queue, RedriveOptions } from './operations/queue.js';
export type { Pushed } from './sql/outbox.js';
export type { DeleteOptions, Entry, IncrementOptions, KV, PutOptions, WriteResult } from './operations/kv.js';
export type { Schedules, SetScheduleOptions } from './operations/periodic.js';
export type { HandleOptions, Worker } from './registry.js';
export type { SchemaOptions, StandardSchema } from './core/schema.js';
export { StopForced, type RunOptions } from './supervisor/supervisor.js';
export type { Stream, StreamOptions } from './stream.js';
export type { AnyTask, Cancellation, JsonTask, StepTaskOptions, Task, TaskQueries } from './tasks/task.js';
export type { StepContext, StepHandler, StepMessage, StepOptions, Steps, StepWaitOptions } from './tasks/steps.js';
export type { TaskChild, TaskChildren, TaskSpawner } from './tasks/spawn.js';
export { ChildFailed, ChildTimeout, SignalTimeout, StepFailed, Suspended } from './tasks/step-errors.js';
export type { TransactionOf, TransactionSource } from './sql/transactions.js';
export type { JobHandler, TaskHandler } from './tasks/calls.js';
export type { Failure } from './worker/task-failure.js';
export { JobFailed, NoOutput, WaitTimeout, type ChildOutcome, type EmittedOptions, type TaskJob, type WaitOptions, type WatchedStatus } from './tasks/job.js';
export type { ListedState, ListedTaskJob } from './tasks/listed-job.js';
export type { FindOptions, JobChanges, JobFilter, JobStateCounts, PageOptions, TaskJobPage, TaskJobs } from './tasks/query.js';
export type { TaskMessage } from './tasks/message.js';
export type { KeyFunction, TaskOptions } from './tasks/options.js';
export type { Duration, Time } from './core/time.js';
export type { Json, Recorded, Sendable } from './tasks/values.js';
export type { ScheduleAtOptions, ScheduleOptions, TimerOptions, Timers } from './operations/timers.js';
export { Transaction } from './transaction.js';
export type { Delivered, Item, Message, MessageHeaders, Priority } from './core/types.js';
export { within, type DatabaseTransaction, type Scheduled } from './sql/within.js';
