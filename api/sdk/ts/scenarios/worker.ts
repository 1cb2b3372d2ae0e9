// The TypeScript worker of ../../scenarios_test.go. workerConfig in ../../worker_test.go describes it.
import { existsSync, mkdirSync, statSync, writeSync } from 'node:fs';
import { setTimeout as sleep } from 'node:timers/promises';
import { DeadLetter, pushInTransaction, Regent, Transaction, type ConsumeHandler, type ConsumeOptions, type Item } from '../src/index.js';
import { inputPrograms } from './input-programs.js';
import { programs } from './programs.js';

type Config = ConsumeOptions & { url: string; gate: string; program?: string; dsn?: string; tries?: number; callers?: number; rounds?: number };
const config = JSON.parse(process.env.REGENT_TEST_WORKER ?? '') as Config;
const regent = new Regent(config.url, config);

function print(...words: (string | number)[]): void {
  writeSync(1, `${words.join(' ')}\n`);
}

const handle: ConsumeHandler<{ n?: number; do: string }> = async (message) => {
  const { value, attempt, signal } = message;
  print('run', value.n ?? 0, attempt);
  if (value.do === 'fail') statSync(config.gate);
  if (value.do === 'fail once' && mkdirSync(`${config.gate}${value.n}`, { recursive: true })) throw new Error('first attempt');
  if (value.do === 'bug') throw new TypeError('email');
  if (value.do === 'bad text') throw new Error(`cut \ud83d \0 ${'x'.repeat(5000)}`);
  if (value.do === 'dead') throw new DeadLetter('never');
  if (value.do === 'crash') process.exit(9);
  if (value.do === 'headers') print('via', message.headers?.via ?? '-');
  if (value.do === 'block') Atomics.wait(new Int32Array(new SharedArrayBuffer(4)), 0, 0, 1300);
  if (value.do === 'slow') await sleep(300);
  if (value.do === 'commit') await regent.commit(new Transaction().ack(message));
  while (value.do === 'wait' && !existsSync(config.gate)) await sleep(10, undefined, { signal });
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
  await regent.consume('q', { ...config, group: 'g', waitMs: 3_600_000, signal: stop.signal, onError }, handle);
}

async function pushConcurrently(callers: number, rounds = 0): Promise<void> {
  for (let round = 0; round < rounds; round++) {
    await Promise.all(Array.from({ length: callers }, (_, value) => regent.push('q', { value })));
  }
}

async function pushInTransactions(dsn: string): Promise<void> {
  const items: Item<unknown>[] = [{ value: ['é"\\'], id: 'a', key: 'k' }, { value: null, partition: 'p' }, { value: 1, id: 'a' }, { value: 'text' }];
  const { Client } = await import('pg');
  const client = new Client(dsn);
  await client.connect();
  for (const end of ['ROLLBACK', 'COMMIT']) {
    await client.query('BEGIN');
    for (const r of [...(await pushInTransaction(client, 'q')), ...(await pushInTransaction(client, 'q', ...items))]) {
      print('pushed', r.status, r.partition, r.offset, r.messageId.length, r.transactionId.length);
    }
    await client.query(end);
  }
  await client.end();
}

const allPrograms = { ...programs, ...inputPrograms };
if (config.program) await allPrograms[config.program](regent, config);
else if (config.dsn) await pushInTransactions(config.dsn);
else if (config.callers) await pushConcurrently(config.callers, config.rounds);
else await consume();
