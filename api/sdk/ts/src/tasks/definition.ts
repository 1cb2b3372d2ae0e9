import type { Caller } from '../core/caller.js';
import { sendDefinition } from '../core/older-releases.js';
import { ensureJobQueue } from '../gen/sdk.gen.js';
import type { QueueDefinition } from '../gen/types.gen.js';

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
    private readonly definition: QueueDefinition,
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
    const path = { queue: this.queue };
    const send = (caller: Caller) => sendDefinition(this.definition, (body) => caller.read((client) => ensureJobQueue({ client, path, body })));
    if (this.succeededOnce) await send(this.caller.singleAttempts(AbortSignal.timeout(REPEAT_TIMEOUT_MS))).catch(() => undefined);
    else await send(this.caller);
    this.succeededOnce = true;
  }
}
