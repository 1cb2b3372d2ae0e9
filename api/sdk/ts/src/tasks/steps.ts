import { randomUUID } from 'node:crypto';
import { toNumber } from '../core/numbers.js';
import { HandlerTimeout, Postpone } from '../core/outcome.js';
import { refusal } from '../core/schema.js';
import { toMs, type Duration, type Time } from '../core/time.js';
import type { JournalEntry } from '../gen/types.gen.js';
import { entryName } from '../operations/journal.js';
import { timeText } from '../operations/timers.js';
import { toTransactor, type TransactionOf, type TransactionSource } from '../sql/transactions.js';
import type { StepRetry } from '../worker/lease.js';
import { encodeEmitted, type JobValues } from './emit.js';
import type { WaitLimit } from './journal.js';
import type { TaskMessage } from './message.js';
import { MAX_INTEGER, requireKnown, whole } from './options.js';
import { describeError, SignalTimeout, StepFailed } from './step-errors.js';
import { currentStep, withStepTimeout, type Step, type StepJob } from './step-execution.js';
import { StepRun } from './step-run.js';
import { encodeEntryValue, type Recorded } from './values.js';

/** What the function of a step receives. */
export interface StepContext {
  /** A UUID that is unique to the job and the step, and survives retries and redrives. Use it as an idempotency key. */
  readonly key: string;
  /** Aborted with the signal of the message, and after the step's own timeoutMs. */
  readonly signal: AbortSignal;
  /** Whether an error would be final, by the step's own retryLimit or else the task's. */
  readonly lastAttempt: boolean;
}

/** The options of a step. */
export interface StepOptions {
  /** The retries of this step, in place of the task's retryLimit. With 0, its first error is final. */
  retryLimit?: number;
  /**
   * Aborts the signal of the step's context after this time. If the step then throws, its error is a HandlerTimeout, and is retried
   * like any other. A late result is recorded. By default, or with 0, there is no limit.
   */
  timeoutMs?: Duration;
}

/** The options of a wait for a signal or for children. */
export interface StepWaitOptions {
  /** It counts from the first run that reaches the wait. By default there is no limit. */
  timeoutMs?: Duration;
}

/**
 * The calls that a job records in its journal. After a retry or a wait, its function runs again from the top, and they return
 * their stored results. A name identifies a call within its job. A call inside a step, a wait beside another call, or a repeated
 * name of a step or sleep makes a dead letter. The order in which concurrent steps end is not recorded, so do not use Promise.race on them.
 *
 * When a run ends at a call, because of a wait, a retry, a cancellation, a timeout or a lost lease, that call never settles. No catch or
 * finally around it runs, so take connections, locks and limiters inside steps.
 */
export interface Steps {
  /**
   * Calls run unless the job has recorded its result, which has up to 1 MiB of JSON. Steps may run concurrently, and each runs
   * at least once. Its error ends the run and fails the attempt, and a retry repeats the step. It throws StepFailed once the
   * step has failed for good: when its retries are used up, retryOn rejects the error, or that is a DeadLetter.
   */
  step<R>(this: void, name: string, run: (context: StepContext) => R | PromiseLike<R>, options?: StepOptions & { transaction?: never }): Promise<Recorded<R>>;
  /** Calls run in a new transaction on Regent's database, and records its result there, so that its writes commit exactly once. */
  step<R, D extends TransactionSource>(
    this: void, name: string, run: (transaction: TransactionOf<D>, context: StepContext) => R | PromiseLike<R>, options: StepOptions & { transaction: D },
  ): Promise<Recorded<R>>;
  /** Postpones the job for a duration, or until a time by the database's clock. */
  sleep(this: void, name: string, until: Duration | Time): Promise<void>;
  /** Postpones the job until it has a signal from TaskJob.sendSignal, and resolves to its value. It throws SignalTimeout after timeoutMs. */
  waitForSignal<V = unknown>(this: void, name: string, options?: StepWaitOptions): Promise<V>;
  /**
   * Resolves to whether the job takes the new branch of a function that has changed. It is false if the job had already passed this point
   * when the call was deployed: its journal has a step, wait or spawn after the last one that this run has reached. The answer is recorded,
   * so each further call with this name gets it, in every replay. Like a wait, the call must be alone. In a direct call of the task, it is true.
   */
  patched(this: void, name: string): Promise<boolean>;
  /**
   * Resolves to the next value of the job's mailbox, and postpones the job until TaskJob.send has added one. It needs the option mailbox. name
   * identifies this wait in the journal, and does not select a value. It throws SignalTimeout after timeoutMs.
   */
  receive<V = unknown>(this: void, name: string, options?: StepWaitOptions): Promise<V>;
  /**
   * Closes the job's mailbox, so that it refuses further values, and resolves to the unread ones in order. The result is recorded. A further call in
   * the same run gets none. Like a wait, the call must be alone. If the function returns without it, unread values make the job a dead letter.
   */
  closeMailbox<V = unknown>(this: void): Promise<V[]>;
}

