/**
 * The TypeScript application of the benchmarks. It drains a queue through Regent's client or pg-boss.
 * cmd/peers/process.go describes how it is controlled.
 */
import { once } from 'node:events';
import { createInterface } from 'node:readline';
import { pathToFileURL } from 'node:url';
import type { WorkOptions } from 'pg-boss';
import type * as SDK from '../../../../api/sdk/ts/src/index.js';

const QUEUE = 'bench';

interface Config {
  system: string;
  dsn: string;
  url: string;
  /** The path of the compiled Regent client to measure. */
  sdk: string;
  handlers: number;
  batches: boolean;
  reportEvery: number;
  fill: number;
  payloads: object[];
}

/** Calls handle for each message until stop is aborted, and returns when all of them are acknowledged. */
type Consume = (handle: (id: string) => void, stop: AbortSignal) => Promise<void>;

/**
 * All that the system "pg-boss" changes from "pg-boss-defaults". By default each handler fetches one job every two
 * seconds. For a backlog, the manual advises batches and fetching without a pause while they are full. A few
 * handlers with batches of 500 cost the least CPU time per job; larger batches gain nothing.
 */
function tunePgBoss(handlers: number): WorkOptions {
  return { localConcurrency: Math.min(handlers, 4), batchSize: 500, burstWhenBatchFull: true, pollingIntervalSeconds: 0.5 };
}

async function openRegent(config: Config): Promise<Consume> {
  const { Regent } = (await import(pathToFileURL(config.sdk).href)) as typeof SDK;
  const regent = new Regent(config.url);
  const options = { group: 'workers', concurrency: config.handlers };
  if (config.batches) {
    return (handle, signal) =>
      regent.consumeBatch(QUEUE, { ...options, signal }, (batch) => batch.forEach((m) => handle(m.transactionId)));
  }
  return (handle, signal) => regent.consume(QUEUE, { ...options, signal }, (m) => handle(m.transactionId));
}

async function openPgBoss(config: Config): Promise<Consume> {
  const { PgBoss } = await import('pg-boss');
  const boss = new PgBoss(config.dsn);
  await boss.start();
  await boss.createQueue(QUEUE);
  for (let left = config.fill; left > 0; left -= config.payloads.length) {
    await boss.insert(QUEUE, config.payloads.slice(0, left).map((data) => ({ data })));
  }
  const options = config.system === 'pg-boss' ? tunePgBoss(config.handlers) : { localConcurrency: config.handlers };
  return async (handle, stop) => {
    const stopped = once(stop, 'abort');
    await boss.work(QUEUE, options, (jobs) => Promise.resolve(jobs.forEach((job) => handle(job.id))));
    await stopped;
    await boss.stop();
  };
}

const input = createInterface({ input: process.stdin })[Symbol.asyncIterator]();
const config = JSON.parse((await input.next()).value as string) as Config;
const consume = await (config.system.startsWith('pg-boss') ? openPgBoss(config) : openRegent(config));
console.log('ready');

const seen = new Set<string>();
let handled = 0;
if (!(await input.next()).done) {
  const stop = new AbortController();
  void input.next().then(() => stop.abort());
  await consume((id) => {
    seen.add(id);
    if (++handled % config.reportEvery === 0) console.log('progress');
  }, stop.signal);
}
// A pg-boss instance that never consumed still has open connections.
process.stdout.write(`${JSON.stringify({ handled, distinct: seen.size })}\n`, () => process.exit());
