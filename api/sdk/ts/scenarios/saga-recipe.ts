// The code of docs/recipes/saga.md, with a real HTTP client.
import { Regent, StepFailed, type Cancellation, type StepMessage } from '../src/index.js';

export const config = JSON.parse(process.env.REGENT_TEST_WORKER!) as {
  url: string; service: string; database: string; concurrency: number; timeoutMs: number; graceMs: number;
};
export const regent = new Regent(config.url);

export async function callService(path: string, call: object, signal: AbortSignal): Promise<void> {
  const response = await fetch(config.service + path, { method: 'POST', body: JSON.stringify(call), signal });
  await response.arrayBuffer();
  if (!response.ok) throw new Error(`the service has responded with ${response.status}`);
}

const book = (item: string, trip: number, order: string, signal: AbortSignal) => callService('/book', { item, trip, order }, signal);
const cancelBooking = (item: string, order: string, signal: AbortSignal) => callService('/cancel', { item, order }, signal);

const ITEMS = ['hotel', 'flight', 'car'];

async function undo(message: StepMessage, order: string, items: string[]) {
  for (const item of items.toReversed()) {
    await message.step(`undo-${item}`, ({ signal }) => cancelBooking(item, order, signal));
  }
}

async function release({ job }: Cancellation<number>, message: StepMessage) {
  const order = (await job.journal()).find((entry) => entry.name === 'order' && entry.state === 'completed');
  if (order) await undo(message, order.value as string, ITEMS);
}

export const bookTrip = regent.task('trips', { steps: true, onCancel: release }, async (trip: number, message) => {
  const order = await message.step('order', ({ key }) => key);
  try {
    for (const item of ITEMS) {
      await message.step(item, ({ signal }) => book(item, trip, order, signal), { retryLimit: 2, timeoutMs: 20_000 });
    }
  } catch (error) {
    if (error instanceof StepFailed) await undo(message, order, ITEMS);
    throw error;
  }
});

export { undo };
