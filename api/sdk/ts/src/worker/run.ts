import { AsyncResource } from 'node:async_hooks';
import { TimeSlice } from '../core/waiting.js';
import type { AckItem } from '../gen/types.gen.js';
import type { Acker } from './ack.js';
import { gate } from './alone.js';
import type { CallingWorker, Calls } from './calls.js';
import type { Controls } from './controls.js';
import type { Dispatcher } from './dispatch.js';
import { failureAcks } from './failure.js';
import type { Fetcher } from './fetch.js';
import type { Lease, Span } from './lease.js';
import { mayExpire } from './lease-age.js';
import { runningLeases } from './own-ack.js';
import { ROTATION_MS } from './pace.js';
import type { Renewer } from './renew.js';
import { attemptContext, currentSignal } from './scope.js';

/** The delay of a suspect that cannot start, because another one is running. */
const ALONE_RETRY_MS = 5000;

/** Calls the handlers of the leases that have a slot. */
export class Runner {
  private readonly slice = new TimeSlice();
  /** Holds the AsyncLocalStorage context of the call of consume. */
  private readonly context = new AsyncResource('regent.consume');

  constructor(
    private readonly worker: CallingWorker,
    private readonly calls: Calls,
    private readonly parts: { controls: Controls; dispatcher: Dispatcher; fetcher: Fetcher; renewer: Renewer; acker: Acker },
  ) {}

  async run(lease: Lease): Promise<void> {
    const { dispatcher, fetcher, acker } = this.parts;
    const started = performance.now();
    await Promise.resolve(); // no handler may run inside the dispatcher
    runningLeases.set(lease.id, lease);
    try {
      lease.ending = await this.handleAll(lease);
    } catch (error) {
      this.worker.fail(error);
      lease.ending = lease.endAt(lease.ack(lease.completed, 'retry'), lease.completed, lease.messages.length);
    }
    runningLeases.delete(lease.id);
    if (!lease.ending) lease.completed = lease.messages.length;
    const elapsedMs = performance.now() - started;
    dispatcher.pace.observe(elapsedMs);
    fetcher.fitBatch(lease);
    // A second turn of this length would be too long. The next pop cannot get the partition while it is leased.
    if (this.worker.options.rotates && elapsedMs > 2 * ROTATION_MS && !lease.unordered && dispatcher.free === 0) acker.deferred = true;
    dispatcher.finish(lease);
  }

  /**
   * Calls the handler until it fails or may not start again. Returns the acks that end the lease then, or nothing if
   * all messages were completed.
   */
  private async handleAll(lease: Lease): Promise<AckItem[] | undefined> {
    const { worker, calls, slice } = this;
    const { acker, renewer, controls } = this.parts;
    const { messages } = lease;
    const refusal = lease.handling === 'alone' && (await this.takeTurn(lease));
    if (refusal) return refusal;
    if (lease.hasTurn && !(await this.confirmTurn(lease))) return lease.release(0);

    const size = lease.callSize(calls.batches);
    const active = () => !worker.stopping.signal.aborted && lease.hold !== 'dropped';
    for (let start = 0; start < messages.length; start += size) {
      const answered = start > 0 ? acker.progress(lease) : undefined;
      if (answered) await answered;
      if (!active() || (start > 0 && this.mustGiveWay(lease))) return lease.release(start);
      // A failure ends its lease, so only the first message can have failed before.
      const span: Span = { lease, start, end: start + size, attempt: start === 0 ? messages[0].deliveryAttempt : 1 };
      const context = this.context.runInAsyncScope(() => attemptContext(worker.queue, span));
      try {
        const prepared = calls.prepare && (await calls.prepare(worker, span));
        while (slice.over) await slice.next();
        let permitted;
        while ((permitted = controls.permit(lease, start)) !== false && active()) {
          if (permitted === undefined) await controls.refresh();
          else if (!mayExpire(lease.renewed, worker.options.leaseSeconds)) break;
          else if (lease.mustTakeBackStart(start, worker.options.leaseSeconds) || !(await renewer.confirm(lease))) return lease.release(start);
        }
        // Nothing may be awaited from the last check to the call, because another handler could block the event loop.
        if (permitted === false) lease.call = 'refused';
        if (!permitted || !active() || lease.hasCanceled(start, span.end) || lease.hasExpired(start)) return lease.release(start);
        if (!gate.enter(lease)) return lease.release(start);
        lease.call = 'started';
        if (start === 0) lease.firstCall = performance.now();
        const handle = () => calls.handle(worker, span, prepared);
        const signal = () => (lease.completed === span.start ? lease.controller?.signal : undefined);
        const call = worker.isTask ? () => currentSignal.run(signal, handle) : handle;
        await context.runInAsyncScope(worker.share ? () => worker.share?.lending(call, () => lease.controller?.signal) : call);
        if (span.unstarted) return lease.release(start); // middleware has caught the error
      } catch (error) {
        return span.unstarted ? lease.release(start) : await context.runInAsyncScope(() => failureAcks(worker, span, error));
      } finally {
        if (worker.plain && !calls.batches && lease.controller?.signal.aborted === false) worker.idleControllers.push(lease.controller);
        lease.controller = undefined;
        gate.leave(lease);
      }
    }
    return undefined;
  }

  /**
   * Reports whether a lease has had its slot for so long that other partitions come before its next call. The batch size
   * cannot prevent that for the first lease, or if the handler has become slower.
   */
  private mustGiveWay(lease: Lease): boolean {
    return this.worker.options.rotates && performance.now() - lease.firstCall >= ROTATION_MS;
  }

  /** Tries to hold the gate, tells the server whether the lease is alone, and reports whether it may start. */
  private async confirmTurn(lease: Lease): Promise<boolean> {
    const { signal } = this.worker.stopping;
    const { renewer } = this.parts;
    const isAlone = await gate.hold(lease, signal);
    if (!(await renewer.confirm(lease, signal, isAlone))) return false;
    // Only the confirmation tells whether the run is exclusive.
    if (lease.exclusive && !isAlone) return (await gate.hold(lease, signal)) && renewer.confirm(lease, signal, true);
    lease.mayShare = isAlone && !lease.exclusive;
    return true;
  }

  /** Waits until a lease can run alone. Returns the acks that release it if it cannot. */
  private async takeTurn(lease: Lease): Promise<AckItem[] | undefined> {
    const { worker } = this;
    const { partition, transactionId } = lease.messages[0];
    await gate.takeTurn(lease, worker.stopping.signal, worker.options.leaseSeconds * 1000);
    this.parts.acker.flush(); // a crash would lose the lingering acks
    if (lease.hasTurn) return void worker.log('message may have crashed a consumer, and runs alone', { partition, transactionId });
    if (worker.stopping.signal.aborted) return lease.release(0);
    worker.log('message may have crashed a consumer, and waits for another such message', { partition, transactionId });
    return lease.release(0).map((ack) => ({ ...ack, defaultRetryAfterMs: ALONE_RETRY_MS }));
  }
}
