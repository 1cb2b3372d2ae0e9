// Written against the TypeScript client of release 9.
import { encodeBytes, keyBytes, Regent, valueBytes, type HandleOptions } from 'regent-client';

const queue = process.argv[4];
const [topic, reports] = [`${queue}-topic`, `${queue}-reports`];
const stop = new AbortController();

const regent = await Regent.start(process.env.DATABASE_URL ?? '', { migrate: true, poolSize: 4 });
await regent.queue(topic).configure({ numberedPartitions: 12 });
await regent.queue(queue).configure({ feedQueue: topic });
await regent.push(queue, encodeBytes({ value: Uint8Array.of(0, 0xff), partition: 'customer-17' }));

const options: HandleOptions<unknown> = { group: 'app', name: 'shop', timeoutMs: 60_000, releaseAbandoned: true, maxAbandoned: 2 };
await regent
  .worker()
  .schedule(reports, 'leap', '0 6 29 2 *', 7)
  .handle(topic, options, async (message) => {
    console.log('copied', valueBytes(message)?.toString('hex'), keyBytes(message)?.toString(), message.partition);
    await regent.schedules(reports).fire('leap');
  })
  .handleBatch<number>(reports, { group: 'app' }, (messages) => {
    console.log(`fired ${messages[0].value}`);
    stop.abort();
  })
  .run({ signal: stop.signal, noSignals: true });
await regent.close();
