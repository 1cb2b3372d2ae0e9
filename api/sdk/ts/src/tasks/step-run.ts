/// <reference lib="es2024.promise" />
import { setImmediate as nextTurn } from 'node:timers/promises';
import { Watched } from '../core/chain.js';
import { DeadLetter, errorText, isProxyRefusal, LeaseLost, messageOf } from '../core/errors.js';
import { JobCanceled, Postpone, RunPostponed } from '../core/outcome.js';
import { hasStatus } from '../core/retry.js';
import type { Delivered } from '../core/types.js';
import { warnOnce } from '../core/warnings.js';
import type { JournalEntry } from '../gen/types.gen.js';
import { entryName } from '../operations/journal.js';
import { signalOf } from '../worker/calls.js';
import type { StepRetry } from '../worker/lease.js';
import { forbidOwnAck } from '../worker/own-ack.js';
import { observedSignals } from '../worker/timeout.js';
import { CallsInProgress, isWait, type Call } from './calls-in-progress.js';
import { isUndecryptable, type EntryKey, type Journal, type WaitLimit } from './journal.js';
import { keyOf, Replay, type Place } from './replay.js';
import { StepFailed, Suspended } from './step-errors.js';
import { currentStep, hasTimedOut, StepExecution, type Step, type StepJob, type StepResult, type Stop } from './step-execution.js';
import { expectRejections } from './stray-rejections.js';

/** How long a job waits for a server that can decrypt its journal. */
const UNDECRYPTABLE_MS = 10_000;

type PlacedCall = Call & { place: Promise<Place> };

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
 * step starts, and the job does not complete. Steps that are already running are still recorded. After misuse, every call throws
 * the same error. Any other stop halts the run: none of its calls settles, so that the function cannot take the stop for an outcome.
 */
export class StepRun {
  message?: Delivered<unknown>;
  /** The signal of the message. It is kept here, because the worker forgets it when it abandons a handler. */
  signal!: AbortSignal;
  /** It is set before the first step. */
  journalId = '';
  private stopped?: Stop;
  private isHalted = false;
  private readonly halting = Promise.withResolvers<void>();
  /** While it is settling, the function has ended, but calls that it has made are still running. */
  private phase: 'calling' | 'settling' | 'ended' = 'calling';
  /** The journal as it was at the first call. */
  private opening?: Promise<Replay>;
  /** How often each kind and name has been used. */
  private readonly uses = new Map<string, number>();
  /** The promises that the function has received, and those that it has derived from them. */
  private readonly promises: Watched<unknown>[] = [];
  /** The calls behind those promises, until they have ended. Unlike the promises, they also settle in a halted run. */
  private readonly running = new Set<Promise<unknown>>();
  private readonly calls = new CallsInProgress();
  /** The entries of the patches that this run has recorded, by name. */
  private readonly patches = new Map<string, JournalEntry>();
  private hasClosedMailbox = false;
  private hasExecutedStep = false;
  /** The steps that are executing, or still were at the job's timeout. */
  private stepsAtTimeout = 0;
  private unfinishedSpawns = 0;
  /** By their errors. */
  private readonly failures = new Map<unknown, Failure>();
  /** Those since the last step, spawn or use of the mailbox began, which a redrive forgets. */
  private latestFailures: Failure[] = [];
  /** What stop has thrown, which is never the error of a step. */
  private readonly reasons = new Set<unknown>();

  /** The run of a task without the option steps has no job, and refuses every call. */
  constructor(private readonly job?: StepJob) {}

  get isSuspended(): boolean {
    return this.stopped?.source === 'wait';
  }

  /** Resolves when the run has halted. */
  get halted(): Promise<void> {
    return this.halting.promise;
  }

  /** The outcome of a run that has ended suspended. */
  get postponement(): unknown {
    return this.phase === 'ended' && this.isSuspended ? this.verdict?.error : undefined;
  }

  /** What must become of the job even if middleware catches the error. */
  get verdict(): { error: unknown; retry?: StepRetry } | undefined {
    const { stopped } = this;
    if (stopped?.source === 'wait') return { error: new RunPostponed(Math.max(Math.ceil(stopped.resumeAt - performance.now()), 0)) };
    if (stopped?.source === 'step') return { error: stopped.cause, retry: stopped.retry };
    return stopped?.source === 'function' ? undefined : stopped;
  }

