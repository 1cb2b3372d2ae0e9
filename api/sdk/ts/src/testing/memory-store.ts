import { randomUUID } from 'node:crypto';
import type { Caller } from '../core/caller.js';
import { chainHandler } from '../core/chain.js';
import { DeadLetter, errorText } from '../core/errors.js';
import { throughMiddleware } from '../core/headers.js';
import { Postpone, RetryAfter } from '../core/outcome.js';
import { toMs } from '../core/time.js';
import type { JobAction } from '../core/types.js';
import { warnOnce } from '../core/warnings.js';
import type { Child, Job, JournalEntry, RedriveJobRequest, RedriveJobResponse } from '../gen/types.gen.js';
import { reference } from '../operations/jobs.js';
import { JobValues } from '../tasks/emit.js';
import { EmitSender } from '../tasks/emit-sender.js';
import type { EncodedJob, JobStore, StoredJob, StoredStatus as Status, StoredUpdate, UpdateQuery } from '../tasks/job-store.js';
import type { ChildTask } from '../tasks/journal.js';
import { toTaskMessage } from '../tasks/message.js';
import { DEFAULT_BACKOFF_MS, DEFAULT_RETRY_LIMIT } from '../tasks/options.js';
import type { StepJob } from '../tasks/step-execution.js';
import { StepDelivery } from '../tasks/steps.js';
import { registrationOf, type AnyTask, type TaskRegistration } from '../tasks/task.js';
import { message } from '../tasks/unleased-message.js';
import { encodeTaskValue } from '../tasks/values.js';
import type { StepRetry } from '../worker/lease.js';
import { CAPTURED_LEASE } from '../worker/own-ack.js';
import { applicationHeaders, mayRetry } from '../worker/task-failure.js';
import { withTimeout } from '../worker/timeout.js';
import { MemoryCancellation, unfinishedAmong } from './memory-cancellation.js';
import { MemoryHolds } from './memory-holds.js';
import { MemoryJournal, refuse } from './memory-journal.js';

const RANKS: Record<string, number> = { high: -1, low: 1 };

/** The deduplication window of a task's new queue. */
const ID_WINDOW_MS = 3_600_000;

/** How often TaskJob.wait resumes a job before it lets timers run, such as that of its own timeout. */
const MAX_RESUMPTIONS = 100;

let sequence = 0;

/** Compares jobs in the order of their key. */
export function byPlace(a: MemoryJob, b: MemoryJob): number {
  return a.placedAt - b.placedAt || a.sequence - b.sequence;
}

/** A captured job. Times are those of Date.now, which a test can mock. */
export class MemoryJob {
  readonly id: string;
  readonly reference: string;
  readonly rank: number;
  expiresAt: number;
  enqueuedAt = Date.now();
  /** The time of its enqueue, or the end of its delay. */
  placedAt: number;
  sequence = sequence++;
  /** Its latest attempt has asked for a later time. */
  isPostponed = false;
  dueAt: number;
  /** It has ended before it was due, which leaves its id free. */
  wasTimer = false;
  /** It is canceled, and a later job has taken its id. */
  hasReleasedId = false;
  /** The jobs whose id this one has taken. They must end first. */
  namesakes: MemoryJob[] = [];
  status: Status = { state: 'scheduled', attempts: 0 };
  /** The attempts that count toward the retry limit. */
  failures = 0;
  /** The decision on the error of a step that has ended the current attempt. */
  stepRetry?: StepRetry;
  parent?: MemoryJob;
  /** It is a child, and an enqueue has returned it as a duplicate, so it outlasts its parent's cancellation. */
  isShared = false;
  /** The children of the spawns that rewinds have forgotten. They must end before it runs again. */
  forgotten: MemoryJob[] = [];
  /** It has been delivered, also before a redrive. */
  hasStarted = false;
  /** The job whose hook onCancel this job runs. */
  canceledJob?: MemoryJob;
  readonly cancellation: MemoryCancellation<MemoryJob> = new MemoryCancellation<MemoryJob>(this);
  /** The job from which this one took its unique key. It holds the key too, and must end first. */
  predecessor?: MemoryJob;
  /** Aborts the signal of the current attempt. */
  controller?: AbortController;
  readonly journal: MemoryJournal<MemoryJob> = new MemoryJournal({
    orderedTask: () => (this.store.isOrdered ? this.store.task.name : undefined),
    enqueue: (task, job) => this.store.enqueueChild(this, task, job),
    isLastAttempt: () => this.store.isLastAttempt(this),
    restartAttempts: () => void ([this.status.attempts, this.failures] = [1, 0]),
    removeExpiry: () => void ([this.expiresAt, this.status.expiresAt] = [Infinity, undefined]),
  });

