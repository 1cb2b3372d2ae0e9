import { FlowProducer, UnrecoverableError, type Job } from 'bullmq';
import * as app from '../services.js';

export const connection = { url: process.env.REDIS_URL };

export const flows = new FlowProducer({ connection });

export async function sendInvoice(job: Pick<Job<app.Invoice>, 'data' | 'updateProgress'>) {
  try {
    const file = await app.render(job.data);
    await job.updateProgress(50);
    await app.mail(job.data.customer, file);
  } catch (error) {
    throw error instanceof app.MailServerBusy ? error : new UnrecoverableError(String(error));
  }
}

export async function bill() {
  const children = (await app.dueInvoices()).map((data) => ({
    name: 'invoice',
    queueName: 'send-invoice',
    data,
    opts: { jobId: `${data.customer}/${data.month}`, attempts: 6, backoff: { type: 'exponential', delay: 1000 } },
  }));
  await flows.add({ name: 'close', queueName: 'close', children });
}
