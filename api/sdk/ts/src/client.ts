import type { IncomingMessage, ServerResponse } from 'node:http';
import { Caller, type RegentOptions } from './core/caller.js';
import { checkNumbers, fromText } from './core/numbers.js';
import { querySerializer } from './core/query.js';
import type { SchemaOptions } from './core/schema.js';
import { toMs } from './core/time.js';
import { newClient } from './core/transport.js';
import type { Item, Message } from './core/types.js';
import { consoleListener, consoleRoute } from './embedding/console.js';
import { ChildTransport, type Dsn, type StartOptions } from './embedding/embed.js';
import { createConfig, type Client } from './gen/client/index.js';
import type { PushResult, TransactionResult } from './gen/types.gen.js';
import { requireReference, type JobOptions } from './operations/jobs.js';
import { KV } from './operations/kv.js';
import { outputRequest, sendOutput, type OutputOptions } from './operations/output.js';
import { Schedules } from './operations/periodic.js';
import { Queue } from './operations/queue.js';
import { plainFetches, pushMessages } from './operations/shared-push.js';
import { Timers } from './operations/timers.js';
import { Worker } from './registry.js';
import type { TransactionHandle } from './sql/adapters.js';
import { DatabaseTransaction } from './sql/within.js';
import { Stream, type StreamOptions } from './stream.js';
import type { RunOptions } from './supervisor/supervisor.js';
import type { JobHandler } from './tasks/calls.js';
import type { TaskJob } from './tasks/job.js';
import { requireKnown, type TaskOptions } from './tasks/options.js';
import { jobOf, TaskJobs, type JobFilter, type Scope } from './tasks/query.js';
import type { TaskSpawner } from './tasks/spawn.js';
import type { StepHandler } from './tasks/steps.js';
import { defineTask, registrationOf, type AnyTask, type JsonTask, type StepTaskOptions, type Task, type TaskQueries } from './tasks/task.js';
import type { Concrete, Json, Sendable } from './tasks/values.js';
import { commit, type Transaction } from './transaction.js';
import { batchCalls, singleCalls } from './worker/calls.js';
import type { BatchHandler, ConsumeHandler, WorkerOptions } from './worker/consumer.js';
import { Worker as Loop } from './worker/worker.js';

/** A client with its own server; see Regent.embed and Regent.start. */
export interface EmbeddedRegent extends Regent {
  /** Stops the server, and resolves when it has ended. */
  close(): Promise<void>;
  /**
   * Returns a listener for node:http or Express that serves the console and the API below a path, such as /admin/jobs.
   * They give full access, so mount it behind your own authentication, and before any body parser.
   */
  consoleListener(prefix: string): (request: IncomingMessage, response: ServerResponse) => void;
  /** Is consoleListener for frameworks whose handlers take a Request, such as Next.js and Hono. */
  consoleRoute(prefix: string): (request: Request) => Promise<Response>;
}

/** Calls one Regent server. */
export class Regent {
  /** For the generated functions: api.getQueue({ client: regent.client, path: { queue } }). */
  readonly client: Client;
  private readonly caller: Caller;
  private readonly tasks = new Map<string, AnyTask>();

  constructor(url: string, options: RegentOptions = {}) {
    const timeoutMs = toMs('timeoutMs', options.timeoutMs);
    checkNumbers({ tries: options.tries, timeoutMs }, { unlimited: true });
    this.client = newClient(
      createConfig({
        baseUrl: url,
        fetch: options.fetch,
        querySerializer,
        headers: options.token ? { Authorization: `Bearer ${options.token}` } : undefined,
      }),
    );
    this.caller = new Caller(this.client, fromText(options.tries), fromText(timeoutMs), { ...options });
  }

  /**
   * Starts a server for a database as a child process, and resolves to its client when it is ready. The server is
   * restarted if it dies, and runs until close or the end of this process, which it does not delay.
   */
  static async start(dsn: Dsn, options: StartOptions = {}): Promise<EmbeddedRegent> {
    if (dsn === undefined) throw new TypeError('dsn must be a string or a function, not undefined');
    const transport = new ChildTransport(dsn, options, 'private');
    const regent = embedded(this, transport, options);
    await transport.start();
    return regent;
  }

