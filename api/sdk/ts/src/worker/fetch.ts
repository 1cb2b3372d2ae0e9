import { randomUUID } from 'node:crypto';
import { check } from '../core/errors.js';
import { pop } from '../core/pop.js';
import { bounded, rejected, RESPONSE_TIMEOUT_MS, sleep, STOP_MS } from '../core/retry.js';
import { Signal } from '../core/waiting.js';
import { stopConsumer } from '../gen/sdk.gen.js';
import type { PopResponse } from '../gen/types.gen.js';
import { gate } from './alone.js';
import type { WorkerBase } from './base.js';
import { HOLD_MS, type Controls } from './controls.js';
import type { Dispatcher } from './dispatch.js';
import { Lease } from './lease.js';
import { Instant } from './lease-age.js';
import { ROTATION_MS } from './pace.js';
import type { Share } from './slots.js';

/** The server's limit. */
export const MAX_LEASES_PER_POP = 1000;
/**
 * The number of finished leases without an answered ack at which fetching pauses. It limits the work that is repeated
 * if acks stall and the process then dies.
 */
const MAX_UNACKNOWLEDGED = 1000;
/** The wait of a pop that keeps slots from other tasks, or that overlaps another. */
const BRIEF_WAIT_MS = 100;
/** What a pop without a slot asks for. With only one, every job would look like a backlog. */
const IDLE_LEASES = 2;
/** The number of leases from which a pop takes so long that the next should not wait for it. */
const MIN_OVERLAPPING = 800;

/** Pops as many leases as the worker can start soon. */
export class Fetcher {
  private readonly wake = new Signal();
  /** Names the loop in its pops. */
  private readonly id = randomUUID();
  /** Counts its pops. */
  private number = 0;
  /** The pops whose leases, if there are any, it has not received. */
  private readonly unanswered = new Set<number>();
  /** The number of running pops, and of the leases that they ask for. */
  private inFlight = 0;
  private requested = 0;
  /** Whether the latest pop received all the leases that it asked for. */
  private backlog = false;
  // A pop asks for the lower of these numbers of messages per lease; see fitBatch.
  private permitted: number;
  private timely: number;

  constructor(
    private readonly worker: WorkerBase,
    private readonly dispatcher: Dispatcher,
    private readonly controls: Controls,
  ) {
    this.permitted = this.timely = worker.options.batch;
  }

  /** Resolves when the worker is stopping and its last pop has ended. */
  async run(): Promise<void> {
    const { signal } = this.worker.stopping;
    signal.addEventListener('abort', () => this.wake.send());
    const pops = new Set<Promise<void>>();
    for (; await gate.awaitOpen(signal); await this.wake.wait()) {
      const leases = Math.min(this.plan(), MAX_LEASES_PER_POP);
      if (leases === 0) continue;
      this.inFlight++;
      this.requested += leases;
      const running = this.fetch(leases, leases > this.dispatcher.free).finally(() => pops.delete(running));
      pops.add(running);
      this.reconsider();
    }
    // An interrupted pop could have leases on their way, so the server ends its wait instead.
    await Promise.all([this.announceStop(), ...pops]);
    await this.announceStop([...this.unanswered]);
  }

  /** Tells the server of the stop if a pop has no response. It releases the leases of the lost ones; after a failure, they expire instead. */
  private async announceStop(lost?: number[]): Promise<void> {
    if (this.unanswered.size === 0) return;
    const { client, stopping } = this.worker;
    const limits = { timeoutMs: RESPONSE_TIMEOUT_MS, signal: stopping.signal, lingerMs: STOP_MS };
    await bounded(limits, (signal) => stopConsumer({ client, path: { id: this.id }, body: { lost }, signal })).catch(() => undefined);
  }

  /** Wakes the loop if it can pop now. */
  reconsider(): void {
    if (this.plan() > 0) this.wake.send();
  }

  /**
   * Adapts the batch size after a lease has run. If the controls have ended it early, the messages that it did not start
   * have kept their tokens from other partitions, so further leases ask only for as many as it did.
   *
   * Nor do they ask for more than would have run within ROTATION_MS, since the rest would be sent only to be released.
   * A batch handler keeps its size, because a smaller call need not be a faster one.
   */
  fitBatch({ call, completed, granted, firstCall }: Lease): void {
    const { options, batches } = this.worker;
    if (call === 'refused' && completed > 0 && !batches) this.permitted = completed;
    else if (this.permitted < options.batch && completed >= this.permitted && performance.now() - granted < HOLD_MS / 2) {
      this.permitted = Math.min(2 * this.permitted, options.batch);
    }
    if (options.rotates && !batches && completed > 0) {
      this.timely = Math.max(Math.floor((ROTATION_MS * completed) / (performance.now() - firstCall)), 1);
    }
  }

  /** Returns the number of leases for the next pop, which is 0 if there should be none yet. */
  private plan(): number {
    const { free, waiting, count, pace, late } = this.dispatcher;
    if (this.inFlight > Number(this.backlog && !this.worker.share) || count.finishing + count.finished >= MAX_UNACKNOWLEDGED || late.size > 0) return 0;
    const ahead = Math.min(pace.ahead, this.controls.share);
    if (this.worker.share) return this.planShared(this.worker.share, ahead);
    if (this.inFlight > 0) {
      const missing = ahead - waiting.length - this.requested;
      return missing >= MIN_OVERLAPPING ? missing : 0;
    }
    // While a slot is free, any waiting lease waits for its lane.
    if (free > 0) return free + ahead;
    // Refilling any earlier would make many small pops.
    return waiting.length <= ahead / 2 ? ahead - waiting.length : 0;
  }

