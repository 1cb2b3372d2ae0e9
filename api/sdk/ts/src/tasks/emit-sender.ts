/// <reference lib="es2024.promise" />
// A worker's jobs share the requests that store their emitted values. The Go client's task_emit_sender.go has the rules.
import { foreign, LeaseLost, messageOf } from '../core/errors.js';
import { retryDelayMs, sleep, transient } from '../core/retry.js';
import type { EmitResponse, EmitResult } from '../gen/types.gen.js';

const INTERVAL_MS = 40;
/** How long a flush waits for each batch. */
const PATIENCE_MS = 30_000;
/** A batch and a request are full with these. */
const [BATCH_BYTES, REQUEST_BYTES] = [256 << 10, 1 << 20];
/** The server's limits. */
const [MAX_BYTES, MAX_BATCH_VALUES, MAX_BATCHES] = [16 << 20, 1000, 64];
const UNSTORED = 'the emitted values cannot be stored';

/** Consecutive values of an emitter. */
interface Batch {
  number: number;
  values: string[];
  bytes: number;
  /** It has been sent or is full, and values has their joined text. */
  isSealed: boolean;
}

/** Collects the values of one run of a step, or of a handler without steps. */
export class Emitter {
  private readonly head: string;
  private batches: Batch[] = [];
  private numbered = 0;
  private bytes = 0;
  /** The server takes no further values. */
  private isDropped = false;
  /** Why some are missing. */
  private failure?: Error;
  /** Resolves when no batch is left. */
  private flushed?: PromiseWithResolvers<void>;
  private giveUpAt = Infinity;

  /** It sends a first batch even without values, which retracts those of earlier runs. */
  constructor(private readonly sender: EmitSender, lease: object, private readonly step: string) {
    this.head = JSON.stringify({ ...lease, step, run: sender.nextRun() }).slice(0, -1);
    this.openBatch();
  }

  get hasBatches(): boolean {
    return this.batches.length > 0;
  }

  get isUrgent(): boolean {
    return this.flushed !== undefined || this.batches.length > 1;
  }

  add(text: string, bytes: number): void {
    if (this.isDropped || this.bytes > MAX_BYTES) return; // the value that has exceeded the limit makes the server report the loss
    const batch = this.openBatch();
    batch.values.push(text);
    batch.bytes += bytes;
    this.bytes += bytes;
    if (batch.values.length === MAX_BATCH_VALUES || batch.bytes >= BATCH_BYTES) seal(batch);
  }

  private openBatch(): Batch {
    if (!this.hasBatches) this.sender.enqueue(this);
    if (this.batches.at(-1)?.isSealed ?? true) this.batches.push({ number: this.numbered++, values: [], bytes: 0, isSealed: false });
    return this.batches.at(-1)!;
  }

  /** Resolves when the values are stored. */
  async flush(): Promise<void> {
    if (this.hasBatches && !this.flushed) {
      [this.flushed, this.giveUpAt] = [Promise.withResolvers(), performance.now() + PATIENCE_MS];
      this.sender.urge();
    }
    await this.flushed?.promise;
    if (this.failure) throw this.failure;
  }

  /** Returns the first batch as an element of a request. */
  encodeFirst(): string {
    const { number, values } = seal(this.batches[0]);
    return `${this.head},"batch":${number},"values":[${values[0]}]}`;
  }

  /** Follows a request with the first batch. */
  apply({ status, error }: EmitResult): void {
    if (status === 'busy') return this.retryUnlessLate(new Error('the server has not taken them in time'));
    if (status === 'dropped') return this.drop();
    // Without steps, the ack reports that, unless the handler has made its own.
    if (status === 'lease_lost') return this.drop(this.step ? new LeaseLost(`${UNSTORED}: the lease is lost`) : undefined);
    if (status !== 'stored') return this.fail(new Error(error));
    this.batches.shift();
    this.giveUpAt = performance.now() + PATIENCE_MS;
    this.endFlush();
  }

  retryUnlessLate(cause: unknown): void {
    if (this.flushed && performance.now() > this.giveUpAt) this.fail(cause);
  }

  fail(cause: unknown): void {
    this.drop(new Error(`${UNSTORED}: ${messageOf(cause)}`, { cause }));
  }

  private drop(failure?: Error): void {
    [this.batches, this.isDropped, this.failure] = [[], true, failure];
    this.endFlush();
  }

  private endFlush(): void {
    if (this.hasBatches) return;
    this.flushed?.resolve();
    this.flushed = undefined;
  }
}

function seal(batch: Batch): Batch {
  return batch.isSealed ? batch : Object.assign(batch, { isSealed: true, values: [batch.values.join(',')] });
}

/** Belongs to one worker, or to one captured job. */
export class EmitSender {
  /** Those that have a batch and are not in the current request. */
  private readonly queue: Emitter[] = [];
  private runs = 0;
  private isRunning = false;
  private pause?: AbortController;

  /** send makes one attempt. None is repeated after canceled is aborted. */
  constructor(private readonly send: (body: string) => Promise<EmitResponse>, private readonly canceled?: AbortSignal) {}

  nextRun(): number {
    return ++this.runs;
  }

  enqueue(emitter: Emitter): void {
    this.queue.push(emitter);
    if (this.isRunning) return;
    this.isRunning = true;
    queueMicrotask(() => void this.run());
  }

  urge(): void {
    this.pause?.abort();
  }

  /** Makes requests until no emitter has had a batch for INTERVAL_MS. */
  private async run(): Promise<void> {
    for (let failures = 0; this.queue.length > 0; ) {
      const began = performance.now();
      failures = (await this.request()) ? 0 : failures + 1;
      if (failures > 0) {
        await sleep(Math.min(retryDelayMs(failures, undefined), 1000), this.canceled);
      } else if (this.queue.length < MAX_BATCHES && !this.queue.some((emitter) => emitter.isUrgent)) {
        await sleep(began + INTERVAL_MS - performance.now(), (this.pause = new AbortController()).signal);
      }
    }
    this.isRunning = false;
  }

  /** Sends the first batch of the first emitters, and reports whether the server has answered. */
  private request(): Promise<boolean> {
    const batches: string[] = [];
    for (let length = 0; batches.length < Math.min(this.queue.length, MAX_BATCHES) && length < REQUEST_BYTES; length += Buffer.byteLength(batches.at(-1)!)) {
      batches.push(this.queue[batches.length].encodeFirst());
    }
    return this.store(this.queue.splice(0, batches.length), batches);
  }

  private async store(emitters: Emitter[], batches: string[]): Promise<boolean> {
    let isAnswered = true;
    try {
      const response = await this.send(`{"batches":[${batches.join(',')}]}`);
      if (response?.results?.length !== batches.length) throw foreign(200);
      for (const [i, emitter] of emitters.entries()) emitter.apply(response.results[i]);
    } catch (error) {
      isAnswered = !transient(error);
      if (isAnswered && emitters.length > 1) {
        for (const [i, emitter] of emitters.entries()) isAnswered = await this.store([emitter], [batches[i]]);
        return isAnswered;
      }
      for (const emitter of emitters) {
        if (isAnswered || this.canceled?.aborted) emitter.fail(error);
        else emitter.retryUnlessLate(error);
      }
    }
    this.queue.push(...emitters.filter((emitter) => emitter.hasBatches));
    return isAnswered;
  }
}
