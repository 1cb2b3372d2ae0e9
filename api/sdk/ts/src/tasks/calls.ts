import type { SchemaOptions } from '../core/schema.js';
import type { Delivered } from '../core/types.js';
import { emitValues } from '../gen/sdk.gen.js';
import type { EmitRequest, QueueDefinition } from '../gen/types.gen.js';
import { reference } from '../operations/jobs.js';
import { ownOutputs, type OwnOutput } from '../operations/output.js';
import type { WorkerBase } from '../worker/base.js';
import { singleCalls, type Calls } from '../worker/calls.js';
import { ownHoldsOf } from '../worker/holds.js';
import type { JobOutput, Span } from '../worker/lease.js';
import { deliverOutput, lostOutput } from '../worker/output.js';
import { stopExcuses } from '../worker/stop.js';
import { mayRetry } from '../worker/task-failure.js';
import { JobValues } from './emit.js';
import { EmitSender } from './emit-sender.js';
import { JournalCalls } from './journal-calls.js';
import { DatabaseJournal } from './journal.js';
import { toTaskMessage, type TaskMessage } from './message.js';
import { Progress } from './progress.js';
import type { StepJob } from './step-execution.js';
import { StepDelivery, type StepHandler } from './steps.js';
import { encodeHandlerValue } from './values.js';

/** Handles one job. What it returns, unless undefined, is stored as the job's output. */
export type JobHandler<T, R> = (payload: T, message: TaskMessage<T>) => R | Promise<R>;

/** A JobHandler that uses neither the reference nor progress, and so can be called with any message. */
export type TaskHandler<T, R> = (payload: T, message: Delivered<T>) => R | Promise<R>;

const MAX_OUTPUT_BYTES = 65536;

const journalCalls = new WeakMap<WorkerBase, JournalCalls>();
const emitSenders = new WeakMap<WorkerBase, EmitSender>();

/** Returns the calls of a task's handler. */
export function taskCalls<T, R>(handler: StepHandler<T, R>, options: SchemaOptions<T> & { steps?: boolean }, definition: QueueDefinition): Calls {
  return {
    batches: false,
    task: definition,
    async handle(worker, span) {
      let output: R | undefined;
      let progress: Progress | undefined;
      let flushValues: (() => Promise<void>) | undefined;
      let ended = false;
      const flushBeforeAck = async () => void (await Promise.all([progress?.flush(), flushValues?.()]));
      const setProgress = async (value: unknown) => {
        if (ended) return;
        progress ??= new Progress(worker, span.lease.messages[span.start]);
        span.lease.flushProgress = flushBeforeAck;
        await progress.set(value);
      };
      const shared = options.steps ? journalCallsOf(worker) : undefined;
      const values = new JobValues(() => {
        const { partitionId, offset = 0, leaseId, consumerGroup } = span.lease.messages[span.start];
        const onBegin = (flush: () => Promise<void>) => void (ended || ([flushValues, span.lease.flushProgress] = [flush, flushBeforeAck]));
        return { sender: emitSenderOf(worker), lease: { partitionId, offset, leaseId, consumerGroup }, onBegin };
      });
      const delivery = new StepDelivery(values, shared && stepJob(worker, span, shared, values, definition.jobs?.mailbox === true));
      const job = { queue: worker.queue, setProgress, isCanceled: () => span.lease.hasCanceled(span.start, span.end) };
      const calls = singleCalls<T>(async (message) => void (output = await delivery.call(handler, toTaskMessage(message, job))), options);
      const ownOutput: OwnOutput = { message: span.lease.messages[span.start] };
      ownOutputs.set(span.lease.id, ownOutput);
      if (shared) shared.running++;
      try {
        await calls.handle(worker, span, undefined);
        delivery.throwIfStopped();
      } catch (error) {
        span.stepRetry = delivery.retry;
        throw delivery.errorAfter(error);
      } finally {
        if (shared) shared.running--;
        ownOutputs.delete(span.lease.id);
        [ended, span.lease.flushProgress] = [true, undefined];
        if (progress) await progress.close();
      }
      // This is outside the timeout and the middleware, so that only a successful attempt has an output.
      await deliverOutput(worker, span, encodeResult(worker, ownOutput.message.transactionId, output), ownOutput.isReserved);
    },
  };
}

function journalCallsOf(worker: WorkerBase): JournalCalls {
  const calls = journalCalls.get(worker) ?? new JournalCalls(worker.caller);
  journalCalls.set(worker, calls);
  return calls;
}

function emitSenderOf(worker: WorkerBase): EmitSender {
  const { signal } = worker.canceled;
  const send = (body: string) => worker.caller.singleAttempts(signal).once((client) => emitValues({ client, body: {} as EmitRequest, bodySerializer: () => body }));
  const sender = emitSenders.get(worker) ?? new EmitSender(send, signal);
  emitSenders.set(worker, sender);
  return sender;
}

function stepJob(worker: WorkerBase, span: Span, calls: JournalCalls, values: JobValues, hasMailbox: boolean): StepJob {
  const { lease, start } = span;
  const message = lease.messages[start];
  return {
    journal: new DatabaseJournal(worker.caller, calls, message, reference(worker.queue, message.partition, message.transactionId, message.offset ?? '')),
    values,
    hasMailbox,
    isStopping: () => worker.stopping.signal.aborted,
    isAboutToStop: (error) => stopExcuses(worker, lease, span.attempt, error),
    isLeaseLost: () => lease.hold === 'dropped',
    setHold: (error) => ownHoldsOf(worker).set(message, error),
    mayRetry: (error) => mayRetry(worker.retryOn, error, (failure) => worker.log('retryOn failed', {}, failure)),
    restartAttempts: (lastAttempt) => void ([span.attempt, message.lastAttempt] = [1, lastAttempt]),
    log: (text, step, error) => worker.log(text, { job: message.transactionId, step }, error),
    isCanceled: () => lease.hasCanceled(start, start + 1),
    noteCanceled: () => void ((lease.canceled ??= [])[start] = true),
    abort: (reason) => void (lease.completed === start && lease.controller?.abort(reason)),
  };
}

function encodeResult(worker: WorkerBase, transactionId: string, result: unknown): JobOutput | undefined {
  if (result === undefined) return undefined;
  try {
    const text = encodeHandlerValue(result, 'output');
    if (Buffer.byteLength(text) > MAX_OUTPUT_BYTES) throw new RangeError('the output is larger than 64 KiB');
    return { output: JSON.parse(text) as unknown };
  } catch (error) {
    return lostOutput(worker, transactionId, error);
  }
}
