import type { JournalEntry, OpenJournalResponse } from '../gen/types.gen.js';
import type { EntryKey } from './journal.js';

/** What the journal has for a call. */
export interface Place {
  /** Its number among the calls of the function, which orders the entries. */
  call: number;
  /** Its entry, if that has ended. */
  entry?: JournalEntry;
  /** The errors so far of a step that will run again. */
  errors?: number;
  /** It is a step that has emitted values in an earlier run. */
  hasEmitted?: boolean;
}

/** Finds the calls of one run in the journal as it was opened, and numbers the new ones. */
export class Replay {
  private readonly ended: Map<string, JournalEntry>;
  private readonly retrying: Map<string, JournalEntry>;
  private readonly emitted: string[];
  private counter = 0;

  constructor({ entries, retrying = [], emitted }: OpenJournalResponse) {
    this.emitted = emitted ?? [];
    [this.ended, this.retrying] = [entries, retrying].map((list) => new Map(list.map((entry) => [keyOf(entry), entry])));
  }

  /** It must be called once for each call, in the order in which the function has made them. */
  next(key: EntryKey): Place {
    const entry = this.ended.get(keyOf(key));
    const known = entry ?? this.retrying.get(keyOf(key));
    if (key.kind === 'patch') return { call: this.counter + 1, entry }; // it only tells the journal how far the run has come
    const hasEmitted = this.emitted.includes(key.name);
    if (!known) return { call: ++this.counter, hasEmitted };
    const { call = 0, errors } = known;
    this.counter = Math.max(this.counter, call);
    return { call, entry, errors, hasEmitted };
  }
}

export function keyOf({ kind, name, number = 0 }: { kind: string; name: string; number?: number }): string {
  return `${kind} ${number} ${name}`;
}
