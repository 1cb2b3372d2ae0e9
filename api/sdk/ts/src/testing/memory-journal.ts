import { randomUUID } from 'node:crypto';
import { setImmediate as nextTurn } from 'node:timers/promises';
import { RegentError } from '../core/errors.js';
import type {
  AwaitResponse, Child, ChildPage, EndMailboxResponse, Job, JournalEntry, OpenJournalResponse, RecordResultResponse, RedriveJobResponse, SpawnResponse,
} from '../gen/types.gen.js';
import type { EncodedJob } from '../tasks/job-store.js';
import type { ChildTask, Chunk, EntryKey, Journal, StepError, WaitLimit } from '../tasks/journal.js';
import { MemoryEmitted } from './memory-emitted.js';
import { MemoryMailbox } from './memory-mailbox.js';

const MAX_ENTRIES = 10_000;
const MAX_VALUE_BYTES = 1 << 20;
const MAX_JOURNAL_BYTES = 16 << 20;
const END_OF_TIME = Date.UTC(2200, 0);
/** The server's longest delay for a job that waits. */
const MAX_POSTPONE_MS = 365 * 86_400_000;

/** What a journal needs to know about a captured child. */
export interface ChildJob {
  reference: string;
  status: Partial<Job>;
  stateAt(time: number): Job['state'];
}

/** What a journal needs of the store of its job. */
export interface Parent<J> {
  /** Returns the name of its task if that is ordered. */
  orderedTask(): string | undefined;
  enqueue(task: ChildTask, job: EncodedJob): Promise<J>;
  isLastAttempt(): boolean;
  /** Is called when a step has ended, and when a new wait postpones the job. */
  restartAttempts(): void;
  removeExpiry(): void;
}

interface Spawn<J> {
  /** Keeps the ids of its items apart from all others. */
  id: string;
  task: string;
  children: J[];
  /** How many children there are for each id or payload, and how often the current run has sent it. */
  stored: Map<string, number>;
  sent: Map<string, number>;
  /** The journal's entries when its last item was sent. */
  beforeEnd?: Set<JournalEntry>;
}

/** The journal of a captured job. It follows the stored functions in 3_jobs/journal. Times are those of Date.now, which a test can mock. */
export class MemoryJournal<J extends ChildJob> implements Journal {
  readonly emitted = new MemoryEmitted();
  private id = randomUUID();
  private readonly entries = new Map<string, JournalEntry>();
  private readonly spawns = new Map<string, Spawn<J>>();
  /** The steps that have had an error and will run again, by name. */
  private readonly retrying = new Map<string, JournalEntry>();
  /** The failures that a redrive forgets. */
  private marked: JournalEntry[] = [];
  /** The children that count as canceled, although they go on for another caller. */
  private readonly givenUp = new Set<J>();
  private readonly mailbox = new MemoryMailbox();
  private bytes = 0;
  /** The wait for which the job is postponed. */
  awaiting?: JournalEntry;
  /** A wait whose time a test has skipped. */
  private skipped?: JournalEntry;

  constructor(private readonly parent: Parent<J>) {}

  /** The children of all spawns. */
  get spawned(): J[] {
    return [...this.spawns.values()].flatMap((spawn) => spawn.children);
  }

  /** The children for which the job is postponed. */
  get awaitedChildren(): J[] {
    return this.awaiting?.kind === 'child_wait' ? this.spawns.get(this.awaiting.name)!.children : [];
  }

  /** Whether the signal or the children for which the job waits have arrived. */
  get isReady(): boolean {
    return this.awaiting !== undefined && this.resultOf(this.awaiting) !== undefined;
  }

  open(step?: string): Promise<OpenJournalResponse> {
    this.marked = [];
    this.parent.removeExpiry();
    const open = [...this.entries.values()].filter(({ state }) => state === 'waiting' || state === 'started');
    const ended = [...this.entries.values()].filter((entry) => !isSent(entry) && !open.includes(entry));
    const entries = ended.filter(({ kind, name }) => step === undefined || (kind === 'step' && name === step));
    const retrying = [...this.retrying.values(), ...open];
    return Promise.resolve(structuredClone({ journalId: this.id, entries, retrying, emitted: this.unfinishedEmitters }));
  }

  /** The steps that have emitted values and have not ended. */
  private get unfinishedEmitters(): string[] {
    return this.emitted.steps.filter((step) => step && !this.find('step', step));
  }

