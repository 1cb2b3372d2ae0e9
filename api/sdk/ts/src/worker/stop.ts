import { DeadLetter } from '../core/errors.js';
import { sleep } from '../core/retry.js';
import type { WorkerBase } from './base.js';
import type { Lease } from './lease.js';

/** The time in which a signal that is sent to all processes of a machine has reached each of them. */
const SIGNAL_SPREAD_MS = 250;
/** The time in which a process has handled its own signal. */
const SIGNAL_DELAY_MS = 50;
/** Limits the attempts beyond the retry limit, because a job may itself be what stops its workers. */
const STOP_REPEATS = 10;
const NEW_QUEUE_RETRY_LIMIT = 12;

/**
 * Reports whether a job that would fail for good runs again, because the worker is stopping. The same signal may have
 * ended a subprocess of the job, even before it has reached the worker. The wait for it is shorter after a short call,
 * so that jobs which fail at once hold their slots only briefly.
 */
export async function stopExcuses(worker: WorkerBase, lease: Lease, attempt: number, error: unknown): Promise<boolean> {
  if (error instanceof DeadLetter || lease.call === 'abandoned' || lease.call === 'outlived') return false;
  if (attempt > (worker.retryLimit ?? NEW_QUEUE_RETRY_LIMIT) + STOP_REPEATS) return false;
  return !(await sleep(Math.min(SIGNAL_DELAY_MS + performance.now() - lease.firstCall, SIGNAL_SPREAD_MS), worker.stopping.signal));
}
