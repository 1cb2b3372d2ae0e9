import { singleCalls, toMessage, type Calls } from './calls.js';
import { check, DeadLetter, errorText } from './errors.js';
import { setOutput } from './gen/sdk.gen.js';
import type { OutputRequest, QueueDefinition } from './gen/types.gen.js';
import type { Span } from './lease.js';
import { outputRequest } from './output.js';
import { bounded, hasStatus, rejected, RESPONSE_TIMEOUT_MS } from './retry.js';
import type { SchemaOptions } from './schema.js';
import type { Delivered } from './types.js';
import type { WorkerBase } from './worker-base.js';

/** Handles one job. What it returns, unless undefined, is stored as the job's output. */
export type TaskHandler<T, R> = (payload: T, message: Delivered<T>) => R | Promise<R>;

/** How long storing an output may take once the grace period is over. */
const FINAL_TIMEOUT_MS = 5000;

/** Returns the calls of a task's handler. */
export function taskCalls<T, R>(handler: TaskHandler<T, R>, options: SchemaOptions<T>, definition: QueueDefinition): Calls {
  return {
    batches: false,
    task: definition,
    async handle(worker, span) {
      let output: R | undefined;
      const calls = singleCalls<T>(async (message) => void (output = await handler(message.value, message)), options);
      await calls.handle(worker, span, undefined);
      // The output is stored outside the timeout and the middleware, so that only a successful attempt has one.
      if (output !== undefined) await storeOutput(worker, span, output);
    },
  };
}

/** A value that cannot be stored makes the job a dead letter, because a retry would repeat the handler's effects. */
async function storeOutput(worker: WorkerBase, { lease, start, attempt }: Span, output: unknown): Promise<void> {
  const { client, canceled } = worker;
  const refusal = (cause: unknown) => new DeadLetter(`the handler has succeeded, but its output cannot be stored: ${errorText(cause)}`, { cause });
  let body: OutputRequest;
  try {
    body = outputRequest(toMessage(lease.messages[start], attempt, canceled), output, {});
  } catch (error) {
    throw refusal(error);
  }
  const limits = { timeoutMs: RESPONSE_TIMEOUT_MS, signal: canceled.signal, lingerMs: FINAL_TIMEOUT_MS };
  try {
    await worker.retry(canceled.signal, async () => check(await bounded(limits, (signal) => setOutput({ client, body, signal }))));
  } catch (error) {
    // The handler has committed its own ack, or else the worker's ack is going to report that the lease is lost.
    if (hasStatus(error, 409)) return;
    throw rejected(error) && !hasStatus(error, 401) ? refusal(error) : error;
  }
}
