// The application of remote_tasks_test.go.
import { createInterface } from 'node:readline';
import { Postpone, type Failure, type Regent } from '../src/index.js';
import type { Program, RemoteConfig } from './programs.js';

async function obey(url: string): Promise<void> {
  const order = await (await fetch(url)).text();
  if (order === 'crash') process.exit(9);
  if (order === 'postpone') throw new Postpone(30 * 86_400_000);
  if (order === 'fail') throw new Error('it has failed');
}

function defineTasks(regent: Regent, { tasks = [], leaseMs }: RemoteConfig) {
  const onFailure = ({ payload }: Failure<string>) => obey(`${payload}-hook`);
  return new Map(tasks.map(({ name, keyed, hook, ...options }) =>
    [name, regent.task(name, { ...options, leaseMs, orderBy: keyed ? (url: string) => url : undefined, onFailure: hook ? onFailure : undefined }, obey)]));
}

export const remotePrograms: Record<string, Program> = {
  async remoteSite(regent, config) {
    const tasks = defineTasks(regent, config);
    for await (const line of createInterface(process.stdin)) {
      const [task, url] = line.split(' ');
      await tasks.get(task)!.enqueue(url);
    }
  },

  async remoteWorker(regent, config) {
    defineTasks(regent, config);
    await regent.work({ maxRunning: config.maxRunning, graceMs: config.graceMs });
  },

  async echoWorker(regent) {
    const validate = (value: unknown) => (typeof value === 'string' ? { value } : { issues: [{ message: 'expected a string' }] });
    regent.task('echo', { schema: { '~standard': { validate } } }, (text: string) => text);
    await regent.work();
  },
};
