// Written against the TypeScript client of release 9.
import { createInterface } from 'node:readline';
import { DeadLetter, Regent } from 'regent-client';

const [url, token, queue] = process.argv.slice(2);
const stop = new AbortController();
const input = createInterface({ input: process.stdin })[Symbol.asyncIterator]();
const resumed = input.next();
const stopped = input.next().then(() => stop.abort());

function failure({ value, attempt }: { value: string; attempt: number }): Error | undefined {
  if (value === 'a2' && attempt === 1) return new Error('fails once');
  if (value === 'b2') return new Error('fails always');
  return value === 'c2' ? new DeadLetter('rejected') : undefined;
}

const options = { group: 'app', leaseMs: 9000, signal: stop.signal, concurrency: 3, batch: 5, backoffMs: 50 };
await new Regent(url, { token }).consumeBatch<string>(queue, options, async (messages) => {
  for (const message of messages) {
    const error = failure(message);
    if (error && messages.length === 1) console.log(message.value);
    if (error) throw error;
  }
  for (const { value } of messages) {
    console.log(value);
    if (value === 'a1') await resumed;
    if (value === 'a3') await stopped;
  }
});