  /**
   * Is start, but the server starts at the first request, and a call that finds it unable to start fails. Only then is
   * dsn required, so a build can import the module. The clients of a process that have the same dsn, migrate, poolSize
   * and program share a server, even across bundles and hot reloads, until all that have used it are closed. A
   * client whose dsn is a function has its own.
   */
  static embed(dsn: Dsn | undefined, options: StartOptions = {}): EmbeddedRegent {
    return embedded(this, new ChildTransport(dsn, options, 'shared'), options);
  }

  /** Defines a task with the option steps, whose handler receives a StepMessage. Otherwise it is like the tasks below. */
  task<T = void, R = void, Input = Sendable<T>>(
    name: string, options: StepTaskOptions<T, Input>, handler: StepHandler<T, R> & Concrete<T> & Concrete<R>,
  ): JsonTask<T, R, Input> & TaskQueries<T, Json<R>, Input> & TaskSpawner<R, Input>;
  /** Is the same in a generic function. */
  task<T = void, R = void, Input = T>(
    name: string, options: StepTaskOptions<T, Input>, handler: StepHandler<T, R>,
  ): Task<T, R, Input> & TaskQueries<T, R, Input> & TaskSpawner<R, Input>;
  /**
   * Defines a task, whose name is that of its queue. It makes no request. An error of the handler is a failed attempt,
   * and a job can run more than once. TypeScript reads the options first: if one of them is a function of the payload, annotate
   * its parameter, or all parameters of the handler.
   *
   * A second task of the same name is refused, except that it replaces the first if NODE_ENV is development, where a
   * module can be reloaded.
   */
  task<T = void, R = void, Input = Sendable<T>>(
    name: string, options: TaskOptions<T, Input>, handler: JobHandler<T, R> & Concrete<T> & Concrete<R>,
  ): JsonTask<T, R, Input> & TaskQueries<T, Json<R>, Input> & TaskSpawner<R, Input>;
  /** In a generic function, the types cannot follow what JSON changes. */
  task<T = void, R = void, Input = T>(
    name: string, options: TaskOptions<T, Input>, handler: JobHandler<T, R>,
  ): Task<T, R, Input> & TaskQueries<T, R, Input> & TaskSpawner<R, Input>;
  task<T, R, Input>(name: string, options: TaskOptions<T, Input> | StepTaskOptions<T, Input>, handler: StepHandler<T, R>): Task<T, unknown, Input> {
    const task = defineTask(this.caller, name, options, handler);
    if (this.tasks.has(name) && process.env.NODE_ENV !== 'development') throw new Error(`this client already has a task ${JSON.stringify(name)}`);
    this.tasks.set(name, task);
    return task;
  }

  /**
   * Is Task.job for a job of any task, including those of other programs. It also takes the reference of a push or timer. With
   * group, the job's status, cancel and retry apply to that consumer group.
   */
  job(reference: string | undefined, options: JobOptions = {}): TaskJob<unknown> {
    requireKnown('job', options, ['group']);
    return jobOf(this.scope(), requireReference(reference), options.group);
  }

  /** Is Task.jobs for all tasks, including those of other programs, whose jobs have their payloads as JSON. A change needs a filter. */
  jobs(filter?: JobFilter): TaskJobs<unknown, unknown> {
    return new TaskJobs(this.scope(), filter);
  }

  private scope(): Scope {
    const source = (queue: string) => {
      const task = this.tasks.get(queue);
      return task && registrationOf(task).source();
    };
    return { caller: this.caller, source };
  }

  /** Runs all tasks that this client has now, as Worker.run does. */
  async work(options?: RunOptions): Promise<void> {
    if (this.tasks.size === 0) throw new Error('the client has no tasks; import the modules that define them first');
    const worker = this.worker();
    for (const task of this.tasks.values()) worker.add(task);
    await worker.run(options);
  }

