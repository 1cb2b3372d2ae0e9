// Written against the TypeScript client of release 9.
import { once } from 'node:events';
import pg from 'pg';
import { Batcher, HandlerTimeout, Postpone, Regent, RetryAfter, type HandlerMiddleware, type PushMiddleware } from 'regent-client';

const [url, token, queue] = process.argv.slice(2);
const [second, third] = [`${queue}-second`, `${queue}-third`];
const HOUR = 3_600_000;

const addTenant: PushMiddleware = (messages, next) => {
  for (const message of messages) message.headers.tenant = 'acme';
  return next();
};
const printCall: HandlerMiddleware = ({ attempt, messages }, next) => {
  console.log(`attempt ${attempt}`, ...messages.map((message) => message.headers?.tenant));
  return next();
};
const regent = new Regent(url, { token, timeoutMs: 60_000, pushMiddleware: [addTenant], handlerMiddleware: [printCall] });

await regent.queue(queue).configure({ spreadPartitions: 4 });
const group = regent.queue(queue).group('app');
await group.setControls({ paused: true, maxConcurrency: 2, rateLimit: { messages: 100, perSeconds: 1 } });
await regent.queue(queue).pause();
const controls = await group.controls();
if (controls.paused && controls.queuePaused) console.log(`paused ${controls.maxConcurrency} ${controls.rateLimit?.messages}`);
await regent.queue(queue).resume();
await group.setControls({ paused: false, rateLimit: null });

const batcher = new Batcher<string>(regent, queue);
await batcher.push({ value: 'first', key: 'k', headers: { color: 'grün' } });
await batcher.close();

const outcomes: Error[] = [new Postpone(10), new RetryAfter(10, 'busy')];
let stop = new AbortController();
await regent.consume<string>(queue, { group: 'app', backoffMs: HOUR, signal: stop.signal }, async (message) => {
  const outcome = outcomes.shift();
  if (outcome) throw outcome;
  console.log(message.value, message.partition, message.headers?.color);
  const connection = new pg.Client(process.env.DATABASE_URL);
  await connection.connect();
  await connection.query('BEGIN');
  const transaction = regent.within(connection);
  console.log('pushed', (await transaction.push(second, { value: 'slow' }))[0].status);
  await transaction.schedule(second, 'later', 0, { delayMs: HOUR });
  if (await transaction.cancel(second, 'later')) await transaction.ack(message);
  await connection.query('COMMIT');
  await connection.end();
  stop.abort();
});

function onError(error: unknown): void {
  if (error instanceof HandlerTimeout) {
    console.log('timeout');
    stop.abort();
  }
}
stop = new AbortController();
await regent.consume(second, { group: 'app', timeoutMs: 50, backoffMs: HOUR, signal: stop.signal, onError }, async ({ signal }) => {
  if (!signal.aborted) await once(signal, 'abort');
});
await regent.queue(second).group('app').deadLetter('Default', 0, 'set aside');
console.log(`redriven ${(await regent.queue(second).redrive({ error: 'set aside' })).moved}`);
await regent.push(second, { value: 'next' });
stop = new AbortController();
await regent.consumeBatch<string>(second, { group: 'app', from: 'earliest', signal: stop.signal }, (messages) => {
  console.log(...messages.map((message) => message.value), messages[0].headers?.['regent-only-group']);
  stop.abort();
});

const schedules = regent.schedules<number>(third);
await schedules.set('leap', '0 6 29 2 *', 7, { timezone: 'Europe/Berlin', headers: { tenant: 'cron' }, paused: true });
await schedules.resume('leap');
await schedules.pause('leap');
for await (const schedule of schedules.list()) {
  if (schedule.paused) console.log('schedules', schedule.name, schedule.timezone);
}
await schedules.fire('leap');
if ((await schedules.delete('leap')) && !(await schedules.get('leap'))) console.log('deleted');

stop = new AbortController();
const stream = regent.stream<number, number>(third, third);
await stream.run({ signal: stop.signal }, (cycle) => {
  cycle.put(cycle.messages[0].headers?.['regent-schedule'] ?? '', cycle.messages[0].value);
  stop.abort();
});
for await (const partition of stream.partitions()) {
  console.log(`state ${(await stream.open(partition.partition_id)).state.get('leap')}`);
}
