import type { Client } from '../gen/client/index.js';
import { listTimers } from '../gen/sdk.gen.js';
import { check, RegentError } from './errors.js';
import { transient } from './retry.js';

/** Matches a key that a proxy changes when it merges slashes and resolves dots. */
const NORMALIZED = /(^|\/)\.{0,2}\/|\/\.{1,2}$/;

/** Reports whether a path would mean something else if a proxy decoded the slashes in its names. */
export function dependsOnSlashes(path: Record<string, unknown> = {}): boolean {
  // The server takes the whole rest of a path as the key of a timer.
  return Object.entries(path).some(([name, value]) => (name === 'timerKey' ? NORMALIZED : /\//).test(String(value)));
}

/** Throws if a proxy decodes slashes. It returns if the request is refused, as it is for a key that may not read. */
export async function rejectDecodingProxy(client: Client, signal: AbortSignal): Promise<void> {
  let probe: object | undefined;
  try {
    // Once decoded, this list of timers becomes a lookup of one.
    probe = check(await listTimers({ client, path: { queue: 'a/b' }, query: { limit: 1 }, signal }));
  } catch (error) {
    if (transient(error)) throw error;
  }
  if (probe && 'found' in probe) {
    throw new RegentError('a name contains /, and a proxy decodes %2F in paths; make it pass them unchanged', 400, 'proxy', false, 0);
  }
}
