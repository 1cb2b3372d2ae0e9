import type { Caller } from '../core/caller.js';
import { checked } from '../core/encoding.js';
import { checkNumbers } from '../core/numbers.js';
import { rejected } from '../core/retry.js';
import { toMs, type Duration } from '../core/time.js';
import type { Message } from '../core/types.js';
import { reserveOutput, setOutput } from '../gen/sdk.gen.js';
import type { OutputRequest, PoppedMessage } from '../gen/types.gen.js';

export interface OutputOptions {
  /** How long the job's status has the output, rounded up to seconds. The default is a day. */
  ttlMs?: Duration;
}

/** What a running task has done about its output itself. */
export interface OwnOutput {
  message: PoppedMessage;
  /** It has called setOutput. */
  isSet?: boolean;
  /** It has acknowledged the job, and announced that the output follows. */
  isReserved?: boolean;
}

/** The running tasks of this process, by lease. A handler may pass a copy of its message to ack. */
export const ownOutputs = new Map<string, OwnOutput>();

/** Reports whether a handler's own ack must reserve the output, and tells its worker. */
export function reservesOutput({ leaseId }: { leaseId?: string | null }): boolean {
  const own = ownOutputs.get(leaseId ?? '');
  if (own) own.isReserved = !own.isSet;
  return own?.isReserved ?? false;
}

/** Precedes a handler's own ack in a transaction of the server. */
export async function requestReservation(caller: Caller, message: { leaseId?: string | null }): Promise<void> {
  if (!reservesOutput(message)) return;
  const { partitionId, offset = 0, leaseId, consumerGroup } = ownOutputs.get(message.leaseId!)!.message;
  try {
    await caller.read((client) => reserveOutput({ client, body: { partitionId, offset, leaseId, consumerGroup } }));
  } catch (error) {
    if (!rejected(error)) throw error; // without a reservation, the worker warns of the lost output
  }
}

/** Checks the arguments of a handler's own setOutput, and tells its worker. */
export function outputRequest(message: Message<unknown>, value: unknown, { ttlMs }: OutputOptions): OutputRequest {
  const { partitionId, offset, leaseId, consumerGroup } = message;
  if (offset === undefined) throw new TypeError('setOutput needs a delivered message with an offset');
  ttlMs = toMs('ttlMs', ttlMs);
  checkNumbers({ ttlMs });
  const ttlSeconds = ttlMs === undefined ? undefined : Math.ceil(ttlMs / 1000);
  const own = ownOutputs.get(leaseId);
  if (own) own.isSet = true;
  return { partitionId, offset, leaseId, consumerGroup, output: checked(value, 'output'), ttlSeconds };
}

export async function sendOutput(caller: Caller, body: OutputRequest): Promise<void> {
  await caller.read((client) => setOutput({ client, body }));
}
