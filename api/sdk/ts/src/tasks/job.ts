import { RegentError } from '../core/errors.js';
import { toNumber } from '../core/numbers.js';
import { bounded, sleep } from '../core/retry.js';
import type { Duration } from '../core/time.js';
import type { JobAction } from '../core/types.js';
import type { Child, EmittedItem, JournalEntry, RedriveJobRequest, RedriveJobResponse } from '../gen/types.gen.js';
import { cancelAction, statusOf, type CancelOptions, type JobStatus } from '../operations/jobs.js';
import { entryName } from '../operations/journal.js';
import { currentSignal } from '../worker/scope.js';
import { currentLoan, type Loan } from '../worker/slots.js';
import { observedSignals } from '../worker/timeout.js';
import { Follower } from './follower.js';
import type { EnqueueOptions, JobStore, StoredStatus } from './job-store.js';
import { requireKnown } from './options.js';
import { encodeEntryValue, type Recorded } from './values.js';

/** Limits the wait of a handler's request, so that it notices when its signal is aborted. */
const HANDLER_WAIT_MS = 1000;
/** How long a request may outlast the timeout of watch or emitted. */
const RESPONSE_MS = 1000;

/** What has become of a child so far. Only a completed one has an output. */
export type ChildOutcome<R> = Omit<Child, 'state' | 'output'> & {
  /** unknown means that it was deleted before it ended. */
  state: 'unfinished' | 'completed' | 'dead_letter' | 'canceled' | 'unknown';
  output?: Recorded<R>;
};

/** A status from TaskJob.watch. */
export type WatchedStatus<R> = JobStatus<R>;

/** The options of TaskJob.wait and watch. */
export interface WaitOptions {
  /** By default there is no limit. */
  timeoutMs?: Duration;
  /** Ends the wait, but not the job. */
  signal?: AbortSignal;
}

/** The options of TaskJob.emitted. */
export interface EmittedOptions extends WaitOptions {
  /** The cursor of the last item that the reader has. By default, or with null or an empty string, it begins with the first. */
  after?: string | null;
}

/** Thrown by TaskJob.wait if the job is a dead letter, is canceled, has expired or is unknown. */
export class JobFailed extends Error {
  override name = 'JobFailed';

  constructor(readonly status: JobStatus<unknown>) {
    super(
      status.state === 'unknown' ? 'the job is unknown: its transaction is open or has rolled back, or it has been deleted'
      : status.expired ? `the job expired before ${status.attempts ? 'its next attempt' : 'it started'}`
      : status.state === 'canceled' ? 'the job was canceled'
      : `the job is a dead letter: ${status.lastError}`,
    );
  }
}

/** Thrown by TaskJob.wait if the job has completed, but its handler's result could not be stored. */
export class NoOutput extends Error {
  override name = 'NoOutput';
}

/** Thrown by TaskJob.wait, watch and emitted after timeoutMs. The job goes on. */
export class WaitTimeout extends Error {
  override name = 'WaitTimeout';
}

/** A job of a task whose handler returns R. Its methods ask the server, which sees only committed transactions. */
export class TaskJob<R> {
  // These fields are hidden, so that a job can be logged or sent as JSON without the client's token.
  readonly #store: JobStore;
  readonly #duplicate: boolean;
  readonly #canceling: boolean;
  /** How long wait takes the state unknown to mean that the job is not visible yet. */
  #unseenForMs: number;

  constructor(
    store: JobStore,
    /** Identifies the job. Store it to find the job again with Task.job or Regent.job. */
    readonly reference: string,
    duplicate: boolean,
    unseenForMs: number,
    canceling = false,
  ) {
    this.#store = store;
    this.#duplicate = duplicate;
    this.#canceling = canceling;
    this.#unseenForMs = unseenForMs;
  }

  /** Whether enqueue has found the job's id or unique key taken. This is then the first job. */
  get duplicate(): boolean {
    return this.#duplicate;
  }

  /** Whether it repeats the id of a job that is canceled or has expired, so that its work is not done. */
  get canceling(): boolean {
    return this.#canceling;
  }

  status(): Promise<JobStatus<R>> {
    return this.call('status');
  }

