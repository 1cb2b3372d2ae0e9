// The programs of ../../supervisor_programs_test.go.
import { setTimeout as sleep } from 'node:timers/promises';
import { HandlersAbandoned, StopForced, type BatchHandler, type ConsumeHandler, type ConsumeOptions, type Regent, type Worker } from '../src/index.js';
import { outcome, say, type Program } from './programs.js';

export async function runSeveral<T>(
  regent: Regent,
  config: ConsumeOptions & { cron?: string; linger?: boolean },
  handle: ConsumeHandler<T>,
  handleAll: BatchHandler<T>,
): Promise<void> {
  const options = { ...config, group: 'g', waitMs: 3_600_000 };
  const worker = regent.worker().handle('q', options, handle).handleBatch('batches', options, handleAll);
  if (config.cron) worker.schedule('batches', 'tick', config.cron, { n: 99, do: '' });
  const run = worker.run();
  const error = await run.catch((error: unknown) => error);
  say(error instanceof HandlersAbandoned || error instanceof StopForced ? error.name : await outcome(run));
  if (config.linger) await sleep(3_600_000);
}

export const registrations: Program = async (regent) => {
  const sayError = (action: () => unknown) => Promise.resolve().then(action).catch((error: Error) => say(error.message));
  const register = (worker: Worker, queue: string, group?: string) => worker.handle(queue, { group }, () => {});
  await sayError(() => regent.worker().run());
  for (const groups of [['', 'g', '__QUEUE_MODE__'], ['g', 'h', 'g']]) {
    await sayError(() => groups.reduce((worker, group) => register(worker, 'q', group), regent.worker()));
  }
  await sayError(() => ['other', 'q', 'q'].reduce((worker, queue) => worker.schedule(queue, 'tick', '@daily', null), regent.worker()));
  const stop = new AbortController();
  const worker = regent.worker().handle('q', {}, async () => {
    await sayError(() => worker.run());
    await sayError(() => register(worker, 'late'));
    if (process.listenerCount('SIGTERM') === 0) stop.abort();
  });
  await worker.run({ signal: stop.signal, noSignals: true });
};
