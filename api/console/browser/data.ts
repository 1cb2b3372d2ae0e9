// Situations that the tests start from.
import type { Item, Message, Server } from './server.js';

export function items(count: number, item: (i: number) => Item): Item[] {
  return Array.from({ length: count }, (_, i) => item(i));
}

/** Group billing has failed six times on order-7, the first of 20 messages of customer-7. Shipping is up to date. */
export async function stuckGroup(server: Server): Promise<void> {
  await server.api('configure', { queue: 'orders', options: { retryLimit: 100 } });
  await server.push('orders', items(200, (i) => ({
    partition: `customer-${i % 10}`, transactionId: `order-${i}`, headers: { source: 'checkout' },
    payload: i === 7 ? { order: i, currency: 'XTS', error: 'unknown currency XTS' } : { order: i, currency: 'EUR' },
  })));
  await server.drain('orders', 'shipping');
  for (let attempt = 0; attempt < 6; attempt++) {
    const blocking = await server.pop('orders', 'billing', 'batch=1', 'customer-7');
    await server.drain('orders', 'billing');
    await server.ack('billing', blocking, 'failed');
  }
}

/** Of the dead letters, 60% are timeouts, 30% declined cards and 10% invalid addresses. */
export async function failedPayments(server: Server, count: number): Promise<void> {
  const error = (i: number) => {
    if (i % 10 < 6) return `gateway timeout after ${3000 + i} ms`;
    return i % 10 < 9 ? `card ${1000 + i} was declined` : 'invalid billing address';
  };
  await server.push('payments', items(count, (i) => ({
    partition: `account-${i % 1000}`, transactionId: `payment-${i}`, payload: { error: error(i) },
  })));
  await server.drain('payments', 'charges', 'dlq');
}

/** Queue events deletes consumed messages, but group audit has stopped after the first of 1,001. */
export async function abandonedGroup(server: Server): Promise<void> {
  await server.push('events', [{ payload: {} }]);
  await server.drain('events', 'audit');
  await server.push('events', items(1000, () => ({ payload: { session: crypto.randomUUID() } })));
  await server.drain('events', 'analytics');
  await server.api('configure', { queue: 'events', options: { retentionEnabled: true, completedRetentionSeconds: 3600 } });
}

/** Key cart-17 in namespace carts, and timer reminder-17 and schedule new-year on queue orders. */
export async function keyAndTimer(server: Server): Promise<void> {
  await server.api('kv', [{ op: 'put', ns: 'carts', key: 'cart-17', value: { items: 3 }, ttlSeconds: 86400 }]);
  const timer = { op: 'schedule', queue: 'orders', timerKey: 'reminder-17', delayMs: 86_400_000, payload: btoa('{"cart": 17}') };
  await server.api('timers', { operations: [timer] });
  server.shell(`regent schedule set orders new-year @yearly '{"report": 1}' --timezone Europe/Berlin --header team=sales`);
}

/** After stuckGroup: query revenue has key total in customer-3, and group fraud holds a lease on that partition. */
export async function streamState(server: Server): Promise<void> {
  const [{ partitionId }] = await server.pop('orders', 'fraud', 'batch=5&leaseSeconds=3600', 'customer-3');
  const { query_id } = await server.api<{ query_id: string }>('../../streams/v1/queries', { name: 'revenue', source_queue: 'orders', config_hash: 'v1' });
  const state_ops = [{ type: 'upsert', key: 'total', value: { orders: 5, cents: 12950 } }];
  await server.api('../../streams/v1/cycle', { query_id, partition_id: partitionId, state_ops });
}

/** The group in which the workers of a task receive its jobs. */
export const workers = '__QUEUE_MODE__';

const definition = { retryBackoffMs: 3_600_000 };

/** Enqueues mail-0 and so on for task emails. Every third is a newsletter, and all would fail with the same error. */
export async function enqueueMails(server: Server, count: number): Promise<void> {
  await server.api('resources/queues/emails/definition', definition);
  await server.api('jobs', { queue: 'emails', jobs: items(count, (i) => ({
    transactionId: `mail-${i}`, payload: { user: i, kind: i % 3 === 2 ? 'newsletter' : 'receipt', error: 'connect to smtp.example.com:587: connection refused' },
  })) });
}

/** Reports a worker of task emails, and returns a function that takes up to the given number of jobs for it. */
export async function startWorker(server: Server, name: string, running: number): Promise<(jobs: number) => Promise<Message[]>> {
  await server.api(`workers/${crypto.randomUUID()}`, { name, tasks: [{ queue: 'emails', definition, running }], schedules: [] }, 'PUT');
  return (jobs) => server.pop('emails', workers, `batch=${jobs}&partitions=64&leaseSeconds=3600&worker=${name}`);
}

/** Task emails has a job in each state. A Django task with a long name and a generated id waits in queue default. */
export async function jobsInEveryState(server: Server): Promise<void> {
  await enqueueMails(server, 6);
  const take = await startWorker(server, 'mailer-7d9f8c6b54-x2x7q:4117', 1);
  for (const status of ['completed', 'failed', 'dlq']) await server.ack(workers, await take(1), status);
  await take(1);
  await server.api('jobs', { queue: 'emails', jobs: [{ payload: { user: 6 }, delayMs: 86_400_000 }] });
  await server.api('resources/queues/default/definition', {});
  await server.api('jobs', { queue: 'default', jobs: [{ payload: { task: 'shop.invoices.tasks.render_invoice', kwargs: { order: 4711 } } }] });
}

/** Enqueues and leases job order-4711 of task fulfill. */
export async function startOrder(server: Server): Promise<Message> {
  await server.api('resources/queues/fulfill/definition', {});
  await server.api('jobs', { queue: 'fulfill', jobs: [{ transactionId: 'order-4711', payload: { order: 4711 } }] });
  return (await server.pop('fulfill', workers, 'leaseSeconds=3600'))[0];
}

/** The job records a step, spawns five children of which three complete and one fails, and waits for the signal approved. */
export async function awaitApproval(server: Server, { transactionId, partitionId, offset, leaseId }: Message): Promise<void> {
  const lease = { partitionId, offset, leaseId };
  await server.api('journal/record', { ...lease, name: 'reserve', value: { product: '<b>kettle', stock: 'x'.repeat(500) } });
  await server.api('resources/queues/parcels/definition', {});
  const jobs = items(5, (i) => ({ payload: { parcel: i, error: 'the parcel is damaged' } }));
  await server.api('journal/spawn', { ...lease, name: 'pack', queue: 'parcels', position: 0, last: true, jobs });
  for (const status of ['completed', 'completed', 'dlq', 'completed']) await server.ack(workers, await server.pop('parcels', workers, 'batch=1'), status);
  await server.api('journal/await', { ...lease, kind: 'signal_wait', name: 'approved', timeoutMs: 86_400_000 });
  await server.api('ack', { transactionId, partitionId, leaseId, status: 'unstarted', retryAfterMs: 86_400_000 });
}
