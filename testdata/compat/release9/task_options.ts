// Written against the TypeScript client of release 9.
import { isDeepStrictEqual } from 'node:util';
import pg from 'pg';
import { JobFailed, Postpone, Regent, type AnyTask, type Failure } from 'regent-client';

const [url, token, queue, ...args] = process.argv.slice(2);
const regent = new Regent(url, { token });
const schedules = regent.schedules(`${queue}-periodic`);
const DAY_MS = 86_400_000;

interface Order {
  number: number;
  city: string;
  price: number;
}

const order = (number: number): Order => ({ number, city: 'Köln/Süd <&>', price: 1.5 });
const double = (value: Order) => 2 * value.number;

let reportFailure: ((failure: Failure<Order>) => void) | undefined;

function onFailure(failure: Failure<Order>): void {
  if (!reportFailure) throw new Postpone(200);
  reportFailure(failure);
}

const convert = regent.task(`${queue}-convert`, { onFailure, retryOn: () => false, maxBackoffMs: 60_000, rolloutMs: 60_000 }, async (value: Order, message) => {
  await message.setProgress(value.number);
  if (value.number < 0) throw new Error('out of stock');
});
const unique = regent.task(`${queue}-unique`, { unique: true, expiresMs: DAY_MS }, double);
const byCity = regent.task(`${queue}-by-city`, { unique: (value: Order) => value.city }, double);
const periodic = regent.task(`${queue}-periodic`, { cron: '0 6 29 2 *', timezone: 'Europe/Berlin', unique: true }, () => undefined);

async function inTransaction<T>(use: (connection: pg.Client) => Promise<T>): Promise<T> {
  const connection = new pg.Client(process.env.DATABASE_URL);
  await connection.connect();
  await connection.query('BEGIN');
  const result = await use(connection);
  await connection.query('COMMIT');
  await connection.end();
  return result;
}

async function working(tasks: AnyTask[], wait: () => Promise<void>): Promise<void> {
  const [worker, stop] = [regent.worker(), new AbortController()];
  for (const task of tasks) worker.add(task);
  await Promise.all([worker.run({ signal: stop.signal, noSignals: true }), wait().finally(() => stop.abort())]);
}

async function store(): Promise<string[]> {
  const [completed, dead] = await convert.enqueueMany([order(21), order(-1)]);
  await working([convert, periodic], async () => {
    await (await periodic.enqueue()).wait();
    await completed.wait();
    await dead.wait().catch((error: unknown) => {
      if (!(error instanceof JobFailed)) throw error;
    });
  });
  await schedules.pause('cron');
  await schedules.fire('cron');
  const expired = await unique.enqueue(order(0), { expiresAt: '2001-02-03T00:00:00Z' });
  const first = await unique.enqueue(order(1));
  const [second, third] = await inTransaction(async (within) => [
    await unique.enqueue(order(2), { within }),
    ...(await unique.enqueueMany([order(3), unique.prepare(order(4), { delayMs: DAY_MS })], { within })),
  ]);
  const keyed = await unique.enqueue(order(5), { uniqueKey: 'clé' });
  await byCity.enqueue(order(6));
  return [completed, dead, expired, first, second, third, keyed].map((job) => job.reference);
}

async function finish([completed, dead, expired, ...waiting]: string[]): Promise<void> {
  for (const reference of [completed, dead]) {
    const ended = await convert.job(reference).status();
    if (ended.worker && ended.startedAt && ended.finishedAt) console.log(`ended ${ended.state} ${ended.attempts}`, JSON.stringify(ended.progress));
  }
  const status = await unique.job(expired).status();
  if (status.expired && (await unique.job(waiting[0]).status()).expiresAt) console.log('expired', status.state);

  const repeated = [
    await inTransaction((within) => unique.enqueue(order(1), { within })),
    ...(await unique.enqueueMany([2, 3, 4, 7].map(order))),
    await unique.enqueue(order(0), { uniqueKey: 'clé' }),
  ];
  const [ofCity, fired] = [await byCity.enqueue(order(0)), await periodic.enqueue()];
  console.log('duplicates', [...repeated, ofCity, fired].map((job) => job.duplicate).join(' '));

  const failed = new Promise<Failure<Order>>((resolve) => (reportFailure = resolve));
  await working([convert, unique, byCity, periodic], async () => {
    const outputs = await Promise.all([...waiting.map((reference) => unique.job(reference).wait()), ofCity.wait()]);
    console.log('outputs', outputs.join(' '));
    await fired.wait();
    await failed;
  });
  const failure = await failed;
  if (isDeepStrictEqual(failure.payload, order(-1)) && failure.error.includes('out of stock') && failure.deadLetterId) {
    console.log('failure', (await convert.job(failure.reference).status()).state);
  }
  const schedule = await schedules.get('cron');
  if (schedule?.paused) console.log('paused', schedule.cron, schedule.timezone);
  // Order 1 was repeated in a transaction, so it can have a second run.
  console.log('duplicate', String((await unique.enqueue(order(2))).duplicate));
}

if (args[0] === 'store') console.log(...(await store()));
else await finish(args.length > 0 ? args : await store());
