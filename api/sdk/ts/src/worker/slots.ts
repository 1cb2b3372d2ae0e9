import { AsyncLocalStorage } from 'node:async_hooks';

/**
 * How long a task waits for a slot before it comes ahead of higher priorities. If no slot is free for as long, the worker
 * logs a warning.
 */
export const stall = { afterMs: 60_000 };
/** How long lower priorities wait at most for the first pop of a task. */
const UNREAD_MS = 5000;
/** For ms, lower priorities leave the last slots free, after no slot has moved for quietMs. */
export const headStart = { ms: 100, slots: 10, quietMs: 500 };
/** Orders the priorities. Any other value is normal. */
const RANKS = new Map<string | undefined, number>([['high', 1], ['low', -1]]);

/** Has the loan of the current call, if its worker has maxRunning. */
export const currentLoan = new AsyncLocalStorage<Loan>();

/**
 * Limits the jobs that all tasks of a worker run at once. The Go and Python clients have the same rules.
 *
 * Each task's loop has a Share. It says how many slots it could use, and starts only as many leases as it holds slots. A
 * slot that becomes free goes to the share whose next job has the highest priority. Among equals it goes to the one that
 * holds the fewest, and then to the one that has waited longest, so slow jobs cannot crowd out quick ones.
 *
 * A share that has waited for stall.afterMs is overdue, and comes first. With many busy tasks some are always overdue, so
 * they pass a higher priority for only every second slot.
 *
 * At the start, a task whose own priority is above another's is unread. Its first pop does not wait, and lower
 * priorities get no slot until that has returned. This ends after a few seconds, in case that pop keeps failing.
 *
 * Jobs that are enqueued together reach an idle worker in any order. When a share asks for slots after a quiet period,
 * the highest priority among the tasks therefore gets a head start, during which the others leave it the last few slots.
 *
 * A pop that waits for long must hold no slot, or idle tasks would hold them all. A loop therefore asks for slots only
 * while its pops come back full, and then waits only briefly. Otherwise it pops without a slot, for very few leases, and
 * releases those that get no slot within HOLD_MS. A share for which lower priorities wait asks for slots after any job
 * instead, and its pops then do not wait at all.
 */
export class Slots {
  /** Negative while a canceled handler goes on without a slot. */
  free: number;
  readonly shares: Share[] = [];
  /** The ranks of the unread tasks. */
  readonly unread = new Map<string, number>();
  readonly returning = new Set<Loan>();
  /** The shares that hold fewer slots than they want, and since when, longest wait first. */
  readonly wanting = new Map<Share, number>();
  /** When a slot last changed hands, or its handler was abandoned. */
  moved = performance.now();
  /** Whether the latest slot went to an overdue share. */
  private servedOverdue = false;
  /** The highest among the tasks, if they differ. */
  private topRank = -Infinity;
  private headStartTimer?: NodeJS.Timeout;
  /** Called whenever slots have been handed out and isContested is true. */
  onContest?: () => void;

  constructor(private readonly limit: number) {
    this.free = limit;
  }

  /** Why no slot is free, in the words of a report. */
  get waitsFor(): string | undefined {
    if (this.free > 0) return undefined;
    return this.hung > 0 ? 'abandoned' : 'maxRunning';
  }

  /** Whether several shares may want the next free slot. One that holds a slot can want it back when it releases it. */
  get isContested(): boolean {
    if (this.wanting.size !== 1) return this.wanting.size > 1;
    const [share] = this.wanting.keys();
    return this.free <= 0 && share.used < this.limit - this.free;
  }

  private get hung(): number {
    return this.shares.reduce((sum, share) => sum + share.hung, 0);
  }

