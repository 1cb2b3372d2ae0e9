/** The callers and handlers. An error of either is an unhandled rejection, which ends the program. */
import { setTimeout as sleep } from 'node:timers/promises';
import type { Config, Payload, Queue } from './queues.js';

/** Limits how far callers get ahead of the handlers. */
const MAX_UNHANDLED = 1000;

/** Returns the microseconds since 1970. */
export const now = (): number => Math.round(1000 * (performance.timeOrigin + performance.now()));

export class Load {
  private pushed = 0;
  private handled = 0;
  private readonly seen = new Set<string>();
  private readonly timings: [number, number][] = [];
  /** Each resumes a caller that is too far ahead. */
  private readonly blocked: (() => void)[] = [];
  private readonly stopConsuming = new AbortController();
  private consumer?: Promise<void>;
  private callers: Promise<void>[] = [];
  private calling = false;
  /** When the callers were started, as from performance.now. */
  private started = 0;

  constructor(
    private readonly config: Config,
    private readonly queue: Queue,
  ) {}

  start(): void {
    this.startCallers(this.config.rate);
    if (this.config.consume) this.consumer = this.queue.consume((id, payload) => this.handle(id, payload), this.stopConsuming.signal);
  }

  async changeRate(rate: number): Promise<void> {
    await this.catchUp();
    console.log('ready');
    this.startCallers(rate);
  }

  /** Returns the report. */
  async stop(): Promise<object> {
    await this.catchUp();
    this.stopConsuming.abort();
    await this.consumer;
    return { pushed: this.pushed, handled: this.handled, distinct: this.seen.size, timings: this.timings };
  }

  private startCallers(rate: number): void {
    this.started = performance.now();
    this.calling = true;
    this.callers = Array.from({ length: this.config.callers }, (_, caller) => this.call(caller, rate));
  }

  /** Ends the callers, and waits until what they pushed is handled. */
  private async catchUp(): Promise<void> {
    this.calling = false;
    await Promise.all(this.callers);
    while (this.config.consume && this.handled < this.pushed) await sleep(1);
  }

  private async untilDue(n: number, rate: number): Promise<void> {
    const early = this.started + (1000 * n) / rate - performance.now();
    if (early > 0) await sleep(Math.ceil(early));
  }

  /** Pushes one job at a time. With a rate, the callers push in rotation at even intervals. */
  private async call(caller: number, rate: number): Promise<void> {
    const { callers, consume, payloads } = this.config;
    for (let n = caller; ; n += callers) {
      if (rate > 0) await this.untilDue(n, rate);
      if (!this.calling) return;
      this.pushed++;
      if (consume && this.pushed - this.handled > MAX_UNHANDLED) await new Promise<void>((resume) => this.blocked.push(resume));
      const sent = now();
      await this.queue.push({ ...payloads[n % payloads.length], sent });
      if (!consume) this.timings.push([sent, now()]);
    }
  }

  private handle(id: string, payload: Payload): void {
    if (this.config.callers > 0) this.timings.push([payload.sent, now()]);
    this.seen.add(id);
    if (++this.handled === 1) console.log('ready');
    if (this.handled % this.config.reportEvery === 0) console.log('progress');
    this.blocked.shift()?.();
  }
}
