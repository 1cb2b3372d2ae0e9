import { HandlerTimeout, RunPostponed } from '../core/outcome.js';
import { after } from '../core/retry.js';

/** A handler that takes longer than this to return its promise has blocked the event loop. */
const BLOCK_MS = 10;

/** The total time of those blocks. It does not count against the timeouts of the other handlers, which could not run. */
let blockedMs = 0;

/** The signals through which a handler may have learned of its timeout, and so have skipped work. */
export const observedSignals = new WeakSet<AbortSignal>();

/**
 * Aborts the controller after limitMs. It still waits for the handler, so that the partition stays in order. A handler that returns
 * late has succeeded unless its signal is among observedSignals.
 */
export async function withTimeout(limitMs: number, controller: AbortController, handle: () => Promise<void> | void): Promise<void> {
  const { signal } = controller;
  if (signal.reason instanceof HandlerTimeout) throw signal.reason; // middleware has repeated or delayed the call
  const timeout = () => new HandlerTimeout(`the handler timed out after ${limitMs} ms`);
  const started = performance.now();
  const call = (async () => handle())();
  const ownMs = performance.now() - started;
  if (ownMs > BLOCK_MS) blockedMs += ownMs;
  const deadline = started + limitMs - blockedMs;
  const leftMs = () => deadline + blockedMs - performance.now();
  const check = () => {
    if (leftMs() > 0) cancel = after(leftMs(), check);
    else controller.abort(timeout());
  };
  let cancel = after(ownMs > BLOCK_MS ? leftMs() : limitMs, check);
  // A handler that blocks the event loop can return before the timer has had its turn.
  const expired = () => signal.reason instanceof HandlerTimeout || leftMs() <= 0;
  try {
    await call;
  } catch (error) {
    throw expired() && !(error instanceof RunPostponed) ? timeout() : error;
  } finally {
    cancel();
  }
  if (expired() && observedSignals.has(signal)) throw timeout();
}