  /**
   * After the state canceled, the handler is not called again. canceling means that it is running, and its signal is aborted. If the task
   * or an ancestor's has onCancel, the signal is left alone, and the job is canceling until its handler, its children and its hook have
   * ended. With that hook, a dead letter can be canceled too.
   */
  async cancel(options: CancelOptions = {}): Promise<JobStatus<R>> {
    requireKnown('cancel', options, ['force']);
    return this.call(cancelAction(options));
  }

  /** Ends the back-off after a failed attempt. */
  retry(): Promise<JobStatus<R>> {
    return this.call('retry');
  }

  /**
   * Runs a dead letter again; any other job is refused with the status 409. A job with steps forgets the failure that has ended it. With
   * fromStep, it also forgets that entry and all later ones, whose steps get new keys. dryRun only lists the entries.
   */
  async redrive(options: RedriveJobRequest = {}): Promise<RedriveJobResponse> {
    requireKnown('redrive', options, ['fromStep', 'dryRun']);
    return this.#store.redrive(this.reference, options);
  }

  /**
   * Sends up to 1 MiB of JSON to the job's waitForSignal, even before the job has started. The first signal of each name counts,
   * and later ones are duplicates. A new one is refused with the status 409 if the job is completed or canceled, and 404 if it is unknown.
   */
  async sendSignal(name: string, value?: unknown, options: Pick<EnqueueOptions, 'within'> = {}): Promise<{ duplicate: boolean }> {
    requireKnown('sendSignal', options, ['within']);
    return { duplicate: await this.#store.signal(this.reference, entryName(name), encodeEntryValue(value, 'value'), options.within) };
  }

  /**
   * Adds up to 1 MiB of JSON to the job's mailbox, from which it receives each value once, in order. The first value with each id counts, and later
   * ones are duplicates. A new one is refused with the status 409 if the task has no mailbox, or if the job has closed it, has ended or is being
   * canceled. The status is 404 if the job is unknown, and 413 if its journal has no room.
   */
  async send(value: unknown, options: { id?: string } & Pick<EnqueueOptions, 'within'> = {}): Promise<{ duplicate: boolean }> {
    requireKnown('send', options, ['id', 'within']);
    const id = options.id === undefined ? undefined : entryName(options.id, 'id');
    return { duplicate: await this.#store.send(this.reference, encodeEntryValue(value, 'value'), id, options.within) };
  }

  /** Returns the values of the job's mailbox that neither receive nor closeMailbox has returned. */
  async unread<V = unknown>(): Promise<V[]> {
    const unread = (await this.journal()).filter(({ state }) => state === 'unread');
    if (unread.some(({ encrypted }) => encrypted)) throw new RegentError('the values are encrypted, and need a server that has their key', 503, 'undecryptable', true, 0);
    return unread.map(({ value }) => (value ?? null) as V);
  }

  /** Returns the job's steps, waits, signals and spawns, in the order in which its function has called them. */
  journal(): Promise<JournalEntry[]> {
    return this.#store.journal(this.reference);
  }

  /** Returns the current outcome of each child of a spawn, whose handler returns C. There are none if the job has not reached that spawn. */
  async children<C = unknown>(name: string): Promise<ChildOutcome<C>[]> {
    return (await this.#store.children(this.reference, entryName(name))) as ChildOutcome<C>[];
  }

  /**
   * Resolves to the output when the job has completed, or throws JobFailed, NoOutput or WaitTimeout. It outlasts an outage of
   * the server, and waits up to ten seconds for the commit of the job's transaction. A task that calls it gives up its slot
   * of maxRunning meanwhile, and afterward waits for one.
   */
  async wait({ timeoutMs = Infinity, signal }: WaitOptions = {}): Promise<R> {
    const limits = { timeoutMs: toNumber('timeoutMs', timeoutMs, { least: 0 }), signal };
    signal?.throwIfAborted();
    const follower = new Follower(this.#store, this.reference, this.#unseenForMs);
    const handlerSignal = currentSignal.getStore()?.()?.aborted ? undefined : currentSignal.getStore(); // clean-up code may wait
    let loan: Loan | undefined;
    const result = bounded(limits, async (ended) => {
      while (!ended.aborted) {
        const status = (await follower.next(handlerSignal ? HANDLER_WAIT_MS : Infinity, ended)) && this.toStatus(follower.job!);
        if (status && follower.hasEnded) return outputOf(status);
        interrupt(handlerSignal?.());
        if (!loan) {
          loan = currentLoan.getStore();
          loan?.beginWait();
        }
        if (follower.delayMs > 0) await sleep(follower.delayMs, ended);
      }
      signal?.throwIfAborted();
      throw new WaitTimeout(`the job has not finished after ${limits.timeoutMs} ms: ${follower.description}`);
    });
    return result.finally(() => loan?.endWait());
  }

  /**
   * Yields the status now, and then whenever its state, attempts or progress have changed, until the job has ended. It can miss a
   * short state. The last status is completed, dead_letter, canceled or unknown.
   */
  async *watch(options: WaitOptions = {}): AsyncGenerator<WatchedStatus<R>, void, undefined> {
    let latest: string | undefined;
    for await (const follower of this.follow(options, () => latest !== undefined)) {
      const [status, { hasEnded }] = [this.toStatus(follower.job!), follower];
      const seen = JSON.stringify([status.state, status.attempts, status.progress]);
      if (!hasEnded && (seen === latest || status.outputPending || status.state === 'unknown')) continue;
      latest = seen;
      yield status;
      if (hasEnded) return;
    }
  }

  /**
   * Yields the values that the job emits as they arrive, and the notices about them. It can begin before the job does, outlasts an outage
   * of the server, and ends when the job has ended and all values are read; status then tells how. It throws JobFailed if the job is
   * unknown, and WaitTimeout after timeoutMs. With 0, it first yields the items that are stored.
   */
  async *emitted(options: EmittedOptions = {}): AsyncGenerator<EmittedItem, void, undefined> {
    requireKnown('emitted', options, ['after', 'timeoutMs', 'signal']);
    const after = options.after ?? '';
    if (typeof after !== 'string') throw new TypeError('after must be the cursor of an item, which is a string');
    for await (const follower of this.follow(options, () => true, { after: after || undefined })) {
      const { items, ended, state } = follower.page!;
      yield* items;
      if (ended && state !== 'unknown') return;
      if (follower.job!.state === 'unknown' && follower.hasEnded) throw new JobFailed(this.toStatus(follower.job!));
    }
  }

  /** Yields its follower after each response, until the timeout. mayRun tells whether a capture runs the job for the next request. */
  private async *follow({ timeoutMs = Infinity, signal }: WaitOptions, mayRun: () => boolean, values?: { after?: string }): AsyncGenerator<Follower, never> {
    timeoutMs = toNumber('timeoutMs', timeoutMs, { least: 0 });
    const end = performance.now() + timeoutMs;
    const follower = new Follower(this.#store, this.reference, this.#unseenForMs, values);
    for (;;) {
      signal?.throwIfAborted();
      const leftMs = Math.max(end - performance.now(), 0);
      if (await bounded({ timeoutMs: leftMs + RESPONSE_MS, signal }, (ended) => follower.next(leftMs, ended, mayRun()))) yield follower;
      signal?.throwIfAborted();
      if (performance.now() >= end && !follower.page?.more) throw new WaitTimeout(`the job has not finished after ${timeoutMs} ms`);
      if (follower.delayMs > 0) await sleep(Math.min(follower.delayMs, end - performance.now()), signal);
    }
  }

  private async call(action: JobAction): Promise<JobStatus<R>> {
    return this.toStatus(await this.#store.call(action, this.reference));
  }

  private toStatus(job: StoredStatus): JobStatus<R> {
    if (job.state !== 'unknown') this.#unseenForMs = 0;
    return statusOf(this.reference, job);
  }
}

/** Returns the output of a job that has ended. */
function outputOf<R>(status: JobStatus<R>): R {
  if (status.state !== 'completed') throw new JobFailed(status);
  if (status.outputError) throw new NoOutput(`the job has completed, but has no output, because its result cannot be stored: ${status.outputError}`);
  return status.output as R;
}

/** Throws if the signal of the handler that waits is aborted. */
function interrupt(signal: AbortSignal | undefined): void {
  if (!signal?.aborted) return;
  observedSignals.add(signal);
  signal.throwIfAborted();
}
