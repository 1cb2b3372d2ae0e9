// Runs bin/regent with its own PostgreSQL, and calls its API.
import { execFileSync, spawn } from 'node:child_process';
import { once } from 'node:events';
import { dirname } from 'node:path';
import { createInterface } from 'node:readline';
import { fileURLToPath } from 'node:url';

const binary = fileURLToPath(new URL('../../../bin/regent', import.meta.url));

export interface Item {
  payload: unknown;
  partition?: string;
  transactionId?: string;
  headers?: Record<string, string>;
}

export interface Message {
  transactionId: string;
  partitionId: string;
  offset: number;
  leaseId: string;
  data: { error?: string };
  headers?: Record<string, string>;
}

export class Server {
  private constructor(
    readonly url: string,
    private readonly dir: string,
    readonly stop: () => Promise<void>,
  ) {}

  /** Starts a server whose data directory is dir/data. It keeps the directory when it stops. */
  static async start(dir: string, settings: Record<string, string>): Promise<Server> {
    const env = { ...process.env, PORT: '0', STATS_INTERVAL_MS: '1000', RETAINED_BYTES_INTERVAL_MS: '1000',
      METRICS_FLUSH_MS: '1000', RETENTION_INTERVAL: '500', ...settings };
    const child = spawn(binary, ['dev', '--data-dir', 'data'], { cwd: dir, env });
    const exited = once(child, 'close');
    const stop = async () => {
      child.kill();
      await exited;
    };
    let log = '';
    child.stderr.on('data', (chunk: Buffer) => (log += chunk.toString()));
    for await (const line of createInterface(child.stdout)) {
      const url = /API +(\S+)/.exec(line)?.[1];
      if (url) return new Server(url, dir, stop);
    }
    await stop();
    throw new Error(`regent did not start:\n${log}`);
  }

  /** Runs a shell command in the server's directory. The command regent addresses this server. */
  shell(command: string): string {
    const env = { ...process.env, PATH: `${dirname(binary)}:${process.env.PATH}`, REGENT_URL: this.url };
    return execFileSync('sh', ['-c', command], { cwd: this.dir, env, encoding: 'utf8', stdio: 'pipe' });
  }

  /** Sends a GET unless there is a body. */
  async api<T>(route: string, body?: object, method = 'POST'): Promise<T> {
    const response = await fetch(`${this.url}/api/v1/${route}`, body && { method, body: JSON.stringify(body) });
    const text = await response.text();
    if (!response.ok) throw new Error(`${route}: ${response.status} ${text}`);
    return JSON.parse(text || '{}') as T;
  }

  async push(queue: string, items: Item[]): Promise<void> {
    const results = await this.api<{ status: string }[]>('push', { items: items.map((item) => ({ queue, ...item })) });
    const failed = results.find(({ status }) => status === 'failed');
    if (failed) throw new Error(`push: ${JSON.stringify(failed)}`);
  }

  async pop(queue: string, group: string, options = '', partition?: string): Promise<Message[]> {
    const path = encodeURIComponent(queue) + (partition ? `/partition/${partition}` : '');
    const route = `pop/queue/${path}?consumerGroup=${encodeURIComponent(group)}&subscriptionMode=all&${options}`;
    return (await this.api<{ messages?: Message[] }>(route)).messages ?? [];
  }

  /** A failed message gets the error that its payload names. */
  async ack(group: string, messages: Message[], status: string): Promise<void> {
    const acknowledgments = messages.map(({ transactionId, partitionId, leaseId, data }) =>
      ({ transactionId, partitionId, leaseId, status, error: data.error }));
    await this.api('ack/batch', { consumerGroup: group, acknowledgments });
  }

  /** Acknowledges every pending message of a group. */
  async drain(queue: string, group: string, status = 'completed'): Promise<void> {
    for (;;) {
      const messages = await this.pop(queue, group, 'batch=1000&partitions=64');
      if (messages.length === 0) return;
      await this.ack(group, messages, status);
    }
  }

  async deadLetters(filter = ''): Promise<number> {
    return (await this.api<{ total: number }>(`dlq/summary?${filter}`)).total;
  }

  async refreshCounts(): Promise<void> {
    await this.api('stats/refresh', {});
  }
}
