/** Matches half of a surrogate pair, which UTF-8 cannot represent. */
const UNPAIRED = /\p{Surrogate}/u;

/**
 * Encodes a value as JSON, with a bigint as a string of digits. It throws for what JSON.stringify would silently
 * replace: NaN, the infinities, a Map, a Set, and a whole value that has no JSON form.
 */
export function encodeValue(value: unknown, field = 'value'): string {
  let text: string | undefined;
  try {
    text = JSON.stringify(value);
  } catch {
    // The second attempt encodes a bigint, or throws the same error.
  }
  // A replacer is slow, and every silent replacement leaves one of these.
  if (text !== undefined && !text.includes('null') && !text.includes('{}')) return text;
  try {
    text = JSON.stringify(value, (_, member: unknown) => {
      if (typeof member === 'number' && !Number.isFinite(member)) throw new TypeError(`${field} holds ${member}, which JSON does not have`);
      if (member instanceof Map || member instanceof Set) throw new TypeError(`${field} holds a Map or a Set, which JSON does not have`);
      return typeof member === 'bigint' ? member.toString() : member;
    });
  } catch (error) {
    // That error would name the keys on the way, which can be data.
    throw String(error).includes('Converting circular structure') ? new TypeError(`${field} holds a circular structure`) : error;
  }
  if (text === undefined) throw new TypeError(`${field} cannot be encoded as JSON`);
  return text;
}

/** Returns value if encodeValue accepts it. */
export function checked<T>(value: T, field?: string): T {
  encodeValue(value, field);
  return value;
}

/** Returns a name or an id as text. A number is written in decimal, as a database driver would. */
export function toText<T extends string | null | undefined>(field: string, value: T): T {
  if (value === undefined || value === null) return value;
  if (!['string', 'number', 'bigint'].includes(typeof value)) throw new TypeError(`${field} must be a string`);
  // Different inputs become the same NaN or rounded number. As an id or key, it would make one message replace another.
  if (typeof value === 'number' && !(Math.abs(value) <= Number.MAX_SAFE_INTEGER)) {
    throw new TypeError(`${field} must be a string, a bigint or a number below 2^53, not ${String(value)}`);
  }
  if (UNPAIRED.test(value)) throw new TypeError(`${field} is not valid Unicode`);
  return String(value) as T;
}

/** Is toText for a name that must be given. */
export function requiredText(field: string, name: string): string {
  if (name === undefined || name === null) throw new TypeError(`${field} must be a string`);
  return toText(field, name);
}
