import type { Caller } from '../core/caller.js';
import { encodeValue, requiredText } from '../core/encoding.js';
import { throughMiddleware, withMessageKey } from '../core/headers.js';
import { members } from '../core/items.js';
import type { MiddlewareOptions } from '../core/middleware.js';
import { toMs } from '../core/time.js';
import type { Item, Message } from '../core/types.js';
import type { Job, QueueDefinition } from '../gen/types.gen.js';
import { cancelAction, jobStatement, reference, statusOf, type CancelOptions, type JobOptions, type JobStatus, type WithReference } from '../operations/jobs.js';
import { outputRequest, reservesOutput, type OutputOptions } from '../operations/output.js';
import { deliverAt, type TimerOptions } from '../operations/timers.js';
import { CAPTURED_LEASE, flushProgress, noteOwnAck, requireOwnAckAllowed } from '../worker/own-ack.js';
import { adapt, type Adapter, type TransactionHandle } from './adapters.js';
import { explainMissingSchema } from './missing-schema.js';
import { pushOneCall, pushStatement, toRows, withReferences, type Pushed, type Statement } from './outbox.js';

/** The result of DatabaseTransaction.schedule. */
export interface Scheduled {
  /** rescheduled if it has replaced a pending timer, and duplicate if it repeats a job of a task. */
  status: 'scheduled' | 'rescheduled' | 'duplicate';
  key: string;
  /** The ids that the message will have. */
  messageId: string;
  transactionId: string;
  /** The message is not pushed before this time. UTC, with microseconds. */
  deliverAt: string;
}

/** When the database last said of a kind and target that it is not encrypted, and for how long that is trusted. */
const unencrypted = new Map<string, number>();
const TRUSTED_MS = 30_000;
const MAX_TARGETS = 10_000;

/** Is Regent.within for a process that needs no client, because it only sends messages in its own transactions. */
export function within(handle: TransactionHandle, { pushMiddleware }: Pick<MiddlewareOptions, 'pushMiddleware'> = {}): DatabaseTransaction {
  return new DatabaseTransaction({ middleware: { pushMiddleware } }, handle);
}

/**
 * Sends messages in the application's transaction on Regent's database; see Regent.within. Its operations commit or
 * roll back with that transaction. Errors are the library's, except that for a missing schema, and are not retried.
 */
export class DatabaseTransaction {
  private readonly adapter: Adapter;
  /** PostgreSQL's id of the transaction in which the previous operation ran. */
  private xid?: string;

  constructor(
    private readonly caller: Pick<Caller, 'middleware' | 'ensureSchema'>,
    handle: TransactionHandle,
    /** The definition of the task for enqueueMany. */
    private readonly definition?: QueueDefinition,
  ) {
    this.adapter = adapt(handle);
  }

  /** Pushes messages, and locks their partitions against other pushes until the transaction ends. */
  async push<T>(queue: string, ...items: Item<T>[]): Promise<WithReference<Pushed>[]> {
    const name = requiredText('queue', queue);
    const rows = toRows(name, items);
    const send = () => (rows.length === 1 ? this.pushOne(pushOneCall(rows[0])) : this.run<Pushed>(pushStatement(name, rows)));
    return withReferences(name, await throughMiddleware(this.caller, rows, () => this.unlessEncrypted('message', name, send)));
  }

  private async pushOne({ call, values }: ReturnType<typeof pushOneCall>): Promise<Pushed[]> {
    const select = `SELECT json_build_array(p.status, p.message_id, p.transaction_id, p.partition, p."offset")::text AS result FROM ${call} AS p`;
    const [status, messageId, transactionId, partition, offset] = await this.guarded<[Pushed['status'], string, string, string, number]>(select, values);
    return [{ status, messageId, transactionId, partition, offset }];
  }

