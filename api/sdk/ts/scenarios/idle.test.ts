// What idle tasks cost, against the server at REGENT_URL.
import assert from 'node:assert/strict';
import { randomUUID } from 'node:crypto';
import { test } from 'node:test';
import { setTimeout as sleep } from 'node:timers/promises';
import { Regent, type TaskOptions } from '../src/index.js';
import { registrationOf } from '../src/tasks/task.js';
import { url } from './fixture.js';

async function until(condition: () => boolean): Promise<void> {
  for (const end = performance.now() + 120_000; !condition(); await sleep(10)) assert.ok(performance.now() < end);
}

/** Runs a worker with a task for each set of options. A proxy refuses the routes that match missing. */
async function working(options: TaskOptions<number>[], missing: RegExp | undefined, body: (tools: Tools) => Promise<void>): Promise<void> {
  const paths: string[] = [];
  const warnings: unknown[] = [];
  const regent = new Regent(url, {
    async fetch(request) {
      paths.push(new URL((request as Request).url).pathname);
      return missing?.test(paths[paths.length - 1]) ? new Response('', { status: 403, statusText: 'Forbidden' }) : fetch(request);
    },
  });
  const tasks = options.map((each) => regent.task(randomUUID(), each, (n: number) => n));
  for (const task of tasks) registrationOf(task).options.waitMs = 50;
  const stop = new AbortController();
  const worker = regent.work({ signal: stop.signal, noSignals: true, logger: { warn: (...parts: unknown[]) => void warnings.push(...parts) } });
  const count = (part: string) => paths.filter((path) => path.includes(part)).length;
  const runJob = async () => assert.equal(await (await tasks[0].enqueue(7)).wait({ timeoutMs: 120_000 }), 7);
  await Promise.race([body({ count, runJob, warnings }), worker]).finally(() => stop.abort());
  await worker;
}

interface Tools {
  count: (part: string) => number;
  runJob: () => Promise<void>;
  warnings: unknown[];
}

await test('idle tasks share one request', () =>
  working([{ oneRunPer: String }, {}, { orderBy: String }, {}], undefined, async ({ count, runJob }) => {
    async function untilQuiet(): Promise<void> {
      for (let pops = -1, rounds = 0; pops !== count('/pop/'); rounds++) {
        assert.ok(rounds < 30, 'a whole wait passes without a pop');
        pops = count('/pop/');
        const waits = count('/v1/wait');
        await until(() => count('/v1/wait') >= waits + 2);
      }
    }
    await untilQuiet();
    await runJob();
    await untilQuiet();
  }));

await test('if a proxy refuses the shared request and the report, the tasks pop and the worker warns', () =>
  working([{}, { onFailure() {} }], /\/v1\/(wait|workers)/, async ({ count, runJob, warnings }) => {
    await until(() => count('/v1/wait') > 0 && warnings.includes('it cannot report itself: Forbidden'));
    await runJob();
    assert.equal(count('/v1/wait'), 1);
  }));
