import { Emitter, type EmitSender } from './emit-sender.js';
import { encodeEntryValue } from './values.js';

const MAX_VALUE_BYTES = 1 << 20;

/** Returns the JSON of an emitted value, and its size. */
export function encodeEmitted(value: unknown): [text: string, bytes: number] {
  const text = encodeEntryValue(value, 'value');
  const bytes = Buffer.byteLength(text);
  if (bytes > MAX_VALUE_BYTES) throw new RangeError('the emitted value is larger than 1 MiB');
  return [text, bytes];
}

/** Where the values of one delivery go. It is used only if there are any. */
export type Destination = () => { sender: EmitSender; lease: object; onBegin?: (flush: () => Promise<void>) => void };

/** The values of one delivery of a job. The empty name stands for the step of a job without steps. */
export class JobValues {
  /** The latest run of each step that has emitted. Middleware or a repeated transaction can cause several for one delivery. */
  private emitters?: Map<string, { emitter: Emitter; isCurrent: boolean }>;

  constructor(private readonly destination: Destination) {}

  add(step: string, text: string, bytes: number): void {
    const latest = this.emitters?.get(step);
    (latest?.isCurrent ? latest.emitter : this.begin(step)).add(text, bytes);
  }

  /**
   * Calls the function of a step or the handler, and resolves when its values are stored. If only that fails, onFailure decides on the
   * error. hasEarlier means that an earlier delivery has left values of the step.
   */
  async surround<R>(step: string, hasEarlier: boolean, call: () => R | Promise<R>, onFailure: (error: unknown) => never): Promise<R> {
    if (hasEarlier || this.emitters?.has(step)) this.begin(step);
    let result: R;
    try {
      result = await call();
    } catch (error) {
      await this.end(step)?.catch(() => {}); // the last values may explain the error
      throw error;
    }
    const flushing = this.end(step);
    if (flushing) await flushing.catch(onFailure);
    return result;
  }

  private begin(step: string): Emitter {
    const { sender, lease, onBegin } = this.destination();
    const emitter = new Emitter(sender, lease, step);
    (this.emitters ??= new Map()).set(step, { emitter, isCurrent: true });
    onBegin?.(() => emitter.flush());
    return emitter;
  }

  private end(step: string): Promise<void> | undefined {
    const latest = this.emitters?.get(step);
    if (!latest?.isCurrent) return undefined;
    latest.isCurrent = false;
    return latest.emitter.flush();
  }
}
