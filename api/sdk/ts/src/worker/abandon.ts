import { HandlerTimeout, JobCanceled } from '../core/outcome.js';
import { settlesWithin } from '../core/waiting.js';
import type { PoppedMessage } from '../gen/types.gen.js';
import { gate } from './alone.js';
import type { WorkerBase } from './base.js';
import type { Dispatcher } from './dispatch.js';
import type { Span } from './lease.js';
import type { Renewer } from './renew.js';
import { observedSignals } from './timeout.js';

/**
 * Thrown by consume if it ends while abandoned handlers are still running. Nothing can stop them, and their messages
 * will be delivered again, so end the process. If another error has stopped consume, that is the cause.
 */
export class HandlersAbandoned extends Error {
  override name = 'HandlersAbandoned';
  /** The message of each handler, or the first one of its batch. */
  declare readonly messages: readonly PoppedMessage[];

  constructor(messages: readonly PoppedMessage[], options?: ErrorOptions) {
    const names = messages.map((m) => `message ${JSON.stringify(m.transactionId)} of partition ${JSON.stringify(m.partition)}`);
    super(`abandoned handlers are still running, so end the process: ${names.join(', ')}`, options);
    // It is not enumerable, so that a log of the error does not show the payloads.
    Object.defineProperty(this, 'messages', { value: messages });
  }
}

/** Gives up the calls that outlive the grace period after their timeout or their cancellation. */
export class Abandoner {
  /** The abandoned calls that are still running. */
  private readonly running = new Set<Span>();
  /** Those that were running when their number reached maxAbandoned. */
  private tooMany: Span[] = [];

  constructor(
    private readonly worker: WorkerBase,
    private readonly dispatcher: Dispatcher,
    private readonly renewer: Renewer,
  ) {}

  /** Has the outcome of call, unless it abandons it. The controller is that of the call's signal. */
  async supervise(span: Span, call: Promise<void>, controller: AbortController): Promise<void> {
    const { timeoutMs, graceMs } = this.worker.options;
    const { signal } = controller;
    const canceled = () => signal.reason instanceof JobCanceled;
    const cancellation = new Promise<void>((resolve) => signal.addEventListener('abort', () => canceled() && resolve()));
    if (!canceled() && (await settlesWithin(Promise.race([call, cancellation]), timeoutMs)) && !canceled()) return call;
    span.lease.call = 'timedOut';
    if (await settlesWithin(call, graceMs)) return call;
    const hang = canceled()
      ? new JobCanceled('the handler went on after the job was canceled, and was abandoned')
      : new HandlerTimeout(`the handler timed out after ${timeoutMs} ms, and was abandoned`);
    controller.abort(hang); // the call may still be in its middleware, to which the timeout does not apply
    observedSignals.add(signal); // middleware must not see a success after this failure
    await this.abandon(span, call, hang);
    throw hang;
  }

  /** Returns the messages that consume must name when it ends. */
  messages(): PoppedMessage[] {
    return (this.running.size > 0 ? [...this.running] : this.tooMany).map(({ lease, start }) => lease.messages[start]);
  }

  /**
   * With releaseAbandoned, it does not wait for the call. Otherwise it frees the slot and keeps the lease, until the
   * call ends or the dispatcher lets the partition go.
   */
  private async abandon(span: Span, call: Promise<void>, hang: Error): Promise<void> {
    const { worker } = this;
    const { lease } = span;
    const { partition, transactionId } = lease.messages[span.start];
    lease.call = 'abandoned';
    worker.report('handler abandoned', hang, undefined, { partition, transactionId });
    const ended = call.catch(() => {}).then(() => this.running.delete(span));
    if (this.running.add(span).size >= worker.options.maxAbandoned) {
      this.tooMany = [...this.running];
      worker.stopping.abort();
    }
    if (lease.hasTurn) await this.renewer.confirm(lease); // from now on, another handler can crash the process
    gate.leave(lease);
    if (worker.options.releaseAbandoned) return;
    await Promise.race([ended, this.dispatcher.setAside(lease)]);
    if (this.running.has(span)) lease.call = 'outlived';
  }
}
