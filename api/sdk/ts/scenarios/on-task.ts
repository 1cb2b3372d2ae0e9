// Does what runTask in ../../internal/integration/on_task_test.go does.
import type { ConsumeHandler, ConsumeOptions, Regent } from '../src/index.js';
import { registrationOf } from '../src/tasks/task.js';

export async function runTask<T>(regent: Regent, kind: string, { signal, backoffMs, ...options }: ConsumeOptions, handle: ConsumeHandler<T>): Promise<void> {
  const key = kind === 'unordered' ? {} : { [kind]: () => 'key' };
  const task = regent.task<T, unknown>('q', { ...key, backoffMs }, (_, message) => handle(message));
  const own = registrationOf(task).options;
  Object.assign(own, { concurrency: 1, ...options, group: own.group }); // a task has no options for some of these
  await regent.work({ signal, noSignals: true });
}