  constructor(
    readonly store: MemoryStore,
    readonly encoded: EncodedJob,
    readonly payload: unknown,
    readonly offset: number,
    id?: string,
  ) {
    const { transactionId, partition, headers, delayMs = 0, deliverAt, expiresMs = Infinity, expiresAt } = encoded.members;
    this.id = id ?? transactionId ?? randomUUID();
    this.reference = reference(store.task.name, partition, this.id, offset);
    this.rank = rankOf(headers);
    this.dueAt = deliverAt ? Date.parse(deliverAt) : Date.now() + delayMs;
    this.placedAt = Math.max(this.dueAt, Date.now());
    this.expiresAt = expiresAt ? Date.parse(expiresAt) : this.placedAt + expiresMs;
    if (this.expiresAt < Infinity) this.status.expiresAt = new Date(this.expiresAt).toISOString();
  }

  get isDue(): boolean {
    return this.dueAt <= Date.now() || this.journal.isReady;
  }

  /** It is postponed until a signal arrives or its children end, or else until that wait times out. */
  get isBlocked(): boolean {
    return this.isWaiting && this.journal.awaiting !== undefined && this.journal.awaiting.kind !== 'sleep' && !this.isDue;
  }

  /** It has a time at which it runs, to which a test can skip. */
  get canSkipAhead(): boolean {
    return !this.isBlocked || this.journal.awaiting?.until !== undefined;
  }

  get isWaiting(): boolean {
    return ['scheduled', 'pending', 'retrying'].includes(this.stateAt(Date.now()));
  }

  get isScheduled(): boolean {
    return this.stateAt(Date.now()) === 'scheduled';
  }

  /** It has taken its place in the order of its key. */
  get isInLine(): boolean {
    return this.isWaiting && !this.isScheduled;
  }

  get runAt(): string | null {
    return ['scheduled', 'retrying'].includes(this.stateAt(Date.now())) ? new Date(this.dueAt).toISOString() : null;
  }

  get isDebounced(): boolean {
    return this.encoded.members.debounceKey !== undefined;
  }

  get holdsKey(): boolean {
    return this.isScheduled ? this.expiresAt > this.dueAt : this.isWaiting || this.controller !== undefined || this.isCanceling;
  }

  get isCanceling(): boolean {
    return this.status.state === 'canceling';
  }

  get isCanceled(): boolean {
    return this.isCanceling || this.stateAt(Date.now()) === 'canceled';
  }

  get hasEnded(): boolean {
    return ['completed', 'dead_letter', 'canceled'].includes(this.stateAt(Date.now()));
  }

  /** The children that are canceled with it. */
  get dependents(): MemoryJob[] {
    return [...this.journal.spawned, ...this.forgotten].filter((child) => !child.isShared);
  }

  get hasCancelHook(): boolean {
    return this.store.hasCancelHook;
  }

  cancelChildren(force = false): void {
    for (const child of this.journal.spawned) if (child.isShared && !child.hasEnded) this.journal.giveUp(child);
    for (const child of this.dependents) child.cancellation.request(force);
  }

