import { AsyncLocalStorage } from 'node:async_hooks';

/**
 * How long all slots must be held before the reserve is used. Their handlers may be waiting for jobs of the same worker
 * in a way that it cannot see, such as by polling a table.
 */
export const stall = { afterMs: 60_000 };
const RESERVE = 3;

/** Has the loan of the current call, if its worker has maxRunning. */
export const currentLoan = new AsyncLocalStorage<Loan>();

/**
 * Limits the jobs that all tasks of a worker run at once. The Go and Python clients have the same rules.
 *
 * Each task's loop has a Share. It says how many slots it could use, and starts only as many leases as it holds slots. A
 * slot that becomes free goes to the share that holds the fewest, and among equals to the one that has waited longest,
 * so slow jobs cannot crowd out quick ones.
 *
 * A pop that waits for long must hold no slot, or idle tasks would hold them all. A loop therefore asks for slots only
 * while its pops come back full, and then waits only briefly. Otherwise it pops without a slot, for very few leases, and
 * releases those that get no slot within HOLD_MS.
 */
export class Slots {
  /** Negative while the reserve is in use, or a handler has had to go on without a slot. */
  free: number;
  readonly shares: Share[] = [];
  readonly returning = new Set<Loan>();
  /** The shares that hold fewer slots than they want, longest wait first. */
  private readonly wanting = new Set<Share>();
  /** When a slot that is not of the reserve last changed hands. */
  private moved = performance.now();
  private stalled = false;

  constructor(private readonly limit: number) {
    this.free = limit;
  }

  /** Opens the reserve whenever no slot has been free for long, until the returned function is called. */
  watch(warn: (text: string) => void): () => void {
    const timer = setInterval(() => {
      if (this.stalled || this.free > 0 || performance.now() - this.moved < stall.afterMs) return;
      const holders = this.shares.filter(({ used }) => used > 0).map(({ task, used }) => `${JSON.stringify(task)} (${used})`);
      warn(`all ${this.limit} slots of maxRunning have been held for ${stall.afterMs / 1000} s by ${holders.join(', ')}; the other tasks share ${RESERVE} more`);
      this.stalled = true;
      this.handOut();
    }, stall.afterMs / 20);
    return () => clearInterval(timer);
  }

  /** Gives away the free slots, and wakes their receivers except the caller. */
  handOut(caller?: Share): void {
    while (this.free > 0 && this.returning.size + this.wanting.size > 0) {
      this.moved = performance.now();
      const [loan] = this.returning;
      if (loan) loan.repay();
      else this.grant([...this.wanting].reduce((least, share) => (share.used < least.used ? share : least)), caller);
    }
    if (!this.stalled) return;
    for (const loan of [...this.returning]) if (this.takeReserve(loan.share)) loan.repay();
    for (const share of [...this.wanting]) if (share.used <= 0 && this.takeReserve(share)) this.grant(share, caller);
  }

  takeBack(share: Share, count: number): void {
    this.free += count;
    if (count > 1 || !share.hasReserve || this.free > 0) {
      this.moved = performance.now();
      this.stalled = false;
    }
    share.hasReserve = false;
  }

  noteWant(share: Share): void {
    if (share.held < share.wanted) this.wanting.add(share);
    else this.wanting.delete(share);
  }

  private takeReserve(share: Share): boolean {
    if (share.hasReserve || this.free <= -RESERVE) return false;
    share.hasReserve = true;
    return true;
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
  hasReserve = false;
  /** The number of leases that the next pop should be able to start. */
  expected = 0;
  /** A pop without a slot is in flight, and the next must wait for it. */
  polling = false;

  constructor(
    readonly slots: Slots,
    readonly task: string,
    /** Makes the loop use a new slot. */
    readonly wake: () => void,
  ) {
    slots.shares.push(this);
  }

  /** The number of slots that other tasks cannot have. */
  get used(): number {
    return this.held - this.lent;
  }

  /** Sets the number of slots that the task could use, including those of its running leases. */
  want(count: number): void {
    this.wanted = count;
    this.giveBack(Math.max(this.held - count, 0));
  }

  /** Gives back slots, such as that of a lease that has run. The task then competes for them with the others. */
  giveBack(count: number): void {
    this.held -= count;
    if (count > 0) this.slots.takeBack(this, count);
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
    share.slots.takeBack(share, 1);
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
