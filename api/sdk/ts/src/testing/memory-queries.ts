// Answers the requests of queries from the captured jobs, as the stored functions in 3_jobs/job_search do.
import type { JobQuery, JobStepRequest, JournalEntry, StoredJob } from '../gen/types.gen.js';
import { endsDeadLetter } from './memory-cancellation.js';
import type { MemoryJob } from './memory-store.js';

const CHANGED_STATES = {
  cancel: ['scheduled', 'pending', 'running', 'retrying', 'postponed', 'dead_letter'],
  retry: ['retrying', 'postponed'],
  redrive: ['dead_letter'],
};

type Action = keyof typeof CHANGED_STATES;

const ONLY_IF_NAMED: Partial<Record<Action, string>> = { cancel: 'dead_letter', retry: 'postponed' };

/** Returns the response, or nothing if the request is not that of a query. */
export async function answerQuery(jobs: MemoryJob[], request: Request): Promise<Response | undefined> {
  const action = /\/api\/v1\/jobs\/(query|count|cancel|retry|redrive)$/.exec(request.url)?.[1];
  if (!action) return undefined;
  const query = (await request.json()) as JobQuery;
  // A canceled timer leaves no stored job.
  const found = [...jobs].sort((a, b) => b.sequence - a.sequence).filter((job) => matches(job, query) && !job.wasTimer);
  if (action === 'query') return page(found, query);
  if (action !== 'count') return change(action as Action, found.reverse(), query);
  const counts: Record<string, number> = {};
  for (const state of found.map(stateOf)) counts[state] = (counts[state] ?? 0) + 1;
  return Response.json({ counts });
}

function refuse(text: string): Response {
  return Response.json({ error: text, code: 'QN400' }, { status: 400 });
}

/** Answers with the first of the found jobs, or with all if there is no limit. A cursor is the number of the next job. */
function page(found: MemoryJob[], { limit = Infinity, after }: JobQuery): Response {
  if (after && !/^\d+$/.test(after)) return refuse('after is not a cursor of this list and sort order');
  const rest = after ? found.filter((job) => job.sequence <= Number(after)) : found;
  return Response.json({ jobs: rest.slice(0, limit).map(rowOf), next: rest.at(limit)?.sequence.toString() });
}

function change(action: Action, found: MemoryJob[], request: JobStepRequest): Response {
  const { task, state, error, partition, match, from, to, fromStep } = request;
  const wrong = state?.split(',').find((each) => !CHANGED_STATES[action].includes(each));
  if (wrong) return refuse(`state must be ${CHANGED_STATES[action].join(' or ')}, not ${JSON.stringify(wrong)}`);
  if (!(task ?? state ?? error ?? partition ?? match ?? from ?? to)) return refuse('a change of the jobs of all tasks needs a filter, such as task or state');
  const states = CHANGED_STATES[action].filter((each) => state !== undefined || each !== ONLY_IF_NAMED[action]);
  const jobs = found.filter((job) => states.includes(stateOf(job)) && !(action === 'cancel' && !task && belongsToHook(job)));
  const reasons = jobs.map((job) => reasonToKeep(action, job, request));
  // A redrive of a parent can include later jobs.
  const changed = jobs.filter((job, i) => !reasons[i] && (!states.includes(stateOf(job)) || job.store.change(action, job, fromStep))).length;
  const canceling = jobs.filter((job) => job.status.state === 'canceling').length;
  const kept = action === 'redrive' ? jobs.length - changed : reasons.filter(Boolean).length;
  const reason = reasons.find(Boolean) ?? 'an unfinished job has its unique key';
  return Response.json({ matched: jobs.length, changed, canceling, kept, reason: kept ? reason : undefined });
}

function belongsToHook(job: MemoryJob | undefined): boolean {
  return job !== undefined && (/\.on_(cancel|failure)$/.test(job.store.task.name) || belongsToHook(job.parent));
}

