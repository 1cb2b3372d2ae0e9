// Regent.embed, bundles and signals. Runs the program at REGENT_BIN on the database at DATABASE_URL.
import assert from 'node:assert/strict';
import { execFile, spawn } from 'node:child_process';
import { randomUUID } from 'node:crypto';
import { once } from 'node:events';
import { mkdir, mkdtemp, readFile, rm, symlink, writeFile } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { createInterface } from 'node:readline';
import { after, describe, test } from 'node:test';
import { fileURLToPath, pathToFileURL } from 'node:url';
import { promisify } from 'node:util';
import { build } from 'esbuild';
import pg from 'pg';
import { Regent, RegentError } from 'regent-client';

const { DATABASE_URL: dsn = '', REGENT_BIN = '' } = process.env;
const scratch = await mkdtemp(join(tmpdir(), 'ts-'));
after(() => rm(scratch, { recursive: true }));
const entry = fileURLToPath(import.meta.resolve('regent-client'));
const run = promisify(execFile);

async function sql(statement: string) {
  const client = new pg.Client(dsn);
  await client.connect();
  await client.query(statement).finally(() => client.end());
}

/** Returns a program that records the id of each server, and that cannot start one while the file down exists. */
async function recording() {
  const program = join(scratch, randomUUID());
  await writeFile(`${program}.pids`, '');
  await writeFile(program, `#!/bin/sh\ntest ! -e "$0.down" || exit 1\necho $$ >>"$0.pids"\nexec '${REGENT_BIN}' "$@"\n`, { mode: 0o755 });
  const pids = async () => (await readFile(`${program}.pids`, 'utf8')).split('\n').filter(Boolean).map(Number);
  return { program, pids, down: `${program}.down` };
}

/** Starts an application that listens on a port, and resolves when it has printed that its handler runs. */
async function application(code: string) {
  const child = spawn(process.execPath, ['--input-type=module', '--eval', `
    import { once } from 'node:events';
    import { createServer } from 'node:http';
    import { Regent } from ${JSON.stringify(entry)};
    const server = createServer().listen(0, '127.0.0.1');
    const regent = new Regent(process.env.REGENT_URL);
    const logger = { warn: console.log };
    const handle = async () => { console.log('running'); await once(process.stdin, 'data'); console.log('finished'); };
    const queue = '${randomUUID()}';
    await new Regent(process.env.REGENT_URL).task(queue, {}, handle).enqueue();
    ${code}`], { stdio: ['pipe', 'pipe', 'inherit'] });
  after(() => child.kill('SIGKILL'));
  const exit = once(child, 'exit');
  const lines: AsyncIterator<string, undefined> = createInterface(child.stdout)[Symbol.asyncIterator]();
  const expect = async (pattern: RegExp) => assert.match((await lines.next()).value ?? 'the end', pattern);
  await expect(/running/);
  child.kill('SIGTERM');
  await expect(/stopping/);
  child.stdin.end('\n');
  await expect(/finished/);
  return { child, exit, expect };
}