  record(name: string, call: number, result: { text: string } | StepError): Promise<RecordResultResponse> {
    let failure: JournalEntry | undefined;
    if ('text' in result) {
      this.add({ kind: 'step', name, call, state: 'completed' }, result.text);
    } else {
      const { error, errorType, mayRetry, retryLimit } = result;
      const retries = this.retrying.get(name)?.errors ?? 0;
      this.retrying.set(name, { kind: 'step', name, number: 0, call, state: 'retrying', errors: retries + 1, createdAt: new Date().toISOString() });
      if (mayRetry && retryLimit === undefined && !this.parent.isLastAttempt()) return Promise.resolve({ retry: true });
      if (mayRetry && retries < (retryLimit ?? 0)) return Promise.resolve({ retry: true, retryAfterMs: 0 });
      failure = this.add({ kind: 'step', name, call, state: 'failed', error, errorType });
    }
    this.retrying.delete(name);
    this.parent.restartAttempts();
    return Promise.resolve({ failure, lastAttempt: this.parent.isLastAttempt() });
  }

  async wait(key: EntryKey, call: number, { timeoutMs, until }: WaitLimit): Promise<AwaitResponse> {
    await nextTurn(); // as in a worker, it outlasts a function that does not await it
    if (key.kind === 'patch') return { entry: { ...this.add({ ...key, call: call - 1, state: 'completed' }, String(!this.hasLaterCall(call))) } };
    if (key.kind === 'child_wait' && this.spawns.get(key.name)!.task === this.parent.orderedTask()) {
      throw refuse(400, 'a job cannot wait for children of its own ordered task');
    }
    if ((timeoutMs === undefined ? Date.parse(until ?? '') : Date.now() + timeoutMs) >= END_OF_TIME) {
      throw refuse(400, `the wait ${JSON.stringify(key.name)} must end before the year 2200`);
    }
    if (key.kind === 'mailbox_wait') {
      if (this.mailbox.isClosedByCall) throw refuse(400, `the job cannot receive ${JSON.stringify(key.name)}, because it has closed its mailbox`);
      this.mailbox.hasEnded = false;
    }
    const earlier = this.find(key.kind, key.name, key.number);
    const entry = earlier ?? this.add({ ...key, call, state: 'waiting', until: timeoutMs === undefined ? until : new Date(Date.now() + timeoutMs).toISOString() });
    const leftMs = entry === this.skipped ? 0 : entry.until ? Date.parse(entry.until) - Date.now() : Infinity;
    const result = this.resultOf(entry) ?? (leftMs <= 0 ? { state: key.kind === 'sleep' ? 'completed' : 'timed_out' } : undefined);
    if (result) Object.assign(entry, result, { endedAt: new Date().toISOString() });
    else this.awaiting = entry;
    if (key.kind.startsWith('mailbox_') && result?.state === 'completed') this.mailbox.take(entry);
    if (!result && !earlier) this.parent.restartAttempts();
    return { entry: structuredClone(entry), postponeMs: Math.min(leftMs, MAX_POSTPONE_MS) };
  }

  reopen({ kind, name, number }: EntryKey): Promise<unknown> {
    const entry = this.find(kind, name, number)!;
    return Promise.resolve((entry.state !== 'completed' || (entry.value as { failed: number }).failed > 0) && this.marked.push(entry));
  }

  endMailbox(): Promise<EndMailboxResponse> {
    this.mailbox.hasEnded = true;
    return Promise.resolve({ unread: this.mailbox.unread.length });
  }

  async spawn(task: ChildTask, { name, call, position, last, jobs }: Chunk): Promise<SpawnResponse> {
    const entry = this.find('spawn', name) ?? this.add({ kind: 'spawn', name, call, state: 'started' });
    const spawn: Spawn<J> = this.spawns.get(name) ?? { id: randomUUID(), task: task.queue, children: [], stored: new Map(), sent: new Map() };
    this.spawns.set(name, spawn);
    if (position === 0) spawn.sent.clear();
    for (const job of jobs) {
      const { transactionId } = job.members;
      const item = transactionId === undefined ? job.text : `${spawn.id}:${transactionId}`;
      const count = transactionId === undefined ? (spawn.sent.get(item) ?? 0) + 1 : 1;
      spawn.sent.set(item, count);
      if (count <= (spawn.stored.get(item) ?? 0)) continue;
      spawn.children.push(await this.parent.enqueue(task, { ...job, members: { ...job.members, transactionId: transactionId && item } }));
      spawn.stored.set(item, count);
    }
    if (last) Object.assign(entry, { state: 'completed', endedAt: new Date().toISOString() });
    if (last) spawn.beforeEnd = new Set(this.entries.values());
    return {};
  }

  children(name: string): Promise<ChildPage> {
    let bytes = 0;
    const children = this.outcomes(name).map((child) => {
      if (child.output === undefined || child.output === null) return child;
      bytes += Buffer.byteLength(JSON.stringify(child.output));
      if (bytes <= MAX_JOURNAL_BYTES) return structuredClone(child);
      return { ...child, output: undefined, outputLost: true, error: 'the outputs of the children have more than 16 MiB in all' };
    });
    return Promise.resolve({ children });
  }

