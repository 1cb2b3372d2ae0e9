/**
 * The TypeScript application of the mixed workload. It pushes and handles jobs through Regent's client or pg-boss.
 * cmd/peers/process.go describes how it is controlled.
 */
import { once } from 'node:events';
import { createInterface } from 'node:readline';
import { setTimeout as sleep } from 'node:timers/promises';
import { pathToFileURL } from 'node:url';
import type * as SDK from '../../../../api/sdk/ts/src/index.js';

const QUEUE = 'bench';

interface Payload {
  job: { number: number; workMs: number; fails: boolean };
}

interface Config {
  system: string;
  dsn: string;
  url: string;
  /** The path of the compiled Regent client to measure. */
  sdk: string;
  handlers: number;
  rate: number;
  payloads: Payload[];
}

interface Queue {
  push(payload: Payload): Promise<unknown>;
  /** Calls handle for each job until stop is aborted, and returns when the running calls have ended. */
  consume(handle: (payload: Payload) => Promise<void>, stop: AbortSignal): Promise<void>;
}

async function openRegent(config: Config): Promise<Queue> {
  const { Regent } = (await import(pathToFileURL(config.sdk).href)) as typeof SDK;
  const regent = new Regent(config.url);
  const options = { group: 'workers', concurrency: config.handlers };
  return {
    push: (value) => regent.push(QUEUE, { value }),
    consume: (handle, signal) => regent.consume<Payload>(QUEUE, { ...options, signal }, (m) => handle(m.value)),
  };
}

/**
 * Each handler takes one job at a time, because a batch would wait for its slowest job. By polling alone, a handler
 * could then start at most two jobs a second, so the system "pg-boss" turns on notifications. It also polls as often as
 * it may, and retries as Regent does by default.
 */
async function openPgBoss(config: Config): Promise<Queue> {
  const { PgBoss } = await import('pg-boss');
  const tuned = config.system === 'pg-boss';
  const boss = new PgBoss({ connectionString: config.dsn, useListenNotify: tuned });
  await boss.start();
  await boss.createQueue(QUEUE, tuned ? { notify: true, retryLimit: 3, retryDelay: 1, retryBackoff: true } : {});
  const polling = tuned ? { pollingIntervalSeconds: 0.5, notifyPollingIntervalSeconds: 0.5 } : {};
  return {
    push: (payload) => boss.send(QUEUE, payload),
    consume: async (handle, stop) => {
      const stopped = once(stop, 'abort');
      await boss.work<Payload>(QUEUE, { localConcurrency: config.handlers, ...polling }, ([job]) => handle(job.data));
      await stopped;
      await boss.stop();
    },
  };
}

const input = createInterface({ input: process.stdin })[Symbol.asyncIterator]();
const config = JSON.parse((await input.next()).value as string) as Config;
const queue = await (config.system.startsWith('pg-boss') ? openPgBoss(config) : openRegent(config));
console.log('ready');

const starts: { number: number; ms: number }[] = [];
const pushes: Promise<unknown>[] = [];
if (!(await input.next()).done) {
  const started = performance.now();
  const stop = new AbortController();
  const consuming = queue.consume(async ({ job }) => {
    starts.push({ number: job.number, ms: performance.now() - started });
    await sleep(job.workMs);
    if (job.fails) throw new Error('this job always fails');
  }, stop.signal);
  for (const [n, payload] of config.payloads.entries()) {
    const early = started + (1000 * n) / config.rate - performance.now();
    if (early > 0) await sleep(Math.ceil(early));
    pushes.push(queue.push(payload));
  }
  await Promise.all([...pushes, input.next()]);
  stop.abort();
  await consuming;
}
process.stdout.write(`${JSON.stringify({ pushed: pushes.length, starts })}\n`, () => process.exit());
