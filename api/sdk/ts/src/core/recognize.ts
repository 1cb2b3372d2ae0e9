// Tells Regent's successful responses from those of a proxy. The Go client's core_recognize.go has the rule.
import { RESULT_MARKS } from '../gen/marks.gen.js';
import { foreign } from './errors.js';

export interface Result {
  data?: unknown;
  error?: unknown;
  response?: Response;
}

/** Returns the result of a request to a route, or one with a retryable error if the response is not Regent's. */
export function recognize(route: string, result: Result, isText: boolean): Result {
  const { response, data, error } = result;
  if (!response?.ok || error !== undefined || response.headers.has('Regent-Release') || !(route in RESULT_MARKS)) return result;
  const body = typeof data === 'string' && response.status !== 204 ? parse(data) : data;
  const marks = RESULT_MARKS[route].split(' ');
  if (marksIn(response.status, body).some((mark) => marks.includes(mark))) return isText ? result : { ...result, data: body };
  if (data instanceof ReadableStream) data.cancel().catch(() => undefined); // frees the connection
  return { response, error: foreign(response.status) };
}

function marksIn(status: number, body: unknown): string[] {
  if (status === 204) return ['204'];
  if (Array.isArray(body)) return ['[]'];
  // The generated client returns a Blob for a type that is neither JSON nor text, and a stream if there is no type.
  if (typeof body !== 'object' || body === null || body instanceof Blob || body instanceof ReadableStream) return [];
  return [...Object.keys(body), '*'];
}

function parse(text: string): unknown {
  try {
    return JSON.parse(text);
  } catch {
    return undefined;
  }
}
