import { setTimeout as delay } from 'node:timers/promises';
import { RegentError } from './errors.js';

/** How long a worker waits for a response, in addition to a pop's wait. */
export const RESPONSE_TIMEOUT_MS = 60_000;

/** Reports whether an error is a connection error, a proxy's report of one, or retryable. */
export function transient(error: unknown): boolean {
  return !(error instanceof RegentError) || error.retryable || [408, 502, 504].includes(error.status);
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
  return delay(Math.min(Math.max(ms, 0), 2 ** 31 - 1), true, { signal }).catch(() => false);
}

/** Aborts target delayMs after source is aborted. Returns a function that undoes the link. */
export function forwardAbort(source: AbortSignal | undefined, target: AbortController, delayMs = 0): () => void {
  let timer: NodeJS.Timeout | undefined;
  const forward = () => {
    if (delayMs <= 0) target.abort();
    else if (delayMs < 2 ** 31) timer = setTimeout(() => target.abort(), delayMs);
  };
  if (source?.aborted) forward();
  else source?.addEventListener('abort', forward);
  return () => {
    clearTimeout(timer);
    source?.removeEventListener('abort', forward);
  };
}

/** Makes a request that is aborted after timeoutMs, or lingerMs after the signal is aborted. */
export async function bounded<R>(
  limits: { timeoutMs: number; signal?: AbortSignal; lingerMs?: number },
  request: (signal: AbortSignal) => Promise<R>,
): Promise<R> {
  const controller = new AbortController();
  const unlink = forwardAbort(limits.signal, controller, limits.lingerMs);
  const timer = setTimeout(() => controller.abort(new Error('the request timed out')), Math.min(limits.timeoutMs, 2 ** 31 - 1));
  try {
    return await request(controller.signal);
  } finally {
    clearTimeout(timer);
    unlink();
  }
}