  /** Stores a signal, and reports whether it is a duplicate. */
  signal(name: string, text: string, state: Job['state']): boolean {
    if (this.find('signal', name)) return true;
    if (state === 'completed' || state === 'canceled') throw refuse(409, `the job is ${state}, and takes no further signals`);
    this.add({ kind: 'signal', name, state: 'completed' }, text);
    return false;
  }

  /** Adds a value to the mailbox, and reports whether it is a duplicate. */
  send(text: string, state: Job['state'], id: string = randomUUID()): boolean {
    if (this.find('mailbox_value', id)) return true;
    if (state === 'completed' || state === 'canceling' || state === 'canceled') throw refuse(409, `the job is ${state}, so it takes no further value`);
    if (this.mailbox.hasEnded || this.mailbox.isClosedByCall) throw refuse(409, 'the job has closed its mailbox');
    // There must be room to receive all unread values, and to close the mailbox.
    if (this.entries.size + this.mailbox.unread.length + 3 > MAX_ENTRIES) throw refuse(413, 'the job\'s journal has no room to receive a further value');
    this.mailbox.values.push(this.add({ kind: 'mailbox_value', name: id, state: 'unread' }, text));
    return false;
  }

  /** Returns the entries that a redrive keeps, and those that it forgets. */
  divide(fromStep?: string): RedriveJobResponse {
    const [entries, written] = [this.ordered(), [...this.entries.values()]];
    const isChosen = (entry: JournalEntry) => !isSent(entry) && entry.name === fromStep;
    const first = entries.find(isChosen);
    if (fromStep !== undefined && !first) throw refuse(400, `the job has no step, wait or spawn ${JSON.stringify(fromStep)}`);
    // A signal is no call, so it counts by its arrival, and its wait cannot outlast it.
    const from = first ? written.findIndex(isChosen) : Infinity;
    const signals = new Set(written.filter(({ kind, name }, i) => kind === 'signal' && (i > from || name === fromStep)).map(({ name }) => name));
    const forgotten = entries.filter((entry) => this.marked.includes(entry)
      || (!isSent(entry) && first !== undefined && rewindOrder(entry) >= rewindOrder(first))
      || (entry.kind.startsWith('signal') && entry.state === 'completed' && signals.has(entry.name)));
    return { kept: entries.filter((entry) => !forgotten.includes(entry)), forgotten };
  }

  /** Forgets those entries. It returns the children of the forgotten spawns, and the others for which the job will wait again. */
  forget(fromStep?: string): { dropped: J[]; awaited: J[] } {
    const { forgotten } = this.divide(fromStep);
    const childrenOf = (wanted: string) => forgotten.flatMap(({ kind, name }) => (kind === wanted && this.spawns.get(name)?.children) || []);
    const dropped = childrenOf('spawn');
    this.mailbox.forget(forgotten);
    for (const entry of forgotten) {
      this.entries.delete(keyOf(entry));
      if (entry.kind === 'spawn') this.spawns.delete(entry.name);
    }
    for (const [name, { beforeEnd }] of this.spawns) {
      // A forgotten call may be in its generator.
      if (forgotten.some((entry) => entry.kind !== 'signal' && beforeEnd?.has(entry))) Object.assign(this.find('spawn', name)!, { state: 'started', endedAt: undefined });
    }
    this.retrying.clear();
    if (fromStep !== undefined) {
      this.id = randomUUID();
      for (const step of this.unfinishedEmitters) this.emitted.retract(step);
    }
    return { dropped, awaited: childrenOf('child_wait') };
  }

  /** Reports whether the function has waited for a child, and has continued. */
  hasPassed(child: J): boolean {
    const wait = [...this.entries.values()].filter(({ kind, name }) => kind === 'child_wait' && this.spawns.get(name)!.children.includes(child)).at(-1);
    return wait !== undefined && wait.state !== 'waiting' && !this.marked.includes(wait);
  }

  giveUp(child: J): void {
    this.givenUp.add(child);
  }

  /** Makes the next run find that the time of the current wait has passed. */
  skipWait(): void {
    this.skipped = this.awaiting;
  }

  /** Copies the signals and values of a delayed job that this journal's job replaces. */
  takeSignals(replaced: MemoryJournal<J>): void {
    for (const [key, entry] of replaced.entries) this.entries.set(key, entry);
    this.mailbox.values.push(...replaced.mailbox.values);
  }

  /** Returns all entries, with the counts of children. */
  list(): JournalEntry[] {
    return structuredClone(this.ordered()).map((entry) =>
      entry.kind === 'spawn' ? { ...entry, children: { task: this.spawns.get(entry.name)!.task, ...this.counts(entry.name) } } : entry);
  }

