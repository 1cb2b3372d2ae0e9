import { EventEmitter, once } from 'node:events';
import { bounded } from '../core/retry.js';
import type { Lease } from './lease.js';

/**
 * Lets a message that may have crashed a consumer run while no other handler does, so that another crash can be blamed
 * on it. It is closed from the moment that such a message arrives until its ack is answered. No other call starts in
 * that time, and no worker pops.
 */
class Gate {
  /** The leases of those messages. The first waits for the running calls to end, or runs alone. */
  private readonly suspects: Lease[] = [];
  /** The leases that are in a call, unless it is abandoned. */
  private readonly running = new Set<Lease>();
  /**
   * A handler can run for hours, or wait for another one, so the wait for the running calls has a limit. No further
   * wait begins until these calls, which outlasted it, have ended, and the next is twice as long.
   */
  private outlasting = new Set<Lease>();
  private limitFactor = 1;
  private readonly changes = new EventEmitter().setMaxListeners(0);

  /** Reports whether a call may start. If so, call leave afterward. */
  enter(lease: Lease): boolean {
    if (this.suspects.length > 0 && !lease.hasTurn) return false;
    this.running.add(lease);
    return true;
  }

  /** Records that a call has ended or has been abandoned. It can be repeated. */
  leave(lease: Lease): void {
    this.running.delete(lease);
    this.outlasting.delete(lease);
    if (this.suspects.length > 0) this.changes.emit('change');
  }

  /** Waits until the gate is open, and reports whether the signal is still active. */
  awaitOpen(signal: AbortSignal): Promise<boolean> {
    return this.until(() => this.suspects.length === 0, signal);
  }

  /** Closes the gate and waits until no call is running. If that succeeds, it sets hasTurn; call endTurn afterward. */
  async takeTurn(lease: Lease, signal: AbortSignal, limitMs: number): Promise<void> {
    this.suspects.push(lease);
    if ((await this.until(() => this.suspects[0] === lease, signal)) && this.outlasting.size === 0) {
      const limits = { timeoutMs: limitMs * this.limitFactor, signal };
      lease.hasTurn = await bounded(limits, (limited) => this.until(() => this.running.size === 0, limited));
      if (lease.hasTurn) this.limitFactor = 1;
      else if (!signal.aborted) [this.outlasting, this.limitFactor] = [new Set(this.running), 2 * this.limitFactor];
    }
    if (!lease.hasTurn) this.endTurn(lease);
  }

  endTurn(lease: Lease): void {
    lease.hasTurn = false;
    this.suspects.splice(this.suspects.indexOf(lease), 1);
    this.changes.emit('change');
  }

  /** Waits for a condition, and reports whether the signal is still active. */
  private async until(holds: () => boolean, signal: AbortSignal): Promise<boolean> {
    while (!signal.aborted && !holds()) await once(this.changes, 'change', { signal }).catch(() => {});
    return !signal.aborted;
  }
}

/** Shared by all workers, because a crash ends them all. */
export const gate = new Gate();
