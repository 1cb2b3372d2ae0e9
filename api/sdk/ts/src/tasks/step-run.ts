import { AsyncLocalStorage } from 'node:async_hooks';
import { createHash } from 'node:crypto';
import { setImmediate as nextTurn } from 'node:timers/promises';
import { Watched } from '../core/chain.js';
import { DeadLetter, errorText, isProxyRefusal, LeaseLost, messageOf } from '../core/errors.js';
import { Postpone } from '../core/outcome.js';
import { hasStatus } from '../core/retry.js';
import type { Delivered } from '../core/types.js';
import { warnOnce } from '../core/warnings.js';
import type { JournalEntry } from '../gen/types.gen.js';
import { entryName } from '../operations/journal.js';
import { databaseMessage, type Transactor } from '../sql/transactions.js';
import { forbidOwnAck } from '../worker/own-ack.js';
import type { Journal, WaitKey, WaitLimit } from './journal.js';
import { isRecorded, StepFailed, Suspended } from './step-errors.js';
import { expectRejections } from './stray-rejections.js';
import { encodeEntryValue } from './values.js';

/** What a run needs of the worker that has its job. */
export interface StepJob {
  journal: Journal;
  /** Reports whether the worker is stopping, and would like to give the job back. */
  isStopping(): boolean;
  throwIfLeaseLost(): void;
  /** Tells the worker that the job has been canceled, which aborts the signal of its message. */
  cancel(): void;
}

/** A step whose arguments have been checked. Without a transactor, call gets no transaction. */
export interface Step {
  name: string;
  transactor?: Transactor;
  call(key: string, transaction?: unknown): unknown;
}

type Result = Pick<JournalEntry, 'state' | 'value' | 'error'>;

/** Why a run cannot complete its job: its function has thrown, the run itself has failed or been misused, or the job has to wait. */
type Stop = { error: unknown } & ({ source: 'function' | 'run' } | { source: 'wait'; resumeAt: number });

/** The call of a step's function. Its asynchronous context can outlast it, for example in a timer. */
interface StepScope {
  run: StepRun;
  name: string;
  hasEnded: boolean;
  misuse?: DeadLetter;
}

const currentStep = new AsyncLocalStorage<StepScope>();

/**
 * One call of a job's function, from its top. It answers steps, waits and spawns from the journal, or else executes and records them.
 *
 * A run stops when it has to wait, is misused, loses its journal or its job, or when the function throws. From then on no step
 * starts, every call throws the same error, and the job does not complete, whatever the function catches. Steps that are
 * already running are still recorded.
 */
export class StepRun {
  private stopped?: Stop;
  /** The signal of the message. It is kept here, because the worker forgets it when it abandons a handler. */
  private signal?: AbortSignal;
  /** While it is settling, the function has ended, but calls that it has made are still running. */
  private phase: 'calling' | 'settling' | 'ended' = 'calling';
  /** The entries that had ended at the first call, by keyOf. */
  private opening?: Promise<Map<string, JournalEntry>>;
  private journalId = '';
  /** How often each kind and name has been used. */
  private readonly uses = new Map<string, number>();
  /** The promises that the function has received, and those that it has derived from them. */
  private readonly calls: Watched<unknown>[] = [];
  private hasExecutedStep = false;
  /** The errors of the steps that have failed in this run, by name, until a wait makes them final. */
  private readonly failures = new Map<string, unknown>();
  private isWaiting = false;
  /** A step has succeeded after a wait had begun. */
  private hasStepBesideWait = false;
  private unfinishedSpawns = 0;
  /** The latest call if it is a wait that has failed. A redrive repeats it, unless the function has handled the error. */
  private failedWait?: { key: WaitKey; error: Error };

  /** The run of a task without the option steps has no job, and refuses every call. */
  constructor(private readonly job?: StepJob) {}

  get isSuspended(): boolean {
    return this.stopped?.source === 'wait';
  }