  reinstate(): void {
    [this.placedAt, this.sequence] = [Date.now(), sequence++];
    this.store.takeFreeKey(this);
  }

  addCancelHook(): MemoryJob | undefined {
    const hook = this.store.addHook('onCancel', this);
    return hook && Object.assign(hook, { canceledJob: this });
  }

  /** The nearest predecessor that still has the key. */
  get earlierHolder(): MemoryJob | undefined {
    return this.predecessor?.holdsKey ? this.predecessor : this.predecessor?.earlierHolder;
  }

  /** An ancestor has continued after its failure, has forgotten it, or has been canceled. */
  get isCaught(): boolean {
    const { parent } = this;
    if (!parent) return false;
    if (parent.isCanceling || parent.status.state === 'canceled' || parent.forgotten.includes(this)) return true;
    return parent.journal.hasPassed(this) || (parent.status.state === 'dead_letter' && parent.isCaught);
  }

  /** Applies the passing of time. */
  stateAt(time: number): Job['state'] {
    const { status } = this;
    if (['scheduled', 'pending', 'retrying'].includes(status.state) && this.expiresAt <= time) {
      if (typeof status.lastError === 'string') this.store.makeDeadLetter(this, status.lastError);
      else this.expire();
    } else if (['scheduled', 'retrying'].includes(status.state) && (this.dueAt <= time || this.journal.isReady)) {
      status.state = 'pending';
    }
    return status.state;
  }

  private expire(): void {
    this.expiresAt = Infinity;
    Object.assign(this.status, { expired: true, lastError: 'the job expired before it started' });
    this.cancellation.request();
  }

  /** Makes a dead letter a new pending job, after the failed children of the waits that it forgets. */
  redrive(fromStep?: string): void {
    const { awaited, dropped } = this.journal.forget(fromStep);
    const own = dropped.filter((child) => !child.isShared);
    for (const child of own) child.cancellation.request();
    this.forgotten = [...this.forgotten, ...own];
    this.cancellation.reset();
    for (const child of awaited) if (child.status.state === 'dead_letter' || (child.status.expired && child.hasEnded)) child.store.change('redrive', child);
    this.failures = 0;
    this.enqueuedAt = this.placedAt = this.dueAt = Date.now();
    [this.status, this.sequence, this.expiresAt] = [{ state: 'pending', attempts: 0 }, sequence++, Infinity];
  }

  end(status: Status): void {
    this.wasTimer = this.status.state === 'scheduled' && !this.isDue;
    Object.assign(this.status, status, { finishedAt: new Date().toISOString() });
    this.journal.awaiting = undefined;
    for (let job = this.parent ?? this.canceledJob; job; job = job.parent ?? job.canceledJob) job.cancellation.advance();
  }
}

/** Holds and runs the captured jobs of one task. */
export class MemoryStore implements JobStore {
  readonly holds = new MemoryHolds();
  private readonly registration: TaskRegistration;
  private readonly byReference = new Map<string, MemoryJob>();
  /** By partition, and id or debounce key. */
  private readonly byName = new Map<string, MemoryJob[]>();
  private readonly byUniqueKey = new Map<string, MemoryJob>();

  constructor(
    readonly task: AnyTask,
    private readonly caller: Caller,
    /** The jobs of all tasks, in order. */
    private readonly all: MemoryJob[],
    private readonly storeOf: (task: AnyTask) => MemoryStore,
  ) {
    this.registration = registrationOf(task);
  }

  get isOrdered(): boolean {
    return this.registration.calls.task?.ordered ?? false;
  }

  get hasCancelHook(): boolean {
    return this.registration.hooks.onCancel !== undefined;
  }

  async store(jobs: EncodedJob[]): Promise<StoredJob[]> {
    const messages = jobs.map(({ members }) => ({ ...members, queue: this.task.name }));
    const payloads = await Promise.all(jobs.map((job) => this.decode(job)));
    const add = () => jobs.map((job, i) => this.add({ ...job, members: messages[i] }, payloads[i]));
    return throughMiddleware(this.caller, messages, () => Promise.resolve(add()));
  }

