import { AsyncLocalStorage } from 'node:async_hooks';
import { createHash } from 'node:crypto';
import { DeadLetter } from '../core/errors.js';
import { HandlerTimeout, holdOf, Postpone } from '../core/outcome.js';
import { sleep } from '../core/retry.js';
import type { JournalEntry } from '../gen/types.gen.js';
import { databaseMessage, isConflict, type Transactor } from '../sql/transactions.js';
import type { StepRetry } from '../worker/lease.js';
import { currentSignal } from '../worker/scope.js';
import type { JobValues } from './emit.js';
import type { Journal } from './journal.js';
import { describeError, Suspended } from './step-errors.js';
import { encodeEntryValue } from './values.js';

/** How often a step's transaction is repeated after a serialization failure or a deadlock. */
const MAX_REPEATS = 20;

/** What a run needs of the worker that has its job. */
export interface StepJob {
  journal: Journal;
  values: JobValues;
  hasMailbox: boolean;
  /** Reports whether the worker is stopping, and would like to give the job back. */
  isStopping(): boolean;
  /** Is isStopping after an error, and waits briefly for a signal that may have caused it. */
  isAboutToStop(error: unknown): Promise<boolean>;
  isLeaseLost(): boolean;
  /** Sets the hold that an error asks for, if any. */
  setHold(error: unknown): Promise<void>;
  /** Applies the task's option retryOn. */
  mayRetry(error: unknown): Promise<boolean>;
  /** Tells the worker that the job's attempts count from 1 again. */
  restartAttempts(lastAttempt: boolean): void;
  log(text: string, step: string, error: unknown): void;
  isCanceled(): boolean;
  /** Tells the worker that the job has been canceled. That interrupts nothing. */
  noteCanceled(): void;
  /** Aborts the signal of the message. */
  abort(reason: Error): void;
}

/** Why a run cannot complete its job. error is what its calls throw internally. */
export type Stop = { error: unknown } & (
  | { source: 'function' }
  | { source: 'misuse' }
  | { source: 'loss' } // of its journal or its lease
  | { source: 'interruption' } // a cancellation, a timeout or the end of the grace period
  | { source: 'wait'; resumeAt: number }
  | { source: 'step'; cause: unknown; retry?: StepRetry }
);

/** What a step needs of its StepRun. */
interface Run {
  readonly message?: { attempt: number; lastAttempt?: boolean };
  readonly signal: AbortSignal;
  readonly journalId: string;
  checked<V>(what: string, check: () => V): V;
  request<R>(send: (journal: Journal) => Promise<R>): Promise<R>;
  restartAttempts(lastAttempt?: boolean): void;
  throwIfBroken(error: unknown): void;
  suspend(reason: string, delayMs: number): never;
  misuse(text: string): never;
  stop(stop: Stop): never;
}

/** A step whose arguments have been checked. Without a transactor, call gets no transaction. */
export interface Step {
  name: string;
  transactor?: Transactor;
  retryLimit?: number;
  timeoutMs: number;
  call(context: { key: string; signal: AbortSignal; lastAttempt: boolean }, transaction?: unknown): unknown;
}

/** How a step has ended. cause is its error, if it has failed in this run. */
export type StepResult = Pick<JournalEntry, 'state' | 'value' | 'error' | 'errorType'> & { cause?: unknown };

/** The call of a step's function. Its asynchronous context can outlast it, for example in a timer. */
export const currentStep = new AsyncLocalStorage<{ run: Run; name: string; hasEnded: boolean; lastAttempt?: boolean; misuse?: DeadLetter }>();

/** Executes a step that the journal lacks, and records its result or its error. */
export class StepExecution {
  private readonly what: string;

  constructor(
    private readonly run: Run,
    private readonly job: StepJob,
    private readonly step: Step,
    /** Its number among the calls of the function, how often it has had an error, and whether an earlier run has left values. */
    private readonly place: { call: number; errors?: number; hasEmitted?: boolean },
  ) {
    this.what = `step ${JSON.stringify(step.name)}`;
  }

