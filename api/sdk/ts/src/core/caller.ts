import type { Client } from '../gen/client/index.js';
// eslint-disable-next-line no-restricted-imports -- the caller only holds this for tasks, and never calls it
import type { JobStore } from '../tasks/job-store.js';
import { check, RegentError } from './errors.js';
import type { MiddlewareOptions } from './middleware.js';
import { ReleaseCheck } from './release.js';
import { bounded, retryDelayMs, sleep, transient } from './retry.js';
import { dependsOnSlashes, rejectDecodingProxy } from './slashes.js';
import type { Duration } from './time.js';
import { dispatching } from './transport.js';

export interface RegentOptions extends MiddlewareOptions {
  /** A JWT or an API key, sent with every call. */
  token?: string;
  /** Limits the attempts at a request that fails with a transient error. By default push makes 8 and consume has no limit. */
  tries?: number;
  /** Limits each attempt at a request, in addition to the wait of a stream's pop. Default 90000. consume allows a minute. */
  timeoutMs?: Duration;
  fetch?: typeof fetch;
}

export type Call<D> = (client: Client) => Promise<{ data?: D; error?: unknown; response?: Response }>;

/** What a client has found out about its server. A test that gives it another server replaces the object. */
export class Checks {
  readonly release = new ReleaseCheck();
  /** No proxy decodes the slashes in paths. */
  slashes = false;
}

/** Makes requests with a client's limits on attempts and on the time of each. */
export class Caller {
  /** An embedded server sets this, which precedes the statements in the application's transaction. */
  ensureSchema?: (exists: () => Promise<boolean>) => Promise<void>;
  /** While a test captures the client's jobs, this returns the store of a task. */
  captured?: (queue: string) => JobStore;
  /** The client for this library's own requests. The first go through fetch, which checks the URL and the token. */
  readonly transport: Client;

  constructor(
    readonly client: Client,
    /** The application's limit, if it has set one. */
    readonly tries?: number,
    private readonly timeoutMs = 90_000,
    readonly middleware: MiddlewareOptions = {},
    /** Interrupts every attempt. */
    private readonly signal?: AbortSignal,
    readonly checks = new Checks(),
  ) {
    this.transport = dispatching(client, () => this.checks.release.passed);
  }

  /** Returns a caller for a loop that does its own retries, and that ends with the signal. */
  singleAttempts(signal: AbortSignal): Caller {
    return new Caller(this.client, 1, this.timeoutMs, this.middleware, signal, this.checks);
  }

  /** Makes a request that is safe to repeat, and returns the body of its response. The server may wait for waitMs. */
  read<D>(call: Call<D>, waitMs = 0): Promise<D> {
    return this.retry(() => this.once(call, waitMs));
  }

  /** Like read, but retries only after a 429, because any other failure may have committed. */
  write<D>(call: Call<D>): Promise<D> {
    const limited = (error: unknown) => error instanceof RegentError && error.status === 429;
    return this.retry(() => this.once(call), limited);
  }

  /** Makes one attempt. */
  async once<D>(call: Call<D>, waitMs = 0): Promise<D> {
    const result = await bounded({ timeoutMs: this.timeoutMs + waitMs, signal: this.signal }, (signal) => call(this.limited(signal)));
    return check(result) as D;
  }

  /** Calls send, unless the server is too old or a proxy would change the meaning of a path with these names. */
  async guarded<R extends { response?: Response }>(path: Record<string, unknown> | undefined, signal: AbortSignal, send: () => Promise<R>): Promise<R> {
    const { checks, client } = this;
    await checks.release.require(client, signal);
    if (!checks.slashes && dependsOnSlashes(path)) {
      await rejectDecodingProxy(this.transport, signal);
      checks.slashes = true;
    }
    const result = await send();
    checks.release.note(result.response);
    return result;
  }

  /** Returns the client for one attempt, whose requests end with the signal. */
  private limited(signal: AbortSignal): Client {
    const limit = (method: 'get' | 'post' | 'put' | 'delete') => (options: Parameters<Client['get']>[0]) =>
      this.guarded<{ response?: Response }>(options.path, signal, () => this.transport[method]({ ...options, signal }));
    return { ...this.client, get: limit('get'), post: limit('post'), put: limit('put'), delete: limit('delete') } as Client;
  }

  /** Repeats call until it succeeds, fails permanently or runs out of attempts. */
  async retry<R>(call: () => Promise<R>, retryable = transient): Promise<R> {
    for (let attempt = 1; ; attempt++) {
      try {
        return await call();
      } catch (error) {
        if (attempt >= (this.tries ?? 8) || !retryable(error)) throw error;
        await sleep(retryDelayMs(attempt, error));
      }
    }
  }
}