/** The message that the handler of a task with the option steps receives. */
export type StepMessage<T = unknown> = TaskMessage<T> & Steps;

/** Handles one job of a task with the option steps. What it returns, unless undefined, is stored as the job's output. */
export type StepHandler<T, R> = (payload: T, message: StepMessage<T>) => R | Promise<R>;

/** The key is global, because a bundler can give a parent and its child task separate copies of this module. */
const DELIVERY = Symbol.for('regent-client.steps');

type Holder = { [DELIVERY]?: StepDelivery; signal?: AbortSignal };

/** Calls the handler for one delivery of a job. Middleware can call it again, unless its run has a verdict. */
export class StepDelivery {
  private latest?: StepRun;
  /** The handler of a task without steps is running. */
  private isHandling = false;

  /** A task without the option steps has no job. */
  constructor(private readonly values: JobValues, private readonly job?: StepJob) {}

  get run(): StepRun {
    return (this.latest ??= new StepRun());
  }

  /** How the job is retried if the journal has decided that after a step's error. */
  get retry(): StepRetry | undefined {
    return this.latest?.verdict?.retry;
  }

  call<T, R>(handler: StepHandler<T, R>, given: TaskMessage<T>): R | Promise<R> {
    this.throwIfStopped();
    const message = withSteps(given, this);
    if (this.job) return (this.latest = new StepRun(this.job)).execute(message, () => handler(message.value, message));
    if (message.hasJournal) throw refusal('the job has recorded steps, but this version of the task has none');
    return this.values.surround('', false, () => this.handle(handler, message), rethrow);
  }

  private async handle<T, R>(handler: StepHandler<T, R>, message: StepMessage<T>): Promise<R> {
    this.isHandling = true;
    try {
      return await handler(message.value, message);
    } finally {
      this.isHandling = false;
    }
  }

  emit(text: string, bytes: number): void {
    const scope = currentStep.getStore();
    const isInStep = scope !== undefined && scope.run === this.latest;
    if (this.job && !isInStep) this.run.misuse('in a task with steps, emit works only inside a step, because other code is replayed');
    if (isInStep ? scope.hasEnded : !this.isHandling) throw new Error('a value cannot be emitted after its step or handler has returned');
    this.values.add(isInStep ? scope.name : '', text, bytes);
  }

  /** Returns the error that counts if the call and its middleware have failed. Without a job, no run has surrounded the handler. */
  errorAfter(error: unknown): unknown {
    if (this.job) return (error instanceof HandlerTimeout && this.latest?.postponement) || error; // an abandoned run can end after all
    return this.latest?.verdict?.error || error;
  }

  /** Throws if the call and its middleware have succeeded, but the job must not complete. */
  throwIfStopped(): void {
    const verdict = this.latest?.verdict;
    if (verdict) throw verdict.error;
  }
}

function rethrow(error: unknown): never {
  throw error;
}

/** Makes a call in the run of a message. */
export function inRun<R>(message: object, what: string, call: (run: StepRun) => Promise<R>): Promise<R> {
  const run = (message as Holder | undefined)?.[DELIVERY]?.run;
  if (run) return run.track(call(run));
  return Promise.reject(new Error(`${what} needs the message of a running job${what.startsWith('spawn') ? ' as its first argument' : ''}; in a unit test, use capture from regent-client/testing`));
}

/** Checks the options of a wait. */
export function waitLimit(options: StepWaitOptions = {}): WaitLimit {
  requireKnown('a wait', options, ['timeoutMs']);
  const timeoutMs = toNumber('timeoutMs', options.timeoutMs ?? Infinity);
  return timeoutMs === Infinity ? {} : { timeoutMs: Math.max(Math.ceil(timeoutMs), 0) };
}

function sleepLimit(until: Duration | Time): WaitLimit {
  const ms = toMs('until', until as Duration);
  if (typeof ms !== 'number') return { until: timeText('until', until ?? String(until)) };
  return waitLimit({ timeoutMs: toNumber('until', ms, { finite: true }) });
}

