/// <reference lib="esnext.disposable" preserve="true" />
import { Checks, type Caller } from '../core/caller.js';
import type { Config } from '../gen/client/index.js';
import type { Regent } from '../index.js';

/** The result of redirect. */
export interface Redirection extends Disposable {
  /** Returns the client to its own server. */
  restore(): void;
}

/**
 * Sends all requests of a client, and so the jobs of the tasks that it has defined, to the server of another client, such as
 * that of a Server. The client keeps its middleware. Stop its workers before you restore it.
 */
export function redirect(regent: Regent, other: Regent): Redirection {
  return divert(regent, other.client.getConfig(), { ensureSchema: other['caller'].ensureSchema });
}

/** Replaces everything by which a client reaches its server. */
export function divert(regent: Regent, config: Config, { ensureSchema, captured }: Pick<Caller, 'ensureSchema' | 'captured'>): Redirection {
  const caller = regent['caller'];
  const previous = { ensureSchema: caller.ensureSchema, captured: caller.captured, checks: caller.checks };
  const previousConfig = regent.client.getConfig();
  Object.assign(caller, { ensureSchema, captured, checks: new Checks() });
  connect(regent, config);
  let restored = false;
  const restore = () => {
    if (restored) return;
    restored = true;
    Object.assign(caller, previous);
    connect(regent, previousConfig);
  };
  return { restore, [Symbol.dispose]: restore };
}

function connect({ client }: Regent, { baseUrl, fetch, headers }: Config): void {
  // setConfig adds to the present headers, of which the token must not reach another server.
  const present = [...new Headers(client.getConfig().headers as Headers).keys()];
  client.setConfig({ headers: Object.fromEntries(present.map((name) => [name, null])) });
  client.setConfig({ baseUrl, fetch, headers });
}