  /**
   * Warns whenever no slot has been free for long, until the returned function is called. It stops the worker if jobs wait
   * and abandoned handlers hold all slots, because only the end of the process can free those.
   */
  watch(warn: (text: string) => void, stop: () => void): () => void {
    let warned: number | undefined;
    const timer = setInterval(() => {
      if (this.free > 0 || performance.now() - this.moved < stall.afterMs) return;
      if (this.hung >= this.limit && this.wanting.size + this.returning.size > 0) stop();
      if (warned === this.moved) return;
      warned = this.moved;
      const holders = this.shares.filter(({ used }) => used > 0).map(({ task, used }) => `${JSON.stringify(task)} (${used})`);
      warn(`all ${this.limit} slots of maxRunning have been held for ${stall.afterMs / 1000} s by ${holders.join(', ')}; no other job can start`);
    }, stall.afterMs / 20);
    return () => clearInterval(timer);
  }

  /** Gives away the free slots, and wakes their receivers except the caller. */
  handOut(caller?: Share): void {
    while (this.free > 0 && (this.returning.size > 0 || this.mayGrant())) {
      this.moved = performance.now();
      const [loan] = this.returning;
      if (loan) loan.repay();
      else this.grant(this.next(), caller);
    }
    if (this.isContested) this.onContest?.();
  }

  /** Takes the priorities of all tasks, before any has started. */
  expect(tasks: { queue: string; priority?: string | null }[]): void {
    const ranks = tasks.map(({ priority }) => RANKS.get(priority ?? undefined) ?? 0);
    const lowest = Math.min(...ranks);
    for (const [i, { queue }] of tasks.entries()) {
      if (ranks[i] === lowest) continue;
      this.unread.set(queue, ranks[i]);
      this.topRank = Math.max(this.topRank, ranks[i]);
      setTimeout(() => this.markRead(queue), UNREAD_MS).unref();
    }
  }

  markRead(task: string): void {
    if (this.unread.delete(task)) this.handOut();
  }

  /** Reports whether a share wants a slot and need not wait for a higher rank. */
  private mayGrant(): boolean {
    const least = this.headStartTimer && this.free <= headStart.slots ? this.topRank : Math.max(...this.unread.values());
    return [...this.wanting.keys()].some(({ rank }) => rank >= least);
  }

  takeBack(count: number): void {
    this.free += count;
    this.moved = performance.now();
  }

  noteWant(share: Share): void {
    if (share.held >= share.wanted) this.wanting.delete(share);
    else if (!this.wanting.has(share)) {
      if (this.wanting.size === 0 && this.topRank > -Infinity && performance.now() - this.moved >= headStart.quietMs) this.beginHeadStart();
      this.wanting.set(share, performance.now());
    }
  }

  private beginHeadStart(): void {
    this.headStartTimer ??= setTimeout(() => {
      this.headStartTimer = undefined;
      this.handOut();
    }, headStart.ms).unref();
  }

  /** Chooses the share that gets a slot. */
  private next(): Share {
    const [[oldest, since]] = this.wanting;
    const best = [...this.wanting.keys()].reduce((a, b) => ((b.rank - a.rank || a.used - b.used) > 0 ? b : a));
    this.servedOverdue = performance.now() - since >= stall.afterMs && (!this.servedOverdue || oldest.rank === best.rank);
    return this.servedOverdue ? oldest : best;
  }

  private grant(share: Share, caller?: Share): void {
    this.free--;
    share.held++;
    this.wanting.delete(share);
    this.noteWant(share);
    if (share !== caller) queueMicrotask(share.wake);
  }
}

/** The slots of one task. */
export class Share {
  held = 0;
  wanted = 0;
  /** Of the slots that it holds, those of handlers that wait for another job. */
  lent = 0;
  /** Further slots, which abandoned handlers keep. */
  hung = 0;
  /** That of its next job, as far as it is known. */
  rank = 0;
  /** The number of leases that the next pop should be able to start. */
  expected = 0;
  /** A pop without a slot is in flight, and the next must wait for it. */
  polling = false;

