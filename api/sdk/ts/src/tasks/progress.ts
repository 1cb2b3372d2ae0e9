import { check } from '../core/errors.js';
import { bounded, hasStatus, retryDelayMs, sleep, transient } from '../core/retry.js';
import { settlesWithin } from '../core/waiting.js';
import { setProgress } from '../gen/sdk.gen.js';
import type { PoppedMessage } from '../gen/types.gen.js';
import type { WorkerBase } from '../worker/base.js';
import { encodeHandlerValue } from './values.js';

/** The time between the requests of one job. */
const INTERVAL_MS = 250;
/** How long a handler waits for a request. If it did not wait at all, one that never leaves the event loop would send nothing. */
const WAIT_MS = 100;
const TIMEOUT_MS = 5000;
const RETRY_MS = 1000;
/** The attempts at the last value, which delay the job's end. */
const FINAL_TRIES = 3;

/** Sends the progress of one call of a handler. Nothing here throws, because progress must not fail a job. */
export class Progress {
  /** The JSON of the latest value, until it is sent. */
  private unsent?: string;
  /** The requests follow each other, so that an earlier value cannot replace a later one. */
  private requests = Promise.resolve();
  private nextAt = 0;
  private timer?: NodeJS.Timeout;
  private hasWarned = false;

  constructor(
    private readonly worker: WorkerBase,
    private readonly message: PoppedMessage,
  ) {}

  async set(value: unknown): Promise<void> {
    try {
      this.unsent = encodeHandlerValue(value, 'progress');
    } catch (error) {
      return this.warn(error);
    }
    const leftMs = this.nextAt - performance.now();
    if (leftMs <= 0) await settlesWithin(this.flush(), WAIT_MS);
    else this.timer ??= setTimeout(() => void this.flush(), leftMs);
  }

  /** Sends the last value. That must precede the ack, because it needs the lease. */
  async close(): Promise<void> {
    for (let attempt = 1; ; attempt++) {
      await this.flush();
      if (this.unsent === undefined || attempt === FINAL_TRIES || !(await sleep(retryDelayMs(attempt, undefined), this.worker.canceled.signal))) break;
    }
    clearTimeout(this.timer);
  }

  /** Sends the latest value now, with one attempt. */
  flush(): Promise<void> {
    clearTimeout(this.timer);
    this.timer = undefined;
    this.nextAt = performance.now() + INTERVAL_MS;
    return (this.requests = this.requests.then(() => this.send()));
  }

  private async send(): Promise<void> {
    const { unsent, worker, message: { partitionId, offset = 0, leaseId, consumerGroup } } = this;
    if (unsent === undefined) return;
    this.unsent = undefined;
    const body = { partitionId, offset, leaseId, consumerGroup, progress: JSON.parse(unsent) as unknown };
    try {
      const limits = { timeoutMs: TIMEOUT_MS, signal: worker.canceled.signal, lingerMs: WAIT_MS };
      check(await bounded(limits, (signal) => setProgress({ client: worker.client, body, signal })));
    } catch (error) {
      if (transient(error)) {
        this.unsent ??= unsent;
        this.timer ??= setTimeout(() => void this.flush(), RETRY_MS);
      }
      // After a conflict, the handler has committed its own ack, or else the worker's ack is going to report the lost lease.
      if (!hasStatus(error, 409)) this.warn(error);
    }
  }

  private warn(error: unknown): void {
    const { partition, transactionId } = this.message;
    if (!this.hasWarned) this.worker.log('progress cannot be stored', { partition, transactionId }, error);
    this.hasWarned = true;
  }
}
