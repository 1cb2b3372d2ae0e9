// An application with its own server, for TestEmbedding; see app.py.
import { existsSync } from 'node:fs';
import { createInterface } from 'node:readline';
import { setTimeout as sleep } from 'node:timers/promises';
import { Regent } from 'regent-client';

const [mode, dsn, gate] = process.argv.slice(2);
const regent = await Regent.start(dsn);

if (mode === 'calls') {
  // eslint-disable-next-line @typescript-eslint/no-unused-vars
  for await (const _ of createInterface(process.stdin)) {
    console.log(await regent.kv('n').increment('k', 1).then(({ value }) => `count ${value}`, (error) => `error ${error.message}`));
  }
} else {
  const worker = regent.worker().handle('q', { group: 'g', concurrency: 4 }, async ({ value }) => {
    console.log(`run ${value.n}`);
    while (value.do === 'gate' && !existsSync(gate)) await sleep(10);
  });
  await worker.run();
  await regent.close();
}
