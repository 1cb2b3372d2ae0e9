// A worker's jobs share the requests that open journals and record steps. The Go client's task_journal_calls.go has the rules.
import type { Caller } from '../core/caller.js';
import { foreign } from '../core/errors.js';
import { applyJournalCalls } from '../gen/sdk.gen.js';
import type { JournalAnswer, JournalBatchRequest, JournalCall } from '../gen/types.gen.js';
import { Collector, isSharedError, MAX_SHARED_LENGTH, SHARED_LENGTH, type Collected } from '../operations/collector.js';

/** The server's limit for a request. */
const MAX_CALLS = 64;
const LINGER_MS = 2;

type Action = keyof JournalCall;

/** Belongs to one worker. */
export class JournalCalls {
  /** The number of jobs whose handlers have not returned. */
  running = 0;
  private readonly collector: Collector<string, JournalAnswer>;

  constructor(private readonly caller: Caller) {
    const limits = { atOnce: 0, most: Infinity, size: MAX_CALLS, length: SHARED_LENGTH, lingerMs: LINGER_MS, expected: () => this.running };
    this.collector = new Collector(limits, (call) => call.length, (batch) => this.sendTogether(batch));
  }

  /** Makes a call, and repeats it after the errors that retryable accepts. */
  send<A extends Action>(action: A, request: JournalCall[A], retryable: (error: unknown) => boolean): Promise<NonNullable<JournalAnswer[A]>> {
    const call = JSON.stringify({ [action]: request });
    let attempts = 0;
    return this.caller.retry(async () => {
      const mayShare = attempts++ === 0 && call.length <= MAX_SHARED_LENGTH && this.running > 1;
      let result = mayShare ? await this.collector.push(call) : { alone: true };
      if (result?.alone) [result] = await this.request([call]);
      const response = result?.[action];
      if (typeof response !== 'object' || response === null) throw foreign(200);
      return response;
    }, retryable);
  }

  private async sendTogether(batch: Collected<string, JournalAnswer>[]): Promise<void> {
    try {
      const results = await this.request(batch.map(({ item }) => item));
      for (const [i, { resolve }] of batch.entries()) resolve(results[i]);
    } catch (error) {
      for (const { resolve, reject } of batch) {
        if (isSharedError(error, batch)) reject(error);
        else resolve({ alone: true });
      }
    }
  }

  /** Makes one attempt, and returns a result for each call. */
  private async request(calls: string[]): Promise<JournalAnswer[]> {
    const bodySerializer = () => `{"calls":[${calls.join(',')}]}`;
    const response = await this.caller.once((client) => applyJournalCalls({ client, body: {} as JournalBatchRequest, bodySerializer }));
    if (response?.results?.length !== calls.length) throw foreign(200);
    return response.results;
  }
}
