// Stands in for the rest of the application. Both versions use it.
export interface Invoice {
  customer: number;
  month: string;
  language: string;
}

export class MailServerBusy extends Error {}

export const sent: string[] = [];
let busy = process.env.MAIL_SERVER === 'busy';

export function dueInvoices(): Promise<Invoice[]> {
  const invoices = [7, 8, 7].map((customer) => ({ customer, month: '2027-01', language: 'de' }));
  return Promise.resolve(invoices);
}

export function render({ month, language }: Invoice): Promise<string> {
  return Promise.resolve(`${month}.${language}.pdf`);
}

/** With MAIL_SERVER=busy, it refuses customer 7 once and customer 8 for good. */
export function mail(customer: number, file: string): Promise<void> {
  if (process.env.MAIL_SERVER && customer === 8) return Promise.reject(new Error('no address'));
  if (busy) {
    busy = false;
    return Promise.reject(new MailServerBusy('try again'));
  }
  sent.push(`${file} to ${customer}`);
  console.log(`sent ${file} to ${customer}`);
  return Promise.resolve();
}

export function alertStaff(invoice: Invoice | undefined, error: string): void {
  console.log(`no invoice for ${invoice?.customer}: ${error}`);
}

export function closeMonth(): Promise<void> {
  sent.push('the report');
  return Promise.resolve();
}
