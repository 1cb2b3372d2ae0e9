import { Queue, Worker } from 'bullmq';
import { alertStaff, closeMonth, type Invoice } from '../services.js';
import { bill, connection, flows, sendInvoice } from './tasks.js';

const billing = new Queue('bill', { connection });
await billing.upsertJobScheduler('monthly', { pattern: '0 6 1 * *', tz: 'Europe/Berlin' });

const biller = new Worker('bill', bill, { connection });
const closer = new Worker('close', closeMonth, { connection });
const sender = new Worker<Invoice>('send-invoice', sendInvoice, { connection, concurrency: 10 });
sender.on('failed', (job, error) => job?.finishedOn && alertStaff(job.data, error.message));

process.once('SIGTERM', async () => {
  for (const each of [biller, closer, sender, billing, flows]) await each.close();
});
