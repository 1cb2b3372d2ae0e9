import type { Caller } from '../core/caller.js';
import { bounded } from '../core/retry.js';
import { ensureJobQueue } from '../gen/sdk.gen.js';
import type { QueueDefinition } from '../gen/types.gen.js';
import { explainOldServer } from '../worker/task-definition.js';

/** How long a producer relies on its queue's existence. A deleted queue's definition lasts longer. */
const ENSURE_INTERVAL_MS = 60_000;
/** How long a repeated request may delay a push. */
const REPEAT_TIMEOUT_MS = 2000;

/** Creates a task's queue before its first push over HTTP, and again if it has been deleted. */
export class QueueCreator {
  private latest?: Promise<unknown>;
  private succeededOnce = false;
  private dueAt = 0;

  constructor(
    private readonly caller: Caller,
    private readonly queue: string,
    private readonly body: QueueDefinition,
  ) {}

  /** Concurrent calls share one request. Only the first must succeed: later, a server's spool may take the push. */
  async ensure(): Promise<void> {
    if (performance.now() >= this.dueAt) {
      this.dueAt = Infinity;
      this.latest = this.request().finally(() => (this.dueAt = this.succeededOnce ? performance.now() + ENSURE_INTERVAL_MS : 0));
    }
    await this.latest;
  }

  private async request(): Promise<void> {
    const { caller, queue, body } = this;
    const request = { path: { queue }, body };
    if (this.succeededOnce) {
      await bounded({ timeoutMs: REPEAT_TIMEOUT_MS }, (signal) => ensureJobQueue({ client: caller.client, ...request, signal }));
      return;
    }
    await caller.read((client) => ensureJobQueue({ client, ...request })).catch(explainOldServer);
    this.succeededOnce = true;
  }
}

/** Replaces the error of a database that lacks the functions for tasks. Prisma has the SQLSTATE only in its message. */
export function explainOldSchema(error: unknown, feature = 'tasks'): never {
  const { code, message } = error as { code?: string; message?: string };
  const state = code === 'P2010' ? /Code: `(\w{5})`/.exec(message ?? '')?.[1] : code;
  if (state !== '3F000' && state !== '42883') throw error;
  throw new Error(`Regent's schema in this database is missing or too old for ${feature}; install or upgrade it with regent migrate up`, { cause: error });
}
