// An embedded server on a database whose certificate is valid for 127.0.0.1, but not for localhost.
import assert from 'node:assert/strict';
import { test } from 'node:test';
import pg from 'pg';
import { Regent } from 'regent-client';

function url(host: string, query: string): string {
  return `${process.env.DATABASE_URL?.replace(':///', `://${host}:${process.env.PGPORT}/`)}?${query}`;
}

/** Starts a server, and returns its warnings. */
async function start(dsn: string): Promise<string> {
  const warnings: string[] = [];
  await (await Regent.start(dsn, { logger: { warn: (text) => warnings.push(text) } })).close();
  return warnings.join('\n');
}

await test('a mode that node-postgres verifies and the server does not has a warning', async () => {
  for (const query of ['sslmode=require', 'sslmode=prefer', `sslmode=verify-ca&sslrootcert=${process.env.SSL_CERT_FILE}`, 'ssl=true']) {
    const [dsn, mode] = [url('localhost', query), query.split('&')[0]];
    await assert.rejects(new pg.Client(dsn).connect(), { code: 'ERR_TLS_CERT_ALTNAME_INVALID' });
    assert.match(await start(dsn), new RegExp(`^regent: with ${mode}, .* use sslmode=verify-full$`));
  }
});

await test("with the system's authorities, verify-ca also checks the name", async () => {
  await assert.rejects(start(url('localhost', 'sslmode=verify-ca')), /certificate is valid for/);
});

await test('a URL in quotes, with a final newline or with another scheme has the same warning', async () => {
  const dsn = url('localhost', 'sslmode=require');
  for (const written of [`"${dsn}"`, `${dsn}\n`, dsn.replace(/^\w+/, 'postgis')]) assert.match(await start(written), /with sslmode=require,/);
});

await test('the modes on which they agree have none', async () => {
  assert.equal(await start(url('127.0.0.1', 'sslmode=verify-full')), '');
  await assert.rejects(start(url('localhost', 'sslmode=verify-full')), /certificate is valid for/);
});