  call(action: JobAction, text: string): Promise<Status> {
    const job = this.byReference.get(text);
    if (!job) return Promise.resolve({ state: 'unknown' });
    this.change(action, job);
    return Promise.resolve({ ...structuredClone(job.status), runAt: job.runAt, postponed: job.status.state === 'retrying' && job.isPostponed });
  }

  async update(reference: string, { emitted, after = '0' }: UpdateQuery, waiting: AbortSignal, mayRun: boolean): Promise<StoredUpdate> {
    if (!/^\d+$/.test(after)) throw refuse(400, 'after is not the cursor of an emitted item');
    const job = this.byReference.get(reference);
    if (job && mayRun) {
      await new Promise<unknown>((resolve) => {
        waiting.addEventListener('abort', resolve);
        void this.finish(job, waiting).then(resolve).then(() => waiting.removeEventListener('abort', resolve));
      });
    }
    const status = await this.call('status', reference);
    const read = () => job?.journal.emitted.read(Number(after)) ?? { items: [], cursor: after };
    return { job: status, emitted: emitted ? { ...read(), state: status.state, more: false, ended: job?.hasEnded ?? true } : undefined };
  }

  async signal(reference: string, name: string, text: string): Promise<boolean> {
    const job = await this.known(reference);
    return job.journal.signal(name, text, job.stateAt(Date.now()));
  }

  async send(reference: string, text: string, id?: string): Promise<boolean> {
    const job = await this.known(reference);
    if (!job.store.hasMailbox) throw refuse(409, `the task ${JSON.stringify(job.store.task.name)} has no mailbox`);
    return job.journal.send(text, job.stateAt(Date.now()), id);
  }

  get hasMailbox(): boolean {
    return this.registration.calls.task?.jobs?.mailbox === true;
  }

  async journal(reference: string): Promise<JournalEntry[]> {
    return (await this.known(reference)).journal.list();
  }

  async children(reference: string, name: string): Promise<Child[]> {
    return (await (await this.known(reference)).journal.children(name)).children;
  }

  async redrive(reference: string, { fromStep, dryRun }: RedriveJobRequest): Promise<RedriveJobResponse> {
    const job = await this.known(reference);
    if (job.status.state !== 'dead_letter') throw refuse(409, `the job is ${job.status.state}, and only a dead letter can be redriven`);
    const entries = structuredClone(job.journal.divide(fromStep));
    if (!dryRun && !this.change('redrive', job, fromStep)) throw refuse(409, 'an unfinished job has its unique key');
    return entries;
  }

  /** Stores a child of one of this task's jobs. */
  async enqueueChild(parent: MemoryJob, { queue, store }: ChildTask, encoded: EncodedJob): Promise<MemoryJob> {
    if (!(store instanceof MemoryStore)) throw refuse(400, `task ${JSON.stringify(queue)} belongs to a client that is not captured`);
    const { partition, headers } = encoded.members;
    const priority = partition === undefined ? parent.encoded.members.headers?.['regent-priority'] : undefined;
    const members = { ...encoded.members, headers: { ...(priority && { 'regent-priority': priority }), ...headers, 'regent-parent': parent.reference } };
    const key = uniqueKeyOf(encoded);
    for (let ancestor: MemoryJob | undefined = parent; ancestor; ancestor = ancestor.parent ?? ancestor.canceledJob) {
      if (key && ancestor.store === store && ancestor.holdsKey && uniqueKeyOf(ancestor.encoded) === key) {
        throw refuse(400, 'a child would never run, because an unfinished ancestor has its key');
      }
    }
    return Object.assign(await store.known(store.add({ ...encoded, members }, await store.decode(encoded), true).reference!), { parent });
  }

