import type { Caller, Checks } from '../core/caller.js';
import { resultAt } from '../core/errors.js';
import { throughMiddleware } from '../core/headers.js';
import type { JobAction } from '../core/types.js';
import { enqueueJobs, getJobUpdate, redriveJob } from '../gen/sdk.gen.js';
import type { Child, EnqueueRequest, Job, JobUpdate, JournalEntry, QueueDefinition, RedriveJobRequest, RedriveJobResponse } from '../gen/types.gen.js';
import { callJob } from '../operations/jobs.js';
import { readChildren, readJournal, sendSignal, sendValue } from '../operations/journal.js';
import { QUEUE_MODE } from '../operations/queue.js';
import { pushMessages } from '../operations/shared-push.js';
import type { TransactionHandle } from '../sql/adapters.js';
import { DatabaseTransaction } from '../sql/within.js';
import { QueueCreator } from './definition.js';
import { groupedId, jobId } from './job-id.js';
import type { EncodedJob, JobStore, StoredJob, UpdateQuery } from './job-store.js';

/** How long wait expects the commit of a job's transaction. No other session can tell an open one from a rollback. */
const COMMIT_MS = 10_000;

/** Stores the jobs of one task through the server or in the application's transaction. */
export class DatabaseStore implements JobStore {
  /** The key stands for the server, which a test can replace. */
  private readonly creators = new WeakMap<Checks, QueueCreator>();

  constructor(
    private readonly caller: Caller,
    private readonly queue: string,
    private readonly definition: QueueDefinition,
    private readonly group = QUEUE_MODE,
  ) {}

  async store(jobs: EncodedJob[], isSingle = false): Promise<StoredJob[]> {
    const { caller, queue } = this;
    const { within } = jobs[0].options;
    const payloads = jobs.map(({ text }) => text);
    const messages = jobs.map(({ members }) => ({ ...members, queue }));
    // This runs inside the middleware, which can change the headers.
    const members = () => messages.map((message) => ({ ...message, queue: undefined }));
    if (within !== undefined) {
      const transaction = new DatabaseTransaction(caller, within, this.definition);
      const rows = await throughMiddleware(caller, messages, () => transaction.enqueueMany(queue, payloads, members()));
      return rows.map((row) => ({ ...row, unseenForMs: COMMIT_MS }));
    }
    if (isSingle && fitsPush(jobs[0])) {
      const pushed = await this.push(jobs[0]);
      // Only an enqueue can take the id of a canceled job, or report the cancellation.
      if (!pushed.duplicate) return [pushed];
    }
    await this.ensureQueue();
    // An id makes it safe to repeat a request. In a transaction it would select a partition, for which others then wait.
    for (const message of messages) message.transactionId ??= isSingle ? jobId(queue) : groupedId(queue);
    const response = await throughMiddleware(caller, messages, () => {
      const texts = members().map((each, i) => `${JSON.stringify(each).slice(0, -1)},"payload":${payloads[i]}}`);
      const text = `{"queue":${JSON.stringify(queue)},"applyDefinition":false,"jobs":[${texts.join(',')}]}`;
      return caller.read((client) => enqueueJobs({ client, body: {} as EnqueueRequest, bodySerializer: () => text }));
    });
    resultAt(response.jobs, jobs.length - 1);
    return response.jobs.map((row, i) => ({
      ...row,
      // A generated id can only have been taken by an earlier attempt at this request.
      duplicate: jobs[i].members.transactionId ? row.duplicate : row.transactionId !== messages[i].transactionId,
      unseenForMs: 0,
    }));
  }

  needsLargeChunks({ options }: EncodedJob): boolean {
    return options.within !== undefined;
  }

  call(action: JobAction, reference: string): Promise<Job> {
    return callJob(this.caller, action, reference, { group: this.group });
  }

  update(reference: string, query: UpdateQuery, waiting: AbortSignal): Promise<JobUpdate> {
    const request = { path: { reference }, query: { ...query, consumerGroup: this.group || undefined } };
    return this.caller.singleAttempts(waiting).read((client) => getJobUpdate({ client, ...request }), query.waitMs);
  }

  signal(reference: string, name: string, text: string, within?: TransactionHandle): Promise<boolean> {
    const { caller } = this;
    return within === undefined ? sendSignal(caller, reference, name, text) : new DatabaseTransaction(caller, within).signalJob(reference, name, text);
  }

  send(reference: string, text: string, id?: string, within?: TransactionHandle): Promise<boolean> {
    const { caller } = this;
    return within === undefined ? sendValue(caller, reference, text, id) : new DatabaseTransaction(caller, within).sendToJob(reference, text, id);
  }

  journal(reference: string): Promise<JournalEntry[]> {
    return readJournal(this.caller, reference);
  }

  children(reference: string, name: string): Promise<Child[]> {
    return readChildren(this.caller, reference, name);
  }

  redrive(reference: string, body: RedriveJobRequest): Promise<RedriveJobResponse> {
    // A repetition could rewind a job that has already run again.
    return this.caller[body.dryRun ? 'read' : 'write']((client) => redriveJob({ client, path: { reference }, body }));
  }

  ensureQueue(forPush = false): Promise<boolean> {
    const { caller, creators } = this;
    const creator = creators.get(caller.checks) ?? new QueueCreator(caller, this.queue, this.definition);
    creators.set(caller.checks, creator);
    return creator.ensure(forPush);
  }

  /** The short path over HTTP. A push shares its request and its commit with others, and can be spooled. */
  private async push({ text, members: { partition, transactionId: id, headers } }: EncodedJob): Promise<StoredJob> {
    const { caller, queue } = this;
    const definition = (await this.ensureQueue(true)) ? undefined : this.definition;
    const ofTask = { applyDefinition: false, ordered: this.definition.ordered || undefined, definition };
    const item = { value: JSON.parse(text) as unknown, partition, id, headers };
    const [{ reference, status }] = await pushMessages(caller, queue, [item], () => groupedId(queue), ofTask);
    // The server stores a job from its spool when the database is back, however late that is.
    return { reference, duplicate: status === 'duplicate' && id !== undefined, unseenForMs: status === 'buffered' ? Infinity : 0 };
  }
}

function fitsPush({ members }: EncodedJob): boolean {
  return Object.entries(members).every(([name, value]) => value === undefined || ['partition', 'transactionId', 'headers'].includes(name));
}
