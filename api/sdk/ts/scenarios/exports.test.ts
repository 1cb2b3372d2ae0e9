import assert from 'node:assert/strict';
import { readFileSync } from 'node:fs';
import { test } from 'node:test';

const load = async (path: string) => (await import(`regent-client${path}`)) as Record<string, unknown>;

await test('files that have moved can be imported by their released paths', async () => {
  const { exports } = JSON.parse(readFileSync('package.json', 'utf8')) as { exports: object };
  for (const path of Object.keys(exports).filter((key) => /^\.\/dist\/[^*]+$/.test(key))) await load(path.slice(1));
  const { RegentError } = await load('');
  for (const path of ['/dist/errors.js', '/dist/errors']) assert.equal((await load(path)).RegentError, RegentError);
});