  /** Returns the entries in the order of the calls. A signal follows those that existed at its arrival. */
  private ordered(): JournalEntry[] {
    let highest = 0;
    const places = new Map([...this.entries.values()].map((entry) => {
      highest = Math.max(highest, entry.call ?? 0);
      return [entry, entry.call ?? highest];
    }));
    return [...places.keys()].sort((a, b) => places.get(a)! - places.get(b)!);
  }

  /** Reports whether a step, wait or spawn follows those that a run has reached. See _has_passed in patches.sql. */
  private hasLaterCall(nextCall: number): boolean {
    const calls = [...this.entries.values(), ...this.retrying.values()].filter((entry) => !isSent(entry) && entry.kind !== 'patch');
    const reachedSpawns = calls.filter((entry) => entry.kind === 'spawn' && entry.call! < nextCall && calls.find(({ call }) => call === entry.call) === entry);
    return calls.some((entry) => entry.call! >= nextCall && !reachedSpawns.some(({ name }) => this.spawns.get(name)!.beforeEnd?.has(entry)));
  }

  /** Returns how a wait ends before its time. */
  private resultOf({ kind, name, until }: JournalEntry): Pick<JournalEntry, 'state' | 'value' | 'error'> | undefined {
    const isLate = (time?: string | null) => Date.parse(time ?? '') > Date.parse(until ?? '');
    if (kind.startsWith('mailbox_')) return this.mailbox.resultOf(kind, isLate);
    const signal = kind === 'signal_wait' ? this.find('signal', name) : undefined;
    if (kind !== 'child_wait') return signal && !isLate(signal.createdAt) ? { state: 'completed', value: signal.value } : undefined;
    const { task, children } = this.spawns.get(name)!;
    const { completed, failed, unfinished } = this.counts(name);
    if (unfinished > 0 || children.some(({ status }) => isLate(status.finishedAt))) return undefined;
    return { state: 'completed', value: { completed, failed, task }, error: this.outcomes(name).find(({ state }) => state !== 'completed')?.error };
  }

  private counts(name: string): { total: number; completed: number; failed: number; unfinished: number } {
    const outcomes = this.outcomes(name);
    const [completed, unfinished] = ['completed', 'unfinished'].map((state) => outcomes.filter((child) => child.state === state).length);
    return { total: outcomes.length, completed, failed: outcomes.length - completed - unfinished, unfinished };
  }

  private outcomes(name: string): Child[] {
    return (this.spawns.get(name)?.children ?? []).map((job, index) => {
      const state = this.givenUp.has(job) ? 'canceled' : job.stateAt(Date.now());
      const { reference, status: { output = null, outputError, lastError } } = job;
      if (state === 'completed') return { index, reference, state, ...(outputError ? { outputLost: true, error: outputError } : { output }) };
      if (state === 'dead_letter' || state === 'canceled') return { index, reference, state, ...(lastError && { error: lastError }) };
      return { index, reference, state: 'unfinished' };
    });
  }

  private find(kind: string, name: string, number = 0): JournalEntry | undefined {
    return this.entries.get(keyOf({ kind, name, number }));
  }

  private add(fields: Pick<JournalEntry, 'kind' | 'name' | 'state'> & Partial<JournalEntry>, text?: string): JournalEntry {
    const bytes = Buffer.byteLength(text ?? '');
    if (bytes > MAX_VALUE_BYTES) throw refuse(413, `the value of ${JSON.stringify(fields.name)} is larger than 1 MiB`);
    if (this.entries.size === MAX_ENTRIES || this.bytes + bytes > MAX_JOURNAL_BYTES) throw refuse(413, 'a job can have 10000 entries, with 16 MiB in all');
    const entry = { number: 0, createdAt: new Date().toISOString(), ...fields, ...(text !== undefined && { value: JSON.parse(text) as unknown }) };
    this.entries.set(keyOf(entry), entry);
    this.bytes += bytes;
    return entry;
  }
}

function keyOf({ kind, name, number }: Pick<JournalEntry, 'kind' | 'name' | 'number'>): string {
  return JSON.stringify([kind, name, number]);
}

/** Reports whether an entry has been sent to its job, and is thus no call of the function. */
function isSent({ kind }: JournalEntry): boolean {
  return kind === 'signal' || kind === 'mailbox_value';
}

/** Puts a patch between the call whose number it shares and the next one. */
function rewindOrder({ kind, call = 0 }: JournalEntry): number {
  return 2 * call + Number(kind === 'patch');
}

/** Returns the error with which the server would answer. */
export function refuse(status: number, text: string): RegentError {
  return new RegentError(text, status, `QN${status}`, false, 0);
}
