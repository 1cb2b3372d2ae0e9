// Periodic schedules. Runs against the server at REGENT_URL.
import assert from 'node:assert/strict';
import { test } from 'node:test';
import { Regent } from '../src/index.js';

const regent = new Regent(process.env.REGENT_URL ?? '');

await test('schedules', async () => {
  const schedules = regent.schedules('reports');
  const declare = () => schedules.set('a/1', '@yearly', 'é', { timezone: 'Asia/Tokyo', headers: { h: 'v' } });
  const created = await declare();
  assert.match(created.next[0], /-12-31T15:00:00Z$/);
  assert.equal((await schedules.pause('a/1')).paused, true);
  assert.equal((await declare()).status, 'unchanged');
  assert.deepEqual((await schedules.resume('a/1')).next, created.next);
  assert.deepEqual((await schedules.get('a/1'))?.headers, { h: 'v' });
  const sent = await schedules.fire('a/1');
  const fired = await regent.stream('reported', 'reports').next({ waitMs: 60_000 });
  assert.deepEqual(fired?.messages.map((m) => [m.id, m.value]), [[sent.messageId, 'é']]);

  for (let n = 0; n < 100; n++) await schedules.set(`b${n}`, '@yearly', null);
  const names = new Set<string>();
  for await (const schedule of schedules.list()) names.add(schedule.name);
  assert.equal(names.size, 101);
  assert.deepEqual([await schedules.delete('a/1'), await schedules.delete('a/1'), await schedules.get('a/1')], [true, false, undefined]);
  await assert.rejects(schedules.set('never', '0 0 30 2 *', 1), /never fires/);
  await assert.rejects(schedules.set('odd', '0 0 */2 * 1-5', 1), /crontab/);
});
