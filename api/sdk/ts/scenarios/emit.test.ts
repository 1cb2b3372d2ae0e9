import assert from 'node:assert/strict';
import { test } from 'node:test';
import type { EmitRequest } from '../src/gen/types.gen.js';
import { EmitSender, Emitter } from '../src/tasks/emit-sender.js';

/** Emits a value several times without a pause, and returns the number of values in each batch that is sent. */
async function batchSizes(text: string, count: number): Promise<number[]> {
  const sizes: number[] = [];
  const sender = new EmitSender((body) => {
    sizes.push((JSON.parse(body) as EmitRequest).batches[0].values.length);
    return Promise.resolve({ results: [{ status: 'stored' }] });
  });
  const emitter = new Emitter(sender, {}, '');
  for (let i = 0; i < count; i++) emitter.add(text, text.length);
  await emitter.flush();
  return sizes;
}

await test('emitted values share batches', async () => {
  assert.deepEqual(await batchSizes('1', 2500), [1000, 1000, 500]);
});

await test('an emitter keeps only one value beyond what its job could store', async () => {
  assert.equal((await batchSizes(JSON.stringify('x'.repeat(2 ** 20 - 2)), 20)).length, 17);
});
