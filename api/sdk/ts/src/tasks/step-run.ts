import { setImmediate as nextTurn } from 'node:timers/promises';
import { Watched } from '../core/chain.js';
import { DeadLetter, errorText, isProxyRefusal, LeaseLost, messageOf } from '../core/errors.js';
import { Postpone } from '../core/outcome.js';
import { hasStatus } from '../core/retry.js';
import type { Delivered } from '../core/types.js';
import { warnOnce } from '../core/warnings.js';
import type { JournalEntry } from '../gen/types.gen.js';
import { entryName } from '../operations/journal.js';
import type { StepRetry } from '../worker/lease.js';
import { forbidOwnAck } from '../worker/own-ack.js';
import { CallsInProgress, isWait, type Call } from './calls-in-progress.js';
import { isUndecryptable, type EntryKey, type Journal, type WaitLimit } from './journal.js';
import { StepFailed, Suspended } from './step-errors.js';
import { currentStep, StepExecution, type Step, type StepJob, type StepResult, type Stop } from './step-execution.js';
import { expectRejections } from './stray-rejections.js';

/** How long a job waits for a server that can decrypt its journal. */
const UNDECRYPTABLE_MS = 10_000;

/** A recorded failure that the function has received. */
interface Failure {
  key: EntryKey;
  /** The error of a step that has failed in this run. */
  cause?: unknown;
  /** It is that of a wait, after which the function has begun another that has failed too. */
  isSuperseded?: boolean;
}

/**
 * One call of a job's function, from its top. It answers steps, waits and spawns from the journal, or else executes and records them.
 *
 * A run stops when it has to wait, is misused, loses its journal or its job, or when a step or the function throws. From then on no
 * step starts, every call throws the same error, and the job does not complete, whatever the function catches. Steps that are
 * already running are still recorded.
 */
export class StepRun {
  message?: Delivered<unknown>;
  /** The signal of the message. It is kept here, because the worker forgets it when it abandons a handler. */
  signal?: AbortSignal;
  /** It is set before the first step. */
  journalId = '';
  private stopped?: Stop;
  /** While it is settling, the function has ended, but calls that it has made are still running. */
  private phase: 'calling' | 'settling' | 'ended' = 'calling';
  /** The entries that had ended at the first call, by keyOf. */
  private opening?: Promise<Map<string, JournalEntry>>;
  /** How often each kind and name has been used. */
  private readonly uses = new Map<string, number>();
  /** The promises that the function has received, and those that it has derived from them. */
  private readonly promises: Watched<unknown>[] = [];
  private readonly calls = new CallsInProgress();
  private hasExecutedStep = false;
  private unfinishedSpawns = 0;
  /** By their errors. */
  private readonly failures = new Map<unknown, Failure>();
  /** Those since the last step or spawn began, which a redrive forgets. */
  private latestFailures: Failure[] = [];
  /** What stop has thrown, which is never the error of a step. */
  private readonly reasons = new Set<unknown>();

  /** The run of a task without the option steps has no job, and refuses every call. */
  constructor(private readonly job?: StepJob) {}

  get isSuspended(): boolean {
    return this.stopped?.source === 'wait';
  }

  /** What must become of the job even if middleware catches the error. */
  get verdict(): { error: unknown; retry?: StepRetry } | undefined {
    const { stopped } = this;
    if (stopped?.source === 'wait') return { error: new Postpone(Math.max(Math.ceil(stopped.resumeAt - performance.now()), 0)) };
    if (stopped?.source === 'step') return { error: stopped.cause, retry: stopped.retry };
    return stopped?.source === 'run' ? stopped : undefined;
  }

