import type { Caller } from '../core/caller.js';
import { checked, toText } from '../core/encoding.js';
import { resultAt } from '../core/errors.js';
import { checkNumbers } from '../core/numbers.js';
import { toMs, type Duration } from '../core/time.js';
import { applyKv, listKv } from '../gen/sdk.gen.js';
import type { KvEntry, KvOperation } from '../gen/types.gen.js';

/** A key with its value. Pass version as expect to write only if the key is unchanged. */
export type Entry<T> = Omit<KvEntry, 'value'> & { value: T };

/** The result of a write. If it was not applied, value and version are the current ones. */
export interface WriteResult<T> {
  applied: boolean;
  value: T | null;
  version: number;
  reason?: string;
}

/** The condition of a delete. */
export interface DeleteOptions {
  /** The version that the key must have, or 0 if it must be absent. */
  expect?: number;
}

/** The condition and expiry of a put. */
export interface PutOptions extends DeleteOptions {
  /** The time to live, rounded up to seconds. By default the key never expires. */
  ttlMs?: Duration;
}

/** The inclusive bounds of an increment's result, and the time to live of a new key. */
export interface IncrementOptions {
  min?: number;
  max?: number;
  ttlMs?: Duration;
}

/** Checks a write, and replaces ttlMs with the members that the server expects. */
export function withExpiry({ ttlMs, ...operation }: KvOperation & { ttlMs?: Duration }): KvOperation {
  ttlMs = toMs('ttlMs', ttlMs);
  toText('key', operation.key);
  checked(operation.value ?? 0);
  checkNumbers({ ttlMs, expect: operation.expect, delta: operation.delta, min: operation.min, max: operation.max });
  if (ttlMs !== undefined) return { ...operation, ttlSeconds: Math.ceil(ttlMs / 1000) };
  return operation.expect ? operation : { ...operation, forever: true }; // without either, the server refuses to remove a time to live
}

/** One namespace of the key-value store; see Regent.kv. */
export class KV<T> {
  constructor(
    private readonly caller: Caller,
    private readonly ns: string,
  ) {}

  /** Returns a key's entry, or undefined if it is absent or has expired. */
  async get(key: string): Promise<Entry<T> | undefined> {
    const operations: KvOperation[] = [{ op: 'get', ns: this.ns, key }];
    const { results } = await this.caller.read((client) => applyKv({ client, body: { operations } }));
    const entry = resultAt(results, 0);
    return entry.found ? (entry as Entry<T>) : undefined;
  }

  /** Yields the entries whose keys start with prefix, in byte order. */
  async *list(prefix = ''): AsyncGenerator<Entry<T>> {
    let after: string | undefined;
    do {
      const page = await this.caller.read((client) => listKv({ client, body: { namespace: this.ns, prefix, after } }));
      yield* page.rows as Entry<T>[];
      after = page.nextAfter ?? undefined;
    } while (after);
  }

  /** Stores a value. */
  async put(key: string, value: T, options: PutOptions = {}): Promise<WriteResult<T>> {
    return this.write(withExpiry({ ...options, op: 'put', ns: this.ns, key, value }));
  }

  /** Deletes a key. */
  async delete(key: string, options: DeleteOptions = {}): Promise<WriteResult<T>> {
    checkNumbers({ expect: options.expect });
    return this.write({ ...options, op: 'delete', ns: this.ns, key });
  }

  /** Adds to a number. A new key starts at 0. */
  async increment(key: string, delta = 1, options: IncrementOptions = {}): Promise<WriteResult<number>> {
    return this.write(withExpiry({ ...options, op: 'incr', ns: this.ns, key, delta }));
  }

  /** Is increment for a whole number. It is exact above 2^53, where a number is rounded. */
  async incrementBigInt(key: string, delta = 1n, options: IncrementOptions = {}): Promise<WriteResult<bigint>> {
    if (typeof delta !== 'bigint') checkNumbers({ delta });
    const operation = withExpiry({ ...options, op: 'incr', ns: this.ns, key });
    const bodySerializer = () => `{"operations":[{"delta":${BigInt(delta)},${JSON.stringify(operation).slice(1)}]}`;
    const text = await this.caller.write((client) => applyKv({ client, body: { operations: [] }, bodySerializer, parseAs: 'text' }));
    const [result] = (JSON.parse(text as string) as { results: [WriteResult<unknown>] }).results;
    const digits = typeof result.value === 'number' && /[{,]\s*"value"\s*:\s*([^\s,}]+)/.exec(text as string)?.[1];
    return { ...result, value: digits ? BigInt(digits.replace(/\.0*$/, '')) : null };
  }

  private async write<V>(operation: KvOperation): Promise<WriteResult<V>> {
    const { results } = await this.caller.write((client) => applyKv({ client, body: { operations: [operation] } }));
    return resultAt(results, 0) as WriteResult<V>;
  }
}
