import type { Caller } from '../core/caller.js';
import { checked } from '../core/encoding.js';
import { unsupported } from '../core/errors.js';
import { checkNumbers } from '../core/numbers.js';
import { hasStatus } from '../core/retry.js';
import type { Message } from '../core/types.js';
import { setOutput } from '../gen/sdk.gen.js';
import type { OutputRequest } from '../gen/types.gen.js';

export interface OutputOptions {
  /** How long the job's status has the output, rounded up to seconds. The default is a day. */
  ttlMs?: number;
}

/** Checks the arguments of setOutput. */
export function outputRequest(message: Message<unknown>, value: unknown, { ttlMs }: OutputOptions): OutputRequest {
  const { partitionId, offset, leaseId, consumerGroup } = message;
  if (offset === undefined) throw new TypeError('setOutput needs a delivered message with an offset');
  checkNumbers({ ttlMs });
  const ttlSeconds = ttlMs === undefined ? undefined : Math.ceil(ttlMs / 1000);
  return { partitionId, offset, leaseId, consumerGroup, output: checked(value, 'output'), ttlSeconds };
}

export async function sendOutput(caller: Caller, body: OutputRequest): Promise<void> {
  try {
    await caller.read((client) => setOutput({ client, body }));
  } catch (error) {
    throw hasStatus(error, 404) ? unsupported('the server does not support outputs; upgrade it') : error;
  }
}