  /** What must become of the job even if middleware catches the error. */
  get verdict(): { error: unknown } | undefined {
    const { stopped } = this;
    if (stopped?.source !== 'wait') return stopped?.source === 'run' ? stopped : undefined;
    // The suspension may have kept the next step from starting, and the wait may need that step. A replay starts it.
    return { error: new Postpone(this.hasStepBesideWait ? 0 : Math.max(Math.ceil(stopped.resumeAt - performance.now()), 0)) };
  }

  /** Calls the job's function, and waits for the calls that it has left running. It throws Postpone if the job has to wait. */
  async execute<R>(message: Delivered<unknown>, handle: () => R | Promise<R>): Promise<R> {
    this.signal = message.signal;
    const allowAck = forbidOwnAck(message, () => this.misuse('a task with steps cannot acknowledge its own job; use a step with the option transaction'));
    let result: R | undefined;
    try {
      result = await handle();
    } catch (error) {
      this.fail(error);
    }
    this.phase = 'settling';
    for (let settled = 0; settled < this.calls.length; ) {
      while (settled < this.calls.length) await this.calls[settled++].settled;
      await nextTurn(); // a helper that has received a result may make its next call
    }
    this.phase = 'ended';
    allowAck();
    for (const { unhandled } of this.calls) if (unhandled) this.fail(unhandled.error);
    if (!this.stopped) return result as R;
    // This step has failed beside the wait, which may never end unless a retry repeats the step.
    const failures = [...this.failures.values()].filter((error) => !(error instanceof Suspended));
    if (this.isSuspended && failures.length > 0) this.stopped = { source: 'run', error: failures[0] };
    // The server counts the items of a spawn for each lease, so middleware must not call the function again.
    if (this.stopped.source === 'function' && this.unfinishedSpawns > 0) this.stopped.source = 'run';
    const { error } = this.verdict ?? this.stopped;
    if (!isRecorded(error)) throw error;
    const { failedWait } = this;
    if (failedWait && failedWait.error === error) await this.request((journal) => journal.reopen(failedWait.key));
    throw new DeadLetter(errorText(error), { cause: error });
  }

  /** Returns the promise that the function receives for a call. If nothing awaits its error, that fails the attempt instead of the process. */
  track<R>(call: Promise<R>): Promise<R> {
    return new Watched(call, this.calls);
  }

  /** Returns the result of check, and treats its error as misuse. */
  checked<V>(what: string, check: () => V): V {
    try {
      return check();
    } catch (error) {
      return this.misuse(`${what}: ${messageOf(error)}`);
    }
  }

  /** Throws if the run has stopped, or must stop now. */
  throwIfStopped(): void {
    if (this.stopped) throw this.stopped.error;
    try {
      this.signal?.throwIfAborted();
      this.job?.throwIfLeaseLost();
    } catch (error) {
      this.stop({ source: 'run', error });
    }
  }

  /** Makes a request to the journal. Any error stops the run. */
  async request<R>(send: (journal: Journal) => Promise<R>): Promise<R> {
    try {
      const response = await send(this.job!.journal);
      if ((response as { canceled?: boolean } | undefined)?.canceled) this.job!.cancel();
      return response;
    } catch (cause) {
      if (hasStatus(cause, 400, 413) && !isProxyRefusal(cause)) return this.misuse(messageOf(cause));
      return this.stop({ source: 'run', error: hasStatus(cause, 409) ? new LeaseLost(messageOf(cause), { cause }) : cause });
    }
  }

