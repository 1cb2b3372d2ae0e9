// Written against the TypeScript client of release 9.
import { isDeepStrictEqual } from 'node:util';
import pg from 'pg';
import { api, check, DeadLetter, JobFailed, Regent, type AnyTask } from 'regent-client';

const [url, token, queue, ...args] = process.argv.slice(2);
const regent = new Regent(url, { token });
const LONG_AGO = new Date('2001-02-03T04:05:06.789Z');
const calls: Record<string, number[]> = { urgent: [], ordered: [], latest: [], fair: [] };

interface Order {
  number: number;
  city: string;
  lines: (number | null)[];
}

const order = (number: number): Order => ({ number, city: 'Köln/Süd', lines: [1.5, null] });
const isWhole = (value: Order) => isDeepStrictEqual(value, order(value.number));
const city = (value: Order) => value.city;

function record(task: string, value: Order): Order {
  if (!isWhole(value)) throw new DeadLetter(`the payload has changed: ${JSON.stringify(value)}`);
  calls[task].push(value.number);
  return order(2 * value.number);
}

async function inTransaction<T>(use: (connection: pg.Client) => Promise<T>): Promise<T> {
  const connection = new pg.Client(process.env.DATABASE_URL);
  await connection.connect();
  await connection.query('BEGIN');
  const result = await use(connection);
  await connection.query('COMMIT');
  await connection.end();
  return result;
}

const early = regent.task(`${queue}-early`, { retryLimit: 1, backoffMs: 0, timeoutMs: 60_000 }, (value: Order) => {
  if (value.number < 0) throw new Error('out of stock');
  return order(2 * value.number);
});
const rate = { messages: 100, perSeconds: 1 };
const urgent = regent.task<Order, Order>(`${queue}-urgent`, { concurrency: 1, maxConcurrency: 1, rateLimit: rate, priority: 'low' }, (value, message) =>
  inTransaction(async (connection) => {
    const output = record('urgent', value);
    await regent.within(connection).setOutput(message, output);
    await regent.within(connection).ack(message);
    return output;
  }),
);
const ordered = regent.task(`${queue}-ordered`, { orderBy: city }, (value: Order) => record('ordered', value));
const latest = regent.task(`${queue}-latest`, { oneRunPer: city }, (value: Order) => void record('latest', value));
const fair = regent.task(`${queue}-fair`, { partitionBy: city, partitionConcurrency: 1, partitionRate: rate }, (value: Order) => record('fair', value));

async function working(tasks: AnyTask[], wait: () => Promise<void>): Promise<void> {
  const [worker, stop] = [regent.worker(), new AbortController()];
  for (const task of tasks) worker.add(task);
  await Promise.all([worker.run({ signal: stop.signal, noSignals: true }), wait().finally(() => stop.abort())]);
}

async function store(): Promise<string[]> {
  const [completed, dead] = [await early.enqueue(order(21)), await early.enqueue(order(-1))];
  await working([early], async () => {
    await completed.wait();
    await dead.wait().catch((error: unknown) => {
      if (!(error instanceof JobFailed)) throw error;
    });
  });
  const [low, canceled] = [await urgent.enqueue(order(1), { id: 'order-1' }), await urgent.enqueue(order(0))];
  const [high, scheduled] = await inTransaction(async (within) => {
    const jobs = [
      await urgent.enqueue(order(2), { priority: 'high', within }),
      await fair.enqueue(order(0), { id: 'order-7', delayMs: 86_400_000, within }),
    ];
    await regent.within(within).cancelJob(canceled.reference);
    return jobs;
  });
  const [first, second] = [await ordered.enqueue(order(3)), await ordered.enqueue(order(4))];
  const [replaced, newest] = [await latest.enqueue(order(5)), await latest.enqueue(order(6))];
  const due = await fair.enqueue(order(8), { at: LONG_AGO });
  return [completed, dead, canceled, scheduled, low, high, first, second, replaced, newest, due].map((job) => job.reference);
}

async function finish([completed, dead, canceled, scheduled, low, high, first, second, replaced, newest, due]: string[]): Promise<void> {
  const statuses = await Promise.all([completed, dead, canceled, scheduled, low, first].map((reference) => regent.job(reference).status()));
  console.log('states', ...statuses.map((status) => status.state));
  for (const reference of [low, high]) {
    console.log('priority', check(await api.getJob({ client: regent.client, path: { reference } }))?.partition.split('-')[1]);
  }
  const { attempts, lastError } = await early.job(dead).retry();
  console.log(`failed ${attempts}`, lastError?.includes('out of stock') ? 'times' : lastError);
  console.log('canceled', (await urgent.job(canceled).cancel()).state);
  await urgent.enqueue(order(0), { id: 'order-1' });
  const replacement = await fair.enqueue(order(7), { id: 'order-7', delayMs: 1 });
  const jobs = [early.job(completed), urgent.job(low), urgent.job(high), ordered.job(first), ordered.job(second), replacement, fair.job(due)];
  await working([urgent, ordered, latest, fair], async () => {
    const outputs = await Promise.all(jobs.map((job) => job.wait()));
    await latest.job(newest).wait();
    await latest.job(replaced).wait();
    console.log('outputs', ...outputs.map((output) => JSON.stringify(isWhole(output) ? output.number : output)));
  });
  calls.urgent.sort();
  calls.fair.sort();
  for (const [task, numbers] of Object.entries(calls)) console.log(task, numbers.join(' '));
}

if (args[0] === 'store') console.log(...(await store()));
else await finish(args.length > 0 ? args : await store());
