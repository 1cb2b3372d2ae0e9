// The application of saga_program_test.go.
import { randomUUID } from 'node:crypto';
import { Pool } from 'pg';
import { ChildFailed, StepFailed, type Cancellation, type StepMessage, type TaskMessage, type TaskSpawner } from '../src/index.js';
import { callService, config, regent, undo } from './saga-recipe.js';

interface Part { name: string; kind: 'step' | 'row' | 'child' | 'tour'; stages: Part[][] }
interface Tour { trip: number; stages: Part[][]; stepTimeoutMs?: number; receivesBefore?: number[] }
interface Leg { item: string; order: string; trip: number }

const pool = new Pool({ connectionString: config.database, max: 30, allowExitOnIdle: true });

const ownItems = (stages: Part[][]) => stages.flat().filter((part) => part.kind !== 'tour').map((part) => part.name);

async function callAndEmit(message: Pick<TaskMessage<unknown>, 'emit'>, path: string, leg: Leg, signal: AbortSignal): Promise<string> {
  const run = randomUUID();
  message.emit(`${run} begins`);
  try {
    await callService(path, { ...leg, run }, signal);
  } finally {
    message.emit(`${run} ends`);
  }
  return run;
}

const report = ({ signal }: StepMessage, path: string, { trip }: Tour, values: unknown[]) => callService(path, { trip, values: values.join(' ') }, signal);

async function undoTour(message: StepMessage, job: Pick<Cancellation<Tour>['job'], 'children'>, tour: Tour, order: string): Promise<void> {
  for (const part of tour.stages.flat().filter(({ kind }) => kind === 'tour')) {
    for (const child of await job.children(part.name)) {
      if (child.state === 'completed') await undo(message, child.output as string, ownItems(part.stages));
    }
  }
  await undo(message, order, ownItems(tour.stages));
}

async function release({ job, payload }: Cancellation<Tour>, message: StepMessage): Promise<void> {
  if (payload!.receivesBefore) await report(message, '/unread', payload!, await job.unread());
  const order = (await job.journal()).find((entry) => entry.name === 'order' && entry.state === 'completed');
  if (order) await undoTour(message, job, payload!, order.value as string);
}

async function runStep(message: StepMessage, { trip, stepTimeoutMs }: Tour, { name: item, kind }: Part, order: string): Promise<void> {
  const options = { retryLimit: 2, timeoutMs: stepTimeoutMs };
  if (kind === 'step') await message.step(item, ({ signal }) => callAndEmit(message, '/book', { item, trip, order }, signal), options);
  if (kind !== 'row') return;
  await message.step(item, async (tx, { signal }) => {
    await tx.query('INSERT INTO booked_rows VALUES ($1, $2, $3)', [item, order, trip]);
    return callAndEmit(message, '/check', { item, trip, order }, signal);
  }, { ...options, transaction: pool });
}

function define(prefix: string, timeoutMs?: number): void {
  const options = { timeoutMs, concurrency: config.concurrency };
  const legs = regent.task(`${prefix}legs`, options, (leg: Leg, message) => callAndEmit(message, '/book', leg, message.signal));
  const tours: TaskSpawner<string, Tour> = regent.task(`${prefix}tours`, { ...options, steps: true, mailbox: true, onCancel: release }, async (tour: Tour, message) => {
    const order = await message.step('order', ({ key }) => key);
    const values: string[] = [];
    try {
      for (const [i, stage] of tour.stages.entries()) {
        if (tour.receivesBefore?.includes(i)) values.push(await message.receive<string>('wish'));
        await bookStage(message, tour, stage, order);
      }
    } catch (error) {
      if (error instanceof StepFailed || error instanceof ChildFailed) await undoTour(message, regent.job(message.reference), tour, order);
      throw error;
    }
    if (values.length > 0) await report(message, '/read', tour, [...values, ...(await message.closeMailbox<string>())]);
    return order;
  });

  async function bookStage(message: StepMessage, tour: Tour, stage: Part[], order: string): Promise<void> {
    const children = [];
    for (const { name, kind, stages } of stage) {
      if (kind === 'child') children.push(await legs.spawn(message, name, { item: name, order, trip: tour.trip }));
      if (kind === 'tour') children.push(await tours.spawn(message, name, { ...tour, stages, receivesBefore: undefined }));
    }
    const failures: Error[] = [];
    const keep = (error: unknown) => {
      if (!(error instanceof StepFailed || error instanceof ChildFailed)) throw error;
      failures.push(error);
    };
    await Promise.all(stage.map((part) => runStep(message, tour, part, order))).catch(keep);
    for (const child of children) await child.wait().catch(keep);
    if (failures.length > 0) throw failures[0];
  }
}

export async function work(): Promise<void> {
  define('');
  define('timed-', config.timeoutMs);
  await regent.work({ graceMs: config.graceMs, maxRunning: 200 });
}
