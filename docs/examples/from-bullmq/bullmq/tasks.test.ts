import assert from 'node:assert/strict';
import { test } from 'node:test';
import { sent } from '../services.js';
import { bill, flows, sendInvoice } from './tasks.js';

await test('each customer gets one invoice', async (t) => {
  t.after(() => flows.close());
  const add = t.mock.method(flows, 'add', async () => {});
  await bill();
  const jobs = new Map(add.mock.calls[0].arguments[0]?.children?.map((job) => [job.opts?.jobId, job]));
  for (const { data } of jobs.values()) await sendInvoice({ data, updateProgress: async () => {} });
  assert.deepEqual(sent, ['2027-01.de.pdf to 7', '2027-01.de.pdf to 8']);
});