  /** Schedules or replaces a timer. The delay counts from this call, not from the start of the transaction. */
  async schedule(queue: string, key: string, value: unknown, options: TimerOptions): Promise<WithReference<Scheduled>> {
    const at = deliverAt(options);
    const delay = toMs('delayMs', options?.delayMs);
    if (!at && !Number.isFinite(delay)) throw new TypeError('delayMs must be a finite number, unless at is given');
    const { partition, id, headers } = members(options);
    const timer = {
      queue: requiredText('queue', queue), key: requiredText('key', key), payload: encodeValue(value), delay,
      at, partition, txn: id, headers: withMessageKey(headers, options.messageKey),
    };
    const [scheduled] = await throughMiddleware(this.caller, [timer], () => this.unlessEncrypted('message', timer.queue, () => this.run<Scheduled>({
      text: `SELECT t.status, t.timer_key AS key, t.message_id AS "messageId", t.transaction_id AS "transactionId",
          to_char(t.deliver_at AT TIME ZONE 'UTC', 'YYYY-MM-DD"T"HH24:MI:SS.US"Z"') AS "deliverAt"
        FROM json_to_record($1::text::json)
            AS i (queue text, key text, payload text, at timestamptz, delay float8, partition text, txn text, headers jsonb),
          queen.schedule_v2(i.queue, i.payload::json, coalesce(i.at, clock_timestamp() + i.delay * interval '1 millisecond'),
            i.key, coalesce(i.partition, 'Default'), i.txn, i.headers) AS t`,
      argument: JSON.stringify(timer),
    })));
    return { ...scheduled, reference: reference(timer.queue, partition, scheduled.transactionId, `@${Date.parse(scheduled.deliverAt)}`) };
  }

  /**
   * Stores jobs of a task, whose payloads are JSON text.
   * @internal
   */
  async enqueueMany(queue: string, payloads: string[], options: object[]): Promise<{ reference: string; duplicate: boolean }[]> {
    const { definition } = this;
    if (payloads.length === 1) {
      return this.unlessEncrypted('message', queue, () => this.guarded(`SELECT json_build_array(j)::text AS result
        FROM queen.enqueue_v2($1::text, $2::text::json, nullif($3::text, '{}')::jsonb, $4::text::jsonb) AS j`,
      [queue, payloads[0], JSON.stringify(options[0]), JSON.stringify(definition)]));
    }
    return this.unlessEncrypted('message', queue, () => this.run({
      text: `SELECT j.* FROM json_to_record($1::text::json) AS i (queue text, payloads text[], options jsonb, definition jsonb),
          queen.enqueue_many_v2(i.queue, i.payloads::json[], i.options, i.definition) AS j
        ORDER BY j.item`,
      argument: JSON.stringify({ queue, payloads, options, definition }),
    }));
  }

  /**
   * Is a StepRecorder. The database, and not the guard of the other methods, tells whether the step's function has ended the transaction.
   * @internal
   */
  async beginStep(
    lease: Pick<Message<unknown>, 'partitionId' | 'offset' | 'leaseId' | 'consumerGroup'>, name: string, call: number,
  ): Promise<(value: string) => Promise<boolean>> {
    const step = [lease.partitionId, String(lease.offset), lease.leaseId, name];
    const parameters = '$1::text::uuid, $2::text::bigint, $3::text, $4::text';
    const role = await this.guarded<string>(`SELECT to_json(queen.begin_step_v1(${parameters}, $5::text))::text AS result`, [...step, lease.consumerGroup]);
    return async (value) => {
      // The function may have set a role that cannot use Regent's schema. Deferred triggers must run with that role again.
      const ownRole = await this.value(`SELECT (ARRAY[pg_catalog.current_setting('role'), pg_catalog.set_config('role', $1::text, true)])[1] AS result`, role);
      const finish = () => this.value(`SELECT (ARRAY[queen.finish_step_v2(${parameters}, $5::text::json, $6::text::integer, $7::text)::text,
        pg_catalog.set_config('role', $8::text, true)])[1] AS result`, ...step, value, String(call), lease.consumerGroup, ownRole ?? role);
      return 'true' === await (value === 'null' ? finish() : this.unlessEncrypted('step', lease.partitionId, finish));
    };
  }

