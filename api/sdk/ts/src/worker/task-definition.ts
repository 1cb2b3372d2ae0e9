import { check } from '../core/errors.js';
import { sendDefinition } from '../core/older-releases.js';
import { bounded, RESPONSE_TIMEOUT_MS } from '../core/retry.js';
import { defineJobQueue } from '../gen/sdk.gen.js';
import type { QueueDefinition } from '../gen/types.gen.js';
import type { WorkerBase } from './base.js';

/** Applies a task's definition before its worker pops, with the worker's retries. */
export async function applyDefinition(worker: WorkerBase, definition: QueueDefinition, reports: boolean): Promise<void> {
  const { caller, client, queue, stopping } = worker;
  const define = async (body: QueueDefinition, signal: AbortSignal) => {
    await caller.guardSlashes({ queue }, signal);
    return check(await defineJobQueue({ client, path: { queue }, query: (reports ? { reports } : {}) as never, body, signal }));
  };
  const limits = { timeoutMs: RESPONSE_TIMEOUT_MS, signal: stopping.signal };
  const applied = await sendDefinition(definition, (body) => worker.retry(stopping.signal, () => bounded(limits, (signal) => define(body, signal))));
  for (const warning of applied?.warnings ?? []) worker.log('task has a warning', {}, warning);
}
