// Written against the TypeScript client of release 9.
import { setTimeout } from 'node:timers/promises';
import pg from 'pg';
import { DeadLetter, Postpone, Regent, StepFailed, type StepContext } from 'regent-client';

const [url, token, queue, ...args] = process.argv.slice(2);
const regent = new Regent(url, { token });
const db = new pg.Pool({ connectionString: process.env.DATABASE_URL, allowExitOnIdle: true });
const DAY_MS = 86_400_000;
const ORDERS = ['asleep', 'napping', 'retrying', 'signaled', 'waiting'];
const SLEEPS_MS: Partial<Record<string, number>> = { asleep: DAY_MS, napping: 3000 };
let finishing = false;
let runs: string[] = [];

class NoInsurer extends DeadLetter {}

function record(step: string, { key }: StepContext): void {
  runs.push(`${step}:${key}`);
}

const order = regent.task(`${queue}-order`, { steps: true, backoffMs: DAY_MS, maxBackoffMs: DAY_MS }, async (name: string, message) => {
  const receipt = await message.step('charge', (context) => {
    record('charge', context);
    return { city: 'Köln', price: 1.5 };
  });
  await message.step('save', (_, context) => record('save', context), { transaction: db });
  let failure = 'unrecorded';
  try {
    await message.step('insure', (context) => {
      record('insure', context);
      throw new NoInsurer('no insurer');
    });
  } catch (error) {
    if (error instanceof StepFailed) failure = error.message.includes('no insurer') ? 'uninsured' : error.message;
    else if (!(error instanceof NoInsurer)) throw error;
  }
  // Only the duration of the first run counts.
  await message.sleep('cool-off', finishing ? 0 : (SLEEPS_MS[name] ?? 0));
  await message.step('book', (context) => {
    record('book', context);
    if (name === 'retrying' && !finishing) throw new Error('no courier');
  });
  const manager = await message.waitForSignal<string>('approved', { timeoutMs: DAY_MS });
  await message.step('ship', (context) => record('ship', context));
  return `${receipt.city} ${receipt.price} ${failure} ${manager}`;
});

const part = regent.task(`${queue}-part`, { unique: true }, (number: number) => {
  if (number < 0 && !finishing) throw new DeadLetter('out of stock');
  if (number >= 100 && !finishing) throw new Postpone(DAY_MS);
  return 2 * number;
});

const assemble = regent.task(`${queue}-assemble`, { steps: true }, async (numbers: number[], message) => {
  async function* parts(): AsyncGenerator<number> {
    for (const number of numbers) {
      if (number === 0) await message.waitForSignal('more');
      else yield number;
    }
  }
  return await (await part.spawnMany(message, 'parts', parts())).results();
});

async function working(wait: () => Promise<void>): Promise<void> {
  const stop = new AbortController();
  await Promise.all([regent.work({ signal: stop.signal, noSignals: true }), wait().finally(() => stop.abort())]);
}

async function awaitJobs(jobs: { count(): Promise<number> }, count: number): Promise<void> {
  while ((await jobs.count()) !== count) await setTimeout(200);
}

async function store(): Promise<string[]> {
  const orders = await Promise.all(ORDERS.map((name) => order.enqueue(name, { id: name })));
  await orders[2].sendSignal('approved', 'Zoë');
  const parents = await assemble.enqueueMany([[1, -2, 100, 101], [100, 3], [4, -5], [6, 0, 7]]);
  await working(async () => {
    await awaitJobs(part.jobs({ state: 'completed' }), 4);
    await awaitJobs(part.jobs({ state: 'dead_letter' }), 2);
    await awaitJobs(part.jobs({ state: 'postponed' }), 2);
    await awaitJobs(assemble.jobs({ state: 'dead_letter' }), 1);
    await awaitJobs(assemble.jobs({ state: 'postponed' }), 3);
    await awaitJobs(order.jobs({ state: 'retrying' }), 1);
    await awaitJobs(order.jobs({ state: 'postponed' }), 4);
  });
  return [...[...orders, ...parents].map((job) => job.reference), ...runs];
}

async function finish(stored: string[]): Promise<void> {
  const [asleep, ...orders] = stored.slice(0, 5).map((reference) => order.job(reference));
  const parents = stored.slice(5, 9).map((reference) => assemble.job(reference));
  runs = stored.slice(9);
  finishing = true;
  console.log(`early signal ${(await orders[1].sendSignal('approved', 'Ben')).duplicate}`);
  for (const job of [orders[0], ...orders.slice(2)]) await job.sendSignal('approved', 'Ada');
  await parents[3].sendSignal('more');
  console.log(`retried ${(await order.jobs({ state: 'retrying' }).retry()).changed}`);
  await asleep.retry();
  await part.jobs({ state: 'dead_letter' }).redrive();
  await part.jobs({ state: 'postponed' }).retry();
  await assemble.jobs({ state: 'dead_letter' }).redrive();
  await working(async () => {
    for (const job of orders) console.log(await job.wait());
    for (const parent of parents) console.log((await parent.wait()).join(' '));
    await awaitJobs(order.jobs({ state: 'postponed' }), 1);
  });
  for (const entry of await asleep.journal()) console.log(entry.kind, entry.name, entry.state);
  const found = await order.find({ id: 'asleep' });
  console.log('found', found?.payload, found?.state);
  const completed = [];
  for await (const job of order.jobs({ state: 'completed' })) completed.push(job.payload);
  console.log(`completed ${(await part.counts()).completed}`, ...completed.sort());
  console.log(`canceled ${(await order.jobs({ state: 'postponed' }).cancel()).changed}`);
  for (const step of ['charge', 'save', 'insure', 'book', 'ship']) {
    const keys = runs.filter((run) => run.startsWith(step));
    console.log(`${step} ran ${keys.length} times with ${new Set(keys).size} keys`);
  }
}

if (args[0] === 'store') console.log(...(await store()));
else await finish(args.length > 0 ? args : await store());
