// Written against the TypeScript client of release 9.
import { createInterface } from 'node:readline';
import { DeadLetter, Regent, type ConsumeOptions, type Message } from 'regent-client';

const [url, token, queue] = process.argv.slice(2);
const regent = new Regent(url, { token });
await regent.push(queue, ...[1, 2, 3, 4].flatMap((step) => ['a', 'b', 'c'].map((partition) => ({ value: partition + step, partition }))));

const stop = new AbortController();
const input = createInterface({ input: process.stdin })[Symbol.asyncIterator]();
const resumed = input.next();
const stopped = input.next().then(() => stop.abort());

let failed = false;
async function handle({ value }: Message<string>): Promise<void> {
  console.log(value);
  if (value.endsWith('1')) await resumed;
  if (value.endsWith('3')) await stopped;
  if (value === 'a2' && !failed) {
    failed = true;
    throw new Error('fails once');
  }
  if (value === 'b2') throw new Error('fails always');
  if (value === 'c2') throw new DeadLetter('rejected');
}

const options: ConsumeOptions = {
  group: 'app',
  leaseMs: 9000,
  signal: stop.signal,
  concurrency: 3,
  backoffMs: 50,
  graceMs: 60_000,
  onError: (error, message) => {
    if (!message) console.log('unexpected:', error);
  },
};
await regent.consume(queue, options, handle);
