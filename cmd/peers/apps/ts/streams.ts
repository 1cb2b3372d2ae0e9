/** Runs jobs that emit values, and their readers. cmd/peers/streams.go describes how the program is controlled. */
import assert from 'node:assert/strict';
import { createInterface } from 'node:readline';
import { setTimeout as sleep } from 'node:timers/promises';
import { pathToFileURL } from 'node:url';
import type * as SDK from '../../../../api/sdk/ts/src/index.js';
import { now } from './load.js';
import type { Config } from './queues.js';

/** The payload of a job, which ends early at until. All times are in microseconds since 1970. */
type Answer = { values: number; until: number };
type Token = { index: number; sent: number; text: string; last: boolean };
type Timing = [sent: number, received: number];

const input = createInterface({ input: process.stdin })[Symbol.asyncIterator]();
const config = JSON.parse((await input.next()).value as string) as Config;
const { Regent } = (await import(pathToFileURL(config.sdk).href)) as typeof SDK;
const regent = new Regent(config.url);

const task = regent.task('bench', { steps: true, concurrency: config.handlers }, async ({ values, until }: Answer, message) => {
  await message.step('answer', async () => {
    const began = performance.now();
    for (let index = 0, last = false; !last; index++) {
      const earlyMs = config.rate && began + (1000 * index * config.handlers) / config.rate - performance.now();
      if (earlyMs > 0) await sleep(earlyMs);
      const sent = now();
      last = index === values - 1 || sent >= until;
      message.emit({ index, sent, text: ' token', last } satisfies Token);
    }
  });
});

/** Runs a job, and returns the timing of each of its values. */
async function read(answer: Answer): Promise<Timing[]> {
  const timings: Timing[] = [];
  let token: Token | undefined;
  for await (const item of (await task.enqueue(answer)).emitted()) {
    token = item.value as Token;
    assert.equal(token.index, timings.length);
    timings.push([token.sent, now()]);
  }
  assert.ok(token?.last, 'the last values are missing');
  return timings;
}

const report = { handled: 0, timings: [] as Timing[] };

async function call(begin: number, end: number): Promise<void> {
  while (now() < end) {
    const timings = await read({ values: config.backlog, until: end });
    report.handled += timings.filter(([, received]) => received >= begin && received < end).length;
    if (config.rate > 0) report.timings.push(...timings);
  }
}

void regent.work();
await read({ values: 1, until: 0 });
console.log('ready');
const period = JSON.parse((await input.next()).value as string) as [begin: number, end: number];
await Promise.all(Array.from({ length: config.handlers }, () => call(...period)));
await input.next();
// The worker is still running.
process.stdout.write(`${JSON.stringify(report)}\n`, () => process.exit());