  /** Calls the job's function, and waits for the calls that it has left running. It throws Postpone if the job has to wait. */
  async execute<R>(message: Delivered<unknown>, handle: () => R | Promise<R>): Promise<R> {
    [this.message, this.signal] = [message, message.signal];
    const allowAck = forbidOwnAck(message, () => this.misuse('a task with steps cannot acknowledge its own job; use a step with the option transaction'));
    let result: R | undefined;
    try {
      result = await handle();
      if (this.calls.wait && !this.stopped) this.refuseUnawaited(this.calls.wait.key);
    } catch (error) {
      this.fail(error);
    }
    this.phase = 'settling';
    for (let settled = 0; settled < this.promises.length; ) {
      while (settled < this.promises.length) await this.promises[settled++].settled;
      await nextTurn(); // a helper that has received a result may make its next call
    }
    this.phase = 'ended';
    allowAck();
    for (const { unhandled } of this.promises) if (unhandled) this.fail(unhandled.error);
    if (!this.stopped) return result as R;
    // The server counts the items of a spawn for each lease, so middleware must not call the function again.
    if (this.stopped.source === 'function' && this.unfinishedSpawns > 0) this.stopped = { ...this.stopped, source: 'run' };
    const { error } = this.verdict ?? this.stopped;
    if (error instanceof Postpone || error instanceof LeaseLost || this.verdict?.retry) throw error;
    const failure = this.failures.get(error);
    for (const each of this.latestFailures) if (each === failure || !each.isSuperseded) await this.request((journal) => journal.reopen(each.key));
    if (!failure) throw error;
    // A retry would only repeat a recorded failure.
    if (failure.cause !== undefined) (error as Error).cause = failure.cause;
    const hint = this.latestFailures.includes(failure) ? '' : ' (later steps have run, so a redrive needs fromStep)';
    throw new DeadLetter(errorText(error) + hint, { cause: error });
  }

  /** Returns the promise that the function receives for a call. If nothing awaits its error, that fails the attempt instead of the process. */
  track<R>(call: Promise<R>): Promise<R> {
    return new Watched(call, this.promises);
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
    if (this.signal?.aborted) this.stop({ source: 'run', error: this.signal.reason });
    if (this.job?.isLeaseLost()) this.stop({ source: 'run', error: new LeaseLost('lease lost before the next step') });
  }

  /** Throws if an error is not the step's own, or if the run can no longer record it. */
  throwIfBroken(error: unknown): void {
    if (this.reasons.has(error) || this.stopped?.source === 'run') throw this.stopped!.error;
  }

  /** Follows the end of a step. */
  restartAttempts(lastAttempt = false): void {
    Object.assign(this.message!, { attempt: 1, lastAttempt });
    this.job!.restartAttempts(lastAttempt);
  }

  /** Makes a request to the journal. Any error stops the run. */
  async request<R>(send: (journal: Journal) => Promise<R>): Promise<R> {
    try {
      const response = await send(this.job!.journal);
      if ((response as { canceled?: boolean } | undefined)?.canceled) this.job!.cancel();
      return response;
    } catch (cause) {
      if (isUndecryptable(cause)) return this.suspend(cause.message, UNDECRYPTABLE_MS);
      if (hasStatus(cause, 400, 413) && !isProxyRefusal(cause)) return this.misuse(messageOf(cause));
      return this.stop({ source: 'run', error: hasStatus(cause, 409) ? new LeaseLost(messageOf(cause), { cause }) : cause });
    }
  }

  /** Resolves to the value of a step, which it executes unless it is recorded. */
  async step(step: Step): Promise<unknown> {
    const call = this.enter('step', step.name);
    const result: StepResult = await this.calls.runStep(call, async () => (await this.recorded(call.key)) ?? this.executeStep(step));
    if (result.state !== 'failed') return result.value ?? null;
    await this.calls.stepsEnded(); // after Promise.all, a saga would not undo a step that is still running
    return this.raise(new StepFailed(step.name, result.error ?? '', result.errorType), call.key, result.cause);
  }

  /** Resolves to what resultOf makes of the entry of a wait that has ended. Otherwise it suspends the run. */
  async wait<R>(kind: EntryKey['kind'], name: string, limit: WaitLimit, resultOf: (entry: JournalEntry) => R | Promise<R>): Promise<R> {
    const call = this.enter(kind, name);
    const earlier = this.latestFailures.filter(({ key }) => isWait(key));
    try {
      return await this.calls.runWait(call, async () => resultOf((await this.recorded(call.key)) ?? (await this.beginWait(call.key, limit))));
    } catch (error) {
      this.throwIfStopped();
      for (const failure of earlier) failure.isSuperseded = true;
      return this.raise(error, call.key);
    }
  }

