// The application of steps_program_test.go.
/// <reference lib="esnext.array" />
import type { Pool, PoolClient } from 'pg';
import {
  ChildFailed, ChildTimeout, DeadLetter, Postpone, Regent, RegentError, RetryAfter, SignalTimeout, StepFailed, Transaction,
  type Cancellation, type EmittedItem, type Failure, type HandlerMiddleware, type Priority, type PushMiddleware, type StepMessage, type Task, type TaskChild, type TaskChildren,
  type TaskSpawner,
} from '../src/index.js';
import { say, type Program } from './programs.js';

interface Call {
  do: string;
  name?: string;
  value?: unknown;
  calls?: Call[];
  ms?: number;
  task?: string;
  id?: string;
  priority?: Priority;
  reference?: string;
  catch?: boolean;
  retryLimit?: number;
  handler?: Call[];
  rethrow?: boolean;
}

interface Config {
  url: string;
  scripts: string;
  database: string;
  leaseMs: number;
  scriptTasks: { name: string; steps: boolean; mailbox?: boolean; key?: string; hook?: boolean; cancelHook?: boolean; retryLimit: number; concurrency: number; maxConcurrency?: number }[];
}

interface Run {
  regent: Regent;
  config: Config;
  pool: Pool;
  tasks: Record<string, Task<string, unknown> & TaskSpawner<unknown, string>>;
  job: string;
  message: StepMessage<unknown>;
  spawned: Record<string, unknown>;
  /** These are set inside a step. */
  key?: string;
  tx?: PoolClient;
}

const observed = 'observed';

async function tell({ config, job }: Run, event: object): Promise<Call[]> {
  return (await fetch(config.scripts, { method: 'POST', body: JSON.stringify({ job, ...event }) })).json() as Promise<Call[]>;
}

function kindOf(error: unknown): string {
  if (error instanceof ChildFailed) return `ChildFailed(${error.completed} completed, ${error.failed} failed)`;
  const kind = [StepFailed, SignalTimeout, ChildTimeout].find((type) => error instanceof type);
  return kind?.name ?? (error instanceof RegentError ? String(error.status) : 'error');
}

function describeItem({ cursor, step = '', value, retracted, truncated }: EmittedItem): string {
  return `${cursor} ${step}:${retracted ? 'retracted' : truncated ? 'truncated' : JSON.stringify(value)}`;
}

async function perform(run: Run, calls: Call[] = []): Promise<unknown> {
  let value: unknown;
  for (const call of calls) {
    try {
      value = await execute(run, call);
    } catch (error) {
      if (!call.catch) throw error;
      value = undefined;
      await tell(run, { do: call.do, name: call.name, error: kindOf(error) });
      continue;
    }
    const reported = value instanceof Date ? 'the value has not passed through JSON' : value;
    if (call.name && call.do !== 'ask' && call.do !== 'patched') await tell(run, { do: call.do, name: call.name, value: reported });
  }
  return value;
}

async function execute(run: Run, call: Call): Promise<unknown> {
  const { message, tasks } = run;
  const { name = '', value, calls = [], ms, task = '', reference = '', retryLimit } = call;
  switch (call.do) {
    case 'value': return value;
    case 'time': return new Date(0);
    case 'unencodable': return { toJSON: () => { throw new TypeError('it has no JSON form'); } };
    case 'fail': throw new Error(value as string);
    case 'postpone': throw new Postpone(ms!, { hold: value as 'task' });
    case 'retryAfter': throw new RetryAfter(ms!, 'busy', { hold: value as 'task' });
    case 'dead': throw new DeadLetter(value as string);
    case 'try': return attempt(run, call);
    case 'patched': return branch(run, call);
    case 'lastAttempt': return message.lastAttempt ?? false;
    case 'ask': return perform(run, await tell(run, { do: 'ask', name }));
    case 'together': return void (await Promise.all(calls.map((each) => perform(run, [each]))));
    case 'step': return message.step(name, ({ key }) => perform({ ...run, key }, calls), { retryLimit });
    case 'transaction': return message.step(name, (tx, { key }) => perform({ ...run, key, tx }, calls), { transaction: run.pool, retryLimit });
    case 'key': return run.key;
    case 'write': return void (await run.tx!.query('INSERT INTO effects VALUES ($1, $2)', [run.job, value]));
    case 'commit': return void (await run.tx!.query('COMMIT'));
    case 'setRole': return void (await run.tx!.query(`SET LOCAL ROLE ${run.tx!.escapeIdentifier(value as string)}`));
    case 'ack': return acknowledge(run);
    case 'commitAck': return void (await run.regent.commit(new Transaction().ack(message)));
    case 'sleep': return message.sleep(name, ms ?? 0);
    case 'sleepUntil': return message.sleep(name, new Date(ms!));
    case 'signal': return message.waitForSignal(name, { timeoutMs: ms });
    case 'send': return (await tasks[task].job(reference).sendSignal(name, value, { within: run.tx })).duplicate;
    case 'emit': return message.emit(value ?? null);
    case 'emitMany': return Array.from({ length: value as number }).forEach((_, i) => message.emit(String(i).padEnd(ms ?? 0)));
    case 'emitted': return Array.fromAsync(tasks[task].job(reference).emitted({ after: call.id }), describeItem);
    case 'receive': return message.receive(name, { timeoutMs: ms });
    case 'closeMailbox': return message.closeMailbox();
    case 'mail': return (await tasks[task].job(reference).send(value, { id: call.id, within: run.tx })).duplicate;
    case 'unread': return tasks[task].job(reference).unread();
    case 'redrive': return void (await tasks[task].job(reference).redrive({ fromStep: value as string | undefined }));
    case 'journal': return (await tasks[task].job(reference).journal()).map((entry) => `${entry.kind} ${entry.name} ${entry.state}`);
    default: return executeForChildren(run, call);
  }
}

