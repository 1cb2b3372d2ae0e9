// Emitted values in unit tests. These need no server.
import assert from 'node:assert/strict';
import { test } from 'node:test';
import { DeadLetter, JobFailed, jobReference, Regent, type EmittedItem, type TaskMessage } from 'regent-client';
import { capture, message } from 'regent-client/testing';
import { toArray } from './support.js';

const client = () => new Regent('http://localhost');

function describe(items: EmittedItem[]): unknown[] {
  return items.map(({ step, value, retracted, truncated }) => [step, retracted ? 'retracted' : truncated ? 'truncated' : value]);
}

await test('a new run retracts the values of a job without steps', async () => {
  const regent = client();
  let runs = 0;
  const task = regent.task('answers', {}, (_: void, { emit }) => {
    if (++runs > 1) return;
    emit('a');
    throw new DeadLetter('no');
  });
  using jobs = capture(regent);
  const job = await task.enqueue();
  const items = await toArray(job.emitted()); // it runs the job
  assert.deepEqual(describe(items), [[undefined, 'a']]);
  await job.redrive();
  await jobs.run();
  assert.deepEqual(describe(await toArray(job.emitted({ after: items[0].cursor }))), [[undefined, 'retracted']]);
  assert.deepEqual(await toArray(job.emitted()), []);
});

await test('repeated and forgotten steps lose their values', async () => {
  const regent = client();
  const names = ['a', 'b', 'c'];
  let calls = 0;
  const task = regent.task('agent', { steps: true }, async (_: void, { step, emit }) => {
    for (const name of names) {
      await step(name, () => {
        if (++calls !== 3) emit(calls); // the third call is the second run of b
        if (calls === 2) throw new Error('it has failed');
      });
    }
    throw new DeadLetter('no');
  });
  using jobs = capture(regent);
  const job = await task.enqueue();
  const items = await toArray(job.emitted());
  assert.deepEqual(describe(items), [['a', 1], ['c', 4]]);
  names.pop();
  await job.redrive({ fromStep: 'b' });
  await assert.rejects(jobs.run(), DeadLetter);
  assert.deepEqual(describe(await toArray(job.emitted({ after: items[1].cursor }))), [['c', 'retracted'], ['b', 5]]);
});

await test('only 16 MiB are kept', async () => {
  const regent = client();
  const task = regent.task('large', {}, (_: void, { emit }) => {
    for (let i = 0; i < 20; i++) emit('x'.repeat(2 ** 20 - 2));
  });
  using jobs = capture(regent);
  const job = await task.enqueue();
  await jobs.run();
  assert.deepEqual((await toArray(job.emitted())).map(({ truncated }) => truncated).slice(15), [undefined, true]);
});

await test('emit checks its value and its caller', async () => {
  const emitted: unknown[] = [];
  message(1, { emit: (value) => void emitted.push(value) }).emit('mocked');
  assert.deepEqual(emitted, ['mocked']);
  assert.throws(() => message(1).emit('\ud83d'), /not valid Unicode/);
  assert.throws(() => message(1).emit('x'.repeat(2 ** 20)), /larger than 1 MiB/);

  const regent = client();
  let kept: TaskMessage<void> | undefined;
  const task = regent.task('late', {}, (_: void, given) => void (kept = given));
  using jobs = capture(regent);
  const job = await task.enqueue();
  await jobs.run();
  assert.throws(() => kept!.emit(1), /after its step or handler has returned/);
  await assert.rejects(toArray(job.emitted({ after: 'x' })), /after is not the cursor/);
  await assert.rejects(toArray(task.job(jobReference('late', undefined, 'missing')).emitted()), JobFailed);
});
