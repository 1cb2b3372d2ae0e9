import assert from 'node:assert/strict';
import { test } from 'node:test';
import { Regent } from '../src/index.js';
import { report } from '../src/supervisor/report.js';

await test('the end of a worker does not interrupt its report, which the removal could then overtake', async () => {
  const ended = new AbortController();
  const requests: string[] = [];
  const regent = new Regent('http://regent.invalid', {
    fetch: (request) => {
      const { method, signal } = request as Request;
      ended.abort();
      requests.push(signal.aborted ? 'interrupted' : method);
      return Promise.resolve(Response.json({}));
    },
  });
  await report(regent['caller'], () => ({ tasks: [], schedules: [] }), () => {}, ended.signal);
  assert.deepEqual(requests, ['PUT', 'DELETE']);
});
