import { inspect, types } from 'node:util';

/** The code of the error for a server or schema that is too old for this client. */
export const UNSUPPORTED = 'unsupported';

/** An error response from the server. */
export class RegentError extends Error {
  constructor(
    message: string,
    /** HTTP status. */
    readonly status: number,
    /** A stable identifier such as QN404. */
    readonly code: string,
    /** Whether the same request may succeed later. */
    readonly retryable: boolean,
    /** How long the server asks to wait, in milliseconds. */
    readonly afterMs: number,
  ) {
    super(message);
    this.name = 'RegentError';
  }
}

/** Thrown by a handler to dead-letter the message without further attempts. */
export class DeadLetter extends Error {}

/** Reported when a lease ended before its messages were acknowledged. The server redelivers them. */
export class LeaseLost extends Error {
  override name = 'LeaseLost';
}

/** Thrown when a transaction or a stream cycle changed nothing. */
export class RolledBack extends Error {
  override name = 'RolledBack';

  constructor(
    message?: string,
    /** duplicate, ack_rejected or kv_precondition for a transaction; QN404 or QN409 for a cycle. */
    readonly reason = '',
  ) {
    super(message);
  }
}

/**
 * Returns the body of a successful response and throws RegentError for any other. Use it with the
 * generated functions: check(await api.getQueue({ client: regent.client, path: { queue } })).
 */
export function check<D>(result: { data?: D; error?: unknown; response?: Response }): D | undefined {
  const { response, error } = result;
  // A connection can also fail after the headers of a successful response.
  if (!response || (response.ok && error !== undefined)) throw error instanceof Error ? error : new Error(String(error));
  if (response.ok) return result.data;
  throw responseError(response, error);
}

/** Returns the error for a successful response that a proxy has sent in place of Regent's. */
export function foreign(status: number): RegentError {
  return new RegentError('the response is not from Regent', status, '', true, 0);
}

/** Returns the result for one item of a request. */
export function resultAt<V>(results: V[] | null | undefined, index: number): V {
  if (!results?.[index]) throw foreign(200);
  return results[index];
}

function responseError(response: Response, error: unknown): RegentError {
  const body: { error?: string; detail?: string; code?: string; invalid?: string; retryable?: boolean } = typeof error === 'object' && error !== null ? error : {};
  const busy = response.status === 503 || response.status === 429;
  const after = Number(response.headers.get('Retry-After')) || 0;
  const failure = new RegentError(body.detail ?? body.error ?? response.statusText, response.status, body.code ?? '', body.retryable ?? busy, after * 1000);
  // A mock lacks the header, and a proxy may remove it. Too large a request must shrink, whoever says so.
  const isRegents = response.headers.has('Regent-Release') || body.retryable !== undefined || String(body.code).startsWith('QN');
  if (!isRegents && response.status < 500 && ![408, 413, 429].includes(response.status)) proxyRefusals.add(failure);
  if (body.invalid) invalidFields.set(failure, body.invalid);
  return failure;
}

const invalidFields = new WeakMap<RegentError, string>();

/** Reports whether a request was refused with a status because of one of its fields. */
export function isRefusalOf(error: unknown, status: number, field: string): boolean {
  return error instanceof RegentError && error.status === status && invalidFields.get(error) === field;
}

/** Reports whether a definition was refused because its queue is a log. */
export function isLog(error: unknown): boolean {
  return isRefusalOf(error, 409, 'kind');
}

const proxyRefusals = new WeakSet<RegentError>();

/** Reports whether a response that would reject a request is not Regent's. */
export function isProxyRefusal(error: unknown): error is RegentError {
  return error instanceof RegentError && proxyRefusals.has(error);
}

export function asRetryable(error: RegentError): RegentError {
  return Object.assign(error, { retryable: true });
}

const MAX_ERROR_LENGTH = 4000;
const MAX_STACK_LENGTH = 16_000;
/** The number of errors whose traces share that length, and the number that is examined. */
const MAX_TRACES = 10;
const MAX_CAUSES = 1000;
const CAUSED_BY = '\nCaused by: ';

/** Returns the type and message of anything thrown, in a form that PostgreSQL can store. */
export function errorText(error: unknown): string {
  return storable(describe(error), MAX_ERROR_LENGTH);
}

/** Returns the message of anything thrown, without its type. */
export function messageOf(error: unknown): string {
  return error instanceof Error ? error.message : errorText(error);
}

/**
 * Returns the stack traces of an Error and of its causes in such a form. It leaves out the other properties, which can
 * hold credentials. Of too many causes, it keeps the outermost and the innermost.
 */
export function stackText(error: unknown): string | undefined {
  if (!isError(error)) return undefined;
  const found = new Set<unknown>([error]);
  for (const each of found) {
    if (!isError(each) || found.size >= MAX_CAUSES) continue;
    for (const cause of [each.cause, each instanceof AggregateError ? (each.errors as unknown) : undefined].flat()) {
      if (isError(cause) || typeof cause === 'string') found.add(cause);
    }
  }
  const errors = [...found];
  errors.splice(MAX_TRACES / 2, errors.length - MAX_TRACES);
  const length = Math.floor(MAX_STACK_LENGTH / errors.length) - CAUSED_BY.length;
  return errors.map((each) => storable(trace(each, length), length)).join(CAUSED_BY);
}

/** Returns the stack of one error. It shortens a message that would push the frames beyond length. */
function trace(error: unknown, length: number): string {
  const stack = isError(error) && typeof error.stack === 'string' ? error.stack : describe(error);
  const frames = stack.indexOf('\n    at ');
  if (frames < 0) return stack;
  return stack.slice(0, Math.min(frames, Math.max(length / 4, length - (stack.length - frames)))) + stack.slice(frames);
}

/** Also recognizes an error of another realm, as under Jest. */
function isError(value: unknown): value is Error {
  return value instanceof Error || types.isNativeError(value);
}

function storable(text: string, length: number): string {
  // Encoding as UTF-8 replaces unpaired surrogates.
  return Buffer.from(text.slice(0, length)).toString().replaceAll('\0', '\uFFFD');
}

/** Returns the name of an error, or that of its class if the class has not set one. */
export function errorType(error: Error): string {
  return error.name === 'Error' ? error.constructor.name : error.name;
}

function describe(error: unknown): string {
  if (error instanceof DeadLetter) return error.message;
  if (error instanceof Error) return `${errorType(error)}: ${error.message}`;
  return typeof error === 'string' ? error : inspect(error);
}
