import { check } from '../core/errors.js';
import { bounded, RESPONSE_TIMEOUT_MS } from '../core/retry.js';
import type { Client } from '../gen/client/index.js';
import { waitForMessages } from '../gen/sdk.gen.js';

// A request for the idle tasks waits as long as the shortest of their pops, within these limits.
const SHORTEST_WAIT_MS = 1000;
const LONGEST_WAIT_MS = 20_000;
/** How long the tasks pop for themselves after such a request has failed. */
const PAUSE_MS = 60_000;

/** The loop of a task. */
interface Loop {
  readonly queue: string;
  readonly options: { group?: string; waitMs: number };
  readonly stopping: AbortController;
}

/**
 * Waits for all idle tasks of a worker with one request. The Go and Python clients have the same rules.
 *
 * A task is idle at first, and from a pop that has waited in vain until it receives a job or the server names it. Each
 * request has the tasks that are idle when it is sent, and is never interrupted for another. A task therefore keeps
 * popping until a request has it, and one that gets a job at least once in each wait never depends on a request.
 *
 * After any failure, the tasks pop again. Their pops report and retry the errors.
 */
export class IdleTasks {
  /** Has the function that makes a task pop, if it is parked. */
  private readonly idle = new Map<Loop, (() => void) | undefined>();
  /** The tasks of the running request, if there is one. */
  private covered?: Set<Loop>;
  private waitMs = LONGEST_WAIT_MS;
  private pausedUntil = 0;

  constructor(
    private readonly client: Client,
    private readonly stopping: AbortSignal,
  ) {}

  /** Adds the loop of a task that has not started. */
  join(loop: Loop): void {
    this.idle.set(loop, undefined);
    this.waitMs = Math.max(Math.min(this.waitMs, loop.options.waitMs), SHORTEST_WAIT_MS);
    loop.stopping.signal.addEventListener('abort', () => this.wake(loop));
  }

  /** Records that a task has received jobs. Another of its pops may be parked. */
  markBusy(loop: Loop): void {
    this.wake(loop);
  }

  /** Records that the pop of a task has waited in vain, and resolves when the task should pop again. */
  async park(loop: Loop): Promise<void> {
    if (loop.stopping.signal.aborted) return;
    const named = new Promise<void>((resolve) => this.idle.set(loop, resolve));
    if (!this.covered) void this.run();
    if (this.covered?.has(loop)) await named;
  }

  private wake(loop: Loop): void {
    this.idle.get(loop)?.();
    this.idle.delete(loop);
  }

  /** Sends requests for as long as a task is idle. */
  private async run(): Promise<void> {
    while (this.idle.size > 0 && !this.stopping.aborted && performance.now() >= this.pausedUntil) {
      this.covered = new Set(this.idle.keys());
      const ready = await this.request([...this.covered]).catch(() => undefined);
      if (!ready) this.pausedUntil = performance.now() + PAUSE_MS;
      for (const loop of this.idle.keys()) if (!ready || ready.has(loop.queue)) this.wake(loop);
    }
    this.covered = undefined;
  }

  /** Returns the queues that the server names. An early response without any is a failure: the server is stopping. */
  private async request(loops: Loop[]): Promise<Set<string> | undefined> {
    const { client, stopping, waitMs } = this;
    const body = { groups: loops.map(({ queue, options }) => ({ queue, consumerGroup: options.group })), timeoutMs: waitMs };
    const sent = performance.now();
    const limits = { timeoutMs: waitMs + RESPONSE_TIMEOUT_MS, signal: stopping };
    const ready = check(await bounded(limits, (signal) => waitForMessages({ client, body, signal })))?.ready ?? [];
    return ready.length > 0 || performance.now() - sent >= waitMs / 2 ? new Set(ready.map(({ queue }) => queue)) : undefined;
  }
}
