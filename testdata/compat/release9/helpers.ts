// Written against the TypeScript test helpers of release 9.
import assert from 'node:assert/strict';
import type { Message } from 'regent-client';
import { assertNotPushed, assertPushed, drain, message, Server } from 'regent-client/testing';

const server = await Server.start();
const regent = server.client;
assert.ok(server.dsn);

async function bill({ value, headers }: Message<number>): Promise<void> {
  if (value > 0) await regent.push('invoices', { value, headers });
}

await bill(message(0));
await assertNotPushed(regent, 'invoices');

await regent.push('orders', { value: 40, headers: { a: 'b' } });
assert.equal(await drain(regent, 'orders', bill), 1);
assert.deepEqual((await assertPushed(regent, 'invoices', 40, { partition: 'Default' })).headers, { a: 'b' });
await server.close();
console.log('PASS');
