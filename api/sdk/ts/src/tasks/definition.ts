import type { Caller } from '../core/caller.js';
import { isLog } from '../core/errors.js';
import { transient } from '../core/retry.js';
import { ensureJobQueue } from '../gen/sdk.gen.js';
import type { QueueDefinition } from '../gen/types.gen.js';

/** How long a producer relies on its queue's existence. A deleted queue's definition lasts longer. */
const ENSURE_INTERVAL_MS = 60_000;
/** How long a repeated request may delay a push. */
const REPEAT_TIMEOUT_MS = 2000;

/** Creates a task's queue before its first push over HTTP, and again if it has been deleted. */
export class QueueCreator {
  /** The requests in flight, by forPush. A push must not wait for the retries of another call. */
  private readonly running = new Map<boolean, Promise<boolean>>();
  private succeededOnce = false;
  private dueAt = 0;

  constructor(
    private readonly caller: Caller,
    private readonly queue: string,
    private readonly definition: QueueDefinition,
  ) {}

  /**
   * Concurrent calls share one request. Only the first must succeed: later, a server's spool may take the push.
   * forPush makes it return false during an outage. The definition must then be part of the push.
   */
  async ensure(forPush: boolean): Promise<boolean> {
    const { running } = this;
    if (!running.has(forPush) && performance.now() >= this.dueAt) running.set(forPush, this.request(forPush).finally(() => running.delete(forPush)));
    return running.get(forPush) ?? true;
  }

  private async request(forPush: boolean): Promise<boolean> {
    let isOutage = false;
    const attempt = (caller: Caller) =>
      caller.once(async (client) => {
        const result = await ensureJobQueue({ client, path: { queue: this.queue }, body: this.definition });
        isOutage = forPush && result.response?.status === 503 && result.response.headers.has('Regent-Release'); // a proxy has no spool
        return result;
      });
    const send = (caller: Caller) => caller.retry(() => attempt(caller), (error) => !isOutage && transient(error));
    try {
      await send(this.succeededOnce ? this.caller.singleAttempts(AbortSignal.timeout(REPEAT_TIMEOUT_MS)) : this.caller);
      this.succeededOnce = true;
    } catch (error) {
      if (isLog(error)) this.succeededOnce = false;
      if (!this.succeededOnce && !isOutage) throw error;
    }
    if (this.succeededOnce) this.dueAt = performance.now() + ENSURE_INTERVAL_MS;
    return this.succeededOnce;
  }
}
