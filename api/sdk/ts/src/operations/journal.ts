// What any program can do with the journal of a job: read it, and send a signal or a value.
import { randomUUID } from 'node:crypto';
import { inspect } from 'node:util';
import type { Caller } from '../core/caller.js';
import { isRefusalOf } from '../core/errors.js';
import { getJournal, listChildren, sendToJob, signalJob } from '../gen/sdk.gen.js';
import type { Child, JournalEntry } from '../gen/types.gen.js';

const ENTRY_NAME = /^[^\p{Cc}\p{Surrogate}]{1,255}$/u;

/** Returns the name of a step, wait, signal or spawn if the server would accept it. */
export function entryName(name: string, parameter = 'name'): string {
  if (typeof name !== 'string') throw new TypeError(`${parameter} must be a string, not ${inspect(name)}`);
  if (ENTRY_NAME.test(name)) return name;
  throw new TypeError(`${parameter} must have 1 to 255 characters and no control character, unlike ${inspect(name, { maxStringLength: 60 })}`);
}

/** Returns the entries of all pages. */
export async function readJournal(caller: Caller, reference: string): Promise<JournalEntry[]> {
  const entries: JournalEntry[] = [];
  let after: string | undefined;
  do {
    const page = await caller.read((client) => getJournal({ client, path: { reference }, query: { after } }));
    entries.push(...page.entries);
    after = page.next;
  } while (after);
  return entries;
}

/** Returns the children of all pages, or none if the job has not reached the spawn. */
export async function readChildren(caller: Caller, reference: string, name: string): Promise<Child[]> {
  const children: Child[] = [];
  let after: string | undefined;
  try {
    do {
      const page = await caller.read((client) => listChildren({ client, path: { reference }, query: { name, after } }));
      children.push(...page.children);
      after = page.next;
    } while (after);
  } catch (error) {
    if (isRefusalOf(error, 404, 'name')) return [];
    throw error;
  }
  return children;
}

/** Sends a signal whose value is JSON text, and reports whether it is a duplicate. */
export async function sendSignal(caller: Caller, reference: string, name: string, text: string): Promise<boolean> {
  const body = { name, value: JSON.parse(text) as unknown };
  return (await caller.read((client) => signalJob({ client, path: { reference }, body }))).duplicate;
}

/** Adds JSON text to the mailbox of a job, and reports whether it is a duplicate. */
export async function sendValue(caller: Caller, reference: string, text: string, id?: string): Promise<boolean> {
  const body = { value: JSON.parse(text) as unknown, id: id ?? randomUUID() }; // so that a repeated request is stored once
  return (await caller.read((client) => sendToJob({ client, path: { reference }, body }))).duplicate && id !== undefined;
}
