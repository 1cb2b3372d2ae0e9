import type { EmitRequest, EmitResponse, EmittedBatch, EmittedItem } from '../gen/types.gen.js';

const MAX_BYTES = 16 << 20;

interface Stored {
  step: string;
  position: number;
  item: EmittedItem;
  bytes: number;
  /** 0 unless it is a retraction. */
  retractsFrom: number;
}

/** The emitted values of a captured job. It follows the stored functions in 3_jobs/emitted. The empty name stands for a job without steps. */
export class MemoryEmitted {
  private stored: Stored[] = [];
  private count = 0;
  private bytes = 0;

  /** The steps that have values. */
  get steps(): string[] {
    return [...new Set(this.stored.filter(({ retractsFrom }) => !retractsFrom).map(({ step }) => step))];
  }

  /** Replaces the items of a step with one retraction. */
  retract(step: string): void {
    if (!this.steps.includes(step)) return;
    const replaced = this.stored.filter((each) => each.step === step);
    this.stored = this.stored.filter((each) => each.step !== step);
    for (const { bytes } of replaced) this.bytes -= bytes;
    this.append(step, { retracted: true }, 0, replaced[0].retractsFrom || replaced[0].position);
  }

  /** Answers the request of a sender. */
  store(body: string): EmitResponse {
    return { results: (JSON.parse(body) as EmitRequest).batches.map((batch) => ({ status: this.storeBatch(batch) })) };
  }

  read(after: number): { items: EmittedItem[]; cursor: string } {
    const items = this.stored.filter(({ position, retractsFrom }) => position > after && retractsFrom <= after).map(({ item }) => item);
    return { items: structuredClone(items), cursor: String(Math.max(after, this.count)) };
  }

  /** No request is repeated here, so the first batch of a run is always new. */
  private storeBatch({ step = '', batch, values }: EmittedBatch): string {
    if (batch === 0) this.retract(step);
    for (const value of values) {
      const bytes = Buffer.byteLength(JSON.stringify(value));
      if (this.bytes + bytes > MAX_BYTES) {
        this.append(step, { truncated: true });
        return 'dropped';
      }
      this.append(step, { value }, bytes);
    }
    return 'stored';
  }

  private append(step: string, members: Partial<EmittedItem>, bytes = 0, retractsFrom = 0): void {
    const position = ++this.count;
    this.bytes += bytes;
    this.stored.push({ step, position, bytes, retractsFrom, item: { cursor: String(position), ...(step && { step }), ...members } });
  }
}
