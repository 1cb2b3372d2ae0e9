import { inspect } from 'node:util';
import type { Caller } from '../core/caller.js';
import { encodeValue, toText } from '../core/encoding.js';
import { resultAt } from '../core/errors.js';
import { throughMiddleware, withMessageKey } from '../core/headers.js';
import { members } from '../core/items.js';
import { checkNumbers } from '../core/numbers.js';
import { toMs, toTimeText, type Duration, type Time } from '../core/time.js';
import type { MessageHeaders, Priority } from '../core/types.js';
import { applyTimers, getTimer, listTimers } from '../gen/sdk.gen.js';
import type { Timer, TimerLookup, TimerOperation, TimerResult } from '../gen/types.gen.js';

/** When and where a timer pushes its message. */
export interface ScheduleOptions {
  delayMs: Duration;
  partition?: string;
  /** The transaction id of the message. */
  id?: string;
  /** Text that travels with the message. */
  headers?: MessageHeaders;
  /** Needs an unordered queue. */
  priority?: Priority;
  /** The key of the message, as key is in a push. */
  messageKey?: string;
}

/** ScheduleOptions with a time instead of the delay. */
export interface ScheduleAtOptions extends Omit<ScheduleOptions, 'delayMs'> {
  /** When to fire, by the database's clock. A past time is due at once. */
  at: Time;
  delayMs?: undefined;
}

/** The options of a timer, with either delayMs or at. */
export type TimerOptions = ScheduleOptions | ScheduleAtOptions;

const RFC_3339 = /^\d{4}-\d\d-\d\dT\d\d:\d\d:\d\d(\.\d+)?(Z|[+-]\d\d:\d\d)$/;

/** Returns the option at as text, or undefined if there is none. */
export function deliverAt(options: TimerOptions): string | undefined {
  const { at, delayMs } = (options ?? {}) as { at?: unknown; delayMs?: unknown };
  if (at === undefined || at === null) return undefined;
  if (delayMs !== undefined && delayMs !== null) throw new TypeError('a timer must have either delayMs or at');
  return timeText('at', at);
}

/** Returns an option that is a time as text, or undefined if it is absent. */
export function timeText(name: string, time: unknown): string | undefined {
  if (time === undefined || time === null) return undefined;
  const text = toTimeText(time);
  if (typeof text === 'string' && RFC_3339.test(text)) return text;
  throw new TypeError(`${name} must be a valid Date or an RFC 3339 time with a zone, or a Temporal.Instant or ZonedDateTime, not ${inspect(time)}`);
}

/** Returns the operation that schedules a timer. */
export function scheduleOperation(queue: string, timerKey: string, value: unknown, options: TimerOptions): TimerOperation {
  const delayMs = toMs('delayMs', options.delayMs);
  checkNumbers({ delayMs });
  const due = { delayMs, deliverAt: deliverAt(options) };
  const payload = Buffer.from(encodeValue(value)).toString('base64');
  const { partition, id, headers } = members(options);
  return { op: 'schedule', queue, timerKey: toText('key', timerKey), payload, ...due, partition, txn: id, headers: withMessageKey(headers, options.messageKey) };
}

/** The timers of one queue; see Regent.timers. */
export class Timers<T> {
  constructor(
    private readonly caller: Caller,
    private readonly queue: string,
  ) {}

  /** Pushes value after a delay or at a time. Replaces a pending timer with this key. */
  async schedule(key: string, value: T, options: TimerOptions): Promise<TimerResult> {
    const operation = scheduleOperation(this.queue, key, value, options);
    return throughMiddleware(this.caller, [operation], () => this.apply(operation));
  }

  /** Cancels a timer. Resolves to false if it does not exist, which includes that it has fired. */
  async cancel(key: string): Promise<boolean> {
    return (await this.apply({ op: 'cancel', queue: this.queue, timerKey: toText('key', key) })).ok;
  }

  /** Returns a pending timer, with its stored payload in base64, or undefined. */
  async get(key: string): Promise<TimerLookup | undefined> {
    const path = { queue: this.queue, timerKey: toText('key', key) };
    const timer = await this.caller.read((client) => getTimer({ client, path }));
    return timer.found ? timer : undefined;
  }

  /** Yields the pending timers whose keys start with prefix, in byte order. */
  async *list(prefix?: string): AsyncGenerator<Timer> {
    const path = { queue: this.queue };
    let after: string | undefined;
    do {
      const page = await this.caller.read((client) => listTimers({ client, path, query: { prefix, after } }));
      yield* page.rows ?? [];
      after = page.nextAfter ?? undefined;
    } while (after);
  }

  private async apply(operation: TimerOperation): Promise<TimerResult> {
    const { results } = await this.caller.write((client) => applyTimers({ client, body: { operations: [operation] } }));
    return resultAt(results, 0);
  }
}
