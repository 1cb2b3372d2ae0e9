import { randomUUID } from 'node:crypto';
import { closeSync, openSync, utimesSync } from 'node:fs';
import type { Caller } from '../core/caller.js';
import { check, messageOf } from '../core/errors.js';
import { bounded, rejected, sleep, STOP_MS } from '../core/retry.js';
import { removeWorker, reportWorker } from '../gen/sdk.gen.js';
import type { WorkerReport } from '../gen/types.gen.js';
import { defaultName } from '../worker/consumer.js';

/** How often a worker with tasks reports itself. The server lists it for four times as long. */
const REPORT_INTERVAL_MS = 15_000;
/** How soon it reports again if it has become full or free. */
const CHANGE_INTERVAL_MS = 2000;
const ALIVE_INTERVAL_MS = 5000;

type Warn = (text: string, detail: unknown) => void;

/** Keeps a worker in the server's list and its definitions active, until the signal is aborted. A failure stops nothing. */
export async function report(caller: Caller, describe: () => Omit<WorkerReport, 'name'>, warn: Warn, ended: AbortSignal): Promise<void> {
  const request = { client: caller.transport, path: { id: randomUUID() } };
  const name = defaultName();
  let logged: string[] = [];
  const reasons = () => describe().tasks.map(({ waitsFor }) => waitsFor).join();
  let reported: string;
  do {
    reported = reasons();
    const send = async (signal: AbortSignal) => check(await reportWorker({ ...request, body: { name, ...describe() }, signal }))?.warnings;
    // The removal could overtake an interrupted report, which would then list the worker again.
    const warnings = await bounded({ timeoutMs: REPORT_INTERVAL_MS, signal: ended, lingerMs: STOP_MS }, send)
      .catch((error: unknown) => (rejected(error) ? [`it cannot report itself: ${messageOf(error)}`] : undefined));
    for (const warning of warnings ?? []) if (!logged.includes(warning)) warn('worker has a warning', warning);
    logged = warnings ?? logged;
  } while (await awaitReport(() => reasons() !== reported, ended));
  await bounded({ timeoutMs: STOP_MS }, (signal) => removeWorker({ ...request, signal })).catch(() => undefined);
}

/** Reports whether the signal is still active when the next report is due. */
async function awaitReport(isNeeded: () => boolean, ended: AbortSignal): Promise<boolean> {
  for (const due = performance.now() + REPORT_INTERVAL_MS; await sleep(Math.min(CHANGE_INTERVAL_MS, due - performance.now()), ended); ) {
    if (performance.now() >= due || isNeeded()) return true;
  }
  return false;
}

/**
 * Writes the file for an orchestrator's liveness check until the signal is aborted. That does not depend on the server,
 * because restarting workers would not end an outage.
 */
export async function showAlive(warn: Warn, ended: AbortSignal): Promise<void> {
  const path = process.env.REGENT_WORKER_ALIVE_FILE;
  if (!path) return;
  do {
    try {
      closeSync(openSync(path, 'a'));
      utimesSync(path, new Date(), new Date());
    } catch (error) {
      warn('cannot write REGENT_WORKER_ALIVE_FILE', error);
    }
  } while (await sleep(ALIVE_INTERVAL_MS, ended));
}