  /** Resolves to the value of a step, which it executes unless it is recorded. */
  async step(step: Step): Promise<unknown> {
    const { name } = step;
    let result: Result | undefined = await this.recorded('step', name, this.enter('step', name));
    if (!result) {
      this.throwIfStopped();
      // After a failure, the job would run that step again without a limit.
      if (this.hasExecutedStep && this.failures.size === 0 && this.job!.isStopping()) this.suspend('the worker is stopping', 0);
      this.hasExecutedStep = true;
      try {
        result = step.transactor ? await this.executeInTransaction(step, step.transactor) : await this.record(name, await this.callStep(step));
        this.hasStepBesideWait ||= this.isWaiting || this.isSuspended;
      } catch (error) {
        this.failures.set(name, error);
        if (this.isSuspended) expectRejections(error); // the function may have been left
        throw error;
      }
    }
    if (result.state === 'failed') throw new StepFailed(name, result.error ?? '');
    return result.value ?? null;
  }

  /** Resolves to the value of a wait that has ended, or throws what errorOf makes of its entry. Otherwise it suspends the run. */
  async wait(kind: WaitKey['kind'], name: string, limit: WaitLimit, errorOf?: (entry: JournalEntry) => Error | undefined): Promise<unknown> {
    const key = { kind, name, number: this.enter(kind, name) };
    if (this.isWaiting) this.misuse(`a job cannot wait for two things at once; await the earlier wait before ${JSON.stringify(name)}`);
    this.isWaiting = true;
    try {
      // Only these failures are final. The function has not seen those of the steps that are still running.
      const failures = [...this.failures];
      let entry = await this.recorded(kind, name, key.number);
      for (const [step, error] of failures) {
        await this.request((journal) => journal.record(step, { error: errorText(error) }));
        this.failures.delete(step);
      }
      entry ??= await this.beginWait(key, limit);
      const error = errorOf?.(entry);
      if (!error) return entry.value ?? null;
      this.failedWait = { key, error };
      throw error;
    } finally {
      this.isWaiting = false;
    }
  }

  /** Calls send unless an earlier run has sent all items of the spawn. */
  async spawn(name: string, send: () => Promise<void>): Promise<void> {
    if ((await this.recorded('spawn', name, this.enter('spawn', name)))?.state === 'completed') return;
    this.unfinishedSpawns++;
    await send();
    this.unfinishedSpawns--;
  }

  /** Checks that a call is allowed, and returns the number of earlier ones with its kind and name. */
  private enter(kind: string, name: string): number {
    if (!this.job) this.misuse('steps, sleeps, signals and child jobs need a task with steps: true');
    const quoted = JSON.stringify(this.checked(kind, () => entryName(name)));
    const outer = currentStep.getStore();
    if (outer?.run === this && !outer.hasEnded) this.misuse(`step ${JSON.stringify(outer.name)} cannot contain another step, a wait or a spawn`);
    if (this.phase === 'ended' && !this.stopped) {
      warnOnce(`${kind} ${quoted} was called after the function of its job had returned, and has no effect; await it`);
      this.stop({ source: 'function', error: new Error('the function of the job has returned') });
    }
    this.throwIfStopped();
    const number = this.uses.get(keyOf(kind, name)) ?? 0;
    if (number > 0 && !kind.endsWith('_wait')) this.misuse(`the name ${quoted} is used for more than one ${kind}; in a loop, add a number to it`);
    this.uses.set(keyOf(kind, name), number + 1);
    this.failedWait = undefined;
    return number;
  }

  private async recorded(kind: string, name: string, number: number): Promise<JournalEntry | undefined> {
    this.opening ??= this.request((journal) => journal.open()).then(({ journalId, entries }) => {
      this.journalId = journalId;
      return new Map(entries.map((entry) => [keyOf(entry.kind, entry.name, entry.number), entry]));
    });
    const entries = await this.opening;
    this.throwIfStopped();
    return entries.get(keyOf(kind, name, number));
  }

  private async beginWait(key: WaitKey, limit: WaitLimit): Promise<JournalEntry> {
    this.throwIfStopped();
    const { entry, postponeMs = 0 } = await this.request((journal) => journal.wait(key, limit));
    this.throwIfStopped();
    return entry.state === 'waiting' ? this.suspend(`the job waits for ${JSON.stringify(key.name)}`, postponeMs) : entry;
  }

