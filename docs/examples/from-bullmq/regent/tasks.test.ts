import assert from 'node:assert/strict';
import { test } from 'node:test';
import { capture } from 'regent-client/testing';
import { sent } from '../services.js';
import { bill, regent } from './tasks.js';

await test('each customer gets one invoice', async () => {
  using jobs = capture(regent);
  await bill.enqueue();
  await jobs.run();
  assert.deepEqual(sent, ['2027-01.de.pdf to 7', '2027-01.de.pdf to 8', 'the report']);
});
