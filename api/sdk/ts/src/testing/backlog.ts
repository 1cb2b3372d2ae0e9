import { getQueueDepth } from '../gen/sdk.gen.js';
import type { PartitionDepth } from '../gen/types.gen.js';
import type { Regent } from '../index.js';
import { QUEUE_MODE } from '../operations/queue.js';
import { ignoreMissing } from './missing.js';

/** What a group has not consumed yet. */
export interface Backlog {
  /** The partitions with pending messages. */
  partitions: PartitionDepth[];
  /** The number of jobs that are committed but not yet in a partition. */
  arrivals: number;
  isEmpty: boolean;
}

/** Reads the backlog of a group in a queue, which need not exist. */
export async function readBacklog(regent: Regent, queue: string, group?: string): Promise<Backlog> {
  const request = { path: { queue }, query: { group: group || QUEUE_MODE } };
  const depth = await regent['caller'].read((client) => getQueueDepth({ client, ...request })).catch(ignoreMissing);
  const partitions = depth?.partitions.filter((p) => p.pending > 0) ?? [];
  const arrivals = depth && !depth.approximate ? partitions.reduce((rest, p) => rest - p.pending, depth.pending) : 0;
  return { partitions, arrivals, isEmpty: partitions.length === 0 && arrivals === 0 };
}
