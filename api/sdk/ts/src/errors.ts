import { inspect } from 'node:util';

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
  const body: { error?: string; detail?: string; code?: string; retryable?: boolean } = typeof error === 'object' && error !== null ? error : {};
  const busy = response.status === 503 || response.status === 429;
  const after = Number(response.headers.get('Retry-After')) || 0;
  throw new RegentError(body.detail ?? body.error ?? response.statusText, response.status, body.code ?? '', body.retryable ?? busy, after * 1000);
}

const MAX_ERROR_LENGTH = 4000;

/** Returns the type and message of anything thrown, in a form that PostgreSQL can store. */
export function errorText(error: unknown): string {
  // Encoding as UTF-8 replaces unpaired surrogates.
  return Buffer.from(describe(error).slice(0, MAX_ERROR_LENGTH)).toString().replaceAll('\0', '\uFFFD');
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
