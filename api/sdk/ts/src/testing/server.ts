/// <reference lib="esnext.disposable" preserve="true" />
import { spawn } from 'node:child_process';
import type { Socket } from 'node:net';
import { createInterface } from 'node:readline';
import { checkNumbers, toNumber } from '../core/numbers.js';
import { toMs, type Duration } from '../core/time.js';
import { ADVICE, findProgram } from '../embedding/program.js';
import { Regent, type RegentOptions } from '../index.js';

/** The options of Server.start. Those of a client apply to Server.client. */
export interface ServerOptions extends RegentOptions {
  /** The regent program. The default is that of Regent.start. */
  program?: string;
  /** How long the server may take to start. Default 120000. */
  startTimeoutMs?: Duration;
}

/** How much of the end of the server's log an error shows. */
const MAX_LOG_LENGTH = 8000;

/** A private Regent with its own PostgreSQL. It is deleted by close, or when this process ends in any way. */
export class Server {
  private constructor(
    /** The address of the HTTP API. */
    readonly url: string,
    /** The connection URL of the database, in which a test can also create its own tables. */
    readonly dsn: string,
    readonly client: Regent,
    private readonly child: Child,
  ) {}

  /** Resolves when the server accepts requests. */
  static async start({ program, startTimeoutMs = 120_000, ...options }: ServerOptions = {}): Promise<Server> {
    checkNumbers({ tries: options.tries, timeoutMs: toMs('timeoutMs', options.timeoutMs) }, { unlimited: true });
    const timeoutMs = toNumber('startTimeoutMs', startTimeoutMs);
    const child = new Child(findProgram(program));
    const { url, dsn } = await child.addresses(timeoutMs);
    child.keepAlive(false);
    return new Server(url, dsn, new Regent(url, options), child);
  }

  /** Stops the server and deletes its data. Close your own connections to the database first. */
  close(): Promise<void> {
    return this.child.stop();
  }

  [Symbol.asyncDispose](): Promise<void> {
    return this.close();
  }
}

/** The process of regent dev --temporary, which ends when its standard input closes. */
class Child {
  private readonly process;
  /** Resolves when the process has ended, to the reason unless it has succeeded. */
  private readonly ended: Promise<string | undefined>;
  private log = '';

  constructor(private readonly program: string) {
    this.process = spawn(program, ['dev', '--temporary']);
    this.process.stderr.setEncoding('utf8').on('data', (text: string) => (this.log = (this.log + text).slice(-MAX_LOG_LENGTH)));
    this.ended = new Promise((resolve) => {
      this.process.on('error', (error) => resolve(`could not be run (${error.message}); ${ADVICE}`));
      this.process.on('close', (status, signal) => resolve(status === 0 ? undefined : `ended with ${signal ?? `status ${status}`}`));
    });
  }

  /** Returns what the server prints when it is ready. */
  async addresses(timeoutMs: number): Promise<{ url: string; dsn: string }> {
    let timer: NodeJS.Timeout | undefined;
    try {
      return await new Promise((resolve, reject) => {
        const fail = (reason = 'ended before it was ready') => reject(this.error(reason));
        timer = setTimeout(fail, Math.min(timeoutMs, 2 ** 31 - 1), `was not ready after ${timeoutMs} ms`);
        void this.ended.then(fail);
        createInterface(this.process.stdout).once('line', (line) => {
          const { url, dsn } = parse(line);
          if (typeof url === 'string' && typeof dsn === 'string') resolve({ url, dsn });
          else fail(`printed ${JSON.stringify(line)} instead of its addresses`);
        });
      });
    } catch (error) {
      this.process.stdin.destroy();
      this.process.kill();
      this.keepAlive(false);
      throw error;
    } finally {
      clearTimeout(timer);
    }
  }

  /** Sets whether Node waits for the process. A test that does not close its server must still be able to end. */
  keepAlive(keep: boolean): void {
    const { stdin, stdout, stderr } = this.process;
    for (const handle of [this.process, ...([stdin, stdout, stderr] as Socket[])]) handle[keep ? 'ref' : 'unref']();
  }

  async stop(): Promise<void> {
    this.keepAlive(true);
    this.process.stdin.destroy();
    const failure = await this.ended;
    if (failure) throw this.error(failure);
  }

  private error(reason: string): Error {
    return new Error(`${this.program} dev --temporary ${reason}\n${this.log}`.trimEnd());
  }
}

function parse(line: string): Record<string, unknown> {
  try {
    return { ...(JSON.parse(line) as object) };
  } catch {
    return {};
  }
}
