// Written against the TypeScript client of release 9.
import pg from 'pg';
import { DeadLetter, Regent, type DebounceOptions, type Failure, type TaskScheduleOptions } from 'regent-client';

const [url, token, queue, ...args] = process.argv.slice(2);
const regent = new Regent(url, { token });
const DAY_MS = 86_400_000;
const tomorrow: DebounceOptions = { delayMs: DAY_MS };
const inBerlin: TaskScheduleOptions = { timezone: 'Europe/Berlin' };

let reportFailure: (failure: Failure<number>) => void;
const failed = new Promise<Failure<number>>((resolve) => (reportFailure = resolve));
const onFailure = (failure: Failure<number>) => reportFailure(failure);
const double = (value: number) => 2 * value;

const reindex = regent.task(`${queue}-reindex`, {}, double);
const report = regent.task(`${queue}-report`, { unique: true, priority: 'high', expiresMs: DAY_MS }, double);
const invoice = regent.task(`${queue}-invoice`, { onFailure }, async (value: number, message) => {
  if (value < 0) throw new DeadLetter('out of stock');
  await inTransaction((connection) => regent.within(connection).ack(message));
  return double(value);
});

async function inTransaction<T>(use: (connection: pg.Client) => Promise<T>): Promise<T> {
  const connection = new pg.Client(process.env.DATABASE_URL);
  await connection.connect();
  await connection.query('BEGIN');
  const result = await use(connection);
  await connection.query('COMMIT');
  await connection.end();
  return result;
}

async function onReport<Row extends pg.QueryResultRow>(query: string): Promise<Row> {
  return (await inTransaction((connection) => connection.query<Row>(query, [report.name]))).rows[0];
}

async function working(wait: () => Promise<void>): Promise<void> {
  const stop = new AbortController();
  await Promise.all([regent.work({ signal: stop.signal, noSignals: true }), wait().finally(() => stop.abort())]);
}

async function store(): Promise<string[]> {
  const running = await report.enqueue(0);
  await onReport('SELECT lease_id FROM queen.pop_v1($1, p_lease_seconds => 3600)');
  await running.cancel();
  const invoiced = await invoice.enqueue(4);
  await working(async () => {
    await (await report.enqueue(1)).wait();
    await invoiced.wait();
  });
  await report.setSchedule('leap', '0 6 29 2 *', 3, inBerlin);
  const first = await reindex.debounce('clé', 1, tomorrow);
  const second = await inTransaction((within) => reindex.debounce('clé', 2, { ...tomorrow, within }));
  return [first, second, invoiced].map((job) => job.reference);
}

async function finish([first, second, invoiced]: string[]): Promise<void> {
  await regent.schedules(report.name).fire('leap');
  const fired = await onReport<{ reference: string; duplicate: boolean }>("SELECT reference, duplicate FROM queen.enqueue_v2($1, '3')");
  const last = await reindex.debounce('clé', 5, { delayMs: 1 });
  console.log(`duplicates ${fired.duplicate} ${last.duplicate}`);
  console.log(`canceling ${(await report.enqueue(0)).canceling}`);
  console.log(`output pending ${(await invoice.job(invoiced).status()).outputPending ?? false}`);
  await invoice.enqueue(-1, { headers: { shop: 'Köln' } });
  const jobs = [reindex.job(first), reindex.job(second), report.job(fired.reference), invoice.job(invoiced), await invoice.enqueue(6)];
  await working(async () => {
    console.log('outputs', (await Promise.all(jobs.map((job) => job.wait()))).join(' '));
    console.log('failure', (await failed).headers?.shop);
  });
}

if (args[0] === 'store') console.log(...(await store()));
else await finish(args.length > 0 ? args : await store());
