// Tells a proxy's outage from its refusal of one route. The Go client's worker_proxy.go has the rules.
import { asRetryable, check, isProxyRefusal } from '../core/errors.js';
import { hasStatus, rejected } from '../core/retry.js';
import type { Client } from '../gen/client/index.js';
import { ackBatch } from '../gen/sdk.gen.js';

/** Limits the retries, so that a lasting refusal still ends the worker with its error. */
const PATIENCE_MS = 300_000;
/** Replaces it for status 401, because an application may renew its token when consume has failed. */
const CREDENTIALS_PATIENCE_MS = 10_000;

/** Measures for how long a proxy has refused every attempt at one request. */
export class ProxyOutage {
  private since?: number;

  /** Takes the result of each attempt, and reports whether it is a refusal that is still worth retrying. */
  mayPass(error: unknown): boolean {
    this.since = isProxyRefusal(error) ? (this.since ?? performance.now()) : undefined;
    return this.since !== undefined && performance.now() - this.since < (hasStatus(error, 401) ? CREDENTIALS_PATIENCE_MS : PATIENCE_MS);
  }

  /** Takes the error of each attempt, and reports whether another is pointless. */
  isFinal(error: unknown, attempt: number, hasReachedServer: boolean): boolean {
    const mayPass = this.mayPass(error);
    return isProxyRefusal(error) ? !mayPass || (attempt === 1 && !hasReachedServer) : rejected(error);
  }
}

/** Makes one attempt at a request that has a fallback. A proxy's refusal is retryable if the server cannot be reached. */
export async function sendOptional<R>(client: Client, signal: AbortSignal, send: () => Promise<R>): Promise<R> {
  try {
    return await send();
  } catch (error) {
    if (!isProxyRefusal(error)) throw error;
  }
  try {
    check(await ackBatch({ client, body: { acknowledgments: [] }, signal }));
  } catch (error) {
    if (isProxyRefusal(error)) throw asRetryable(error);
    if (!rejected(error)) throw error;
  }
  return send(); // the outage may just have ended
}
