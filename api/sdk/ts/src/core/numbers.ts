import { inspect } from 'node:util';
import { toMs, type Duration } from './time.js';

const DECIMAL = /^[+-]?(\d+(\.\d*)?|\.\d+)(e[+-]?\d+)?$/i;

/** Converts decimal text, as it comes from the environment, and leaves anything else unchanged. */
export function fromText<T>(value: T): T {
  return (typeof value === 'string' && DECIMAL.test(value.trim()) ? Number(value) : value) as T;
}

/**
 * Throws a TypeError that names the first option that is not absent, a finite number or its decimal text. JSON.stringify
 * would send NaN and the infinities as null, which the server reads as no value. With unlimited, Infinity is accepted too.
 */
export function checkNumbers(options: Record<string, unknown>, { unlimited = false } = {}): void {
  for (const [name, value] of Object.entries(options)) {
    if (value === undefined || value === null || Number.isFinite(fromText(value)) || (unlimited && value === Infinity)) continue;
    throw new TypeError(`${name} must be a ${unlimited ? '' : 'finite '}number, not ${inspect(value)}`);
  }
}

/** Checks and converts an option. Infinity is accepted unless finite is set, and a Temporal.Duration if the name ends in Ms. */
export function toNumber(name: string, value: unknown, { least = -Infinity, finite = false } = {}): number {
  const number = (name.endsWith('Ms') ? toMs(name, fromText(value) as Duration) : fromText(value)) as number;
  checkNumbers({ [name]: number }, { unlimited: true });
  if (number < least) throw new RangeError(`${name} must be at least ${least}`);
  if (finite && number === Infinity) throw new RangeError(`${name} must be finite`);
  return number;
}
