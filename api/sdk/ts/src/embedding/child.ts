import { spawn, type ChildProcess } from 'node:child_process';
import { rm, rmdir } from 'node:fs/promises';
import type { Socket } from 'node:net';
import { dirname } from 'node:path';
import { createInterface } from 'node:readline';
import type { Writable } from 'node:stream';
import { setTimeout as delay } from 'node:timers/promises';
import { ADVICE } from './program.js';

const FIRST_DELAY_MS = 100;
/** The longest delay of a restart. A server that has run for as long is restarted after the first delay again. */
const MAX_DELAY_MS = 10_000;
const STOP_TIMEOUT_MS = 20_000;

/**
 * Runs "regent serve --child", and starts it again if it ends. It is starting while it has neither a socket nor a failure.
 *
 * The server reads its settings as a line of JSON, and prints one with its socket or an error. If dsn is a function,
 * it asks for a new result with an empty line. It stops at the end of its input, or when this process is gone.
 * Only stop keeps the event loop waiting.
 */
export class Child {
  socket?: string;
  /** Why the latest start has failed. */
  failure?: string;
  readonly stopping = new AbortController();
  private readonly env = { ...process.env };
  private process?: ChildProcess;
  private readonly ended: Promise<void>;

  constructor(
    private readonly program: string,
    private readonly dsn: string | (() => Promise<string>),
    private readonly settings: object,
    private readonly warn: (text: string) => void,
  ) {
    this.ended = this.supervise();
  }

  /** Resolves when the server has ended. */
  async stop(): Promise<void> {
    this.stopping.abort();
    this.process?.ref();
    this.process?.stdin?.destroy();
    const timer = setTimeout(() => this.process?.kill('SIGKILL'), STOP_TIMEOUT_MS);
    await this.ended;
    clearTimeout(timer);
  }

  private async supervise(): Promise<void> {
    for (let delayMs = FIRST_DELAY_MS; ; delayMs = Math.min(2 * delayMs, MAX_DELAY_MS)) {
      const began = performance.now();
      const reason = await this.run().catch((error: Error) => (this.failure = `cannot run ${this.program} (${error.message}): ${ADVICE}`));
      if (performance.now() - began > MAX_DELAY_MS) delayMs = FIRST_DELAY_MS;
      // The delay comes first, so that a failed first start, which stops the server, is not also logged.
      if (!(await delay(delayMs, true, { signal: this.stopping.signal, ref: false }).catch(() => false))) return;
      this.warn(`regent: restarting the server: ${reason}`);
    }
  }

  /** Runs one process until it ends, and returns the reason. */
  private async run(): Promise<string> {
    const renews = typeof this.dsn !== 'string';
    let dsn: string;
    try {
      dsn = typeof this.dsn === 'string' ? this.dsn : await this.renew();
    } catch (error) {
      return (this.failure = `the function for its connection string has failed: ${String(error)}`);
    }
    if (this.stopping.signal.aborted) return '';
    // In a session of its own, it does not receive the signals of the terminal.
    const child = spawn(this.program, ['serve', '--child'], { stdio: ['pipe', 'pipe', 'inherit'], env: this.env, detached: true });
    this.process = child;
    let report: Report = {};
    const ended = await new Promise<string>((resolve, reject) => {
      child.on('error', reject).on('close', (status, signal) => resolve(`${this.program} ended with ${signal ?? `status ${status}`}`));
      if (child.pid === undefined) return; // the error follows
      for (const handle of [child, child.stdin as Socket, child.stdout as Socket]) handle.unref();
      child.stdin.on('error', () => {}).write(`${JSON.stringify({ ...this.settings, dsn, renews, parent: process.pid })}\n`);
      createInterface(child.stdout).on('line', (line) => {
        if (line === '') return void this.answer(child.stdin);
        if (report.socket) return;
        report = parse(line);
        if (report.socket) [this.socket, this.failure] = [report.socket, undefined];
        else child.stdin.destroy();
      });
    });
    const { socket, error } = report;
    if (!socket) return (this.failure = error ?? `${ended} before it was ready; see the standard error stream`);
    this.socket = undefined;
    // A server that was killed has left these.
    await rm(socket).then(() => rmdir(dirname(socket))).catch(() => {});
    return ended;
  }

  private async answer(input: Writable): Promise<void> {
    const dsn = await this.renew().catch((error: unknown) => {
      if (!this.stopping.signal.aborted) this.warn(`regent: the function for the connection string has failed: ${String(error)}`);
    });
    input.write(`${JSON.stringify({ dsn })}\n`);
  }

  /** Returns the current connection string. A stop does not wait for the application's function. */
  private renew(): Promise<string> {
    const { dsn, stopping: { signal } } = this;
    return new Promise((resolve, reject) => {
      const stop = () => reject(new Error('the client is closed'));
      signal.addEventListener('abort', stop);
      void Promise.resolve(typeof dsn === 'string' ? dsn : dsn()).then(resolve, reject).finally(() => signal.removeEventListener('abort', stop));
    });
  }
}

interface Report {
  socket?: string;
  error?: string;
}

function parse(line: string): Report {
  try {
    return { ...(JSON.parse(line) as Report) };
  } catch {
    return {};
  }
}
