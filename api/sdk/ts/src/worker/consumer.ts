import { hostname } from 'node:os';
import { isGeneratorFunction } from 'node:util/types';
import { toText } from '../core/encoding.js';
import { toNumber } from '../core/numbers.js';
import type { Duration } from '../core/time.js';
import type { Delivered, Message } from '../core/types.js';
import type { PoppedMessage } from '../gen/types.gen.js';
import { QUEUE_MODE } from '../operations/queue.js';

/** Processes one message. Its signal is aborted when the grace period after a stop is over. */
export type Handler<T> = (message: Message<T> & { readonly signal: AbortSignal }) => Promise<void> | void;

/**
 * A handler that can also read the message's attempt, which is 1 the first time and rises with each retry.
 * deliveryAttempt is that number for the first message of the batch.
 */
export type ConsumeHandler<T> = (message: Delivered<T>) => Promise<void> | void;

/** Processes some messages of one partition, in their order. */
export type BatchHandler<T> = (messages: Delivered<T>[]) => Promise<void> | void;

/** The options of Regent.consume. From JavaScript, a number can also be given as decimal text. */
export interface ConsumeOptions {
  /** The consumer group. Without it the consumer runs in queue mode. */
  group?: string;
  /**
   * The maximum number of messages that a pop takes from one partition. By default it takes up to 100, and a partition
   * gives way to the others after half a second. If batch is set, each batch runs to its end.
   */
  batch?: number;
  /** How long one pop waits for messages. Default 20000. */
  waitMs?: Duration;
  /** How long a batch stays reserved if the process dies; renewed within every third. Default 60000. */
  leaseMs?: Duration;
  /** Where a new group starts. Default 'all'. */
  from?: 'all' | 'new';
  /** Stops the loop: running handlers finish and the remaining messages are released. */
  signal?: AbortSignal;
  /** The number of handlers that run at the same time, in an ordered queue each for another partition. Default 1. */
  concurrency?: number;
  /**
   * The delay after a message's first failure. Each further delay is four times as long, up to 64
   * times this. The queue's retryBackoffMs, if set, takes precedence. By default the delay is that of a task, which
   * doubles from 5 seconds.
   */
  backoffMs?: Duration;
  /** How long running handlers may continue after a stop before message.signal is aborted. Default 20000. */
  graceMs?: Duration;
  /**
   * Aborts message.signal after this time, and makes the attempt a failure however the handler ends. A handler that is
   * still running graceMs later is abandoned: another partition gets its slot, and its own waits until it has ended.
   * By default there is no limit.
   */
  timeoutMs?: Duration;
  /**
   * Makes the attempt of an abandoned handler fail at once. Its partition then goes on, and is no longer in order if
   * that handler ever continues.
   */
  releaseAbandoned?: boolean;
  /** The number of abandoned handlers, still running, at which consume throws HandlersAbandoned. Default concurrency + 10. */
  maxAbandoned?: number;
  /** What operators see as the holder of the worker's leases. The default is REGENT_WORKER_NAME, or else host:pid. */
  name?: string;
  /**
   * Delivers only the newest message of each partition, whose success also completes the earlier ones. It needs a group
   * that is new or already conflates, and cannot be combined with releaseAbandoned.
   */
  conflation?: boolean;
  /** Receives the errors that the loop recovers from. The last failure of a task's job goes to its method error, if it has one. Default console. */
  logger?: { warn(text: string, error?: unknown): void };
  /** Also receives those errors, with the message if its handler failed. */
  onError?: (error: unknown, message?: PoppedMessage) => unknown;
}

/** ConsumeOptions with the other names for from. They are separate so that code that reads from keeps its type. */
export interface WorkerOptions extends Omit<ConsumeOptions, 'from'> {
  /** Where a new group starts: 'all' (the default) or 'earliest', or else 'new' or 'latest'. */
  from?: ConsumeOptions['from'] | 'earliest' | 'latest';
}

/**
 * Options that are checked and complete. Without a timeout, timeoutMs is Infinity. rotates means that the application
 * has set no batch, so leases are kept within ROTATION_MS.
 */
export type Settings = Pick<WorkerOptions, 'group' | 'signal' | 'logger' | 'onError'> &
  Required<Pick<WorkerOptions, 'batch' | 'concurrency' | 'releaseAbandoned' | 'maxAbandoned' | 'name' | 'conflation'>> &
  { subscriptionMode: string; leaseSeconds: number; rotates: boolean; waitMs: number; backoffMs?: number; graceMs: number; timeoutMs: number };

/** Checks options and adds the defaults. */
export function toSettings(options: WorkerOptions): Settings {
  const concurrency = Math.floor(toNumber('concurrency', options.concurrency ?? 1, { least: 1, finite: true }));
  const leaseMs = toNumber('leaseMs', options.leaseMs ?? 60_000, { finite: true });
  const releaseAbandoned = options.releaseAbandoned ?? false;
  if (typeof releaseAbandoned !== 'boolean') throw new TypeError('releaseAbandoned must be a boolean');
  const conflation = options.conflation ?? false;
  if (typeof conflation !== 'boolean') throw new TypeError('conflation must be a boolean');
  if (conflation && (options.group || QUEUE_MODE) === QUEUE_MODE) throw new TypeError('conflation needs a group');
  if (conflation && releaseAbandoned) {
    throw new TypeError('conflation cannot be combined with releaseAbandoned, which lets calls for one partition overlap');
  }
  return {
    ...options,
    concurrency,
    releaseAbandoned,
    conflation,
    rotates: (options.batch ?? undefined) === undefined,
    subscriptionMode: subscriptionMode(options.from),
    name: toText('name', options.name) || defaultName(),
    batch: Math.max(Math.floor(toNumber('batch', options.batch ?? 100, { finite: true })), 1),
    waitMs: Math.ceil(toNumber('waitMs', options.waitMs ?? 20_000, { least: 0, finite: true })),
    leaseSeconds: Math.min(Math.max(Math.floor(leaseMs / 1000), 1), 2 ** 31 - 1),
    backoffMs: (options.backoffMs ?? undefined) === undefined ? undefined : toNumber('backoffMs', options.backoffMs, { least: 0 }),
    graceMs: toNumber('graceMs', options.graceMs ?? 20_000, { least: 0 }),
    timeoutMs: toNumber('timeoutMs', options.timeoutMs ?? 0, { least: 0 }) || Infinity,
    maxAbandoned: toNumber('maxAbandoned', options.maxAbandoned ?? concurrency + 10, { least: 1 }),
  };
}

/** Returns the name of a worker that the application has not named. */
export function defaultName(): string {
  return process.env.REGENT_WORKER_NAME || `${hostname()}:${process.pid}`;
}

/** Returns the server's word for a value of from. The server would take an unknown one as 'all'. */
function subscriptionMode(from?: string): string {
  const word = String(from ?? '').trim().toLowerCase();
  if (/^(|all|earliest)$/.test(word)) return 'all';
  if (/^(new|latest|new[-_]?only)$/.test(word)) return 'new';
  throw new RangeError(`from must be all, earliest, new or latest, not ${JSON.stringify(from)}`);
}

/** Returns a handler, or throws if calling it would not process a message. */
export function requireFunction<H>(handle: H): H {
  if (typeof handle !== 'function' || isGeneratorFunction(handle)) throw new TypeError('handle must be a plain or async function');
  return handle;
}
