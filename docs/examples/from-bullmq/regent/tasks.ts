import { Regent } from 'regent-client';
import * as app from '../services.js';

export const regent = Regent.embed(process.env.DATABASE_URL, { migrate: true });

export const sendInvoice = regent.task(
  'send-invoice',
  {
    unique: (invoice: app.Invoice) => `${invoice.customer}/${invoice.month}`,
    retryOn: [app.MailServerBusy],
    retryLimit: 5,
    backoffMs: 1000,
    onFailure: ({ payload, error }) => app.alertStaff(payload, error),
  },
  async (invoice, message) => {
    const file = await app.render(invoice);
    await message.setProgress(50);
    await app.mail(invoice.customer, file);
  },
);

export const bill = regent.task(
  'bill',
  { cron: '0 6 1 * *', timezone: 'Europe/Berlin', steps: true },
  async (_: void, message) => {
    // Items with the same id share one child.
    const invoices = (await app.dueInvoices()).map((invoice) => sendInvoice.prepare(invoice, { id: String(invoice.customer) }));
    const children = await sendInvoice.spawnMany(message, 'invoices', invoices);
    await children.wait();
    await message.step('close', app.closeMonth);
  },
);