  /** Stores the job of a hook, if the task has that. */
  addHook(option: keyof TaskRegistration['hooks'], job: MemoryJob, details?: Record<string, string>): MemoryJob | undefined {
    const task = this.registration.hooks[option];
    if (!task) return undefined;
    const { text, members } = job.encoded;
    const headers = { ...applicationHeaders(members.headers), 'regent-failure-reference': job.reference, ...details };
    const store = this.storeOf(task);
    return store.byReference.get(store.add({ text, members: { headers }, options: {} }, JSON.parse(text)).reference!);
  }

  /** Cancels, retries or redrives a job, and reports whether that applies to it. */
  change(action: JobAction | 'redrive', job: MemoryJob, fromStep?: string): boolean {
    const [state, key] = [job.stateAt(Date.now()), uniqueKeyOf(job.encoded)];
    if (action === 'cancel' || action === 'force') return job.cancellation.request(action === 'force');
    if (action === 'retry' && state === 'retrying' && !job.journal.awaiting) {
      job.dueAt = Date.now();
    } else if (action === 'redrive' && !this.holder(key, job)) {
      job.redrive(fromStep);
      if (key) this.byUniqueKey.set(key, job);
    } else {
      return false;
    }
    job.stateAt(Date.now());
    return true;
  }

  /** Gives a job its unique key unless another has that. */
  takeFreeKey(job: MemoryJob): void {
    const key = uniqueKeyOf(job.encoded);
    if (key && !this.holder(key, job)) this.byUniqueKey.set(key, job);
  }

  /** Makes one attempt at a job, as if its time had come. It reports whether the job has completed, and throws its handler's error. */
  async run(job: MemoryJob): Promise<boolean> {
    if (!job.isWaiting || !job.canSkipAhead) return false;
    if (!job.isDue) job.journal.skipWait();
    if (job.stateAt(Math.max(job.dueAt, Date.now())) !== 'pending') return false;
    const { status } = job;
    const others = this.registration.options.conflation ? this.sameKey(job) : [];
    const later = others.filter((other) => other.sequence > job.sequence);
    if (job.earlierHolder || this.blockers(job).length > 0 || later.some((other) => other.isInLine)) return false;
    const finished = later.filter((other) => job.isDebounced && ['completed', 'dead_letter'].includes(other.status.state)).at(-1);
    if (finished) {
      job.end(finished.status);
      return false;
    }
    // A delayed job that was due after this request runs after it, unless it is debounced.
    const replaced = others.filter((other) => other.isInLine && (other.isDebounced || byPlace(other, job) < 0));
    const controller = (job.controller = new AbortController());
    [job.journal.awaiting, job.hasStarted] = [undefined, true];
    job.journal.emitted.retract('');
    Object.assign(status, { state: 'running', attempts: (status.attempts ?? 0) + 1, startedAt: new Date().toISOString() });
    try {
      job.end({ state: 'completed', ...storable(await this.handle(job, controller)) });
      return true;
    } catch (error) {
      this.holds.set(job.encoded.members.partition, error);
      job.isPostponed = error instanceof Postpone;
      if (!job.isPostponed || job.isCanceling) job.journal.awaiting = undefined;
      if (job.isCanceling) return false;
      if (!(error instanceof Postpone)) await this.fail(job, error);
      else [status.state, status.attempts, job.dueAt] = ['retrying', status.attempts! - 1, Date.now() + error.delayMs];
      return false;
    } finally {
      job.controller = undefined;
      job.cancellation.advance();
      if (['completed', 'dead_letter'].includes(status.state)) for (const each of replaced) each.end(status);
    }
  }

  /** Reports whether it is on hold, or another job of its key must end first or will run instead. */
  isHeldBack(job: MemoryJob): boolean {
    const { options } = this.registration;
    if (this.holds.covers(job.encoded.members.partition) || job.earlierHolder || this.blockers(job).length > 0) return true;
    if (!this.isOrdered) return false;
    return this.waitingWith(job).some((other) => (options.conflation ? other.sequence > job.sequence : other.status.startedAt && byPlace(other, job) < 0));
  }