  /**
   * Stores messages of one queue in order and resolves when they are durable, or
   * buffered durably by the server while its database is away.
   */
  async push<T>(queue: string, ...items: Item<T>[]): Promise<PushResult[]> {
    return pushMessages(this.caller, queue, items);
  }

  /**
   * Calls handle for each message of a queue, in order within each partition of an ordered queue, until the signal is
   * aborted. Returning acknowledges the message. An error is a failed attempt: the message is
   * redelivered after a back-off, 12 times in three hours unless the queue sets its own retries. Delivery is at least once.
   *
   * Each call starts from the AsyncLocalStorage context in which consume was called. consume throws HandlersAbandoned
   * if it leaves handlers running; see timeoutMs.
   */
  async consume<T>(queue: string, options: WorkerOptions & SchemaOptions<T>, handle: ConsumeHandler<T>): Promise<void> {
    await new Loop(this.caller, queue, { ...options }, singleCalls(handle, options)).run();
  }

  /**
   * Is consume with a handler that receives up to batch messages of one partition at once. If it fails, it is called
   * again for each of the messages alone, so that only the responsible one counts a failure. A batch that is
   * redelivered is also handled one message at a time. RetryAfter and Postpone apply to the first message.
   */
  async consumeBatch<T>(queue: string, options: WorkerOptions & SchemaOptions<T>, handle: BatchHandler<T>): Promise<void> {
    await new Loop(this.caller, queue, { ...options }, batchCalls(handle, options)).run();
  }

  /**
   * Stores up to 64 KiB of JSON as the output of a delivered message, in place of any earlier one, and resolves when it is
   * durable. If the lease is lost or the message is already acknowledged, the RegentError has the status 409.
   */
  async setOutput(message: Message<unknown>, value: unknown, options: OutputOptions = {}): Promise<void> {
    return sendOutput(this.caller, outputRequest(message, value, options));
  }

  /** Returns a worker for several queues. Register handlers and schedules with it, and then call its run. */
  worker(): Worker {
    return new Worker(this.caller);
  }

  /** Returns the administration of one queue and its groups. It makes no request. */
  queue(name: string): Queue {
    return new Queue(this.caller, name);
  }

  /** Returns one namespace of the key-value store, with values of type T. */
  kv<T = unknown>(namespace: string): KV<T> {
    return new KV(this.caller, namespace);
  }

  /** Returns the timers of one queue. */
  timers<T = unknown>(queue: string): Timers<T> {
    return new Timers(this.caller, queue);
  }

  /** Returns the periodic schedules of one queue. */
  schedules<T = unknown>(queue: string): Schedules<T> {
    return new Schedules(this.caller, queue);
  }

  /** Returns a stream query that consumes source from its start. It is registered on its first use. */
  stream<T = unknown, S = unknown>(name: string, source: string, options: StreamOptions = {}): Stream<T, S> {
    return new Stream(this.caller, name, source, options);
  }

  /**
   * Returns the operations that run in the application's own transaction on Regent's database. They make no HTTP
   * request. It throws for a pool or a top-level client, and the operations throw if the transaction is not open.
   */
  within(handle: TransactionHandle): DatabaseTransaction {
    return new DatabaseTransaction(this.caller, handle);
  }

  /** Commits all operations, or throws RolledBack. Results are ordered: pushes and acks, then keys, then timers. */
  async commit(transaction: Transaction): Promise<TransactionResult[]> {
    return commit(this.caller, transaction);
  }
}

function embedded(type: typeof Regent, transport: ChildTransport, options: StartOptions): EmbeddedRegent {
  const regent = new type('http://localhost', { ...options, fetch: transport.fetch });
  regent['caller'].ensureSchema = transport.ensureSchema;
  plainFetches.add(transport.fetch);
  return Object.assign(regent, {
    close: () => transport.close(),
    consoleListener: (prefix: string) => consoleListener(transport.send, prefix),
    consoleRoute: (prefix: string) => consoleRoute(transport.send, prefix),
  });
}
