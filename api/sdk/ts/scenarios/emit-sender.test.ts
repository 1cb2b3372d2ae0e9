import assert from 'node:assert/strict';
import { test } from 'node:test';
import { EmitSender, Emitter } from '../src/tasks/emit-sender.js';

await test('emitted values share a batch until it is full', async () => {
  const sizes: number[] = [];
  const sender = new EmitSender((body) => {
    const { batches } = JSON.parse(body) as { batches: { values: unknown[] }[] };
    sizes.push(...batches.map(({ values }) => values.length));
    return Promise.resolve({ results: batches.map(() => ({ status: 'stored' })) });
  });
  const emitter = new Emitter(sender, {}, 'answer');
  for (let n = 0; n < 2500; n++) emitter.add('1', 1);
  await emitter.flush();
  assert.deepEqual(sizes, [1000, 1000, 500]);
});