  /** Is plan for a task that shares its slots. */
  private planShared(share: Share, mostAhead: number): number {
    const { free, room, waiting, pace } = this.dispatcher;
    const available = share.slots.free > 0;
    const ahead = Math.min(mostAhead, pace.aheadWith(share.held || Number(available)));
    if (free > 0) return free + ahead;
    if (waiting.length > 0 || share.expected > 0 || room === 0) return waiting.length <= ahead / 2 ? ahead - waiting.length : 0;
    return available ? Math.min(room, IDLE_LEASES) + ahead : 1;
  }

  /** Makes one pop and passes its leases to the dispatcher. */
  private async fetch(count: number, ahead: boolean): Promise<void> {
    const { controls, dispatcher } = this;
    const { options, stopping, share, idleTasks } = this.worker;
    if (dispatcher.pace.ahead > 0 && controls.shareOutdated) {
      await controls.refresh();
      this.inFlight--;
      this.requested -= count;
      return this.reconsider(); // the planned pop is out of date
    }
    const started = performance.now();
    const brief = share ? share.expected > 0 || dispatcher.free > 0 || share.isUnread : this.inFlight > 1;
    if (share) share.polling = !brief;
    let leases: Lease[] = [];
    try {
      leases = await this.pop(count, ahead, brief ? Math.min(options.waitMs, share?.isUrgent ? 0 : BRIEF_WAIT_MS) : options.waitMs);
    } catch (error) {
      if (!stopping.signal.aborted) this.worker.fail(error);
    }
    if (leases.length > 0) {
      idleTasks?.markBusy(this.worker);
    } else if (!brief) {
      // A paused server responds immediately.
      await sleep(started + Math.min(options.waitMs, 1000) - performance.now(), stopping.signal);
      await idleTasks?.park(this.worker);
      dispatcher.pace.reset(); // the measurements are no longer recent
    }
    if (share) this.updateShare(share, leases, count);
    this.inFlight--;
    this.requested -= count;
    this.backlog = leases.length >= count;
    dispatcher.add(leases);
    share?.slots.markRead(share.task);
  }

  /** Estimates the task's further jobs from the result of a pop for count leases. */
  private updateShare(share: Share, leases: Lease[], count: number): void {
    [share.polling, share.expected] = [false, 0];
    if (leases.length === 0) return;
    // An urgent job that was leased ahead keeps its rank. If that has fallen, the free slots were granted for a higher priority.
    const priorities = [leases[0], ...this.dispatcher.waiting].map(({ messages }) => messages[0].headers?.['regent-priority']);
    if (share.notePopped(...new Set(priorities))) share.giveBack(this.dispatcher.free);
    if (share.isUrgent) share.expected = this.worker.options.concurrency;
    else if (leases.length >= count) share.expected = 2 * count;
  }

  private async pop(leases: number, ahead: boolean, waitMs: number): Promise<Lease[]> {
    const { caller, client, queue, options, stopping } = this.worker;
    const { group, name, subscriptionMode, leaseSeconds, conflation } = options;
    const batch = Math.min(this.permitted, this.timely);
    const popNumber = ++this.number;
    const query = {
      consumerId: this.id, popNumber,
      consumerGroup: group, subscriptionMode, batch, partitions: 1, leases, leaseAhead: ahead || undefined,
      wait: true, timeout: waitMs, leaseSeconds, worker: name, isolateCrashes: true, conflation: conflation || undefined,
      refuseJobs: !this.worker.isTask || undefined,
      unorderedBatch: this.worker.batches ? batch : 1, // a job must not wait for another one in its lease
    };
    const limits = { timeoutMs: waitMs + RESPONSE_TIMEOUT_MS, signal: stopping.signal, lingerMs: STOP_MS };
    let sent!: Instant;
    const send = (signal: AbortSignal) => caller.guarded({ queue }, signal, () => {
      sent = new Instant();
      this.unanswered.add(popNumber);
      return pop({ client, path: { queue }, query, signal });
    });
    const response = await this.worker.retry(stopping.signal, async () => check(await bounded(limits, send))).catch((error: unknown) => {
      if (rejected(error)) this.unanswered.delete(popNumber);
      throw error;
    });
    this.unanswered.delete(popNumber);
    const popped: Partial<PopResponse> = response ?? {};
    if (conflation && popped.conflationConflict) {
      // The dispatcher releases the leases of a worker that is stopping.
      const owner = `group ${JSON.stringify(group)} of queue ${JSON.stringify(queue)}`;
      this.worker.fail(new Error(`conflation needs a new group, because ${owner} was created without it`));
    }
    return this.split(popped, sent);
  }

  /** Divides a response into its leases, and reports the messages that they skip. */
  private split(popped: Partial<PopResponse>, sent: Instant): Lease[] {
    const { messages = [] } = popped;
    const leases: Lease[] = [];
    for (let start = 0, end = 0; start < messages.length; start = end) {
      const first = messages[start];
      while (end < messages.length && messages[end].leaseId === first.leaseId && messages[end].partitionId === first.partitionId) end++;
      if (first.skipped) {
        const text = `retention deleted ${first.skipped} unread messages of partition ${JSON.stringify(first.partition)}`;
        this.worker.report('messages skipped', new Error(text));
      }
      leases.push(new Lease(messages.slice(start, end), popped, sent));
    }
    return leases;
  }
}
