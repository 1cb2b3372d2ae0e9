// Written against the TypeScript client of release 9.
import { Regent, RolledBack, Transaction } from 'regent-client';

const [url, token, queue] = process.argv.slice(2);
const regent = new Regent(url, { token });

const keys = regent.kv<number>(queue);
await keys.put('count', 40, { ttlMs: 3_600_000 });
console.log(`count ${(await keys.increment('count', 2)).value}`);
console.log(`conflict ${(await keys.put('count', 0, { expect: 0 })).reason}`);

const timers = regent.timers<number>(queue);
await timers.schedule('later', 100, { delayMs: 3_600_000 });
for await (const timer of timers.list()) console.log(`timers ${timer.timerKey}`);

const transaction = new Transaction().put(queue, 'once', true, { expect: 0 }).push(queue, { value: 5 }).cancel(queue, 'later');
await regent.commit(transaction);
await regent.commit(transaction).catch((error: unknown) => {
  if (!(error instanceof RolledBack)) throw error;
  console.log(`repeated ${error.reason}`);
});

const stream = regent.stream<number, number>(queue, queue);
for (let i = 0; i < 2; i++) {
  const cycle = await stream.next({ batch: 1 });
  if (!cycle) throw new Error('no message arrived');
  cycle.put('total', (cycle.state.get('total') ?? 0) + cycle.messages[0].value);
  await stream.commit(cycle);
  console.log(`total ${cycle.state.get('total')}`);
  await timers.schedule('now', 7, { delayMs: 0 });
}
