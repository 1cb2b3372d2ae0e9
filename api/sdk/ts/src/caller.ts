import { check, RegentError } from './errors.js';
import type { Client } from './gen/client/index.js';
import { rejectIgnoredHeaders } from './headers.js';
import { retryDelayMs, sleep, transient } from './retry.js';

type Call<D> = (client: Client) => Promise<{ data?: D; error?: unknown; response?: Response }>;

/** Makes requests with a client's limit on attempts. */
export class Caller {
  /** What the client has found out about its server. */
  readonly checks = { headers: false };

  constructor(
    private readonly client: Client,
    private readonly tries = 8,
  ) {}

  /** Makes a request that is safe to repeat, and returns the body of its response. */
  read<D>(call: Call<D>): Promise<D> {
    return this.retry(() => this.once(call));
  }

  /** Like read, but retries only after a 429, because any other failure may have committed. */
  write<D>(call: Call<D>): Promise<D> {
    const limited = (error: unknown) => error instanceof RegentError && error.status === 429;
    return this.retry(() => this.once(call), limited);
  }

  /** Makes one attempt. */
  async once<D>(call: Call<D>): Promise<D> {
    const result = await call(this.client);
    rejectIgnoredHeaders(result.response);
    return check(result) as D;
  }

  /** Repeats call until it succeeds, fails permanently or runs out of attempts. */
  async retry<R>(call: () => Promise<R>, retryable = transient): Promise<R> {
    for (let attempt = 1; ; attempt++) {
      try {
        return await call();
      } catch (error) {
        if (attempt >= this.tries || !retryable(error)) throw error;
        await sleep(retryDelayMs(attempt, error));
      }
    }
  }
}