  /** Calls the job's function, and waits until that has ended or halted, and no call is running. It throws Postpone if the job has to wait. */
  async execute<R>(message: Delivered<unknown>, handle: () => R | Promise<R>): Promise<R> {
    [this.message, this.signal] = [message, signalOf(message)];
    const allowAck = forbidOwnAck(message, () => this.misuse('a task with steps cannot acknowledge its own job; use a step with the option transaction'));
    const result = await Promise.race([this.callFunction(handle), this.halted]);
    while (this.running.size > 0) await Promise.allSettled(this.running);
    this.phase = 'ended';
    allowAck();
    // A connection that a step has opened refers to this run, and must not keep the halted function alive through its promises.
    for (const { unhandled } of this.promises.splice(0)) if (unhandled) this.fail(unhandled.error);
    // The function may have skipped work, or have thrown because of the timeout, but a new run can go on from the recorded steps.
    const isCutShort = this.stopped ? this.stopped.source === 'function' : observedSignals.has(this.signal);
    if (isCutShort && this.hasStepAtTimeout) this.stopped = handBack();
    if (!this.stopped && this.job?.hasMailbox && !this.hasClosedMailbox) await this.endMailbox().catch(() => {}); // an error has stopped the run
    if (!this.stopped) return result as R;
    // The server counts the items of a spawn for each lease, so middleware must not call the function again.
    if (this.stopped.source === 'function' && this.unfinishedSpawns > 0) this.stopped = { ...this.stopped, source: 'loss' };
    if (this.isHalted && this.verdict) this.abort();
    throw await this.finalError((this.verdict ?? this.stopped).error);
  }

  /** Resolves when the function and all promises of its calls have settled. */
  private async callFunction<R>(handle: () => R | Promise<R>): Promise<R | undefined> {
    let result: R | undefined;
    try {
      result = await handle();
      if (this.calls.wait && !this.stopped) this.refuseUnawaited(this.calls.wait.key);
    } catch (error) {
      this.fail(error);
    }
    if (this.phase === 'calling') this.phase = 'settling';
    for (let settled = 0; settled < this.promises.length; ) {
      while (settled < this.promises.length) await this.promises[settled++].settled;
      await nextTurn(); // a helper that has received a result may make its next call
    }
    return result;
  }

  /** Ends what the function does outside steps. The running steps must have ended, because they may use the same signal. */
  private abort(): void {
    const reason = new Suspended('this run of the job has ended');
    expectRejections(reason);
    this.job!.abort(reason);
  }

  /** Marks the failures that a redrive must forget, and returns the error with which the attempt ends. */
  private async finalError(error: unknown): Promise<unknown> {
    if (error instanceof Postpone || error instanceof LeaseLost || error instanceof JobCanceled || this.verdict?.retry) return error;
    const failure = this.failures.get(error);
    for (const each of this.latestFailures) if (each === failure || !each.isSuperseded) await this.request((journal) => journal.reopen(each.key));
    if (!failure) return error;
    // A retry would only repeat a recorded failure.
    if (failure.cause !== undefined) (error as Error).cause = failure.cause;
    const hint = this.latestFailures.includes(failure) ? '' : ' (later steps have run, so a redrive needs fromStep)';
    return new DeadLetter(errorText(error) + hint, { cause: error });
  }

  /** Returns the promise that the function receives for a call. If nothing awaits its error, that fails the attempt instead of the process. */
  track<R>(call: Promise<R>): Promise<R> {
    const forget = () => this.running.delete(call);
    this.running.add(call);
    void call.then(forget, forget);
    return new Watched(this.unlessHalted(call), this.promises);
  }

  /** Returns a promise with the outcome of another, which never settles if the run has halted by then. Inside a step it does, or the step could not end. */
  unlessHalted<R>(outcome: Promise<R>): Promise<R> {
    // Each such promise is new, because a shared one would keep all halted runs from being collected.
    return this.stepScope ? outcome : outcome.finally(() => (this.isHalted ? new Promise(() => {}) : undefined));
  }

  /** The running step of this run, if any, whose function is the caller. */
  private get stepScope(): ReturnType<typeof currentStep.getStore> {
    const scope = currentStep.getStore();
    return scope?.run === this && !scope.hasEnded ? scope : undefined;
  }

  private get hasStepAtTimeout(): boolean {
    return this.stepsAtTimeout > 0 && hasTimedOut(this.signal);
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
    if (!this.job) return;
    if (this.hasStepAtTimeout) this.stop(handBack());
    if (this.signal.aborted) this.stop({ source: 'interruption', error: this.signal.reason });
    if (this.job.isCanceled()) this.stop({ source: 'interruption', error: new JobCanceled() });
    if (this.job.isLeaseLost()) this.stop({ source: 'loss', error: new LeaseLost('lease lost before the next step') });
  }