  /** Stops the run if the step has an error that is not final. */
  async result(): Promise<StepResult> {
    const { transactor } = this.step;
    try {
      const result = await withStepTimeout(this.step, this.run.signal, async (signal) => (transactor ? this.inTransaction(transactor, signal) : this.call(signal)));
      return typeof result === 'string' ? await this.record(result) : result;
    } catch (error) {
      return this.recordError(error);
    }
  }

  /** Calls the step's function, and returns its result as JSON. */
  private async call(signal: AbortSignal, transaction?: unknown): Promise<string> {
    const { run, step } = this;
    const lastAttempt = step.retryLimit === undefined ? undefined : (this.place.errors ?? 0) >= step.retryLimit;
    const context = { key: stepKey(run.journalId, step.name), signal, lastAttempt: lastAttempt ?? run.message!.lastAttempt ?? false };
    const scope: ReturnType<typeof currentStep.getStore> = { run, name: step.name, hasEnded: false, lastAttempt };
    const outer = currentSignal.getStore();
    const call = async () => {
      try {
        return await currentStep.run(scope, () => currentSignal.run(() => (scope.hasEnded ? outer?.() : signal), async () => await step.call(context, transaction)));
      } finally {
        scope.hasEnded = true;
      }
    };
    // As after an error of the journal, values that cannot be stored fail the attempt and not the step.
    const value = await this.job.values.surround(step.name, this.place.hasEmitted ?? false, call, (error) => run.stop({ source: 'loss', error }));
    if (scope.misuse) throw scope.misuse; // a result that depends on a refused call must not be recorded
    return run.checked(`the result of ${this.what} cannot be stored`, () => encodeEntryValue(value, 'result'));
  }

  private async record(text: string): Promise<StepResult> {
    const { earlier, lastAttempt } = await this.run.request((journal) => journal.record(this.step.name, this.place.call, { text }));
    this.run.restartAttempts(lastAttempt);
    return earlier ?? completed(text);
  }

  private async recordError(error: unknown): Promise<StepResult> {
    const { run, job, what, step: { name, retryLimit } } = this;
    run.throwIfBroken(error);
    const cause = hasTimedOut(run.signal) ? (run.signal.reason as Error) : error;
    const stop = { source: 'step', error: new Suspended(`${what} has ended this attempt`), cause } as const;
    // Other steps may still run, and the function may catch a final error.
    if (holdOf(cause)) await job.setHold(cause);
    if (cause instanceof Postpone) run.suspend(`${what} has postponed the job`, cause.delayMs);
    if (cause instanceof DeadLetter && job.isStopping()) run.suspend('the worker is stopping', 0);
    const mayRetry = !(cause instanceof DeadLetter) && (await job.mayRetry(cause));
    const mayBeFinal = !mayRetry || retryLimit !== undefined || run.message!.lastAttempt;
    const isInterrupted = run.signal.aborted && !hasTimedOut(run.signal);
    if (isInterrupted || job.isLeaseLost() || (mayBeFinal ? await job.isAboutToStop(cause) : job.isStopping())) run.stop(stop);
    const response = await run.request((journal) => journal.record(name, this.place.call, { ...describeError(cause), mayRetry, retryLimit }));
    if (response.retry) run.stop({ ...stop, retry: { afterMs: response.retryAfterMs } });
    run.restartAttempts(response.lastAttempt);
    return response.earlier ?? { ...response.failure!, cause };
  }

