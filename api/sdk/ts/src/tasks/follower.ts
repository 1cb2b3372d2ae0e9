import { errorText } from '../core/errors.js';
import { transient } from '../core/retry.js';
import type { EmittedPage } from '../gen/types.gen.js';
import type { JobStore, StoredStatus } from './job-store.js';
import { isUndecryptable } from './journal.js';

/** Limits the wait of one request, so that no proxy ends it. */
const LONGEST_WAIT_MS = 20_000;
const [FIRST_PAUSE_MS, MAX_PAUSE_MS] = [20, 1000];

/** Makes the requests of one call of wait, watch or emitted, which wait in the server for news of a job. */
export class Follower {
  /** The latest status. */
  job?: StoredStatus;
  /** From the latest response. */
  page?: EmittedPage;
  private version?: string;
  /** The error of the latest request. */
  private outage?: { error: unknown };
  private unseenUntil: number;
  private pauseMs = 0;
  private askedAt = 0;

  /** unseenForMs is how long the state unknown means that the job is not visible yet. */
  constructor(private readonly store: JobStore, private readonly reference: string, unseenForMs: number, private readonly values?: { after?: string }) {
    this.unseenUntil = performance.now() + unseenForMs;
  }

  /** The time until the next request. It separates those that bring nothing new and do not wait, such as those to a server that is stopping. */
  get delayMs(): number {
    return Math.max(this.askedAt + this.pauseMs - performance.now(), 0);
  }

  /** The job is unknown, but may yet become visible. */
  get isUnseen(): boolean {
    return this.job?.state === 'unknown' && performance.now() < this.unseenUntil;
  }

  /** The latest status is final. A job is not over until its result is stored. */
  get hasEnded(): boolean {
    const { job } = this;
    return job !== undefined && ['completed', 'dead_letter', 'canceled', 'unknown'].includes(job.state) && !job.outputPending && !this.isUnseen;
  }

  /** What is known of a job that has not ended. */
  get description(): string {
    const { job, outage } = this;
    if (outage) return `its status cannot be read: ${errorText(outage.error)}`;
    if (!job) return 'its status has not been read';
    return `its state is ${job.postponed ? 'postponed' : job.state}${job.outputPending ? ', but its handler has not returned' : ''}`;
  }

  /** Makes one request, and reports whether it has succeeded. It throws no error that may pass. mayRun lets a capture run the job. */
  async next(longestMs: number, signal: AbortSignal, mayRun = true): Promise<boolean> {
    const { version, values } = this;
    this.askedAt = performance.now();
    const unseenMs = this.job?.state === 'unknown' ? this.unseenUntil - this.askedAt : Infinity;
    const waitMs = this.page?.more ? 0 : Math.ceil(Math.max(Math.min(longestMs, LONGEST_WAIT_MS, unseenMs), 0));
    this.page = undefined;
    this.pauseMs = Math.min(Math.max(1.5 * this.pauseMs, FIRST_PAUSE_MS), MAX_PAUSE_MS);
    try {
      const update = await this.store.update(this.reference, { version, waitMs, ...(values && { emitted: true, after: values.after }) }, signal, mayRun);
      [this.version, this.job, this.page, this.outage] = [update.version, update.job ?? this.job, update.emitted, undefined];
    } catch (error) {
      if (!transient(error) || isUndecryptable(error)) throw error;
      // Without a version, the next request returns at once, even if a proxy ends every wait.
      if (!signal.aborted) [this.outage, this.version] = [{ error }, undefined];
      return false;
    }
    if (values) values.after = this.page?.cursor;
    if (this.version !== version || this.page?.items.length || this.page?.more) this.pauseMs = 0;
    if (this.job?.state !== 'unknown') this.unseenUntil = 0;
    return true;
  }
}
