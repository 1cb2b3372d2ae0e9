// Gets the result of a task to the server. The Go client's worker_output.go describes the ways.
import { check, errorText } from '../core/errors.js';
import { bounded, hasStatus, rejected, RESPONSE_TIMEOUT_MS } from '../core/retry.js';
import { ackBatch, ackWithOutputs, setOutput } from '../gen/sdk.gen.js';
import type { AckOutputItem, AckResult } from '../gen/types.gen.js';
import type { WorkerBase } from './base.js';
import type { JobOutput, Span } from './lease.js';
import { sendOptional } from './proxy.js';

/** How long an ack or an output may take once the grace period is over. */
const FINAL_ACK_TIMEOUT_MS = 5000;
const TOO_LATE = 'the lease has ended; call setOutput in the transaction that completes the job, before ack';

/** Leaves the result of a successful call for its ack, or stores it now if the handler has sent its own. */
export async function deliverOutput(worker: WorkerBase, { lease, start }: Span, output: JobOutput | undefined, isReserved = false): Promise<void> {
  if (isReserved) {
    const item = { ...lease.ack(start, 'completed'), ...output };
    try {
      const isStored = await worker.retry(worker.canceled.signal, () => store(worker, item));
      if (output && !isStored) lostOutput(worker, item.transactionId, TOO_LATE);
      return;
    } catch (error) {
      worker.report('output failed', error);
    }
  }
  if (output) (lease.outputs ??= new Map()).set(start, output);
}

/** Makes one attempt at sending acks and their outputs. With canSplit, the caller handles too large a request. */
export async function postAcks(worker: WorkerBase, items: AckOutputItem[], canSplit: boolean): Promise<AckResult[] | undefined> {
  const { client, options } = worker;
  const body = { consumerGroup: options.group, acknowledgments: items };
  const outputs = items.filter((item) => item.output !== undefined || item.outputError);
  if (outputs.length > 0) {
    try {
      return check(await request(worker, (signal) => ackWithOutputs({ client, body, signal })));
    } catch (error) {
      if (!isRefusal(error) || (canSplit && hasStatus(error, 413))) throw error;
    }
    for (const item of outputs) await store(worker, item); // the ack reports a lease that has ended
    body.acknowledgments = items.map((item) => ({ ...item, output: undefined, outputError: undefined }));
  }
  return check(await request(worker, (signal) => ackBatch({ client, body, signal })));
}

/** Stores the output of an ack by itself, or why it is refused. Resolves to false if the lease no longer allows that. */
async function store(worker: WorkerBase, item: AckOutputItem): Promise<boolean> {
  const { partitionId = '', offset = 0, leaseId, output, outputError = '' } = item;
  const value = output === undefined ? { output: null, error: outputError } : { output };
  const body = { partitionId, offset, leaseId: leaseId ?? '', consumerGroup: worker.options.group, ...value };
  try {
    await request(worker, (signal) => sendOptional(worker.client, signal, async () => check(await setOutput({ client: worker.client, body, signal }))));
  } catch (error) {
    if (!isRefusal(error)) throw error;
    if (hasStatus(error, 409)) return false;
    if (output !== undefined) return store(worker, { partitionId, offset, leaseId, ...lostOutput(worker, item.transactionId, error) });
  }
  return true;
}

function request<R>(worker: WorkerBase, send: (signal: AbortSignal) => Promise<R>): Promise<R> {
  return bounded({ timeoutMs: RESPONSE_TIMEOUT_MS, signal: worker.canceled.signal, lingerMs: FINAL_ACK_TIMEOUT_MS }, send);
}

function isRefusal(error: unknown): boolean {
  return rejected(error) && !hasStatus(error, 401);
}

/** Logs why a result cannot be stored. That fails no job, because another attempt would repeat its effects. */
export function lostOutput(worker: WorkerBase, transactionId: string | undefined, problem: unknown): JobOutput {
  worker.log('job has completed, but its output cannot be stored', { transactionId }, problem);
  return { outputError: errorText(problem) };
}
