/** The queue systems. Regent's client is also that of released versions, so only what they have may be used. */
import { once } from 'node:events';
import { setTimeout as sleep } from 'node:timers/promises';
import { pathToFileURL } from 'node:url';
import pg from 'pg';
import type { WorkOptions } from 'pg-boss';
import type * as SDK from '../../../../api/sdk/ts/src/index.js';

const QUEUE = 'bench';
/** The shortest polling interval that pg-boss allows. */
const POLL_MS = 500;

export interface Payload {
  /** The start of the push, in microseconds since 1970. */
  sent: number;
  customer: string;
}

/** See processConfig in cmd/peers/process.go. */
export interface Config {
  system: string;
  dsn: string;
  url: string;
  /** The path of the compiled Regent client to measure. */
  sdk: string;
  payloads: Payload[];
  install: boolean;
  backlog: number;
  task: boolean;
  returns: boolean;
  consume: boolean;
  handlers: number;
  batches: boolean;
  reportEvery: number;
  callers: number;
  connections: number;
  rate: number;
  via: 'client' | 'transaction';
}

type Handle = (id: string, payload: Payload) => void;

export interface Queue {
  /** Resolves when the job is committed. */
  push(payload: Payload): Promise<unknown>;
  /** Calls handle for each job until stop is aborted, and returns when all of them are acknowledged. */
  consume(handle: Handle, stop: AbortSignal): Promise<void>;
}

export async function openQueue(config: Config): Promise<Queue> {
  if (config.system.startsWith('pg-boss')) return openPgBoss(config);
  const { Regent } = (await import(pathToFileURL(config.sdk).href)) as typeof SDK;
  return (config.task ? openTask : openMessages)(config, new Regent(config.url));
}

/** Returns a push that calls enqueue with the client of a transaction, if the configuration asks for one. */
function pushVia(config: Config, enqueue: (payload: Payload, client?: pg.PoolClient) => Promise<unknown>): Queue['push'] {
  if (config.via === 'client') return enqueue;
  const pool = new pg.Pool({ connectionString: config.dsn, max: config.connections });
  return async (payload) => {
    const client = await pool.connect();
    await client.query('BEGIN');
    await enqueue(payload, client);
    await client.query('COMMIT');
    client.release();
  };
}

function openTask(config: Config, regent: SDK.Regent): Queue {
  let handleJob: Handle;
  const task = regent.task(QUEUE, { concurrency: config.handlers }, (payload: Payload, m) => {
    handleJob(m.transactionId, payload);
    return config.returns ? { customer: payload.customer } : undefined;
  });
  return {
    push: pushVia(config, (payload, within) => task.enqueue(payload, within && { within })),
    consume: (handle, signal) => {
      handleJob = handle;
      return regent.work({ signal });
    },
  };
}

function openMessages(config: Config, regent: SDK.Regent): Queue {
  return {
    push: (value) => regent.push(QUEUE, { value }),
    consume: (handle, signal) => {
      const options = { group: 'workers', concurrency: config.handlers, signal };
      if (!config.batches) return regent.consume<Payload>(QUEUE, options, (m) => handle(m.transactionId, m.value));
      return regent.consumeBatch<Payload>(QUEUE, options, (batch) => {
        for (const m of batch) handle(m.transactionId, m.value);
      });
    },
  };
}

/** How pg-boss fetches: through this many calls of work, each with the options. */
interface Fetching {
  notify: boolean;
  workers: number;
  options: WorkOptions;
}

/**
 * Returns what the system "pg-boss" changes from "pg-boss-defaults", in which each handler fetches one job every two
 * seconds. It polls as often as it may, and the manual advises batches, and fetching without a pause while they are full.
 */
function tunePgBoss(config: Config): Fetching {
  const polling = { pollingIntervalSeconds: POLL_MS / 1000, notifyPollingIntervalSeconds: POLL_MS / 1000 };
  const batches = { batchSize: 500, burstWhenBatchFull: true, ...polling };
  // At a steady rate, notifications shorten the delay. Each makes every handler fetch, so there is only one.
  if (config.rate > 0) return { notify: config.consume, workers: 1, options: batches };
  // At full speed they would halve the rate. A few handlers cost the least CPU time per job.
  if (config.callers > 0) return { notify: false, workers: 4, options: batches };
  return { notify: false, workers: 1, options: { localConcurrency: Math.min(config.handlers, 4), ...batches } };
}

async function openPgBoss(config: Config): Promise<Queue> {
  const { PgBoss } = await import('pg-boss');
  const tuned = config.system === 'pg-boss';
  const untuned: Fetching = { notify: false, workers: 1, options: { localConcurrency: config.handlers } };
  const { notify, workers, options } = tuned ? tunePgBoss(config) : untuned;
  const boss = new PgBoss({ connectionString: config.dsn, useListenNotify: notify, ...(tuned && { max: config.connections }) });
  await boss.start();
  // Runs with different options share an empty installation, so each creates the queue itself.
  if (!config.install || config.backlog > 0) await boss.createQueue(QUEUE, { notify });
  for (let left = config.install ? config.backlog : 0; left > 0; left -= config.payloads.length) {
    await boss.insert(QUEUE, config.payloads.slice(0, left).map((data) => ({ data })));
  }
  return {
    push: pushVia(config, (payload, client) =>
      boss.send(QUEUE, payload, client && { db: { executeSql: (text, values) => client.query(text, values) } }),
    ),
    consume: async (handle, stop) => {
      const stopped = once(stop, 'abort');
      for (let n = 0; n < workers; n++) {
        // If they all polled at the same moments, the callers would wait for them in between.
        if (n > 0) await sleep(POLL_MS / workers);
        await boss.work<Payload>(QUEUE, options, (jobs) => {
          for (const job of jobs) handle(job.id, job.data);
          return Promise.resolve();
        });
      }
      await stopped;
      await boss.stop();
    },
  };
}
