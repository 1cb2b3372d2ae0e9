import { setTimeout as delay } from 'node:timers/promises';
import { RegentError, UNSUPPORTED } from './errors.js';

/** How long a worker waits for a response, in addition to a pop's wait. */
export const RESPONSE_TIMEOUT_MS = 60_000;

/** How long a stopping worker waits for each of its last responses: to its pop, its report and its notices. */
export const STOP_MS = 1000;

/** Node runs a timer with a longer delay at once. */
const MAX_TIMER_MS = 2 ** 31 - 1;

/** A timer that is later than this shows that the event loop was blocked. */
const TICK_MS = 25;
// If it stays blocked, a request lingers for this much longer, but gets at least this many turns.
const MOST_BLOCKED_MS = 5000;
const LEAST_TICKS = 10;

/** Reports whether an error is a connection error, a proxy's report of one, or retryable. */
export function transient(error: unknown): boolean {
  return !(error instanceof RegentError) || error.retryable || [408, 502, 504].includes(error.status);
}

/** Reports whether the request itself is wrong or the server is too old, so that waiting cannot help. */
export function rejected(error: unknown): boolean {
  return error instanceof RegentError && !transient(error) && (error.status < 500 || error.code === UNSUPPORTED);
}

/** Reports whether an error is a response with one of the statuses. */
export function hasStatus(error: unknown, ...statuses: number[]): boolean {
  return error instanceof RegentError && statuses.includes(error.status);
}

/** Returns a delay that doubles from 100 ms to 10 s, with jitter, and honors Retry-After. */
export function retryDelayMs(attempt: number, error: unknown): number {
  const limit = Math.min(100 * 2 ** (attempt - 1), 10_000);
  return Math.max((limit * (1 + Math.random())) / 2, error instanceof RegentError ? error.afterMs : 0);
}

/** Resolves to true after ms, or to false as soon as the signal is aborted. */
export function sleep(ms: number, signal?: AbortSignal): Promise<boolean> {
  return delay(Math.min(Math.max(ms, 0), MAX_TIMER_MS), true, { signal }).catch(() => false);
}

/** Calls action after any time, even Infinity, without keeping the process alive. Returns a function that cancels this. */
export function after(ms: number, action: () => void): () => void {
  let timer: NodeJS.Timeout;
  const wait = (leftMs: number) => {
    timer = leftMs > MAX_TIMER_MS ? setTimeout(wait, MAX_TIMER_MS, leftMs - MAX_TIMER_MS) : setTimeout(action, Math.max(leftMs, 0));
    timer.unref();
  };
  wait(ms);
  return () => clearTimeout(timer);
}

/**
 * Is after, but lets the event loop read the responses that have arrived while it was blocked. Node runs the timers that
 * have become due meanwhile first.
 */
function afterReading(ms: number, action: () => void): () => void {
  const end = performance.now() + ms;
  let cancel: () => void;
  const wait = (punctual: number, ticks: number) => {
    const due = performance.now() + TICK_MS;
    cancel = after(TICK_MS, () => {
      const now = performance.now();
      punctual = now - due < TICK_MS ? punctual + 1 : 0;
      if ((now >= end && punctual >= 2) || (now >= end + MOST_BLOCKED_MS && ticks >= LEAST_TICKS)) action();
      else wait(punctual, ticks + 1);
    });
  };
  wait(0, 0);
  return () => cancel();
}

/** Aborts target delayMs after source is aborted. Returns a function that undoes the link. */
export function forwardAbort(source: AbortSignal | undefined, target: AbortController, delayMs = 0, schedule = after): () => void {
  let cancel: (() => void) | undefined;
  const forward = () => {
    if (delayMs <= 0) target.abort();
    else cancel = schedule(delayMs, () => target.abort());
  };
  if (source?.aborted) forward();
  else source?.addEventListener('abort', forward);
  return () => {
    cancel?.();
    source?.removeEventListener('abort', forward);
  };
}

/** Makes a request that is aborted after timeoutMs, or lingerMs after the signal is aborted. */
export async function bounded<R>(
  limits: { timeoutMs: number; signal?: AbortSignal; lingerMs?: number },
  request: (signal: AbortSignal) => Promise<R>,
): Promise<R> {
  const controller = new AbortController();
  const unlink = forwardAbort(limits.signal, controller, limits.lingerMs, afterReading);
  const timer = setTimeout(() => controller.abort(new Error('the request timed out')), Math.min(limits.timeoutMs, MAX_TIMER_MS));
  try {
    return await request(controller.signal);
  } finally {
    clearTimeout(timer);
    unlink();
  }
}