  /** Throws if an error is not the step's own, or if the run can no longer record it. */
  throwIfBroken(error: unknown): void {
    if (this.reasons.has(error) || this.stopped?.source === 'misuse' || this.stopped?.source === 'loss') throw this.stopped!.error;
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
      if ((response as { canceled?: boolean } | undefined)?.canceled) this.job!.noteCanceled();
      return response;
    } catch (cause) {
      if (isUndecryptable(cause)) return this.suspend(cause.message, UNDECRYPTABLE_MS);
      if (hasStatus(cause, 400, 413) && !isProxyRefusal(cause)) return this.misuse(messageOf(cause));
      return this.stop({ source: 'loss', error: hasStatus(cause, 409) ? new LeaseLost(messageOf(cause), { cause }) : cause });
    }
  }

  /** Resolves to the value of a step, which it executes unless it is recorded. */
  async step(step: Step): Promise<unknown> {
    const call = this.enter('step', step.name);
    const result: StepResult = await this.calls.runStep(call, async () => {
      const { entry, ...place } = await this.placed(call);
      return entry ?? this.executeStep(step, place);
    });
    if (result.state !== 'failed') return result.value ?? null;
    await this.calls.stepsEnded(); // after Promise.all, a saga would not undo a step that is still running
    if (hasTimedOut(this.signal)) this.throwIfStopped(); // a new run has the time to undo
    return this.raise(new StepFailed(step.name, result.error ?? '', result.errorType), call.key, result.cause);
  }

  /** Resolves to what resultOf makes of the entry of a wait that has ended. Otherwise it suspends the run. */
  async wait<R>(kind: EntryKey['kind'], name: string, limit: WaitLimit, resultOf: (entry: JournalEntry) => R | Promise<R>): Promise<R> {
    const call = this.enter(kind, name);
    const earlier = this.latestFailures.filter(({ key }) => isWait(key));
    try {
      return await this.calls.runWait(call, async () => {
        const place = await this.placed(call);
        return resultOf(place.entry ?? (await this.beginWait(call.key, place.call, limit)));
      });
    } catch (error) {
      this.throwIfStopped();
      for (const failure of earlier) failure.isSuperseded = true;
      return this.raise(error, call.key);
    }
  }

  /** Resolves to the values that the mailbox had when it was closed, or to none if this run has already received those. */
  async closeMailbox(): Promise<unknown[]> {
    this.requireMailbox('closeMailbox');
    if (this.hasClosedMailbox) return [];
    return this.wait('mailbox_close', 'close_mailbox', {}, ({ returned }) => {
      this.hasClosedMailbox = true;
      return (returned ?? []).map(({ value }) => value);
    });
  }

  requireMailbox(what: string): void {
    if (!this.job?.hasMailbox) this.misuse(`${what} needs a task with mailbox: true`);
  }

  /** Closes the mailbox of a function that has returned without doing so. Unread values stop the run. */
  private async endMailbox(): Promise<void> {
    const { unread } = await this.request((journal) => journal.endMailbox());
    if (unread === 0) return;
    this.misuse(`the function has returned with unread values in its mailbox (${unread}): call closeMailbox before returning, and handle the values that it returns`);
  }

  /** Calls send with the number of the call, unless an earlier run has sent all items of the spawn. */
  spawn(name: string, send: (call: number) => Promise<void>): Promise<void> {
    const call = this.enter('spawn', name);
    return this.calls.runSpawn(call, async () => {
      const place = await this.placed(call);
      if (place.entry?.state === 'completed') return;
      this.unfinishedSpawns++;
      await send(place.call);
      this.unfinishedSpawns--;
    });
  }

  /** Begins a call if it is allowed. Nothing may be awaited before, so that a refusal does not depend on timing. */
  private enter(kind: EntryKey['kind'], name: string): PlacedCall {
    if (!this.job) this.misuse('steps, sleeps, signals and child jobs need a task with steps: true');
    const quoted = JSON.stringify(this.checked(kind, () => entryName(name)));
    const outer = this.stepScope;
    if (outer) this.misuse(`step ${JSON.stringify(outer.name)} cannot contain another step, a wait or a spawn`);
    if (this.phase === 'ended' && !this.stopped) {
      warnOnce(`${kind} ${quoted} was called after the function of its job had returned, and has no effect; await it`);
      const error = new Error('the function of the job has returned');
      expectRejections(error);
      throw error;
    }
    this.throwIfStopped();
    const key = { kind, name, number: this.uses.get(keyOf({ kind, name })) ?? 0 };
    if (key.number > 0 && !kind.endsWith('_wait')) this.misuse(`the name ${quoted} is used for more than one ${kind}; in a loop, add a number to it`);
    if (kind !== 'patch') this.uses.set(keyOf({ kind, name }), key.number + 1); // all calls for a patch share one entry
    if (!isWait(key) || kind.startsWith('mailbox_')) this.latestFailures = []; // what it does or takes may depend on them
    if (isWait(key) && this.phase === 'settling') this.refuseUnawaited(key);
    const call = this.calls.begin(key, (other) => this.misuse(`${describe(key)} cannot begin while ${describe(other.key)} is in progress, because `
      + 'a wait must be alone: finish one before the other begins, as in await step(...) and then await waitForSignal(...)'));
    // The callbacks of one promise run in the order in which they were added, so the calls take their numbers in that order.
    const place = (this.opening ??= this.open()).then((replay) => replay.next(key));
    place.catch(() => {}); // a wait may have to queue before it asks
    return Object.assign(call, { place });
  }

  private refuseUnawaited(wait: EntryKey): never {
    return this.misuse(`the function has returned without the result of ${describe(wait)}: await it before returning`);
  }

  private async open(): Promise<Replay> {
    const response = await this.request((journal) => journal.open());
    if (response.postponeMs) this.suspend('the children that a rewind has forgotten have not ended', response.postponeMs);
    this.journalId = response.journalId;
    return new Replay(response);
  }

  private async placed(call: PlacedCall): Promise<Place> {
    const place = await call.place;
    this.throwIfStopped();
    return place;
  }

  private async beginWait(key: EntryKey, call: number, limit: WaitLimit): Promise<JournalEntry> {
    this.throwIfStopped();
    if (key.kind === 'patch' && this.patches.has(key.name)) return this.patches.get(key.name)!;
    const { entry, postponeMs = 0 } = await this.request((journal) => journal.wait(key, call, limit));
    if (key.kind === 'patch') this.patches.set(key.name, entry);
    this.throwIfStopped();
    return entry.state === 'waiting' ? this.suspend(`the job waits for ${JSON.stringify(key.name)}`, postponeMs) : entry;
  }

  private async executeStep(step: Step, place: Place): Promise<StepResult> {
    this.throwIfStopped();
    if (this.hasExecutedStep && this.job!.isStopping()) this.suspend('the worker is stopping', 0);
    this.hasExecutedStep = true;
    if (step.retryLimit !== undefined) this.scopeLastAttempt();
    this.stepsAtTimeout++;
    try {
      return await new StepExecution(this, this.job!, step, place).result();
    } finally {
      if (!hasTimedOut(this.signal)) this.stepsAtTimeout--;
    }
  }

  /** Makes lastAttempt of the message follow the retryLimit of the step that reads it. */
  private scopeLastAttempt(): void {
    let ofJob = this.message!.lastAttempt;
    Object.defineProperty(this.message, 'lastAttempt', {
      configurable: true,
      enumerable: true,
      get: () => this.stepScope?.lastAttempt ?? ofJob,
      set: (value?: boolean) => void (ofJob = value),
    });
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
    expectRejections(error);
    return this.stop({ source: 'misuse', error });
  }

  /** The first reason counts, except that an error takes precedence over a wait, and after a step's timeout over the function's error. */
  stop(stop: Stop): never {
    if (!this.stopped || this.isSuspended || (this.stopped.source === 'function' && this.hasStepAtTimeout)) this.stopped = stop;
    this.reasons.add(stop.error);
    this.halt();
    throw stop.error;
  }

  /** Stops the run with an error of the function, unless it has already stopped. */
  private fail(error: unknown): void {
    this.stopped ??= { source: 'function', error };
    this.halt();
  }

  private halt(): void {
    if (this.stopped?.source === 'misuse') return;
    this.isHalted = true;
    this.halting.resolve();
  }
}

/** Returns the stop of a run whose steps have outlasted the job's timeout. It uses no attempt, unless one of them has an error that is not final. */
function handBack(): Stop {
  return { source: 'wait', error: new Suspended('the run has timed out'), resumeAt: performance.now() };
}

function describe({ kind, name }: EntryKey): string {
  const subjects: Record<string, string> = { signal_wait: 'the wait for the signal', child_wait: 'the wait for the children of', mailbox_wait: 'receive' };
  return `${subjects[kind] ?? kind} ${JSON.stringify(name)}`;
}
