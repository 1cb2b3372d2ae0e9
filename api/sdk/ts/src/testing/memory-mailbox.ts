import type { JournalEntry } from '../gen/types.gen.js';

/** The mailbox of a captured job. It follows 3_jobs/journal/mailbox.sql. */
export class MemoryMailbox {
  /** Their entries in the journal, in the order of sending. */
  readonly values: JournalEntry[] = [];
  /** The function has returned without closing it. */
  hasEnded = false;
  /** The values of each call that has completed. */
  private readonly taken = new Map<JournalEntry, JournalEntry[]>();

  get unread(): JournalEntry[] {
    return this.values.filter(({ state }) => state === 'unread');
  }

  get isClosedByCall(): boolean {
    return [...this.taken.keys()].some(({ kind }) => kind === 'mailbox_close');
  }

  /** Returns the members with which a call of this kind completes now, if it does. */
  resultOf(kind: string, isLate: (time: string) => boolean): Pick<JournalEntry, 'state' | 'value' | 'returned'> | undefined {
    const { unread } = this;
    if (kind === 'mailbox_close') return { state: 'completed', value: unread.length, returned: unread.map(({ value }) => ({ value })) };
    return unread.length > 0 && !isLate(unread[0].createdAt) ? { state: 'completed', value: unread[0].value } : undefined;
  }

  /** Follows a call that has completed. */
  take(call: JournalEntry): void {
    const isClosing = call.kind === 'mailbox_close';
    const values = isClosing ? this.unread : this.unread.slice(0, 1);
    for (const value of values) value.state = isClosing ? 'returned' : 'received';
    this.taken.set(call, values);
  }

  /** Follows a redrive that has forgotten these entries. */
  forget(entries: JournalEntry[]): void {
    this.hasEnded = false;
    for (const entry of entries) {
      for (const value of this.taken.get(entry) ?? []) value.state = 'unread';
      this.taken.delete(entry);
    }
  }
}
