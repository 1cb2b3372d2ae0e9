import { setImmediate as nextTurn } from 'node:timers/promises';
import { after } from './retry.js';

/** How long handlers may run before timers, signals and responses get their turn. */
const TIME_SLICE_MS = 2;

/** Wakes a loop. Signals that the loop has not yet received are merged. */
export class Signal {
  private sent = false;
  private wake?: () => void;

  send(): void {
    this.sent = true;
    this.wake?.();
    this.wake = undefined;
  }

  /** Resolves after a signal, once the handlers that are ready have run, so that one request can cover them all. */
  async wait(): Promise<void> {
    if (!this.sent) await new Promise<void>((resolve) => (this.wake = resolve));
    await nextTurn();
    this.sent = false;
  }
}

/** Keeps handlers that never wait for I/O from blocking the event loop, without a turn of it for each message. */
export class TimeSlice {
  private end = 0;
  private turn?: Promise<void>;

  get over(): boolean {
    return performance.now() >= this.end;
  }

  /** Resolves when the event loop has had its turn and a new slice has begun. */
  next(): Promise<void> {
    return (this.turn ??= nextTurn().then(() => {
      this.turn = undefined;
      this.end = performance.now() + TIME_SLICE_MS;
    }));
  }
}

/** Waits for work to succeed or fail, but for at most ms, and reports whether it has. */
export function settlesWithin(work: Promise<unknown>, ms: number): Promise<boolean> {
  return new Promise((resolve) => {
    const cancel = after(ms, () => resolve(false));
    const settle = () => {
      cancel();
      resolve(true);
    };
    work.then(settle, settle);
  });
}