  /** Calls send unless an earlier run has sent all items of the spawn. */
  spawn(name: string, send: () => Promise<void>): Promise<void> {
    const call = this.enter('spawn', name);
    return this.calls.runSpawn(call, async () => {
      if ((await this.recorded(call.key))?.state === 'completed') return;
      this.unfinishedSpawns++;
      await send();
      this.unfinishedSpawns--;
    });
  }

  /** Begins a call if it is allowed. Nothing may be awaited before, so that a refusal does not depend on timing. */
  private enter(kind: EntryKey['kind'], name: string): Call {
    if (!this.job) this.misuse('steps, sleeps, signals and child jobs need a task with steps: true');
    const quoted = JSON.stringify(this.checked(kind, () => entryName(name)));
    const outer = currentStep.getStore();
    if (outer?.run === this && !outer.hasEnded) this.misuse(`step ${JSON.stringify(outer.name)} cannot contain another step, a wait or a spawn`);
    if (this.phase === 'ended' && !this.stopped) {
      warnOnce(`${kind} ${quoted} was called after the function of its job had returned, and has no effect; await it`);
      this.stop({ source: 'function', error: new Error('the function of the job has returned') });
    }
    this.throwIfStopped();
    const key = { kind, name, number: this.uses.get(keyOf({ kind, name })) ?? 0 };
    if (key.number > 0 && !kind.endsWith('_wait')) this.misuse(`the name ${quoted} is used for more than one ${kind}; in a loop, add a number to it`);
    this.uses.set(keyOf({ kind, name }), key.number + 1);
    if (!isWait(key)) this.latestFailures = [];
    else if (this.phase === 'settling') this.refuseUnawaited(key);
    return this.calls.begin(key, (other) => this.misuse(`${describe(key)} cannot begin while ${describe(other.key)} is in progress, because `
      + 'a wait must be alone: finish one before the other begins, as in await step(...) and then await waitForSignal(...)'));
  }

  private refuseUnawaited(wait: EntryKey): never {
    return this.misuse(`the function has returned without the result of ${describe(wait)}: await it before returning`);
  }

  private async recorded(key: EntryKey): Promise<JournalEntry | undefined> {
    this.opening ??= this.request((journal) => journal.open()).then(({ journalId, entries }) => {
      this.journalId = journalId;
      return new Map(entries.map((entry) => [keyOf(entry), entry]));
    });
    const entries = await this.opening;
    this.throwIfStopped();
    return entries.get(keyOf(key));
  }

  private async beginWait(key: EntryKey, limit: WaitLimit): Promise<JournalEntry> {
    this.throwIfStopped();
    const { entry, postponeMs = 0 } = await this.request((journal) => journal.wait(key, limit));
    this.throwIfStopped();
    return entry.state === 'waiting' ? this.suspend(`the job waits for ${JSON.stringify(key.name)}`, postponeMs) : entry;
  }

  private executeStep(step: Step): Promise<StepResult> {
    this.throwIfStopped();
    if (this.hasExecutedStep && this.job!.isStopping()) this.suspend('the worker is stopping', 0);
    this.hasExecutedStep = true;
    return new StepExecution(this, this.job!, step).result();
  }

  /** Passes a recorded failure to the function. */
  private raise(error: unknown, key: EntryKey, cause?: unknown): never {
    const failure = { key, cause };
    this.failures.set(error, failure);
    this.latestFailures.push(failure);
    expectRejections(error); // a helper may receive it before the function awaits that
    throw error;
  }

  /** Stops the run, and postpones its job. */
  suspend(reason: string, delayMs: number): never {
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
  stop(stop: Stop): never {
    if (!this.stopped || this.stopped.source === 'wait') this.stopped = stop;
    this.reasons.add(stop.error);
    expectRejections(stop.error);
    throw stop.error;
  }

  /** Stops the run with an error of the function, unless it has already stopped. */
  private fail(error: unknown): void {
    this.stopped ??= { source: 'function', error };
    if (this.promises.length > 0) expectRejections(error);
  }
}

function keyOf({ kind, name, number = 0 }: { kind: string; name: string; number?: number }): string {
  return `${kind} ${number} ${name}`;
}

function describe({ kind, name }: EntryKey): string {
  return `${kind === 'signal_wait' ? 'the wait for the signal' : kind === 'child_wait' ? 'the wait for the children of' : kind} ${JSON.stringify(name)}`;
}
