import { Agent, request as send, type IncomingMessage } from 'node:http';
import type { RegentOptions } from './caller.js';
import { Child } from './child.js';
import { RegentError } from './errors.js';
import { toNumber } from './numbers.js';
import { findProgram } from './program.js';
import { sleep } from './retry.js';

/** The timer of a request that waits for the server also keeps the event loop running. */
const POLL_INTERVAL_MS = 5;
/** How long a refused request waits for the end of its server to be noticed. */
const NOTICE_MS = 1000;
/** The server closes idle connections later, so that it cannot close one that is being reused. */
const IDLE_MS = 30_000;

/** The options of Regent.start. */
export interface StartOptions extends Omit<RegentOptions, 'token' | 'fetch'> {
  /** Installs or upgrades the schema first. */
  migrate?: boolean;
  /** Limits the server's pool of connections. Default 4. */
  poolSize?: number;
  /** The regent program. The default is $REGENT_BIN, the package regent-server-PLATFORM-ARCH, or else regent on the PATH. */
  program?: string;
  /** Is told of restarts. Default console. */
  logger?: { warn(text: string): void };
}

/** Sends requests to a server that is a child of this process. They wait while it starts, and fail if its latest start has. */
export class ChildTransport {
  private readonly agent = new Agent({ keepAlive: true, timeout: IDLE_MS });

  private constructor(private readonly child: Child) {}

  /** Resolves when the server is ready. */
  static async start(dsn: string, { migrate = false, poolSize, program, logger = console }: StartOptions): Promise<ChildTransport> {
    if (process.platform === 'win32') throw new Error('the server does not run on Windows: use WSL, or connect to a server by its URL');
    if (typeof dsn !== 'string') throw new TypeError(`dsn must be a string, not ${typeof dsn}`);
    if (typeof migrate !== 'boolean') throw new TypeError(`migrate must be a boolean, not ${typeof migrate}`);
    if (poolSize !== undefined && !Number.isInteger((poolSize = toNumber('poolSize', poolSize, { least: 1 })))) {
      throw new RangeError('poolSize must be a whole number');
    }
    const child = new Child(findProgram(program), { dsn, migrate, poolSize }, (text) => logger.warn(text));
    while (!child.socket && !child.failure) await sleep(POLL_INTERVAL_MS);
    if (child.socket) return new ChildTransport(child);
    await child.stop();
    throw new Error(`the server cannot start: ${child.failure}`);
  }

  /** Node's own fetch cannot use a Unix socket without a further package. */
  readonly fetch: typeof fetch = async (input, init) => {
    const request = input instanceof Request && !init ? input : new Request(input, init);
    const body = request.body ? Buffer.from(await request.arrayBuffer()) : undefined;
    let refused: { socket: string; at: number } | undefined;
    for (; ; await sleep(POLL_INTERVAL_MS)) {
      const { socket, failure, stopping } = this.child;
      request.signal.throwIfAborted();
      if (stopping.signal.aborted) throw new RegentError('the client is closed', 400, 'QN400', false, 0);
      if (failure) throw new RegentError(`the server is not running: ${failure}`, 503, 'QN503', true, 0);
      if (!socket) continue;
      try {
        return await this.exchange(socket, request, body);
      } catch (error) {
        request.signal.throwIfAborted();
        const { syscall, message } = error as NodeJS.ErrnoException;
        if (syscall !== 'connect') throw new Error(`lost the connection to the server, which may have applied the request: ${message}`, { cause: error });
        // If a server that has just ended refuses the connection, nothing was sent, so any request can be repeated.
        if (refused?.socket !== socket) refused = { socket, at: performance.now() };
        if (performance.now() - refused.at > NOTICE_MS) throw error;
      }
    }
  };

  async close(): Promise<void> {
    await this.child.stop();
    this.agent.destroy();
  }

  private async exchange(socketPath: string, { url, method, headers, signal }: Request, body?: Buffer): Promise<Response> {
    const { pathname, search } = new URL(url);
    const options = { socketPath, path: pathname + search, method, headers: {} as Record<string, string>, signal, agent: this.agent };
    headers.forEach((value, name) => (options.headers[name] = value));
    if (body) options.headers['content-length'] = String(body.length); // Node would leave it out of a DELETE
    const response = await new Promise<IncomingMessage>((resolve, reject) => send(options, resolve).on('error', reject).end(body));
    const chunks: Buffer[] = [];
    for await (const chunk of response) chunks.push(chunk as Buffer);
    return new Response(chunks.length > 0 ? Buffer.concat(chunks) : null, {
      status: response.statusCode,
      statusText: response.statusMessage,
      headers: Object.entries(response.headers).map(([name, value]): [string, string] => [name, String(value)]),
    });
  }
}
