import type { Caller } from '../core/caller.js';
import { unsupported } from '../core/errors.js';
import { sending, throughMiddleware } from '../core/headers.js';
import { uuidv7 } from '../core/items.js';
import { hasStatus } from '../core/retry.js';
import { applyTimers, enqueueJobs } from '../gen/sdk.gen.js';
import type { EnqueueRequest, Job, QueueDefinition } from '../gen/types.gen.js';
import { callJob } from '../operations/jobs.js';
import { QUEUE_MODE } from '../operations/queue.js';
import { pushMessages } from '../operations/shared-push.js';
import { scheduleOperation, type TimerOptions } from '../operations/timers.js';
import { DatabaseTransaction } from '../sql/within.js';
import { explainOldSchema, QueueCreator } from './definition.js';
import { groupedId } from './job-id.js';
import type { EncodedJob, JobAction, JobStore, StoredJob } from './job-store.js';

/** How long wait expects the commit of a job's transaction. No other session can tell an open one from a rollback. */
const COMMIT_MS = 10_000;
const RECENT_FEATURES = 'unique jobs, expiry and enqueueMany';

/** Stores the jobs of one task through the server or in the application's transaction. */
export class DatabaseStore implements JobStore {
  /** The key stands for the server, which a test can replace. */
  private readonly creators = new WeakMap<Caller['checks'], QueueCreator>();

  constructor(
    private readonly caller: Caller,
    private readonly queue: string,
    private readonly definition: QueueDefinition,
    private readonly group = QUEUE_MODE,
  ) {}

  /** An ordinary job is a push or a timer, which are cheaper than storeMany and which every server has. A push can also be spooled. */
  async storeOne(job: EncodedJob): Promise<StoredJob> {
    const { unique, uniqueKey, expiresMs, expiresAt, delayMs, deliverAt, transactionId } = job.members;
    if (unique || uniqueKey || expiresMs || expiresAt) return (await this.storeMany([job]))[0];
    if (delayMs === undefined && deliverAt === undefined) return this.push(job);
    // A timer does not tell whether its id was taken. With an older server or schema, that remains unknown.
    const transaction = transactionId ? this.transaction(job) : undefined;
    if (!transactionId || (transaction && !(await transaction.hasFunction('enqueue_many_v1')))) return this.schedule(job);
    return this.storeMany([job]).then(([stored]) => stored, (error: unknown) => {
      if (!hasStatus(error, 501)) throw error;
      return this.schedule(job);
    });
  }

  async storeMany(jobs: EncodedJob[]): Promise<StoredJob[]> {
    const { caller, queue } = this;
    const transaction = this.transaction(jobs[0]);
    // An id makes it safe to repeat a request. In a transaction it would select a partition, for which others then wait.
    const messages = jobs.map(({ members }) => ({ ...members, queue, transactionId: members.transactionId ?? (transaction ? undefined : uuidv7()) }));
    for (const message of messages) message.delayMs &&= Math.max(Math.ceil(message.delayMs), 0);
    // This runs inside the middleware, which can change the headers.
    const members = () => messages.map((message) => ({ ...message, queue: undefined }));
    if (transaction) {
      const send = () => transaction.enqueueMany(queue, jobs.map(({ text }) => text), members());
      const stored = await throughMiddleware(caller, messages, send).catch((error) => explainOldSchema(error, RECENT_FEATURES));
      return stored.map((row) => ({ ...row, unseenForMs: COMMIT_MS }));
    }
    await this.ensureQueue();
    const response = await throughMiddleware(caller, messages, () => {
      const texts = members().map((each, i) => `${JSON.stringify(each).slice(0, -1)},"payload":${jobs[i].text}}`);
      const text = `{"queue":${JSON.stringify(queue)},"jobs":[${texts.join(',')}]}`;
      return caller.read((client) => enqueueJobs({ client, body: {} as EnqueueRequest, bodySerializer: () => text })).catch(explainMissingRoute);
    });
    return response.jobs.map(({ reference, duplicate, transactionId }, i) => ({
      reference,
      // A generated id can only have been taken by an earlier attempt at this request.
      duplicate: jobs[i].members.transactionId ? duplicate : transactionId !== messages[i].transactionId,
      unseenForMs: 0,
    }));
  }

  call(action: JobAction, reference: string, waiting?: AbortSignal): Promise<Job> {
    return callJob(waiting ? this.caller.singleAttempts(waiting) : this.caller, action, reference, { group: this.group });
  }

  private async push(job: EncodedJob): Promise<StoredJob> {
    const { caller, queue } = this;
    const { partition, transactionId: id, headers } = job.members;
    const item = { value: JSON.parse(job.text) as unknown, partition, id, headers };
    const transaction = this.transaction(job);
    if (transaction) {
      const [{ reference, status }] = await transaction.push(queue, item).catch(explainOldSchema);
      return { reference, duplicate: status === 'duplicate', unseenForMs: COMMIT_MS };
    }
    await this.ensureQueue();
    const [{ reference, status }] = await pushMessages(caller, queue, [item], partition === undefined ? () => groupedId(queue) : uuidv7);
    // The server stores a job from its spool when the database is back, however late that is.
    return { reference, duplicate: status === 'duplicate' && id !== undefined, unseenForMs: status === 'buffered' ? Infinity : 0 };
  }

  private async schedule(job: EncodedJob): Promise<StoredJob> {
    const { caller, queue } = this;
    const { partition, transactionId: id = uuidv7(), headers, delayMs, deliverAt: at } = job.members;
    const value: unknown = JSON.parse(job.text);
    // By default a timer's message is stored even if its id is known.
    const timer = { partition, id, delayMs, at, headers: { ...headers, 'regent-deduplicate': 'true' } } as TimerOptions;
    // Jobs with the same id share a timer, but as with pushes only within a partition.
    const timerKey = partition === undefined ? id : `${partition.replaceAll('%', '%25').replaceAll('/', '%2F')}/${id}`;
    const transaction = this.transaction(job);
    if (transaction) {
      const { reference } = await transaction.schedule(queue, timerKey, value, timer).catch(explainOldSchema);
      return { reference, duplicate: false, unseenForMs: COMMIT_MS };
    }
    await this.ensureQueue();
    const operation = scheduleOperation(queue, timerKey, value, timer);
    // The id makes it safe to repeat the request, even if the timer has fired.
    const { results } = await sending(caller, [operation], () => caller.read((client) => applyTimers({ client, body: { operations: [operation] } })));
    return { reference: results[0].reference, duplicate: false, unseenForMs: 0 };
  }

  private transaction({ options: { within } }: EncodedJob): DatabaseTransaction | undefined {
    return within === undefined ? undefined : new DatabaseTransaction(this.caller, within, this.definition);
  }

  private ensureQueue(): Promise<void> {
    const { caller, creators } = this;
    const creator = creators.get(caller.checks) ?? new QueueCreator(caller, this.queue, this.definition);
    creators.set(caller.checks, creator);
    return creator.ensure();
  }
}

function explainMissingRoute(error: unknown): never {
  throw hasStatus(error, 404, 405) ? unsupported(`${RECENT_FEATURES} need a newer Regent server; upgrade it`) : error;
}
