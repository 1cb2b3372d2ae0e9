import { check, errorText } from '../core/errors.js';
import { bounded, hasStatus, rejected, RESPONSE_TIMEOUT_MS } from '../core/retry.js';
import type { SchemaOptions } from '../core/schema.js';
import type { Delivered } from '../core/types.js';
import { setOutput } from '../gen/sdk.gen.js';
import type { OutputRequest, QueueDefinition } from '../gen/types.gen.js';
import { outputRequest } from '../operations/output.js';
import type { WorkerBase } from '../worker/base.js';
import { singleCalls, toMessage, type Calls } from '../worker/calls.js';
import type { Span } from '../worker/lease.js';
import { asUnsentOutput } from '../worker/task-failure.js';
import { toTaskMessage, type TaskMessage } from './message.js';
import { Progress } from './progress.js';
import { encodeTaskValue } from './values.js';

/** Handles one job. What it returns, unless undefined, is stored as the job's output. */
export type JobHandler<T, R> = (payload: T, message: TaskMessage<T>) => R | Promise<R>;

/** A JobHandler that uses neither the reference nor progress, and so can be called with any message. */
export type TaskHandler<T, R> = (payload: T, message: Delivered<T>) => R | Promise<R>;

/** How long storing an output may take once the grace period is over. */
const FINAL_TIMEOUT_MS = 5000;

/** Returns the calls of a task's handler. */
export function taskCalls<T, R>(handler: JobHandler<T, R>, options: SchemaOptions<T>, definition: QueueDefinition): Calls {
  return {
    batches: false,
    task: definition,
    async handle(worker, span) {
      let output: R | undefined;
      let progress: Progress | undefined;
      let ended = false;
      const setProgress = async (value: unknown) => {
        if (ended) return;
        const own = (progress ??= new Progress(worker, span.lease.messages[span.start]));
        span.lease.flushProgress = () => own.flush();
        await own.set(value);
      };
      const calls = singleCalls<T>(async (message) => void (output = await handler(message.value, toTaskMessage(message, worker.queue, setProgress))), options);
      try {
        await calls.handle(worker, span, undefined);
      } finally {
        [ended, span.lease.flushProgress] = [true, undefined];
        if (progress) await progress.close();
      }
      // The output is stored outside the timeout and the middleware, so that only a successful attempt has one.
      if (output !== undefined) await storeOutput(worker, span, output);
    },
  };
}

/** A value that cannot be stored does not fail the job, because another attempt would repeat the handler's effects. */
async function storeOutput(worker: WorkerBase, { lease, start, attempt }: Span, output: unknown): Promise<void> {
  const message = toMessage(lease.messages[start], attempt, worker.canceled);
  const none = outputRequest(message, null, {});
  let body: OutputRequest | undefined;
  let problem: unknown;
  try {
    body = { ...none, output: JSON.parse(encodeTaskValue(output, 'output')) as unknown };
  } catch (error) {
    problem = error;
  }
  if (body && !(problem = await sendOutput(worker, body))) return;
  worker.log('job has completed, but its output cannot be stored', { partition: message.partition, transactionId: message.transactionId }, problem);
  await sendOutput(worker, { ...none, error: errorText(problem) });
}

/** Returns the error if the server refuses the output. */
async function sendOutput(worker: WorkerBase, body: OutputRequest): Promise<unknown> {
  const { client, canceled } = worker;
  const limits = { timeoutMs: RESPONSE_TIMEOUT_MS, signal: canceled.signal, lingerMs: FINAL_TIMEOUT_MS };
  try {
    await worker.retry(canceled.signal, async () => check(await bounded(limits, (signal) => setOutput({ client, body, signal }))));
  } catch (error) {
    if (!rejected(error) || hasStatus(error, 401)) throw asUnsentOutput(error);
    // After a conflict, the handler has committed its own ack, or else the worker's ack is going to report the lost lease.
    if (!hasStatus(error, 409)) return error;
  }
  return undefined;
}
