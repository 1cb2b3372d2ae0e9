// The Server of regent-client/testing. Runs the program at REGENT_BIN.
import assert from 'node:assert/strict';
import { execFile } from 'node:child_process';
import { chmod, mkdtemp, readdir, rm, writeFile } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { test } from 'node:test';
import { setTimeout as sleep } from 'node:timers/promises';
import { promisify } from 'node:util';
import pg from 'pg';
import { assertPushed, Server } from 'regent-client/testing';

const scratch = await mkdtemp(join(tmpdir(), 'ts-'));
await chmod(scratch, 0o755); // PostgreSQL may run as another user
process.env.TMPDIR = scratch;

await test('a server has a client and a database, and closing it deletes them', async () => {
  {
    await using server = await Server.start({ pushMiddleware: [([m], next) => ((m.headers.from = 'test'), next())] });
    assert.notDeepEqual(await readdir(scratch), []);
    const client = new pg.Client(server.dsn);
    await client.connect();
    await client.query('BEGIN');
    await server.client.within(client).push('orders', { value: 17 });
    await client.query('COMMIT');
    await client.end();
    assert.deepEqual((await assertPushed(server.client, 'orders', 17)).headers, { from: 'test' });
  }
  assert.deepEqual(await readdir(scratch), []);
});

await test('a process that does not close its server ends and leaves nothing', async () => {
  const script = `import { Server } from ${JSON.stringify(import.meta.resolve('regent-client/testing'))}; await Server.start();`;
  await promisify(execFile)(process.execPath, ['--input-type=module', '--eval', script]);
  while ((await readdir(scratch)).length > 0) await sleep(50);
});

await test('a program that does not start is explained', async () => {
  const program = join(scratch, 'regent');
  await assert.rejects(Server.start({ program }), /could not be run \(.*ENOENT\); install the package regent-server-.*REGENT_BIN/);
  for (const [script, expected, startTimeoutMs] of [
    ['echo no PostgreSQL >&2; exit 2', /ended with status 2\nno PostgreSQL$/],
    ['true', /ended before it was ready/],
    ['echo Usage; exec cat', /printed "Usage" instead of its addresses/],
    ['exec cat', /was not ready after 50 ms/, 50],
  ] as const) {
    await writeFile(program, `#!/bin/sh\n${script}\n`, { mode: 0o755 });
    await assert.rejects(Server.start({ program, startTimeoutMs }), expected);
  }
});

await rm(scratch, { recursive: true });
