import { setMaxListeners } from 'node:events';
import type { Caller } from '../core/caller.js';
import { forwardAbort } from '../core/retry.js';
import { Abandoner, HandlersAbandoned } from './abandon.js';
import { Acker } from './ack.js';
import { gate } from './alone.js';
import { WorkerBase } from './base.js';
import type { Calls } from './calls.js';
import { watchCancellations } from './cancel.js';
import type { WorkerOptions } from './consumer.js';
import { Controls } from './controls.js';
import { Dispatcher } from './dispatch.js';
import { Fetcher } from './fetch.js';
import { Renewer } from './renew.js';
import { Runner } from './run.js';
import { Share, type Slots } from './slots.js';
import { applyDefinition } from './task-definition.js';
import { createHookQueue } from './task-failure.js';

/**
 * One call of Regent.consume. A lease passes through its parts in this order: the fetcher pops it, the dispatcher gives
 * it a slot, the runner calls its handlers while the renewer extends it, and the acker reports the results. The Go and
 * Python clients have the same parts.
 */
export class Worker extends WorkerBase {
  readonly abandoner: Abandoner;
  private readonly fetcher: Fetcher;
  private readonly dispatcher: Dispatcher;
  private readonly renewer: Renewer;
  private readonly acker: Acker;

  constructor(caller: Caller, queue: string, options: WorkerOptions, private readonly calls: Calls) {
    super(caller, queue, options, calls.batches);
    this.isTask = calls.task !== undefined;
    this.definition = calls.task;
    this.rolloutMs = calls.failures?.rolloutMs ?? 0;
    this.retryLimit = calls.task?.retryLimit;
    this.retryOn = calls.retryOn;
    const controls = new Controls(this);
    this.dispatcher = new Dispatcher(this, {
      start: (lease) => void runner.run(lease),
      submit: (lease) => this.acker.submit(lease),
      reconsider: () => this.fetcher.reconsider(),
    });
    this.fetcher = new Fetcher(this, this.dispatcher, controls);
    this.renewer = new Renewer(this, this.dispatcher);
    this.acker = new Acker(this, this.dispatcher, this.renewer, controls);
    this.abandoner = new Abandoner(this, this.dispatcher, this.renewer);
    const runner = new Runner(this, calls, { controls, dispatcher: this.dispatcher, fetcher: this.fetcher, renewer: this.renewer, acker: this.acker });
  }

  /** Makes a loop that has not started use the slots of all tasks. */
  join(slots: Slots): void {
    const jobs = this.calls.task?.jobs;
    this.share = new Share(slots, this.queue, () => this.dispatcher.dispatch(), jobs?.needsPartition ? jobs.priority : undefined, this.options.group);
  }

  /** The number of leases whose handlers are running. */
  get running(): number {
    return this.dispatcher.running.size;
  }

  /** Why no further lease can start, in the words of a report. */
  get waitsFor(): string | undefined {
    if (this.stopping.signal.aborted) return 'stop';
    if (gate.blocks) return 'suspect';
    if (this.dispatcher.room === 0) return 'concurrency';
    return this.dispatcher.free === 0 ? this.share?.slots.waitsFor : undefined;
  }

  /**
   * Resolves when the worker has stopped and all its leases have ended. With onDefined, which is called before the first
   * pop, the caller must report the task to the server from then on.
   */
  async run(onDefined?: () => void): Promise<void> {
    const { signal, graceMs } = this.options;
    const links = [forwardAbort(signal, this.stopping), forwardAbort(this.stopping.signal, this.canceled, graceMs)];
    this.canceled.signal.addEventListener('abort', () => {
      for (const lease of this.dispatcher.running.values()) lease.controller?.abort();
      for (const controller of this.idleControllers) controller.abort();
    });
    const finished = new AbortController();
    setMaxListeners(0, finished.signal);
    const others = Promise.all([this.acker.run(finished.signal), this.renewer.run(finished.signal), watchCancellations(this, this.dispatcher, finished.signal)]);
    if (this.calls.task) await applyDefinition(this, this.calls.task, !!onDefined).catch((error) => this.stopping.signal.aborted || this.fail(error));
    for (const queue of this.calls.failures?.hookQueues ?? []) {
      if (!this.stopping.signal.aborted) await createHookQueue(this, queue).catch((error) => this.stopping.signal.aborted || this.fail(error));
    }
    onDefined?.();
    await this.fetcher.run();
    await this.dispatcher.close();
    finished.abort();
    await others;
    for (const unlink of links) unlink();
    const abandoned = this.abandoner.messages();
    if (abandoned.length > 0) throw new HandlersAbandoned(abandoned, this.failure && { cause: this.failure.error });
    if (this.failure) throw this.failure.error;
  }
}
