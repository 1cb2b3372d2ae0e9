import { check } from '../core/errors.js';
import { bounded, RESPONSE_TIMEOUT_MS } from '../core/retry.js';
import { defineJobQueue } from '../gen/sdk.gen.js';
import type { QueueDefinition } from '../gen/types.gen.js';
import type { WorkerBase } from './base.js';

/** Applies a task's definition before its worker pops, with the worker's retries. */
export async function applyDefinition(worker: WorkerBase, definition: QueueDefinition, reports: boolean): Promise<void> {
  const { caller, client, queue, stopping } = worker;
  const request = { client, path: { queue }, query: (reports ? { reports } : {}) as never, body: definition };
  const define = async (signal: AbortSignal) => check(await caller.guarded({ queue }, signal, () => defineJobQueue({ ...request, signal })));
  const applied = await worker.retry(stopping.signal, () => bounded({ timeoutMs: RESPONSE_TIMEOUT_MS, signal: stopping.signal }, define));
  for (const warning of applied?.warnings ?? []) worker.log('task has a warning', {}, warning);
}