  /** Returns the result as JSON if the journal cannot record that in the transaction. */
  private async inTransaction(transactor: Transactor, signal: AbortSignal): Promise<StepResult | string> {
    const { run, job, what, step: { name } } = this;
    let text: string | undefined;
    /** The error of one of Regent's own statements. */
    let ownError: unknown;
    const noteOwn = (error: unknown): never => {
      throw (ownError = error);
    };
    const callback = async (transaction: unknown) => {
      text = ownError = undefined; // the application's method may repeat the callback too
      const begin = run.checked(`the transaction of ${what}`, () => job.journal.within?.(transaction));
      const finish = await begin?.(name, this.place.call).catch(noteOwn);
      const result = await this.call(signal, transaction);
      if (await finish?.(result).catch(noteOwn)) job.noteCanceled();
      text = result;
    };
    try {
      await repeatingConflicts(() => transactor.run(callback), signal);
    } catch (error) {
      run.throwIfBroken(error);
      // Another run may have been first, or the error may have come after the commit.
      const entry = await this.find();
      if (entry && text !== undefined) job.log('step has committed, but its transaction has thrown an error', name, error);
      if (entry) return entry;
      const refusal = databaseMessage(ownError, ['QN400', 'QN413']);
      if (refusal) run.misuse(refusal);
      if (databaseMessage(ownError, ['QN409', '55P03'])) run.stop({ source: 'loss', error });
      throw error;
    }
    if (text !== undefined && !job.journal.within) return text;
    // The application's method may have made only a savepoint, which no other session can see.
    const result = text === undefined || transactor.isCustom || run.message!.attempt > 1 ? await this.find() : completed(text);
    return result ?? run.misuse(`${what} has not committed with its result; its function must not commit or roll back, `
      + 'and transaction must await its callback and commit, outside any other transaction');
  }

  /** Returns the step's entry if it has ended. The server then restarts the job's attempts. */
  private async find(): Promise<JournalEntry | undefined> {
    const { entries, lastAttempt } = await this.run.request((journal) => journal.open(this.step.name));
    if (entries.length > 0) this.run.restartAttempts(lastAttempt);
    return entries.at(0);
  }
}

/** Calls execute with a signal that follows outer and the step's timeout. After that time, the timeout replaces any error. */
export async function withStepTimeout<R>({ name, timeoutMs }: Step, outer: AbortSignal, execute: (signal: AbortSignal) => Promise<R>): Promise<R> {
  if (timeoutMs === Infinity) return execute(outer);
  const [own, ended] = [new AbortController(), new AbortController()];
  let timeout: HandlerTimeout | undefined;
  if (outer.aborted) own.abort(outer.reason);
  outer.addEventListener('abort', () => own.abort(outer.reason), { signal: ended.signal });
  void sleep(timeoutMs, ended.signal).then((elapsed) => {
    if (elapsed && !own.signal.aborted) own.abort((timeout = new HandlerTimeout(`step ${JSON.stringify(name)} timed out after ${timeoutMs} ms`)));
  });
  try {
    return await execute(own.signal);
  } catch (error) {
    throw timeout ?? error;
  } finally {
    ended.abort();
  }
}

export function hasTimedOut(signal: AbortSignal): boolean {
  return signal.reason instanceof HandlerTimeout;
}

async function repeatingConflicts(transact: () => PromiseLike<unknown>, signal: AbortSignal): Promise<unknown> {
  for (let repeats = 0; ; repeats++) {
    try {
      return await transact();
    } catch (error) {
      if (!isConflict(error) || repeats === MAX_REPEATS || !(await sleep(Math.random() * Math.min(5 * 2 ** repeats, 250), signal))) throw error;
    }
  }
}

function completed(text: string): StepResult {
  return { state: 'completed', value: JSON.parse(text) as unknown };
}

/** Returns the UUID version 5 of a name in the namespace of a journal. */
function stepKey(journalId: string, name: string): string {
  const hash = createHash('sha1').update(journalId.replaceAll('-', ''), 'hex').update(name).digest();
  hash[6] = (hash[6] & 0x0f) | 0x50;
  hash[8] = (hash[8] & 0x3f) | 0x80;
  return hash.toString('hex', 0, 16).replace(/^(.{8})(.{4})(.{4})(.{4})/, '$1-$2-$3-$4-');
}