async function branch(run: Run, { name = '', calls, handler }: Call): Promise<unknown> {
  const isNew = await run.message.patched(name);
  await tell(run, { do: 'patched', name, value: isNew });
  return perform(run, isNew ? calls : handler);
}

async function attempt(run: Run, { calls, handler, rethrow }: Call): Promise<unknown> {
  try {
    return await perform(run, calls);
  } catch (error) {
    if (![StepFailed, ChildFailed, SignalTimeout, ChildTimeout].some((type) => error instanceof type)) throw error;
    const value = await perform(run, handler);
    if (rethrow) throw error;
    return value;
  }
}

async function acknowledge({ regent, pool, message }: Run): Promise<void> {
  const client = await pool.connect();
  try {
    await client.query('BEGIN');
    await regent.within(client).ack(message);
    await client.query('COMMIT');
  } finally {
    client.release(true);
  }
}

const jobOptions = ({ id, ms, priority }: Call) => ({ id, delayMs: ms, priority });

async function* items(run: Run, task: string, calls: Call[]): AsyncGenerator<ReturnType<Run['tasks'][string]['prepare']>> {
  for (const call of calls) {
    if (call.do === 'item') yield run.tasks[task].prepare(call.value as string, jobOptions(call));
    else if (call.do === 'ask') yield* items(run, task, await tell(run, { do: 'ask', name: call.name }));
    else await perform(run, [call]);
  }
}

async function executeForChildren(run: Run, call: Call): Promise<unknown> {
  const { message, tasks, spawned } = run;
  const { name = '', calls = [], ms: timeoutMs, task = '' } = call;
  const children = spawned[name] as TaskChildren<unknown> & TaskChild<unknown>;
  switch (call.do) {
    case 'spawn': return void (spawned[name] = await tasks[task].spawn(message, name, calls[0].value as string, jobOptions(calls[0])));
    case 'spawnList': return void (spawned[name] = await tasks[task].spawnMany(message, name, calls.map((item) => item.value as string)));
    case 'spawnFrom': return void (spawned[name] = await tasks[task].spawnMany(message, name, items(run, task, calls)));
    case 'wait': return children.wait({ timeoutMs });
    case 'results': return children.results({ timeoutMs });
    case 'result': return children.result({ timeoutMs });
  }
  const outcomes = [];
  for await (const { reference, state, output, error } of children.outcomes()) outcomes.push([reference, state, output, error ?? '']);
  return outcomes;
}

const observePush: PushMiddleware = (messages, next) => {
  if (messages[0]?.queue === observed) {
    say('chunk', messages.length);
    messages[0].headers.via = 'middleware';
  }
  return next();
};

const observeHandler: HandlerMiddleware = ({ queue }, next) => next().catch((error: unknown) => {
  if (queue === observed && error instanceof Postpone) say('postponed');
  throw error;
});

export const scripts: Program = async (_, given) => {
  const config = given as unknown as Config;
  const regent = new Regent(config.url, { pushMiddleware: [observePush], handlerMiddleware: [observeHandler] });
  const { Pool } = await import('pg');
  const pool = new Pool({ connectionString: config.database, max: 20, allowExitOnIdle: true });
  // Without listeners, node-postgres ends the process when the database restarts.
  pool.on('error', () => {}).on('connect', (client) => client.on('error', () => {}));
  const tasks: Run['tasks'] = {};
  const begin = async (job: string, message: StepMessage<unknown>) => {
    if (job.startsWith('=')) return job;
    const run = { regent, config, pool, tasks, job, message, spawned: {} };
    return perform(run, await tell(run, { do: 'begin', value: message.attempt }));
  };
  for (const { name, key, hook, cancelHook, ...options } of config.scriptTasks) {
    tasks[name] = regent.task(name, {
      ...options, backoffMs: 1, maxBackoffMs: 1000, leaseMs: config.leaseMs,
      ...(key && { [key]: (job: string) => job.split('#')[0] }),
      partitionConcurrency: key === 'partitionBy' ? 1 : undefined,
      onFailure: hook ? ({ payload }: Failure<string>, message: StepMessage<unknown>) => begin(`${payload}/hook`, message) : undefined,
      onCancel: cancelHook ? ({ payload }: Cancellation<string>, message: StepMessage<unknown>) => begin(`${payload}/cancel`, message) : undefined,
    }, begin);
  }
  await regent.work({ graceMs: 3_600_000 });
};