  /**
   * Sends a signal whose value is JSON text, and reports whether it is a duplicate.
   * @internal
   */
  async signalJob(reference: string, name: string, value: string): Promise<boolean> {
    const send = () => this.run<{ duplicate: boolean }>({
      text: `SELECT queen.signal_job_v1(i.reference, i.name, i.value::json) AS duplicate
        FROM json_to_record($1::text::json) AS i (reference text, name text, value text)`,
      argument: JSON.stringify({ reference, name, value }),
    });
    const [{ duplicate }] = await (value === 'null' ? send() : this.unlessEncrypted('signal', reference, send));
    return duplicate;
  }

  /**
   * Adds JSON text to the mailbox of a job, and reports whether it is a duplicate.
   * @internal
   */
  async sendToJob(reference: string, value: string, id?: string): Promise<boolean> {
    const send = () => this.run<{ duplicate: boolean }>({
      text: `SELECT queen.send_to_job_v1(i.reference, i.value::json, i.id) AS duplicate
        FROM json_to_record($1::text::json) AS i (reference text, value text, id text)`,
      argument: JSON.stringify({ reference, value, id }),
    });
    const [{ duplicate }] = await (value === 'null' ? send() : this.unlessEncrypted('mailbox entry', reference, send));
    return duplicate;
  }

  /** Is TaskJob.status inside the transaction, whose pushes it sees. An encrypted output is returned as stored. */
  async jobStatus(reference: string | undefined, options: JobOptions = {}): Promise<JobStatus<unknown>> {
    return this.job(jobStatement('status', reference, options));
  }

  /** Is TaskJob.cancel inside the transaction, which must be READ COMMITTED. */
  async cancelJob(reference: string | undefined, options: JobOptions & CancelOptions = {}): Promise<JobStatus<unknown>> {
    return this.job(jobStatement(cancelAction(options), reference, options));
  }

  private async job(statement: Statement): Promise<JobStatus<unknown>> {
    const [row] = await this.run<{ job: string }>(statement);
    const job = JSON.parse(row.job, (name, value: unknown): unknown => {
      if (value === null) return undefined;
      return name === 'output' || name === 'progress' ? JSON.parse(value as string) : value;
    }) as Job;
    return statusOf(job.reference, job);
  }

  /** Cancels a timer. Resolves to false if it does not exist, which includes that it has fired. */
  async cancel(queue: string, key: string): Promise<boolean> {
    const [{ status }] = await this.run<{ status: string }>({
      text: 'SELECT t.status FROM json_to_record($1::text::json) AS i (queue text, key text), queen.cancel_timer_v1(i.queue, i.key) AS t',
      argument: JSON.stringify({ queue: requiredText('queue', queue), key: requiredText('key', key) }),
    });
    return status === 'cancelled';
  }

  /**
   * Completes a delivered message and those before it in its batch, so that the handler's changes happen exactly once.
   * If the lease is lost or the message is already completed, it fails with SQLSTATE QN409, which aborts the transaction.
   */
  async ack(message: Message<unknown>): Promise<void> {
    const { partitionId, offset, leaseId, consumerGroup } = message;
    if (!Number.isSafeInteger(offset)) throw new TypeError('ack needs a delivered message whose offset is an integer below 2^53');
    requireOwnAckAllowed(message);
    if (leaseId === CAPTURED_LEASE) return;
    const flushing = flushProgress(message);
    if (flushing) await flushing;
    const lease = reservesOutput(message) ? "set_config('regent.output_follows', i.lease_id, true)" : 'i.lease_id';
    await this.run({
      text: `SELECT queen.ack_offset_v1(i.partition_id, i."offset", ${lease}, i.consumer_group)::text
        FROM json_to_record($1::text::json) AS i (partition_id uuid, "offset" bigint, lease_id text, consumer_group text)`,
      argument: JSON.stringify({ partition_id: partitionId, offset, lease_id: leaseId, consumer_group: consumerGroup }),
    });
    noteOwnAck(message);
  }