  /** Returns the jobs whose cancellation must end before a job can run. */
  private blockers(job: MemoryJob): MemoryJob[] {
    const earlier = this.isOrdered ? this.sameKey(job).filter((other) => other.isCanceling && byPlace(other, job) < 0) : [];
    const holder = job.earlierHolder;
    return [...earlier, ...(holder?.isCanceling ? [holder] : []), ...unfinishedAmong([...job.forgotten, ...job.namesakes])];
  }

  /** As in queen._enqueue, a job is a duplicate first by its id and then by its unique key. A child waits for that key instead. */
  private add(encoded: EncodedJob, payload: unknown, isChild = false): StoredJob {
    const { transactionId, debounceKey, partition, delayMs, deliverAt } = encoded.members;
    const key = uniqueKeyOf(encoded);
    const isTimer = (delayMs ?? deliverAt) !== undefined;
    const wanted = new MemoryJob(this, encoded, payload, this.all.length);
    const name = JSON.stringify([partition, transactionId, debounceKey]);
    const namesakes = this.byName.get(name) ?? [];
    for (const other of namesakes) {
      if (transactionId && other.isCanceled && (isTimer || canonical(other.encoded.text) !== canonical(encoded.text))) other.hasReleasedId = true;
    }
    const isTaken = (other: MemoryJob) => !other.hasReleasedId && (other.holdsKey || wanted.placedAt - other.placedAt < ID_WINDOW_MS);
    const first = namesakes.find((other) => transactionId && !other.isScheduled && !other.wasTimer && isTaken(other));
    if (first) return { reference: first.reference, duplicate: true, canceling: first.isCanceled, unseenForMs: 0 };
    const replaced = namesakes.find((other) => other.isScheduled);
    replaced?.end({ state: 'canceled' }); // this frees its unique key
    const holder = this.holder(key, wanted);
    const mayFollow = holder?.isCanceling || (holder?.controller && (wanted.isDebounced || this.registration.options.conflation));
    if (holder && !mayFollow && !isChild) {
      holder.isShared = true;
      return { reference: holder.reference, duplicate: true, unseenForMs: 0 };
    }
    const job = replaced ? new MemoryJob(this, encoded, payload, replaced.offset, replaced.id) : wanted;
    job.predecessor = holder;
    job.namesakes = namesakes.filter((other) => other.hasReleasedId);
    if (replaced) job.journal.takeSignals(replaced.journal);
    this.all[job.offset] = job;
    this.byReference.set(job.reference, job);
    if (transactionId ?? debounceKey) this.byName.set(name, [...namesakes.filter((other) => other !== replaced), job]);
    if (key) this.byUniqueKey.set(key, job);
    return { reference: job.reference, duplicate: isTimer && replaced !== undefined, unseenForMs: 0 };
  }

  /** Returns the job that has a unique key. With oneRunPer, it gives that up if it may not run last. */
  private holder(key: string | undefined, wanted: MemoryJob): MemoryJob | undefined {
    const latest = key ? this.byUniqueKey.get(key) : undefined;
    const holder = latest?.holdsKey ? latest : latest?.earlierHolder;
    if (!holder?.holdsKey) return undefined;
    const others = this.registration.options.conflation ? this.sameKey(wanted) : [];
    const mayReplace = (other: MemoryJob) => other.sequence > holder.sequence && (other.isScheduled || holder.isDebounced);
    const follows = (other: MemoryJob) => !other.wasTimer && (mayReplace(other) || (byPlace(holder, other) < 0 && byPlace(other, wanted) < 0));
    return others.includes(holder) && (holder.controller || others.some(follows)) ? undefined : holder;
  }

