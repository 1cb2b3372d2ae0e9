// The application of saga_program_test.go.
import { Pool } from 'pg';
import { ChildFailed, StepFailed, type Cancellation, type StepMessage, type TaskSpawner } from '../src/index.js';
import { callService, config, regent, undo } from './saga-recipe.js';

interface Part { name: string; kind: 'step' | 'row' | 'child' | 'tour'; stages: Part[][] }
interface Tour { trip: number; stages: Part[][]; stepTimeoutMs?: number }
interface Leg { item: string; order: string; trip: number }

const pool = new Pool({ connectionString: config.database, max: 30, allowExitOnIdle: true });

const ownItems = (stages: Part[][]) => stages.flat().filter((part) => part.kind !== 'tour').map((part) => part.name);

async function undoTour(message: StepMessage, job: Pick<Cancellation<Tour>['job'], 'children'>, tour: Tour, order: string): Promise<void> {
  for (const part of tour.stages.flat().filter(({ kind }) => kind === 'tour')) {
    for (const child of await job.children(part.name)) {
      if (child.state === 'completed') await undo(message, child.output as string, ownItems(part.stages));
    }
  }
  await undo(message, order, ownItems(tour.stages));
}

async function release({ job, payload }: Cancellation<Tour>, message: StepMessage): Promise<void> {
  const order = (await job.journal()).find((entry) => entry.name === 'order' && entry.state === 'completed');
  if (order) await undoTour(message, job, payload!, order.value as string);
}

async function runStep(message: StepMessage, { trip, stepTimeoutMs }: Tour, { name: item, kind }: Part, order: string): Promise<void> {
  const options = { retryLimit: 2, timeoutMs: stepTimeoutMs };
  if (kind === 'step') await message.step(item, ({ signal }) => callService('/book', { item, trip, order }, signal), options);
  if (kind !== 'row') return;
  await message.step(item, async (tx, { signal }) => {
    await tx.query('INSERT INTO booked_rows VALUES ($1, $2, $3)', [item, order, trip]);
    await callService('/check', { item, trip, order }, signal);
  }, { ...options, transaction: pool });
}

function define(prefix: string, timeoutMs?: number): void {
  const options = { timeoutMs, concurrency: config.concurrency };
  const legs = regent.task(`${prefix}legs`, options, (leg: Leg, { signal }) => callService('/book', leg, signal));
  const tours: TaskSpawner<string, Tour> = regent.task(`${prefix}tours`, { ...options, steps: true, onCancel: release }, async (tour: Tour, message) => {
    const order = await message.step('order', ({ key }) => key);
    try {
      for (const stage of tour.stages) await bookStage(message, tour, stage, order);
    } catch (error) {
      if (error instanceof StepFailed || error instanceof ChildFailed) await undoTour(message, regent.job(message.reference), tour, order);
      throw error;
    }
    return order;
  });

  async function bookStage(message: StepMessage, tour: Tour, stage: Part[], order: string): Promise<void> {
    const children = [];
    for (const { name, kind, stages } of stage) {
      if (kind === 'child') children.push(await legs.spawn(message, name, { item: name, order, trip: tour.trip }));
      if (kind === 'tour') children.push(await tours.spawn(message, name, { ...tour, stages }));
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
