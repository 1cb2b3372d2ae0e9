import { types } from 'node:util';
import { encodeValue } from '../core/encoding.js';
import { temporalKind } from '../core/time.js';

type JsonValue = string | number | boolean | null | undefined | readonly JsonValue[] | { readonly [key: string]: JsonValue };
type Method = (...parameters: never[]) => unknown;
type Data<T> = { [K in keyof T as T[K] extends Method ? never : K]: T[K] };
type Changed = { 'this does not arrive as it is: declare its JSON form, or give the task a schema': never };
/** Whether J, the result of the toJSON of T, may have all the data of T. */
type Keeps<T, J> = Record<never, never> extends J ? true : [J] extends [object & Data<T>] ? true : false;

/** The header of a job whose payload is undefined, and is stored as null. */
export const NO_PAYLOAD = 'regent-no-payload';

/** What a value of type T is after it has been stored as JSON. A Date becomes a string, for example. */
export type Json<T> =
  unknown extends T ? T
  : T extends JsonValue | void ? T
  : T extends bigint ? string
  : T extends { toJSON(): infer J } ? J
  : T extends readonly (infer E)[] ? (number extends T['length'] ? Json<E>[] : { [K in keyof T]: Json<T[K]> })
  : { [K in keyof T as 0 extends 1 & T[K] ? K : T[K] extends Method ? never : K]: Json<T[K]> };

/** What a value of type R is after it has been stored in a journal: its JSON form, with null for undefined. */
export type Recorded<R> = R extends void ? null : Json<R>;

/** What enqueue takes if the handler takes T without a schema. No value fits a part that would arrive as something else. */
export type Sendable<T> =
  unknown extends T ? T
  : T extends JsonValue | void | Method ? T
  : T extends bigint | Date ? { 'this arrives as a string: declare it as one, or give the task a schema': never }
  : T extends ArrayBufferView | ReadonlyMap<unknown, unknown> | ReadonlySet<unknown> | Promise<unknown> ? Changed
  : T extends { toJSON(): infer J } ? (Keeps<T, J> extends true ? { [K in keyof T]: Sendable<T[K]> } : Changed)
  : T extends readonly (infer E)[] ? (number extends T['length'] ? readonly Sendable<E>[] : { [K in keyof T]: Sendable<T[K]> })
  : { [K in keyof T]: Sendable<T[K]> };

/** No argument fits this while T has a type parameter, for which Json and Sendable cannot be evaluated. */
export type Concrete<T> = T extends { readonly 'never matches': typeof encodeValue } ? (0 extends 1 & T ? unknown : never) : unknown;

/** The kinds of objects whose content is not in their properties, or is not read back from them. */
const OPAQUE = /^\[object (?!Object\]|Array\]|String\]|Number\]|Boolean\])(.+)\]$/;

/**
 * Is encodeValue for a payload or an output. It also throws for what has no JSON form, such as a promise or an Error, and with
 * keepsObjects for an object that would arrive as something else, such as a URL.
 */
export function encodeTaskValue(value: unknown, field: string, { keepsObjects = false } = {}): string {
  const text = encodeValue(value, field);
  JSON.stringify(value, function (this: Record<string, unknown>, key, member: unknown) {
    const lost = describeLoss(this, key, member) ?? (keepsObjects && describeConversion(this[key], member));
    if (lost) throw new TypeError(`${field} ${key ? 'holds' : 'is'} ${lost}`); // the key may be that of a record, and so be data
    return typeof member === 'bigint' ? null : member;
  });
  return text;
}

/** Encodes an output, progress or a value of a journal. */
export function encodeHandlerValue(value: unknown, field: 'output' | 'progress' | 'result' | 'value'): string {
  const text = encodeTaskValue(value, field);
  // JSON.stringify escapes only the surrogates that are unpaired.
  if (text.replaceAll('\\\\', '').includes('\\ud')) throw new TypeError(`${field} holds text that is not valid Unicode`);
  return text;
}

/** Returns the JSON of a step's result or a signal's value, in which undefined is null. */
export function encodeEntryValue(value: unknown, field: 'result' | 'value'): string {
  try {
    return value === undefined ? 'null' : encodeHandlerValue(value, field);
  } catch (error) {
    // A function that only returns a query's result has this error.
    if (field === 'result' && error instanceof TypeError) error.message += '; return only the values that the job needs, or nothing';
    throw error;
  }
}

/** member is value, or the result of its toJSON. If that is an object, it is taken for the value's data, except for that of a Buffer. */
function describeConversion(value: unknown, member: unknown): string | undefined {
  if (typeof value !== 'object' || value === null || types.isDate(value) || temporalKind(value)) return undefined;
  if (typeof member === 'object' && member !== null && !ArrayBuffer.isView(value)) return undefined;
  return `an object of type ${value.constructor?.name ?? 'Object'}, which would arrive as the result of its toJSON; enqueue that, or give the task a schema`;
}

/** member is holder[key], or the result of its toJSON. */
function describeLoss(holder: Record<string, unknown>, key: string, member: unknown): string | undefined {
  if (member === null) return holder[key] instanceof Date ? 'an invalid Date' : undefined;
  if (typeof member === 'function' || typeof member === 'symbol') {
    // The functions of a class's instance are its methods.
    return Array.isArray(holder) || isPlain(holder) ? `a ${typeof member}, which JSON does not have` : undefined;
  }
  if (typeof member !== 'object') return undefined;
  if (typeof (member as { then?: unknown }).then === 'function') return 'a promise; await it first';
  if (member instanceof Error) return 'an Error, which JSON does not have; use its message';
  const kind = OPAQUE.exec(Object.prototype.toString.call(member))?.[1];
  // A class of the application may have a tag too.
  const hasData = kind !== 'Error' && !ArrayBuffer.isView(member) && Object.keys(member).length > 0;
  return kind && !hasData ? `an object of type ${kind}, which JSON does not have` : undefined;
}

function isPlain(value: object): boolean {
  const prototype = Object.getPrototypeOf(value) as object | null;
  return prototype === null || Object.getPrototypeOf(prototype) === null;
}
