// What the tests of the worker share. They run against the server at REGENT_URL.
import { randomUUID } from 'node:crypto';
import { Regent, type ConsumeOptions } from '../src/index.js';

export const url = process.env.REGENT_URL ?? '';
export const regent = new Regent(url);
export const logger = { warn() {} };

/** Returns a new queue that dead-letters at the first failure, with a partition for each list of values. */
export async function queueOf(...partitions: number[][]): Promise<string> {
  const queue = randomUUID();
  await regent.queue(queue).configure({ retryLimit: 0 });
  await regent.push(queue, ...partitions.flatMap((values, i) => values.map((value) => ({ value, partition: `p${i}` }))));
  return queue;
}

type Loop = (client: Regent, queue: string, options: ConsumeOptions, handle: () => Promise<void> | void) => Promise<void>;

/** Each way to run a worker. */
export const loops: Record<string, Loop> = {
  consume: (client, queue, options, handle) => client.consume(queue, options, handle),
  consumeBatch: (client, queue, options, handle) => client.consumeBatch(queue, options, handle),
  stream: (client, queue, options, handle) => client.stream(queue, queue).run(options, handle),
};

/** Returns a fetch that passes the check of the server's release on, and gives all other requests to send. */
export function exceptLivez(send: typeof fetch): typeof fetch {
  return (request) => ((request as Request).url.endsWith('/livez') ? fetch(request) : send(request));
}

/** Returns a fetch that awaits intercept before it passes a response on. */
export function intercepting(intercept: (path: string, response: Response) => unknown): typeof fetch {
  return exceptLivez(async (request) => {
    const response = await fetch(request);
    await intercept(new URL(response.url).pathname, response.clone());
    return response;
  });
}

/** Returns a promise with the function that resolves it. */
export function latch(): { opened: Promise<void>; open: () => void } {
  let open!: () => void;
  return { opened: new Promise((resolve) => (open = resolve)), open };
}
