// The TypeScript worker of ../../scenarios_test.go. workerConfig in ../../worker_test.go describes it.
import { existsSync, mkdirSync, statSync, writeSync } from 'node:fs';
import { setTimeout as sleep } from 'node:timers/promises';
import {
  DeadLetter, JobCanceled, Postpone, Regent, RetryAfter, Transaction,
  type BatchHandler, type ConsumeHandler, type ConsumeOptions, type HandlerMiddleware, type Item, type PushMiddleware, type RegentError,
} from '../src/index.js';
import { bytesPrograms } from './bytes-programs.js';
import { deploymentPrograms } from './deployments.js';
import { inputPrograms } from './input-programs.js';
import { runTask } from './on-task.js';
import { outcome, programs, say } from './programs.js';
import { queryPrograms } from './query-programs.js';
import { remotePrograms } from './remote-programs.js';
import { scripts } from './script-program.js';
import { registrations, runSeveral } from './several.js';

type Job = { n?: number; do: string };
type Config = ConsumeOptions & { loop?: string; task?: string; middleware?: boolean; database?: string; leaseMs?: number; graceMs?: number } & { url: string; gate: string; program?: string; dsn?: string; tries?: number; callers?: number; rounds?: number };
const config = JSON.parse(process.env.REGENT_TEST_WORKER ?? '') as Config;
const layers = config.middleware ? ['outer', 'inner'] : [];
const pushMiddleware = layers.map((name): PushMiddleware => (messages, next) => {
  for (const m of messages) m.headers.via = `${m.headers.via ?? ''}+${name}`;
  return next();
});
const handlerMiddleware = layers.map((name): HandlerMiddleware => async ({ queue, group, messages, attempt }, next) => {
  say(name, queue, group, messages.length, attempt);
  while ((messages[0].value as Job).do === 'wait in middleware' && !existsSync(config.gate)) await sleep(10);
  const call = next();
  say(name, await outcome(call));
  await call;
});
const regent = new Regent(config.url, { tries: config.tries, pushMiddleware, handlerMiddleware });

function print(...words: (string | number)[]): void {
  writeSync(1, `${words.join(' ')}\n`);
}

const handle: ConsumeHandler<Job> = async (message) => {
  const { value, attempt, signal } = message;
  print('run', value.n ?? 0, attempt);
  if (value.do.startsWith('own:')) return handleInTransaction(message);
  if (value.do === 'fail') statSync(config.gate);
  if (value.do === 'fail once' && mkdirSync(`${config.gate}${value.n}`, { recursive: true })) throw new Error('first attempt');
  if (value.do === 'bug') throw new TypeError('email');
  if (value.do === 'bad text') throw new Error(`cut \ud83d \0 ${'x'.repeat(5000)}`);
  if (value.do === 'dead') throw new DeadLetter('never');
  if (value.do === 'crash') process.exit(9);
  if (value.do === 'slow crash') await sleep(100).then(() => process.exit(9));
  if (value.do === 'stay') await sleep(3_600_000, undefined, { signal });
  if (value.do === 'cause' || value.do === 'finish') await sleep(3_600_000, undefined, { signal }).catch(() => {});
  if (value.do === 'cause') {
    print('canceled', String(signal.reason instanceof JobCanceled));
    signal.throwIfAborted();
  }
  if (value.do === 'output') await storeOutputs(message);
  if (value.do === 'headers') print('via', message.headers?.via ?? '-');
  if (value.do === 'block') Atomics.wait(new Int32Array(new SharedArrayBuffer(4)), 0, 0, 1300);
  if (value.do === 'postpone' && !existsSync(config.gate)) throw new Postpone(20);
  const [, hold, holdMs] = /^refused (task|key) (\d+)$/.exec(value.do) ?? [];
  if (hold && !existsSync(config.gate)) throw new Postpone(Number(holdMs), { hold: hold as 'task' | 'key' });
  if (value.do === 'retry after') throw new RetryAfter(3_600_000, 'busy');
  while (value.do === 'ignore' && !existsSync(config.gate)) await sleep(10);
  if (value.do === 'suspend') await suspend();
  if (value.do === 'slow') await sleep(300);
  if (value.do === 'commit') print('commits', message.transactionId, (message as { reference?: string }).reference ?? '');
  if (value.do === 'commit') await regent.commit(new Transaction().ack(message));
  while (value.do === 'wait' && !existsSync(config.gate)) await sleep(10, undefined, { signal });
};