  private known(reference: string): Promise<MemoryJob> {
    const job = this.byReference.get(reference);
    return job ? Promise.resolve(job) : Promise.reject(refuse(404, 'the job is unknown'));
  }

  private decode({ text, members }: EncodedJob): Promise<unknown> {
    return this.registration.decode(JSON.parse(text), members.headers);
  }

  private sameKey(job: MemoryJob): MemoryJob[] {
    return [...this.byReference.values()].filter((other) => other !== job && other.encoded.members.partition === job.encoded.members.partition);
  }

  /** Returns the other jobs that have taken their place in the order of its key. */
  private waitingWith(job: MemoryJob): MemoryJob[] {
    return this.sameKey(job).filter((other) => other.isInLine);
  }

  /**
   * Runs a job for TaskJob.wait until it ends or is postponed. The status then tells about any error. It also runs the children for
   * which the job waits, and the hooks of cancellations, and skips its sleeps. A wait
   * times out only at the next call, so that a concurrent signal can arrive first.
   */
  private async finish(job: MemoryJob, waiting: AbortSignal): Promise<void> {
    for (let resumptions = 0; resumptions < MAX_RESUMPTIONS && !waiting.aborted; resumptions++) {
      for (const other of [...job.cancellation.awaited, ...this.blockers(job)]) await other.store.finish(other, waiting);
      const children = job.journal.awaitedChildren.filter((child) => child.isCanceling || (child.isWaiting && child.canSkipAhead));
      if (job.parent && job.earlierHolder) await this.finish(job.earlierHolder, waiting);
      for (const child of children) await child.store.finish(child, waiting);
      if (job.isBlocked && (resumptions > 0 || children.some((child) => child.isWaiting && child.canSkipAhead))) return;
      const { awaiting } = job.journal;
      if (!job.canSkipAhead && awaiting?.kind === 'signal_wait') {
        warnOnce(`a captured job of task ${JSON.stringify(this.task.name)} cannot finish until the test sends the signal ${JSON.stringify(awaiting.name)}`);
      }
      if (!job.canSkipAhead && awaiting?.kind === 'mailbox_wait') warnOnce(`a captured job of task ${JSON.stringify(this.task.name)} cannot finish until the test sends a value`);
      await this.attempt(job, waiting);
      if (!job.journal.awaiting) return;
    }
  }

  /** Retries a job without delay. */
  private async attempt(job: MemoryJob, waiting: AbortSignal): Promise<void> {
    const newest = (this.registration.options.conflation && job.isWaiting && this.waitingWith(job).filter((other) => other.sequence > job.sequence).sort((a, b) => a.sequence - b.sequence).at(-1)) || job;
    for (let failed = true; failed && !waiting.aborted; ) failed = await this.run(newest).then(() => false, () => true);
  }

  /** Calls the handler as a worker does, inside the middleware and the timeout. */
  private async handle(job: MemoryJob, controller: AbortController): Promise<unknown> {
    const { queue, options: { timeoutMs, group }, handler, steps } = this.registration;
    const { status, encoded } = job;
    const { partition = 'Default', headers } = encoded.members;
    const fields = { transactionId: job.id, partition, offset: job.offset, headers, attempt: status.attempts!, lastAttempt: this.isLastAttempt(job) };
    const setProgress = (progress: unknown) => {
      const { output } = storable(progress);
      if (output !== undefined) status.progress = output;
      return Promise.resolve();
    };
    // The handler gets a payload of its own, which it may change.
    const unleased = message(await this.decode(encoded), { ...fields, leaseId: CAPTURED_LEASE, signal: controller.signal });
    const delivered = toTaskMessage(unleased, { queue, setProgress, isCanceled: () => job.isCanceling });
    let output: unknown;
    const sender = new EmitSender((body) => Promise.resolve(job.journal.emitted.store(body)));
    const values = new JobValues(() => ({ sender, lease: {} }));
    const stepDelivery = new StepDelivery(values, steps ? this.stepJob(job, controller, values) : undefined);
    const call = async () => void (output = await stepDelivery.call(handler, delivered));
    const limitMs = Number(toMs('timeoutMs', timeoutMs));
    const timed = limitMs > 0 ? () => withTimeout(limitMs, controller, call) : call;
    job.stepRetry = undefined;
    const delivery = { queue, group, messages: [delivered], attempt: delivered.attempt };
    try {
      await chainHandler(this.caller.middleware.handlerMiddleware ?? [], delivery, timed, console.warn);
      stepDelivery.throwIfStopped();
    } catch (error) {
      job.stepRetry = stepDelivery.retry;
      throw stepDelivery.errorAfter(error);
    }
    return output;
  }

