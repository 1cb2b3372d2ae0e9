import { EventEmitter, once } from 'node:events';
import { after } from '../core/retry.js';
import type { Lease } from './lease.js';

/**
 * Finds the message that crashes a process. A suspect is a message that the server has marked "alone". One suspect at a
 * time has the turn, until its ack is answered. A crash is blamed on it only while nothing else runs.
 *
 * The gate therefore closes when a suspect arrives: no ordinary call starts, and no worker pops. But a handler can run for
 * hours, so all suspects together keep it closed for only one lease time, and wait for the running calls for only the first
 * half. The time is granted again when the process has had no suspect for as long.
 *
 * A suspect that runs alone holds the gate, which then stays closed until the server knows that it must not blame the suspect.
 * If a crash interrupts such a shared run, the server makes the next one exclusive: the suspect holds the gate from before the
 * running calls have ended until its own end.
 */
class Gate {
  /** The first has the turn, and the others wait for it. */
  private readonly suspects: Lease[] = [];
  private holder?: Lease;
  /** The leases that are in a call, unless it is abandoned. */
  private readonly running = new Set<Lease>();
  /** Moved forward by the intervals without a suspect. */
  private closedAt = 0;
  /** How long it stays closed from then. */
  private limitMs = 0;
  /** When a suspect last left. */
  private leftAt = -Infinity;
  private readonly changes = new EventEmitter().setMaxListeners(0);

  /** Whether ordinary calls must wait. */
  get blocks(): boolean {
    return this.suspects.length > 0 && (this.holder !== undefined || !this.isTimeUp);
  }

  get isTimeUp(): boolean {
    return performance.now() >= this.closedAt + this.limitMs;
  }

  /** Reports whether a call may start. If so, call leave afterward. */
  enter(lease: Lease): boolean {
    if (this.blocks && !lease.hasTurn) return false;
    this.running.add(lease);
    return true;
  }

  /** Records that a call has ended or has been abandoned. It can be repeated. */
  leave(lease: Lease): void {
    this.running.delete(lease);
    if (this.suspects.length > 0) this.changes.emit('change');
  }

  /** Waits until the gate is open, and reports whether the signal is still active. */
  async awaitOpen(signal: AbortSignal): Promise<boolean> {
    while (this.blocks && !signal.aborted) {
      await this.until(() => !this.blocks, this.limitMs, signal);
      await this.until(() => this.holder === undefined, Infinity, signal);
    }
    return !signal.aborted;
  }

  /** Waits until a suspect may start, and sets hasTurn unless another one outlasts the closed gate. Then call endTurn afterward. */
  async takeTurn(lease: Lease, signal: AbortSignal, leaseMs: number): Promise<void> {
    if (this.suspects.length === 0) {
      const usedMs = performance.now() - this.leftAt < leaseMs ? this.leftAt - this.closedAt : 0;
      [this.closedAt, this.limitMs] = [performance.now() - usedMs, leaseMs];
    }
    this.suspects.push(lease);
    await this.until(() => this.suspects[0] === lease, this.limitMs, signal);
    await this.until(() => this.running.size === 0, this.limitMs / 2, signal);
    lease.hasTurn = this.suspects[0] === lease && !signal.aborted;
    if (!lease.hasTurn) this.endTurn(lease);
  }

  /**
   * Keeps the gate closed for the suspect that has the turn, and reports whether no call is running. It waits for that if the run is
   * exclusive, and otherwise declines if one is or the time is up.
   */
  async hold(lease: Lease, signal: AbortSignal): Promise<boolean> {
    if (lease.hasTurn) this.holder = lease;
    if (lease.exclusive) await this.until(() => this.running.size === 0 || !lease.hasTurn, Infinity, signal);
    if (this.running.size > 0 || (this.isTimeUp && !lease.exclusive)) this.share(lease);
    return this.holder === lease;
  }

  /** Ends a hold. */
  share(lease: Lease): void {
    lease.mayShare = false;
    if (this.holder === lease) this.holder = undefined;
    this.changes.emit('change');
  }

  endTurn(lease: Lease): void {
    lease.hasTurn = false;
    this.suspects.splice(this.suspects.indexOf(lease), 1);
    this.leftAt = performance.now();
    this.share(lease);
  }

  /** Waits until a condition holds or the gate has been closed for the given time, and reports whether the signal is still active. */
  private async until(holds: () => boolean, closedMs: number, signal: AbortSignal): Promise<boolean> {
    while (!signal.aborted && !holds() && performance.now() < this.closedAt + closedMs) {
      const cancel = after(this.closedAt + closedMs - performance.now(), () => this.changes.emit('change'));
      await once(this.changes, 'change', { signal }).then(cancel, cancel);
    }
    return !signal.aborted;
  }
}

/** Shared by all workers, because a crash ends them all. */
export const gate = new Gate();