  constructor(
    readonly slots: Slots,
    readonly task: string,
    /** Makes the loop use a new slot. */
    readonly wake: () => void,
    /** The priority of a task with a key, whose jobs have none. */
    readonly keyed?: string | null,
    readonly group?: string,
  ) {
    slots.shares.push(this);
  }

  /** The number of slots that other tasks cannot have. */
  get used(): number {
    return this.held + this.hung - this.lent;
  }

  get isUnread(): boolean {
    return this.slots.unread.has(this.task);
  }

  /** Whether a task of a lower priority waits for a slot, or for this one's first pop. */
  get isUrgent(): boolean {
    return this.isUnread || [...this.slots.wanting.keys()].some((other) => other.rank < this.rank);
  }

  /** Takes the task's rank from the most urgent of some jobs, and reports whether the rank has fallen. */
  notePopped(...priorities: (string | undefined)[]): boolean {
    const before = this.rank;
    this.rank = Math.max(...priorities.map((priority) => RANKS.get(this.keyed ?? priority) ?? 0));
    return this.rank < before;
  }

  /** Raises the rank to that of a job which the server has ready. */
  noteReady(priority: string): void {
    this.rank = Math.max(this.rank, RANKS.get(priority) ?? 0);
  }

  /** Leaves a slot to a handler that is abandoned but still running. */
  abandon(): void {
    this.held--;
    this.hung++;
    this.slots.moved = performance.now();
  }

  /** Gives back such a slot. */
  reclaim(): void {
    this.hung--;
    this.slots.takeBack(1);
    this.slots.handOut(this);
  }

  /** Sets the number of slots that the task could use, including those of its running leases. */
  want(count: number): void {
    this.wanted = count;
    this.giveBack(Math.max(this.held - count, 0));
  }

  /** Gives back slots, such as that of a lease that has run. The task then competes for them with the others. */
  giveBack(count: number): void {
    this.held -= count;
    if (count > 0) this.slots.takeBack(count);
    this.slots.noteWant(this);
    this.slots.handOut(this);
  }

  /** Makes a call with a loan. canceled tells whether the call has been canceled. */
  async lending<R>(call: () => R, canceled: () => AbortSignal | undefined): Promise<Awaited<R>> {
    const loan = new Loan(this, canceled);
    try {
      return await currentLoan.run(loan, call);
    } finally {
      loan.close();
    }
  }
}

/** Lets other jobs use the slot of a call while it waits for a job. It may wait for several at once. */
export class Loan {
  private lent = false;
  private waits = 0;
  /** The call has ended, but a promise that it has left behind may still wait. */
  private closed = false;
  private readonly resumers: (() => void)[] = [];

  constructor(
    readonly share: Share,
    private readonly canceled: () => AbortSignal | undefined,
  ) {}

  beginWait(): void {
    const { share } = this;
    this.waits++;
    share.slots.returning.delete(this);
    if (this.lent || this.closed) return;
    this.lent = true;
    share.lent++;
    share.slots.takeBack(1);
    share.slots.handOut();
  }

  /** Waits for a slot, before all jobs that have not started. A call that is canceled goes on without one. */
  async endWait(): Promise<void> {
    if (--this.waits > 0 || !this.lent) return;
    const signal = this.canceled();
    const repay = () => this.repay();
    if (signal?.aborted) return repay();
    signal?.addEventListener('abort', repay);
    await new Promise<void>((resolve) => {
      this.resumers.push(resolve);
      this.share.slots.returning.add(this);
      this.share.slots.handOut();
    });
    signal?.removeEventListener('abort', repay);
  }

  /** Takes a slot again, even if none is free. */
  repay(): void {
    if (!this.lent) return;
    this.lent = false;
    this.share.lent--;
    this.share.slots.free--;
    this.share.slots.returning.delete(this);
    for (const resume of this.resumers.splice(0)) resume();
  }

  /** Records that the call has ended. Its lease then gives back the slot. */
  close(): void {
    this.closed = true;
    this.repay();
  }
}