function toStep(name: string, run: (...parameters: unknown[]) => unknown, options: StepOptions & { transaction?: unknown } = {}): Step {
  entryName(name);
  if (typeof run !== 'function') throw new TypeError('run must be a function');
  requireKnown('a step', options, ['transaction', 'retryLimit', 'timeoutMs']);
  const retryLimit = whole('retryLimit', options.retryLimit, 0, MAX_INTEGER);
  const timeoutMs = toNumber('timeoutMs', options.timeoutMs ?? 0, { least: 0 }) || Infinity;
  if (!('transaction' in options)) return { name, retryLimit, timeoutMs, call: (context) => run(context) };
  return { name, retryLimit, timeoutMs, transactor: toTransactor(options.transaction), call: (context, transaction) => run(transaction, context) };
}

async function stepOutsideJob(outer: AbortSignal, ...parameters: Parameters<typeof toStep>): Promise<unknown> {
  const step = toStep(...parameters);
  let text = 'null';
  let mistake: unknown;
  const call = async (signal: AbortSignal, transaction?: unknown) => {
    const value = await step.call({ key: randomUUID(), signal, lastAttempt: true }, transaction);
    try {
      text = encodeEntryValue(value, 'result');
    } catch (error) {
      throw (mistake = error);
    }
  };
  try {
    await withStepTimeout(step, outer, async (signal) => (step.transactor ? step.transactor.run((transaction) => call(signal, transaction)) : call(signal)));
  } catch (cause) {
    if (mistake) throw mistake as Error;
    if (cause instanceof Postpone) throw cause;
    const { error, errorType } = describeError(cause);
    throw Object.assign(new StepFailed(step.name, error, errorType), { cause });
  }
  return JSON.parse(text) as unknown;
}

/** Returns the value of a wait for a signal or for the mailbox that has ended. */
function receivedValue({ kind, name, state, value }: JournalEntry): unknown {
  if (state !== 'timed_out') return value ?? null;
  throw new SignalTimeout(`the ${kind === 'signal_wait' ? 'signal' : 'mailbox entry for'} ${JSON.stringify(name)} has not arrived in time`);
}

const METHODS = {
  step(this: Holder, ...parameters: Parameters<typeof toStep>): Promise<unknown> {
    if (!this[DELIVERY]) return stepOutsideJob(this.signal ?? new AbortController().signal, ...parameters);
    return inRun(this, 'step', async (run) => run.step(run.checked('step', () => toStep(...parameters))));
  },
  sleep(this: Holder, name: string, until: Duration | Time): Promise<void> {
    return inRun(this, 'sleep', async (run) => run.wait('sleep', name, run.checked('sleep', () => sleepLimit(until)), () => {}));
  },
  waitForSignal(this: Holder, name: string, options?: StepWaitOptions): Promise<unknown> {
    return inRun(this, 'waitForSignal', async (run) => run.wait('signal_wait', name, run.checked('waitForSignal', () => waitLimit(options)), receivedValue));
  },
  receive(this: Holder, name: string, options?: StepWaitOptions): Promise<unknown> {
    return inRun(this, 'receive', async (run) => {
      run.requireMailbox('receive');
      return run.wait('mailbox_wait', name, run.checked('receive', () => waitLimit(options)), receivedValue);
    });
  },
  closeMailbox(this: Holder): Promise<unknown[]> {
    return inRun(this, 'closeMailbox', (run) => run.closeMailbox());
  },
  emit(this: Holder, value: unknown): void {
    const encoded = encodeEmitted(value);
    this[DELIVERY]?.emit(...encoded);
  },
  patched(this: Holder, name: string): Promise<boolean> {
    if (!this[DELIVERY]) return Promise.resolve(name).then(entryName).then(() => true);
    return inRun(this, 'patched', async (run) => run.wait('patch', name, {}, ({ value }) => value === true));
  },
};

/** All messages share these getters, so that a job that uses none pays for no closure. A test can assign its own method. */
const DESCRIPTORS = Object.entries(METHODS).map(([name, method]): [string, PropertyDescriptor] => [name, {
  configurable: true,
  get(this: Holder) {
    return (method as () => unknown).bind(this);
  },
  set(this: Holder, value: unknown) {
    Object.defineProperty(this, name, { configurable: true, writable: true, value });
  },
}]);

/** Adds emit and the methods of Steps to a message; they are not enumerable. Without a delivery, a step runs once, and its error is final. */
export function withSteps<T>(message: TaskMessage<T>, delivery?: StepDelivery): StepMessage<T> {
  for (const [name, descriptor] of DESCRIPTORS) Object.defineProperty(message, name, descriptor);
  return Object.defineProperty(message, DELIVERY, { configurable: true, value: delivery }) as StepMessage<T>;
}
