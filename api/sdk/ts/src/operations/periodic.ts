import type { Caller } from '../core/caller.js';
import { checked, requiredText, toText } from '../core/encoding.js';
import { isProxyRefusal, RegentError } from '../core/errors.js';
import { withPriority } from '../core/headers.js';
import { checkNumbers } from '../core/numbers.js';
import { toMs, type Duration } from '../core/time.js';
import type { Priority } from '../core/types.js';
import { warnOnce } from '../core/warnings.js';
import { deleteSchedule, fireSchedule, getSchedule, listSchedules, pauseSchedule, resumeSchedule, setSchedule } from '../gen/sdk.gen.js';
import type { PeriodicSchedule, ScheduleFiring, ScheduleRequest } from '../gen/types.gen.js';

/** The optional parts of a schedule's definition. */
export type SetScheduleOptions = Omit<ScheduleRequest, 'cron' | 'payload' | 'expiresMs'> & { priority?: Priority; expiresMs?: Duration };

/** Checks a definition and returns its request. */
export function scheduleRequest(cron: string, value: unknown, { priority, ...options }: SetScheduleOptions): ScheduleRequest {
  const expiresMs = toMs('expiresMs', options.expiresMs);
  checkNumbers({ expiresMs });
  const keys = { partition: toText('partition', options.partition), messageKey: toText('messageKey', options.messageKey), uniqueKey: toText('uniqueKey', options.uniqueKey) };
  return { ...options, ...keys, expiresMs, cron, payload: checked(value), headers: withPriority(options.headers, priority) };
}

/** The periodic schedules of one queue; see Regent.schedules. */
export class Schedules<T> {
  constructor(
    private readonly caller: Caller,
    private readonly queue: string,
  ) {}

  /** Pushes value at the times of cron. The same definition changes nothing, so every worker can call this when it starts. */
  async set(name: string, cron: string, value: T, options: SetScheduleOptions = {}): Promise<PeriodicSchedule> {
    const body = scheduleRequest(cron, value, options);
    const path = this.path(name);
    const schedule = await this.caller.read((client) => setSchedule({ client, path, body }));
    schedule.warnings?.forEach(warnOnce);
    return schedule;
  }

  /** Returns a schedule with its payload, or undefined. */
  async get(name: string): Promise<PeriodicSchedule | undefined> {
    const path = this.path(name);
    try {
      return await this.caller.read((client) => getSchedule({ client, path }));
    } catch (error) {
      if (error instanceof RegentError && error.status === 404 && !isProxyRefusal(error)) return undefined;
      throw error;
    }
  }

  /** Yields the schedules in byte order of their names, without payloads. */
  async *list(): AsyncGenerator<PeriodicSchedule> {
    let after: string | undefined;
    do {
      const page = await this.caller.read((client) => listSchedules({ client, query: { queue: this.queue, after } }));
      yield* page.schedules;
      after = page.next;
    } while (after);
  }

  /** Stops a schedule. The times that pass until resume never fire. */
  async pause(name: string): Promise<PeriodicSchedule> {
    const path = this.path(name);
    return this.caller.read((client) => pauseSchedule({ client, path }));
  }

  /** Continues a paused schedule with its next time. */
  async resume(name: string): Promise<PeriodicSchedule> {
    const path = this.path(name);
    return this.caller.read((client) => resumeSchedule({ client, path }));
  }

  /** Sends the message of a schedule now, in addition to its regular times. */
  async fire(name: string): Promise<ScheduleFiring> {
    const path = this.path(name);
    return this.caller.write((client) => fireSchedule({ client, path }));
  }

  /** Deletes a schedule. Resolves to false if there was none. */
  async delete(name: string): Promise<boolean> {
    const path = this.path(name);
    return (await this.caller.write((client) => deleteSchedule({ client, path }))).deleted;
  }

  private path(name: string): { queue: string; name: string } {
    return { queue: this.queue, name: requiredText('name', name) };
  }
}