/** Waits for the gate, and then acts as if the machine had been suspended for a day, which only the wall clock counts. */
async function suspend(): Promise<void> {
  while (!existsSync(config.gate)) await sleep(10);
  const { now } = Date;
  Date.now = () => now() + 86_400_000;
}

const handleInTransaction: ConsumeHandler<Job> = async (message) => {
  const [, before, inside, after] = message.value.do.split(':');
  const perform = (action: string): ReturnType<typeof handle> => handle({ ...message, value: { ...message.value, do: action } });
  await perform(before);
  const { Client } = await import('pg');
  const client = new Client(config.database);
  await client.connect();
  try {
    await client.query('BEGIN');
    const tx = regent.within(client);
    await tx.schedule('effects', String(message.value.n), null, { delayMs: 3_600_000 });
    await tx.push('effects', { value: message.value.n });
    await tx.ack(message);
    await perform(inside);
    await client.query('COMMIT');
  } finally {
    await client.end();
  }
  await perform(after);
};

const storeOutputs: ConsumeHandler<Job> = async (message) => {
  const store = (value: unknown, ttlMs?: number) =>
    regent.setOutput(message, value, { ttlMs }).catch((error: RegentError) => print('output', error.status, error.message));
  await store('x'.repeat(70_000));
  await store(1, -1000);
  await store({ done: 50 });
  await handle({ ...message, signal: message.signal, value: { do: 'wait' } });
  const { Client } = await import('pg');
  const client = new Client(config.database);
  await client.connect();
  await client.query('BEGIN');
  await regent.within(client).setOutput(message, ['é"', null], { ttlMs: 90_000 });
  await regent.within(client).ack(message);
  await client.query('COMMIT');
  await client.end();
  await store('late');
};

const handleAll: BatchHandler<Job> = async (messages) => {
  print('batch', ...messages.map((m) => m.value.n ?? 0));
  for (const message of messages) await handle(message);
};

async function consume(): Promise<void> {
  const stop = new AbortController();
  process.once('SIGTERM', () => {
    stop.abort();
    print('stopping');
  });
  const onError: ConsumeOptions['onError'] = (_, message) => {
    print('hook', message?.transactionId ?? '-');
    if (message) throw new Error('a broken hook must not end the loop');
  };
  const options = { ...config, group: 'g', waitMs: 3_600_000, signal: stop.signal, onError };
  if (config.task) return runTask(regent, config.task, options, handle);
  if (config.loop === 'batch') return regent.consumeBatch('q', options, handleAll);
  if (config.loop !== 'stream') return regent.consume('q', options, handle);
  await regent.stream<Job, number>('s', 'q').run(options, (cycle, signal) => {
    for (const m of cycle.messages) cycle.put('sum', (cycle.state.get('sum') ?? 0) + (m.value.n ?? 0));
    return handleAll(cycle.messages.map((m) => ({ ...m, attempt: 1, signal })));
  });
}

async function pushConcurrently(callers: number, rounds = 0): Promise<void> {
  for (let round = 0; round < rounds; round++) {
    await Promise.all(Array.from({ length: callers }, (_, value) => regent.push('q', { value, partition: String(value) })));
  }
}

async function pushInTransactions(dsn: string): Promise<void> {
  const items: Item<unknown>[] = [{ value: ['é"\\'], id: 'a', key: 'k' }, { value: null, partition: 'p' }, { value: 1, id: 'a' }, { value: 'text' }];
  const { Client } = await import('pg');
  const client = new Client(dsn);
  await client.connect();
  for (const end of ['ROLLBACK', 'COMMIT']) {
    await client.query('BEGIN');
    for (const r of [...(await regent.within(client).push('q')), ...(await regent.within(client).push('q', ...items))]) {
      print('pushed', r.status, r.partition, r.offset, r.messageId.length, r.transactionId.length);
    }
    await client.query(end);
  }
  await client.end();
}

const sagas = async () => (await import('./saga-program.js')).work(); // it defines tasks when it is imported
const allPrograms: typeof programs = { ...programs, ...inputPrograms, ...bytesPrograms, ...deploymentPrograms, ...remotePrograms, ...queryPrograms, registrations, scripts, sagas };
if (config.program) await allPrograms[config.program](regent, config);
else if (config.dsn) await pushInTransactions(config.dsn);
else if (config.callers) await pushConcurrently(config.callers, config.rounds);
else if (config.loop === 'several') await runSeveral(regent, config, handle, handleAll);
else await consume();