  private async record(name: string, text: string): Promise<Result> {
    return (await this.request((journal) => journal.record(name, { text }))).earlier ?? completed(text);
  }

  private async executeInTransaction(step: Step, transactor: Transactor): Promise<Result> {
    const { name } = step;
    const { journal } = this.job!;
    const what = `step ${JSON.stringify(name)}`;
    const find = async () => (await this.request(() => journal.open(name))).entries.at(0);
    let text: string | undefined;
    let refusal: string | undefined;
    try {
      await transactor.run(async (transaction) => {
        text = undefined; // the application's method may repeat the callback
        const record = this.checked(`the transaction of ${what}`, () => journal.within?.(transaction));
        const result = await this.callStep(step, transaction);
        const isCanceled = await record?.(name, result).catch((error: unknown) => {
          refusal = databaseMessage(error, ['QN400', 'QN413']);
          throw error;
        });
        if (isCanceled) this.job!.cancel();
        text = result;
      });
    } catch (error) {
      if (this.stopped?.source === 'run') throw this.stopped.error;
      // Another run may have been first, or only the answer to the commit was lost.
      const entry = await find();
      if (entry) return entry;
      if (refusal) this.misuse(refusal);
      throw error;
    }
    if (text !== undefined && !journal.within) return this.record(name, text);
    // The application's method may have made only a savepoint, which no other session can see.
    const result = text === undefined || transactor.isCustom ? await find() : completed(text);
    return result ?? this.misuse(`${what} has not committed; transaction must await its callback and commit, outside any other transaction`);
  }

  /** Calls the function of a step, and returns its result as JSON. */
  private async callStep(step: Step, transaction?: unknown): Promise<string> {
    const scope: StepScope = { run: this, name: step.name, hasEnded: false };
    try {
      const value = await currentStep.run(scope, async () => await step.call(stepKey(this.journalId, step.name), transaction));
      if (scope.misuse) throw scope.misuse; // a result that depends on a refused call must not be recorded
      return this.checked(`the result of step ${JSON.stringify(step.name)} cannot be stored`, () => encodeEntryValue(value, 'result'));
    } finally {
      scope.hasEnded = true;
    }
  }

  private suspend(reason: string, delayMs: number): never {
    return this.stop({ source: 'wait', error: new Suspended(reason), resumeAt: performance.now() + delayMs });
  }

  /** Stops the run, and makes its job a dead letter. */
  misuse(text: string): never {
    const error = new DeadLetter(text);
    const scope = currentStep.getStore();
    if (scope?.run === this) scope.misuse = error;
    return this.stop({ source: 'run', error });
  }

  /** The first reason counts, except that an error takes precedence over a wait. */
  private stop(stop: Stop): never {
    if (!this.stopped || this.stopped.source === 'wait') this.stopped = stop;
    expectRejections(stop.error);
    throw stop.error;
  }

  /** Stops the run with an error of the function, unless it has already stopped. */
  private fail(error: unknown): void {
    this.stopped ??= { source: 'function', error };
    if (this.calls.length > 0) expectRejections(error);
  }
}

function keyOf(kind: string, name: string, number = 0): string {
  return `${kind} ${number} ${name}`;
}

function completed(text: string): Result {
  return { state: 'completed', value: JSON.parse(text) as unknown };
}

/** Returns the UUID version 5 of a name in the namespace of a journal. */
function stepKey(journalId: string, name: string): string {
  const hash = createHash('sha1').update(journalId.replaceAll('-', ''), 'hex').update(name).digest();
  hash[6] = (hash[6] & 0x0f) | 0x50;
  hash[8] = (hash[8] & 0x3f) | 0x80;
  return hash.toString('hex', 0, 16).replace(/^(.{8})(.{4})(.{4})(.{4})/, '$1-$2-$3-$4-');
}
