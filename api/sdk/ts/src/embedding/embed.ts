import { Agent, request as send, type IncomingMessage } from 'node:http';
import type { RegentOptions } from '../core/caller.js';
import { RegentError } from '../core/errors.js';
import { toNumber } from '../core/numbers.js';
import { sleep } from '../core/retry.js';
import { Child } from './child.js';
import { ADVICE, findProgram } from './program.js';

/** The timer of a request that waits for the server also keeps the event loop running. */
const POLL_INTERVAL_MS = 5;
/** How long a refused request waits for the end of its server to be noticed. */
const NOTICE_MS = 1000;
/** The server closes idle connections later, so that it cannot close one that is being reused. */
const IDLE_MS = 30_000;

/**
 * A connection string, or for credentials that expire a function that returns one. It is called before the server opens
 * connections, and the server takes the user and password from each result.
 */
export type Dsn = string | (() => string | Promise<string>);

/** The options of Regent.start and Regent.embed. */
export interface StartOptions extends Omit<RegentOptions, 'token' | 'fetch'> {
  /** Installs or upgrades the schema first. */
  migrate?: boolean;
  /** Limits the server's pool of connections. Default 4. */
  poolSize?: number;
  /** The regent program. The default is $REGENT_BIN, the package regent-server-PLATFORM-ARCH, or else regent on the PATH. */
  program?: string;
  /** Is told of restarts, and of settings that are unsafe. Default console. */
  logger?: { warn(text: string): void };
}

/** A server with the number of clients that use it. */
interface Use {
  child: Child;
  clients: number;
  /** Whether it has ever been ready. Until then, a failure ends it. */
  started: boolean;
}

/** The key is global, because bundlers and hot reloading give a process several copies of this module. */
const SHARED = Symbol.for('regent-client.servers.1');

/** Sends requests to a server that is a child of this process. They wait while it starts, and fail if its latest start has. */
export class ChildTransport {
  private readonly agent = new Agent({ keepAlive: true, timeout: IDLE_MS });
  private readonly settings: { dsn?: Dsn; migrate: boolean; poolSize?: number };
  /** The servers that this client may use, by their settings. */
  private readonly servers: Map<string, Use>;
  private use?: Use;
  private hasSchema = false;
  private closing?: Promise<void>;

  constructor(dsn: Dsn | undefined, private readonly options: StartOptions, scope: 'private' | 'shared') {
    const { migrate = false } = options;
    if (dsn !== undefined && typeof dsn !== 'string' && typeof dsn !== 'function') throw new TypeError(`dsn must be a string or a function, not ${typeof dsn}`);
    if (typeof migrate !== 'boolean') throw new TypeError(`migrate must be a boolean, not ${typeof migrate}`);
    const poolSize = options.poolSize === undefined ? undefined : toNumber('poolSize', options.poolSize, { least: 1 });
    if (poolSize !== undefined && !Number.isInteger(poolSize)) throw new RangeError('poolSize must be a whole number');
    this.settings = { dsn, migrate, poolSize };
    // Two functions cannot be compared, and may lead to different databases.
    this.servers = scope === 'shared' && typeof dsn !== 'function' ? ((globalThis as { [SHARED]?: Map<string, Use> })[SHARED] ??= new Map<string, Use>()) : new Map<string, Use>();
  }

  /** Starts the server unless it is running, and resolves when it has been ready. After a failure, the next call tries again. */
  async start(signal?: AbortSignal): Promise<Child> {
    const use = this.join();
    const { child } = use;
    while (!use.started && !child.socket && !child.failure && !this.closing) {
      signal?.throwIfAborted();
      await sleep(POLL_INTERVAL_MS);
    }
    use.started ||= child.socket !== undefined;
    if (use.started || this.closing) return child;
    await child.stop();
    // The status 400 ends a worker. With 503 it tries again, because the database may only be starting.
    const status = child.failure?.endsWith(ADVICE) ? 400 : 503;
    throw new RegentError(`the server cannot start: ${child.failure}`, status, `QN${status}`, false, 0);
  }

  /** With migrate, starts the server if there is no schema. An upgrade is left to a worker, because it waits for transactions. */
  readonly ensureSchema = async (exists: () => Promise<boolean>): Promise<void> => {
    if (!this.settings.migrate || this.hasSchema) return;
    if (!(await exists())) await this.start();
    this.hasSchema = true;
  };

