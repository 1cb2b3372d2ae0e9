// The TypeScript worker of ../../model_test.go. ../../model_worker_test.go describes its configuration and steps.
import { AsyncLocalStorage } from 'node:async_hooks';
import { appendFileSync, existsSync, openSync, statSync, writeSync } from 'node:fs';
import { setTimeout as sleep } from 'node:timers/promises';
import { DeadLetter, Postpone, Regent, RetryAfter, Transaction, type ConsumeHandler, type ConsumeOptions } from '../src/index.js';
import { runTask } from './on-task.js';

type Task = { n: number; script: string[][] };
type Delivered = Parameters<ConsumeHandler<Task>>[0];
type Config = {
  url: string; database: string; dir: string; process: number; consumers: number; batches: boolean; options: ConsumeOptions; task?: string;
};

const TICK_MS = 50;
const HOLD_MS = 2500;
const config = JSON.parse(process.env.REGENT_TEST_WORKER ?? '') as Config;
const regent = new Regent(config.url);
const logFile = openSync(`${config.dir}/log`, 'a');
const contextOwner = new AsyncLocalStorage<string>();
const stop = new AbortController();
let calls = 0;

function log(kind: string, fields: object = {}): void {
  writeSync(logFile, `${JSON.stringify({ kind, at: Date.now(), process: config.process, ...fields })}\n`);
}

function nextSteps({ n, script }: Task): string[] {
  appendFileSync(`${config.dir}/${n}`, '.');
  return script[Math.min(statSync(`${config.dir}/${n}`).size, script.length) - 1];
}

async function ackInTransaction(message: Delivered): Promise<void> {
  const { Client } = await import('pg');
  const client = new Client(config.database);
  await client.connect();
  try {
    await client.query('BEGIN');
    const tx = regent.within(client);
    await tx.push('effects', { value: message.value.n });
    await tx.setOutput(message, message.value.n);
    await tx.ack(message);
    await client.query('COMMIT');
  } finally {
    await client.end();
  }
}

async function perform(step: string, message: Delivered): Promise<void> {
  const [name, ms] = step.split(':');
  if (name === 'sleep') await sleep(Number(ms));
  if (name === 'wait') await sleep(Number(ms), undefined, { signal: message.signal });
  while (name === 'hang' && !existsSync(`${config.dir}/gate`)) await sleep(TICK_MS);
  if (name === 'fail' || name === 'exit') throw new Error('planned failure');
  if (name === 'dead') throw new DeadLetter('planned');
  if (name === 'postpone') throw new Postpone(20);
  if (name === 'holdTask') throw new Postpone(HOLD_MS, { hold: 'task' });
  if (name === 'holdKey') throw new Postpone(HOLD_MS, { hold: 'key' });
  if (name === 'later') throw new RetryAfter(3_600_000);
  if (name === 'output') await regent.setOutput(message, Number(ms));
  if (name === 'crash') process.exit(9);
  if (name === 'ack') await ackInTransaction(message);
  if (name === 'commit') await regent.commit(new Transaction().push('effects', { value: message.value.n }).ack(message));
}

async function handle(consumer: number, messages: Delivered[]): Promise<void> {
  const call = ++calls;
  const numbers = messages.map((m) => m.value.n);
  const [{ attempt, unordered, leaseId: lease }] = messages;
  log('start', { call, consumer, messages: numbers, attempt, unordered, lease, text: contextOwner.getStore() });
  contextOwner.enterWith(`call ${call}`);
  try {
    for (const message of messages) {
      for (const step of nextSteps(message.value)) {
        log('step', { call, messages: [message.value.n], text: step });
        await perform(step, message);
      }
    }
  } catch (error) {
    log('end', { call, text: String(error) });
    throw error;
  }
  log('end', { call });
}

async function consume(consumer: number): Promise<void> {
  const options = { ...config.options, group: 'g', signal: stop.signal };
  try {
    if (config.task) await runTask<Task>(regent, config.task, options, (message) => handle(consumer, [message]));
    else if (config.batches) await regent.consumeBatch<Task>('q', options, (messages) => handle(consumer, messages));
    else await regent.consume<Task>('q', options, (message) => handle(consumer, [message]));
    log('return', { consumer });
  } catch (error) {
    log('return', { consumer, text: `${(error as Error).constructor.name}: ${(error as Error).message}` });
  }
  stop.abort();
}

process.on('SIGTERM', () => stop.abort());
log('tick');
setInterval(() => log('tick'), TICK_MS);
await Promise.all(Array.from({ length: config.consumers }, (_, i) => contextOwner.run('consume', consume, i)));
process.exit(0);
