import { RegentError } from '../core/errors.js';

/** Rethrows any error but that for a missing queue. A wrong URL also has status 404, and must not pass for an empty queue. */
export function ignoreMissing(error: unknown): undefined {
  if (error instanceof RegentError && error.code === 'QN404') return undefined;
  throw error;
}