/** Returns why a change leaves a job that it counts. */
function reasonToKeep(action: Action, job: MemoryJob, { includeCaught, fromStep }: JobStepRequest): string | undefined {
  if (action === 'cancel' && job.status.state === 'dead_letter' && !endsDeadLetter(job)) return 'its task has no on_cancel';
  if (action !== 'redrive') return undefined;
  const entries = job.journal.list();
  if (fromStep !== undefined && !entries.some(({ kind, name }) => kind !== 'signal' && name === fromStep)) {
    return `it has no step, wait or spawn ${JSON.stringify(fromStep)}`;
  }
  // Without a failed entry, a signal has had the wrong type.
  const endsJob = entries.some(isFailure) ? isFailure : ({ kind }: JournalEntry) => kind === 'signal_wait' || kind === 'mailbox_wait';
  if (job.status.lastError?.includes('a redrive needs fromStep') && !(fromStep && job.journal.divide(fromStep).forgotten.some(endsJob))) {
    return 'it would fail again, because it has run steps after its failure; rewind it further with fromStep';
  }
  return job.isCaught && !includeCaught ? 'its parent has continued without it' : undefined;
}

function isFailure({ kind, state, value }: JournalEntry): boolean {
  return kind === 'child_wait' && state === 'completed' ? (value as { failed: number }).failed > 0 : state === 'failed' || state === 'timed_out';
}

function stateOf(job: MemoryJob): string {
  const state = job.stateAt(Date.now());
  return state === 'canceling' ? 'running' : state === 'retrying' && job.isPostponed ? 'postponed' : state;
}

function rowOf(job: MemoryJob): StoredJob {
  const { store: { task }, status: { attempts, lastError, startedAt, finishedAt, progress, output, outputError }, encoded: { text, members } } = job;
  return {
    task: task.name, queue: task.name, reference: job.reference, state: stateOf(job), id: job.id, key: members.partition,
    priority: ['high', 'normal', 'low'][job.rank + 1], attempts: attempts ?? 0, lastError: lastError ?? undefined,
    enqueuedAt: new Date(job.enqueuedAt).toISOString(), runAt: job.runAt ?? undefined, startedAt, finishedAt, headers: members.headers, payloadText: text,
    parent: members.headers?.['regent-parent'], progressText: JSON.stringify(progress), outputText: JSON.stringify(output), outputError,
  };
}

function matches(job: MemoryJob, query: JobQuery): boolean {
  const { text, members } = job.encoded;
  const actual = { queue: job.store.task.name, id: job.id, partition: members.partition, uniqueKey: members.uniqueKey };
  if ((['queue', 'id', 'partition', 'uniqueKey'] as const).some((name) => query[name] !== undefined && query[name] !== actual[name])) return false;
  const state = stateOf(job);
  if (query.state && !query.state.split(',').includes(state)) return false;
  if (query.error && !job.status.lastError?.includes(query.error)) return false;
  const at = job.status.finishedAt ? Date.parse(job.status.finishedAt) : job.enqueuedAt;
  if ((query.from && at < Date.parse(query.from)) || (query.to && at >= Date.parse(query.to))) return false;
  if (!query.match) return true;
  const [value, part] = [JSON.parse(text) as unknown, JSON.parse(query.match) as unknown];
  return contains(value, Array.isArray(value) && typeof part !== 'object' ? [part] : part);
}

/** Follows the operator @> of jsonb below the top level. */
function contains(value: unknown, part: unknown): boolean {
  if (Array.isArray(part)) return Array.isArray(value) && part.every((each) => value.some((element) => contains(element, each)));
  if (typeof part !== 'object' || part === null) return value === part;
  if (typeof value !== 'object' || value === null || Array.isArray(value)) return false;
  return Object.entries(part).every(([name, member]) => Object.hasOwn(value, name) && contains((value as Record<string, unknown>)[name], member));
}
