import { setImmediate as yieldToEventLoop } from 'node:timers/promises';
import type { Consumer } from './consumer.js';
import { check, DeadLetter, errorText, LeaseLost } from './errors.js';
import { ackBatch, extendLease } from './gen/sdk.gen.js';
import type { AckItem, PoppedMessage, PopResponse } from './gen/types.gen.js';
import { bounded, sleep } from './retry.js';

/** How long a consumer waits for a response, in addition to a pop's wait. */
export const RESPONSE_TIMEOUT_MS = 60_000;
/** How often completed messages are acknowledged while a batch is in progress. */
const ACK_INTERVAL_MS = 100;
/** How long an ack may take once the grace period is over. */
const FINAL_ACK_TIMEOUT_MS = 5000;
/** Limits the delay, which the server takes as a 32-bit integer. */
const MAX_BACKOFF_MS = 86_400_000;

/** One popped batch, which belongs to a single partition. */
export class Lease<T> {
  private readonly pending: AckItem[] = [];
  /** The latest ack request. Requests are chained so that they arrive in order. */
  private sending = Promise.resolve();
  /** Set when the lease is lost or an ack has failed. No further handler starts. */
  private abandoned = false;
  private fatal?: { error: unknown };
  /** False if an id occurs twice: a retried ack of its first occurrence would complete the second. */
  private readonly ackEarly: boolean;

  constructor(
    private readonly consumer: Consumer<T>,
    private readonly popped: PopResponse,
  ) {
    this.ackEarly = new Set(popped.messages.map((m) => m.transactionId)).size === popped.messages.length;
  }

  /** Handles and acknowledges the messages until one fails or the consumer stops. */
  async process(): Promise<void> {
    const finished = new AbortController();
    const background = Promise.all([this.keepRenewing(finished.signal), this.keepFlushing(finished.signal)]);
    const last = await this.handleAll().finally(() => finished.abort());
    await background;
    this.pending.push(last);
    await this.flush();
    if (this.fatal) throw this.fatal.error;
  }

  /** Returns the ack that ends the lease. After any status but completed the server releases the rest. */
  private async handleAll(): Promise<AckItem> {
    const { messages } = this.popped;
    for (let i = 0; ; i++) {
      if (this.consumer.stopping.signal.aborted || this.abandoned) return newAck(messages[i], 'retry');
      // deliveryAttempt counts the attempts at the batch's first message.
      const ack = await this.handleOne(messages[i], i === 0 ? messages[0].deliveryAttempt : 1);
      if (ack.status !== 'completed' || i === messages.length - 1) return ack;
      this.pending.push(ack);
      // The next message may have crashed the previous consumer.
      if (this.ackEarly && messages[0].deliveryAttempt > 1) await this.flush();
      await yieldToEventLoop(); // synchronous handlers would otherwise block timers and signals
      await this.sending;
    }
  }

  private async handleOne(popped: PoppedMessage, attempt: number): Promise<AckItem> {
    const { handle, options, canceled } = this.consumer;
    const { data, ...fields } = popped;
    const message = { ...fields, value: data as T, signal: canceled.signal };
    Object.defineProperty(message, 'signal', { enumerable: false }); // keeps the message serializable
    try {
      await handle(message);
      return newAck(popped, 'completed');
    } catch (error) {
      if (canceled.signal.aborted) {
        this.consumer.report('handler canceled', error, popped);
        return newAck(popped, 'retry');
      }
      this.consumer.report('handler failed', error, popped);
      if (error instanceof DeadLetter) return { ...newAck(popped, 'dlq'), error: errorText(error) };
      return { ...newAck(popped, 'failed'), error: errorText(error), defaultRetryAfterMs: backoffMs(options.backoffMs ?? 1000, attempt) };
    }
  }

  private async keepFlushing(finished: AbortSignal): Promise<void> {
    while (this.ackEarly && (await sleep(ACK_INTERVAL_MS, finished))) await this.flush();
  }

  private flush(): Promise<void> {
    this.sending = this.sending.then(() => this.send());
    return this.sending;
  }

  /** Sends the pending acks. It retries until the grace period is over, and always makes one attempt. */
  private async send(): Promise<void> {
    if (this.pending.length === 0 || this.abandoned) return;
    const { client, options, canceled } = this.consumer;
    const body = { consumerGroup: options.group, acknowledgments: this.pending.splice(0) };
    const limits = { timeoutMs: RESPONSE_TIMEOUT_MS, signal: canceled.signal, lingerMs: FINAL_ACK_TIMEOUT_MS };
    try {
      const results = await this.consumer.retry(canceled.signal, async () =>
        check(await bounded(limits, (signal) => ackBatch({ client, body, signal }))),
      );
      const reason = results?.find((result) => result.error)?.error;
      if (reason) this.lost(reason);
    } catch (error) {
      this.abandon('ack failed', error);
      if (!canceled.signal.aborted) this.fatal = { error };
    }
  }

  private async keepRenewing(finished: AbortSignal): Promise<void> {
    const { client, leaseSeconds: seconds } = this.consumer;
    const path = { leaseId: this.popped.leaseId };
    const limits = { timeoutMs: Math.max(seconds / 4, 1) * 1000, signal: finished };
    while ((await sleep((seconds * 1000) / 3, finished)) && !this.abandoned) {
      try {
        const result = check(await bounded(limits, (signal) => extendLease({ client, path, body: { seconds }, signal })));
        if (result?.success === false) this.lost('it could not be renewed');
      } catch (error) {
        if (!finished.aborted) this.consumer.report('lease renewal failed', error);
      }
    }
  }

  private lost(reason: string): void {
    this.abandon('lease lost', new LeaseLost(`lease lost on partition ${JSON.stringify(this.popped.partition)}: ${reason}`));
  }

  private abandon(what: string, error: unknown): void {
    if (!this.abandoned) this.consumer.report(what, error);
    this.abandoned = true;
  }
}

function newAck(m: PoppedMessage, status: string): AckItem {
  return { transactionId: m.transactionId, partitionId: m.partitionId, leaseId: m.leaseId, status };
}

/** Returns 1, 4, 16 or 64 times first, plus up to 25% of jitter. */
function backoffMs(first: number, attempt: number): number {
  return Math.floor(Math.min(first * 4 ** Math.min(attempt - 1, 3) * (1 + Math.random() / 4), MAX_BACKOFF_MS));
}
