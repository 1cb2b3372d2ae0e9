import type { Caller } from '../core/caller.js';
import { requiredText } from '../core/encoding.js';
import { warnOnce } from '../core/warnings.js';
import { setSchedule } from '../gen/sdk.gen.js';
import type { PeriodicSchedule, ScheduleRequest } from '../gen/types.gen.js';
import type { Enqueuer } from './enqueue.js';
import type { EnqueueOptions } from './job-store.js';
import { requireKnown } from './options.js';

/** The options of Task.setSchedule. Those that enqueue also has apply to each job. */
export type TaskScheduleOptions = Pick<ScheduleRequest, 'timezone' | 'catchUp' | 'paused'> & Pick<EnqueueOptions, 'uniqueKey' | 'expiresMs' | 'priority' | 'headers'>;

/** Sets a schedule whose jobs are those that enqueue would store for the payload. */
export async function setTaskSchedule<T, R>(
  caller: Caller, enqueuer: Enqueuer<T, R>, name: string, cron: string, payload: unknown, options: TaskScheduleOptions = {},
): Promise<PeriodicSchedule> {
  requireKnown('setSchedule', options, ['timezone', 'catchUp', 'paused', 'uniqueKey', 'expiresMs', 'priority', 'headers']);
  if (name === 'cron') throw new RangeError('name must not be "cron", which belongs to the option of the task');
  const path = { queue: enqueuer.queue, name: requiredText('name', name) };
  const { timezone, catchUp, paused, ...jobOptions } = options;
  const { text, members } = await enqueuer.encode(payload, jobOptions);
  const body = { ...members, cron, timezone, catchUp, paused, applyDefinition: false, payload: JSON.parse(text) as unknown };
  await enqueuer.database.ensureQueue();
  const schedule = await caller.read((client) => setSchedule({ client, path, body }));
  schedule.warnings?.forEach(warnOnce);
  return schedule;
}