await describe('embedding', { concurrency: 4 }, () => {
  void test('clients of two copies of the package share a server from their first request until both are closed', async () => {
    const outfile = join(scratch, 'copy.mjs');
    await build({ entryPoints: [entry], bundle: true, platform: 'node', format: 'esm', outfile });
    const copy = (await import(pathToFileURL(outfile).href)) as typeof import('regent-client');
    const { program, pids } = await recording();
    const [first, second, unused] = [Regent, copy.Regent, Regent].map((type) => type.embed(dsn, { program }));
    const name = randomUUID();
    const tasks = [first, second].map((regent) => regent.task(name, {}, (n: number) => 2 * n));
    await unused.close();
    assert.deepEqual(await pids(), []);

    const jobs = await Promise.all(tasks.map((task, n) => task.enqueue(n)));
    await assert.rejects(unused.push(name, { value: 0 }), /the client is closed/);
    await first.close();
    await first.close();
    await assert.rejects(jobs[0].status(), /the client is closed/);
    const stop = new AbortController();
    const worker = second.worker().add(tasks[0]).run({ signal: stop.signal });
    assert.equal(await jobs[1].wait().finally(() => stop.abort()), 2);
    await worker;
    await second.close();
    const [pid, ...others] = await pids();
    assert.deepEqual(others, []);
    assert.throws(() => process.kill(pid, 0), { code: 'ESRCH' });

    const later = Regent.embed(dsn, { program });
    assert.equal((await later.job(jobs[1].reference).status()).output, 2);
    await later.close();
  });

  void test('a call fails while the server cannot start, and a worker waits for it', async () => {
    const { program, down } = await recording();
    await writeFile(down, '');
    const regent = Regent.embed(dsn, { program });
    const task = regent.task(randomUUID(), {}, () => 'done');
    await assert.rejects(task.enqueue(), /the server cannot start: .*status 1/);
    const stop = new AbortController();
    let worker: Promise<void> | undefined;
    await new Promise((warn) => void (worker = regent.work({ signal: stop.signal, logger: { warn } })));
    await rm(down);
    // An attempt that began earlier can still fail.
    const job = await task.enqueue().catch(() => task.enqueue());
    assert.equal(await job.wait().finally(() => stop.abort()), 'done');
    await worker;
    await regent.close();
  });

  void test('migrate installs the schema for a first call in a transaction', async () => {
    const name = `first_use_${process.pid}`;
    await sql(`CREATE DATABASE ${name}`);
    const { program, pids } = await recording();
    const client = new pg.Client({ database: name });
    await client.connect();
    for (let i = 0; i < 2; i++) { // the second client finds the schema
      const regent = Regent.embed(`postgresql:///${name}`, { migrate: true, program });
      await client.query('BEGIN');
      await client.query('SELECT $1::int', [1]); // the transaction holds a snapshot
      const job = await regent.task('first', {}, () => {}).enqueue(undefined, { within: client });
      assert.equal((await regent.within(client).jobStatus(job.reference)).state, 'pending');
      await client.query('COMMIT');
      await regent.close();
    }
    assert.equal((await pids()).length, 1);
    await client.end();
    await sql(`DROP DATABASE ${name} WITH (FORCE)`);
  });

  void test('a function gives new credentials', async () => {
    const [expired, renewed] = ['expired', 'renewed'].map((name) => `${name}_${process.pid}`);
    for (const role of [expired, renewed]) await sql(`CREATE ROLE ${role} LOGIN SUPERUSER PASSWORD '${role}'`);
    let answers = [''];
    const warnings: string[] = [];
    const regent = Regent.embed(() => {
      const role = answers.length > 1 ? answers.shift() : answers[0];
      return role ? Promise.resolve(`${dsn}?user=${role}&password=${role}`) : Promise.reject(new Error('no token'));
    }, { tries: 100, logger: { warn: (text) => warnings.push(text) } });
    await assert.rejects(regent.push('renewed', { value: 1 }), /cannot start: .*no token/);
    answers = [expired];
    await regent.push('renewed', { value: 1 });
    answers = ['', renewed];
    await sql(`ALTER ROLE ${expired} NOLOGIN`);
    await sql(`SELECT pg_terminate_backend(pid, 60000) FROM pg_stat_activity WHERE usename = '${expired}'`);
    assert.equal((await regent.push('renewed', { value: 2 }))[0].status, 'queued');
    assert.match(warnings[0], /no token/);
    await regent.close();
    await sql(`DROP ROLE ${expired}, ${renewed}`);
  });

  void test('a missing program or dsn also ends a worker', async () => {
    for (const [regent, expected] of [
      [Regent.embed(dsn, { program: join(scratch, 'missing') }), /cannot run .*REGENT_BIN/],
      [Regent.embed(undefined), /dsn is undefined/],
      [Regent.embed(''), /dsn is empty/],
    ] as const) {
      regent.task('t', {}, () => {});
      await assert.rejects(regent.work({ logger: { warn() {} } }), (error) => error instanceof RegentError && expected.test(error.message));
    }
    assert.throws(() => Regent.embed(dsn, { poolSize: 0 }), /poolSize/);
  });

  void test('a bundle without node_modules works after the command in its error', async () => {
    const project = join(scratch, 'project');
    const bin = join(project, `node_modules/regent-server-${process.platform}-${process.arch}/bin`);
    await mkdir(bin, { recursive: true });
    await symlink(REGENT_BIN, join(bin, 'regent'));
    const contents = `import { Regent } from ${JSON.stringify(entry)};
      Regent.embed(process.env.DATABASE_URL).push('bundled', { value: 1 }).then(([m]) => console.log(m.status), (e) => console.log(e.message));`;
    const bundles = join(scratch, 'bundles');
    const files = { cjs: join(bundles, 'app.cjs'), esm: join(bundles, 'app.mjs') };
    for (const format of ['cjs', 'esm'] as const) {
      await build({ stdin: { contents, resolveDir: project }, bundle: true, minify: true, platform: 'node', format, outfile: files[format] });
    }
    const start = async (file: string) => (await run(process.execPath, [file], { cwd: scratch, env: { ...process.env, REGENT_BIN: '', PATH: scratch } })).stdout;
    const [command] = /cp .*/.exec(await start(files.cjs)) ?? assert.fail('the error has no command');
    await run('sh', ['-c', command.replace('BUNDLE_DIRECTORY', bundles)], { cwd: project });
    await rm(project, { recursive: true });
    assert.deepEqual(await Promise.all(Object.values(files).map(start)), ['queued\n', 'queued\n']);
  });

  void test('SIGTERM ends a site without a listener of its own after its tasks', async () => {
    const { exit, expect } = await application('regent.task(queue, {}, handle); void regent.work({ logger });');
    await expect(/still listens on a port, exiting/);
    assert.deepEqual(await exit, [143, null]);
  });

  void test('a worker without tasks says that the site runs on', async () => {
    const { child, exit, expect } = await application(
      "void regent.worker().handle(queue, { group: 'reader' }, handle).run({ logger });");
    await expect(/still listens on a port; close your server/);
    child.kill('SIGTERM');
    assert.deepEqual(await exit, [null, 'SIGTERM']);
  });

  void test('a site with its own listener gets the signal, and all the time that it needs', async () => {
    const { exit } = await application(`regent.task(queue, {}, handle);
      const signaled = once(process, 'SIGTERM');
      await regent.work({ logger });
      await signaled;
      setTimeout(() => server.close(), 5500);`);
    assert.deepEqual(await exit, [0, null]);
  });

  void test('holdSignals calls a listener that exits after the job is acknowledged', async () => {
    const { exit, expect } = await application(`regent.task(queue, {}, handle);
      process.once('SIGTERM', (signal) => { console.log(signal); process.exit(7); });
      await regent.work({ logger, holdSignals: true });
      console.log('stopped');`);
    await expect(/stopped/);
    await expect(/SIGTERM/);
    assert.deepEqual(await exit, [7, null]);
  });
});
