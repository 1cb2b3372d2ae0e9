// The types describe Temporal's classes by their tags, so that they fit a polyfill and need no library of TypeScript.
import { types } from 'node:util';

/** Milliseconds, or a Temporal.Duration without months or years. Its days have 24 hours. */
export type Duration = number | { readonly [Symbol.toStringTag]: 'Temporal.Duration' };

/** A Date, a Temporal.Instant, a Temporal.ZonedDateTime, or RFC 3339 text with a zone. */
export type Time = Date | string | { readonly [Symbol.toStringTag]: 'Temporal.Instant' | 'Temporal.ZonedDateTime' };

const UNIT_MS = { weeks: 604_800_000, days: 86_400_000, hours: 3_600_000, minutes: 60_000, seconds: 1000, milliseconds: 1, microseconds: 1e-3, nanoseconds: 1e-6 };

/** Returns the name of a value's class if it is one of Temporal's. */
export function temporalKind(value: unknown): string | undefined {
  return typeof value === 'object' ? /^\[object Temporal\.(\w+)\]$/.exec(Object.prototype.toString.call(value))?.[1] : undefined;
}

/** Converts an option that is a Temporal.Duration to whole milliseconds, and leaves anything else unchanged. */
export function toMs<T extends Duration | null | undefined>(name: string, value: T): Exclude<T, object> | number {
  if (temporalKind(value) !== 'Duration') return value as Exclude<T, object>;
  const fields = value as unknown as Record<string, number>;
  if (fields.years || fields.months) throw new RangeError(`${name} cannot have months or years, whose length varies`);
  return Math.ceil(Object.entries(UNIT_MS).reduce((sum, [unit, ms]) => sum + fields[unit] * ms, 0));
}

/** Converts a Date, a Temporal.Instant or a Temporal.ZonedDateTime to text, and leaves anything else unchanged. */
export function toTimeText(time: unknown): unknown {
  const instant = temporalKind(time) === 'ZonedDateTime' ? (time as { toInstant(): unknown }).toInstant() : time;
  return types.isDate(instant) || temporalKind(instant) === 'Instant' ? (instant as Date).toJSON() : time; // null for an invalid date
}
