import { JobCanceled } from '../core/outcome.js';
import type { Job } from '../gen/types.gen.js';

/** What a cancellation needs of a captured job. */
export interface Cancelable<J extends Cancelable<J>> {
  readonly status: Partial<Job>;
  /** It is set while the handler runs. */
  readonly controller?: AbortController;
  readonly journal: { awaiting?: unknown };
  readonly cancellation: MemoryCancellation<J>;
  readonly parent?: J;
  /** The job whose hook it runs. */
  readonly canceledJob?: J;
  readonly dependents: J[];
  readonly hasStarted: boolean;
  readonly hasEnded: boolean;
  readonly hasCancelHook: boolean;
  cancelChildren(force?: boolean): void;
  addCancelHook(): J | undefined;
  /** Gives a dead letter its keys again. */
  reinstate(): void;
  end(status: Pick<Job, 'state'>): void;
}

/** Cancels one captured job, by the rules of the stored functions. */
export class MemoryCancellation<J extends Cancelable<J>> {
  /** What a deferred cancellation has reached. Any other has no stage, and waits only for the handler. */
  private stage?: 'handler' | 'cancelingChildren' | 'children' | 'hook';
  private hook?: J;

  constructor(private readonly job: J) {}

  /** The jobs for which the cancellation waits. */
  get awaited(): J[] {
    if (this.job.status.state !== 'canceling') return [];
    return this.stage === 'children' ? unfinishedAmong(this.job.dependents) : this.hook ? [this.hook] : [];
  }

  /** Reports whether the job could be canceled. The children of a dead letter that stays one are canceled all the same. */
  request(force = false): boolean {
    const { job } = this;
    const applies = !job.hasEnded || (job.status.state === 'dead_letter' && endsDeadLetter(job));
    if (job.status.state === 'completed') return false;
    if (applies && job.hasEnded) job.reinstate();
    if (applies && !force && job.hasStarted && hasHookAbove(job)) {
      if (job.status.state !== 'canceling') this.stage = 'handler';
      this.begin();
      return true;
    }
    this.stage = undefined;
    job.cancelChildren(force);
    this.hook?.cancellation.request(force);
    if (!applies || job.status.state === 'canceled') return applies;
    if (job.controller) this.begin();
    else job.end({ state: 'canceled' });
    job.controller?.abort(new JobCanceled());
    return true;
  }

  /** Goes on as far as possible. It must follow the end of the handler, of each descendant and of the hook. */
  advance(): void {
    const { job } = this;
    if (job.status.state !== 'canceling' || job.controller || this.stage === 'cancelingChildren') return;
    if (this.stage === 'handler') {
      this.stage = 'cancelingChildren';
      job.cancelChildren();
      this.stage = 'children';
    }
    if (this.stage === 'children') {
      if (unfinishedAmong(job.dependents).length > 0) return;
      [this.stage, this.hook] = ['hook', job.addCancelHook()];
    }
    if (this.stage === 'hook' && this.hook && this.hook.status.state !== 'completed' && this.hook.status.state !== 'canceled') return;
    job.end({ state: 'canceled' });
  }

  /** Follows a redrive. */
  reset(): void {
    this.stage = this.hook = undefined;
  }

  private begin(): void {
    const { status, journal } = this.job;
    [status.state, status.finishedAt, journal.awaiting] = ['canceling', undefined, undefined];
    this.advance();
  }
}

/** Returns those of some canceled jobs that have not ended, or else their descendants. The children of a completed job continue. */
export function unfinishedAmong<J extends Cancelable<J>>(jobs: J[]): J[] {
  return jobs.flatMap((job) => (!job.hasEnded ? [job] : job.status.state === 'completed' ? [] : unfinishedAmong(job.dependents)));
}

/** Reports whether a cancellation applies to a dead letter. */
export function endsDeadLetter<J extends Cancelable<J>>(job: J): boolean {
  return job.hasCancelHook || job.canceledJob !== undefined || (job.dependents.length > 0 && hasHookAbove(job));
}

function hasHookAbove<J extends Cancelable<J>>(job: J | undefined): boolean {
  return job !== undefined && (job.hasCancelHook || hasHookAbove(job.parent));
}
