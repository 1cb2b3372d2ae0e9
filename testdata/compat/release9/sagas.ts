// Written against the TypeScript client of release 9.
import { setTimeout } from 'node:timers/promises';
import { DeadLetter, Regent, StepFailed, type Cancellation, type StepContext, type StepMessage } from 'regent-client';

type State = 'pending' | 'retrying' | 'postponed' | 'dead_letter' | 'canceled' | 'completed';

const [url, token, queue, ...args] = process.argv.slice(2);
const regent = new Regent(url, { token });
const DAY_MS = 86_400_000;
const TRIPS = ['undoing', 'refused', 'enqueued', 'unchecked', 'running', 'dead', 'rewound', 'retrying'];
let soldOut = false;
let finishing = false;
let runs: string[] = [];

function record(name: string, action: string, { key }: StepContext): string {
  runs.push(`${name}:${action}:${key}`);
  return action;
}

async function release({ payload, job }: Cancellation<string>, message: StepMessage): Promise<void> {
  const name = String(payload);
  const bookings = new Map((await job.journal()).map((entry) => [entry.name, entry.value]));
  await message.step('undo-flight', (context) => record(name, `undo-${String(bookings.get('flight'))}`, context));
  if (name === 'undoing') await message.waitForSignal('refunded');
  if (name === 'refused' && !finishing) throw new DeadLetter('no refund');
  await message.step('undo-hotel', (context) => record(name, `undo-${String(bookings.get('hotel'))}`, context));
}

const options = { steps: true, backoffMs: DAY_MS, maxBackoffMs: DAY_MS, onCancel: release } as const;
const trip = regent.task(`${queue}-trip`, options, async (name: string, message) => {
  function bookFlight(context: StepContext): string {
    const booking = record(name, 'flight', context);
    if (name === 'retrying') throw new Error('no connection');
    if (['dead', 'rewound'].includes(name) && soldOut) throw new DeadLetter('sold out');
    return booking;
  }
  const hotel = await message.step('hotel', (context) => record(name, 'hotel', context));
  try {
    await message.step('flight', bookFlight, { retryLimit: 1 });
  } catch (error) {
    if (error instanceof StepFailed) await message.step('undo-hotel', (context) => record(name, `undo-${hotel}`, context));
    throw error;
  }
  await message.waitForSignal('paid');
});

const tour = regent.task(`${queue}-tour`, { steps: true }, async (name: string, message) => {
  await (await trip.spawn(message, 'trip', name)).wait();
});

async function working(wait: () => Promise<void>): Promise<void> {
  const stop = new AbortController();
  await Promise.all([regent.work({ signal: stop.signal, noSignals: true }), wait().finally(() => stop.abort())]);
}

async function awaitJobs(jobs: { count(): Promise<number> }, count: number): Promise<void> {
  while ((await jobs.count()) !== count) await setTimeout(200);
}

async function awaitHooks(state: State, count: number) {
  for (; ; await setTimeout(200)) {
    const hooks = [];
    for await (const job of regent.jobs({ state })) if (job.task === `${queue}-trip.on_cancel`) hooks.push(job);
    if (hooks.length === count) return hooks;
  }
}

function byName<T>(jobs: T[]): Record<string, T> {
  return Object.fromEntries(TRIPS.map((name, i) => [name, jobs[i]]));
}

async function store(): Promise<string[]> {
  soldOut = true;
  const jobs = byName(await Promise.all(TRIPS.map((name) => trip.enqueue(name, { id: name }))));
  const parent = await tour.enqueue('child');
  await working(async () => {
    await awaitJobs(trip.jobs({ state: 'dead_letter' }), 2);
    soldOut = false;
    await jobs.rewound.redrive({ fromStep: 'hotel' });
    await awaitJobs(trip.jobs({ state: ['postponed', 'retrying'] }), 8);
    await awaitJobs(tour.jobs({ state: 'postponed' }), 1);
    await jobs.undoing.cancel();
    await jobs.refused.cancel();
    await awaitHooks('postponed', 1);
    await awaitHooks('dead_letter', 1);
  });
  await jobs.enqueued.cancel();
  await awaitHooks('pending', 1);
  return [...[parent, ...Object.values(jobs)].map((job) => job.reference), ...runs];
}

async function finish(stored: string[]): Promise<void> {
  const jobs = byName(stored.slice(1, 9).map((reference) => trip.job(reference)));
  runs = stored.slice(9);
  finishing = true;
  // The test of an upgrade has canceled these already. Doing it again could hide a cancellation that was lost.
  for (const job of [tour.job(stored[0]), jobs.unchecked, jobs.running]) {
    if ((await job.status()).state === 'postponed') await job.cancel();
  }
  await (await awaitHooks('postponed', 1))[0].sendSignal('refunded');
  await (await awaitHooks('dead_letter', 1))[0].redrive();
  await jobs.dead.redrive({ fromStep: 'hotel' });
  await jobs.dead.sendSignal('paid');
  await jobs.rewound.sendSignal('paid');
  await jobs.retrying.retry();
  await working(async () => {
    await awaitJobs(trip.jobs({ state: 'canceled' }), 6);
    await awaitJobs(trip.jobs({ state: 'completed' }), 2);
    await awaitJobs(trip.jobs({ state: 'dead_letter' }), 1);
    await awaitHooks('completed', 6);
  });
  for (const name of [...TRIPS, 'child']) {
    const own = runs.map((run) => run.split(':')).filter(([of]) => of === name);
    const keys = new Set(own.map(([, , ...key]) => key.join(':')));
    console.log(`${name}:`, ...own.map(([, action]) => action), `with ${keys.size} keys`);
  }
}

if (args[0] === 'store') console.log(...(await store()));
else await finish(args.length > 0 ? args : await store());