  /** Is Regent.setOutput in the transaction. Call it before ack, which ends the lease. */
  async setOutput(message: Message<unknown>, value: unknown, options: OutputOptions = {}): Promise<void> {
    const statement = {
      text: `SELECT queen.set_output_v1(i."partitionId", i."offset", i."leaseId", i.output::json, i."consumerGroup", i."ttlSeconds")::text
        FROM json_to_record($1::text::json)
          AS i ("partitionId" uuid, "offset" bigint, "leaseId" text, output text, "consumerGroup" text, "ttlSeconds" integer)`,
      argument: JSON.stringify({ ...outputRequest(message, value, options), output: encodeValue(value) }),
    };
    await this.unlessEncrypted('output', message.partitionId, () => this.run(statement));
  }

  /** Calls a function that sends a value, unless its queue is encrypted. PostgreSQL would refuse the value, but log it. */
  private async unlessEncrypted<R>(kind: 'message' | 'output' | 'step' | 'signal' | 'mailbox entry', target: string, send: () => Promise<R>): Promise<R> {
    const key = `${kind} ${target}`;
    const now = performance.now();
    if (now - (unencrypted.get(key) ?? -Infinity) > TRUSTED_MS) {
      const check = 'SELECT queen.check_unencrypted_v1($1::text, $2::text)::text AS result';
      await (kind === 'step' ? this.value(check, kind, target) : this.guarded(check, [kind, target]));
      if (unencrypted.size >= MAX_TARGETS) unencrypted.clear();
      unencrypted.set(key, now);
    }
    try {
      return await send();
    } catch (error) {
      unencrypted.delete(key); // the queue may have become encrypted
      throw error;
    }
  }

  /** Runs a statement, unless the handle is outside a transaction, and returns its rows. */
  private run<R>({ text, argument }: Statement): Promise<R[]> {
    return this.guarded(`SELECT (SELECT coalesce(json_agg(r), '[]') FROM (${text}) AS r)::text AS result`, [argument]);
  }

  /**
   * Runs a SELECT of one JSON text, which the application's type parsers and name mappings leave alone, and parses that.
   *
   * Several libraries go on executing queries after their transaction has ended, and do not tell. So the database
   * decides: two statements see the same transaction id only inside one transaction block. The condition names no column,
   * so PostgreSQL tests it before it calls a function in FROM.
   */
  private async guarded<R>(select: string, values: string[]): Promise<R> {
    await this.ensureSchema();
    if (this.xid === undefined || this.adapter.reusable) this.xid = await this.value('SELECT pg_current_xact_id()::text AS result');
    const result = await this.value(`${select} WHERE pg_current_xact_id()::text = $${values.length + 1}::text`, ...values, this.xid ?? '')
      .catch(explainMissingSchema);
    if (result === undefined) throw new Error(`the transaction has ended or has not begun: pass ${this.adapter.expected}, and await each call before it ends`);
    return JSON.parse(result) as R;
  }

  /** After a failed lookup such as that of to_regproc, the transaction could still miss the schema when it exists. */
  private ensureSchema(): Promise<void> | undefined {
    return this.caller.ensureSchema?.(async () => 'true' === await this.value(`SELECT (count(*) > 0)::text AS result
      FROM pg_catalog.pg_proc p JOIN pg_catalog.pg_namespace n ON n.oid = p.pronamespace WHERE n.nspname = 'queen' AND p.proname = 'push_many_v1'`));
  }

  /** Returns the only column of a query's row, whatever name the library has given it, or undefined without a row. */
  private async value(text: string, ...values: string[]): Promise<string | undefined> {
    const [row] = await this.adapter.query(text, values);
    return row && String(Object.values(row)[0]);
  }
}