  /** The journal restarts the attempts, and the job knows of its cancellation. */
  private stepJob(job: MemoryJob, controller: AbortController, values: JobValues): StepJob {
    return {
      journal: job.journal, values, hasMailbox: this.hasMailbox, isStopping: () => false, isAboutToStop: () => Promise.resolve(false),
      isLeaseLost: () => false, restartAttempts() {}, isCanceled: () => job.isCanceling, noteCanceled() {}, abort: (reason) => controller.abort(reason),
      setHold: (error) => Promise.resolve(this.holds.set(job.encoded.members.partition, error)),
      mayRetry: (error) => mayRetry(this.registration.calls.retryOn, error, console.warn), log: console.warn,
    };
  }

  isLastAttempt({ failures }: MemoryJob): boolean {
    return failures >= (this.registration.calls.task?.retryLimit ?? DEFAULT_RETRY_LIMIT);
  }

  private async fail(job: MemoryJob, error: unknown): Promise<never> {
    const { calls } = this.registration;
    const lastError = errorText(error);
    if (!(error instanceof DeadLetter) && (job.stepRetry ?? (!this.isLastAttempt(job) && (await mayRetry(calls.retryOn, error, console.warn))))) {
      if (job.stepRetry?.afterMs === undefined) job.failures++;
      Object.assign(job.status, { state: 'retrying', lastError });
      job.dueAt = Date.now() + (error instanceof RetryAfter ? error.delayMs : (calls.task?.retryBackoffMs ?? DEFAULT_BACKOFF_MS));
      if (job.dueAt < job.expiresAt) throw error;
    }
    job.controller = undefined;
    const hook = this.makeDeadLetter(job, lastError);
    await hook?.store.run(hook);
    throw error;
  }

  /** Ends a job with an error, and returns the job of its hook. */
  makeDeadLetter(job: MemoryJob, lastError: string): MemoryJob | undefined {
    job.end({ state: 'dead_letter', lastError });
    return this.addHook('onFailure', job, { 'regent-failure-error': lastError.slice(0, 2000), 'regent-failure-dead-letter': randomUUID() });
  }
}

function uniqueKeyOf({ text, members: { unique, uniqueKey } }: EncodedJob): string | undefined {
  return uniqueKey ? `key ${uniqueKey}` : unique ? canonical(text) : undefined;
}

function rankOf(headers?: Record<string, string>): number {
  return RANKS[headers?.['regent-priority'] ?? ''] ?? 0;
}

/** Returns the same text for equal JSON values, whatever the order of their members. */
function canonical(text: string): string {
  const sorted = (value: object) => Object.fromEntries(Object.entries(value).sort(([a], [b]) => (a < b ? -1 : 1)));
  return JSON.stringify(JSON.parse(text), (_, value: unknown) => (value && typeof value === 'object' && !Array.isArray(value) ? sorted(value) : value));
}

/** Returns what a status shows of a handler's result. */
function storable(value: unknown): Pick<Job, 'output' | 'outputError'> {
  try {
    return value === undefined ? {} : { output: JSON.parse(encodeTaskValue(value, 'output')) as unknown };
  } catch (error) {
    return { outputError: errorText(error) };
  }
}