  /** Resolves when the headers of the response have arrived. */
  readonly send = async (request: Request): Promise<IncomingMessage> => {
    const body = request.body ? Buffer.from(await request.arrayBuffer()) : undefined;
    const child = await this.start(request.signal);
    let refused: { socket: string; at: number } | undefined;
    for (; ; await sleep(POLL_INTERVAL_MS)) {
      const { socket, failure } = child;
      request.signal.throwIfAborted();
      this.requireOpen();
      if (failure) throw new RegentError(`the server is not running: ${failure}`, 503, 'QN503', true, 0);
      if (!socket) continue;
      try {
        return await this.exchange(socket, request, body);
      } catch (error) {
        if ((error as NodeJS.ErrnoException).syscall !== 'connect') throw lost(request, error);
        // If a server that has just ended refuses the connection, nothing was sent, so any request can be repeated.
        if (refused?.socket !== socket) refused = { socket, at: performance.now() };
        if (performance.now() - refused.at > NOTICE_MS) throw error;
      }
    }
  };

  /** Node's own fetch cannot use a Unix socket without a further package. */
  readonly fetch: typeof fetch = async (input, init) => {
    const request = input instanceof Request && !init ? input : new Request(input, init);
    const response = await this.send(request);
    const chunks: Buffer[] = [];
    try {
      for await (const chunk of response) chunks.push(chunk as Buffer);
    } catch (error) {
      throw lost(request, error);
    }
    return new Response(chunks.length > 0 ? Buffer.concat(chunks) : null, {
      status: response.statusCode,
      statusText: response.statusMessage,
      headers: Object.entries(response.headers).map(([name, value]): [string, string] => [name, String(value)]),
    });
  };

  /** Stops the server, unless another client uses it. */
  close(): Promise<void> {
    const { use } = this;
    return (this.closing ??= (async () => {
      if (use && --use.clients === 0) await use.child.stop();
      this.agent.destroy();
    })());
  }

  /** Returns this client's server, which may be new or that of another client. */
  private join(): Use {
    this.requireOpen();
    if (this.use && !this.use.child.stopping.signal.aborted) return this.use;
    const { settings, options: { program, logger = console } } = this;
    if (process.platform === 'win32') throw invalid('the server does not run on Windows: use WSL, or connect to a server by its URL');
    const { dsn, ...rest } = settings;
    if (dsn === undefined || (typeof dsn === 'string' && !dsn.trim())) throw invalid(`the server cannot start: dsn is ${dsn === undefined ? 'undefined' : 'empty'}`);
    const key = JSON.stringify([settings, program]);
    let use = this.servers.get(key);
    if (!use || use.child.stopping.signal.aborted) {
      let isFirst = !use;
      const checked = (text: unknown) => {
        if (typeof text !== 'string') throw new TypeError(`it must return a string, not ${typeof text}`);
        const mode = isFirst && weakerSSLMode(text);
        if (mode) logger.warn(`regent: with ${mode}, the server might not check the name in the database's certificate, although node-postgres does; use sslmode=verify-full`);
        isFirst = false;
        return text;
      };
      const source = typeof dsn === 'string' ? checked(dsn) : async () => checked(await dsn());
      use = { child: new Child(findProgram(program), source, rest, (text) => logger.warn(text)), clients: 0, started: false };
      this.servers.set(key, use);
    }
    use.clients++;
    return (this.use = use);
  }

  private requireOpen(): void {
    if (this.closing) throw invalid('the client is closed');
  }

  private exchange(socketPath: string, { url, method, headers, signal }: Request, body?: Buffer): Promise<IncomingMessage> {
    const { pathname, search } = new URL(url);
    const options = { socketPath, path: pathname + search, method, headers: {} as Record<string, string>, signal, agent: this.agent };
    headers.forEach((value, name) => (options.headers[name] = value));
    if (body) options.headers['content-length'] = String(body.length); // Node would leave it out of a DELETE
    return new Promise((resolve, reject) => send(options, resolve).on('error', reject).end(body));
  }
}

/** Returns the parameter, if any, that node-postgres takes for verify-full, while the server gives it PostgreSQL's meaning. */
function weakerSSLMode(dsn: string): string | undefined {
  const url = dsn.replace(/^[\s"']+|[\s"']+$/g, ''); // the server ignores these
  if (!/^[\w+]+:\/\//.test(url)) return undefined; // node-postgres reads only URLs
  const parameters = new URLSearchParams(url.split('?')[1]);
  const name = parameters.has('ssl') && !parameters.has('sslmode') ? 'ssl' : 'sslmode';
  const mode = `${name}=${parameters.get(name) ?? process.env.PGSSLMODE}`;
  if (name === 'sslmode' && parameters.get('uselibpqcompat') === 'true') return undefined;
  return /^(ssl=true|sslmode=(prefer|require|verify-ca))$/.test(mode) && parameters.get('sslaccept') !== 'strict' ? mode : undefined;
}

function invalid(text: string): RegentError {
  return new RegentError(text, 400, 'QN400', false, 0);
}

/** Returns the error for a request that was interrupted. */
function lost({ signal }: Request, error: unknown): unknown {
  if (signal.aborted) return signal.reason;
  return new Error(`lost the connection to the server, which may have applied the request: ${(error as Error).message}`, { cause: error });
}
