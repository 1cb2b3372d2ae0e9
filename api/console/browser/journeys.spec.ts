// What an operator does, starting from the overview.
import { expect } from '@playwright/test';
import { abandonedGroup, failedPayments, stuckGroup } from './data.js';
import { button, figure, link, loaded, row, test } from './fixtures.js';

test('find the message that blocks a lagging group and seek past it', async ({ page, server }) => {
  await stuckGroup(server);
  await server.refreshCounts();
  await page.goto('/');
  await link(page, 'billing on orders').click();
  await expect(page.locator('#partitions tbody td')).toHaveText(['customer-7', 'Stuck', '20', /\d/, /Offset 0/, '6', '6', /Skip/]);
  await link(page, 'Offset 0').click();
  await expect(page.locator('pre')).toContainText('"currency": "XTS"');
  await expect(row(page, 'billing')).toContainText(/Delivered 6 times.*unknown currency XTS/);

  await button(row(page, 'billing'), 'Skip').click();
  const dialog = page.getByRole('dialog');
  await expect(figure(dialog, 'Skipped')).toHaveText('1');
  await expect(figure(dialog, 'Repeated')).toHaveText('0');
  expect(await server.api('resources/queues/orders/depth?group=billing')).toMatchObject({ pending: 20 });
  await button(dialog, 'Seek').click();
  await expect(page.getByRole('status')).toContainText('Moved billing to offset 1');
  await expect(row(page, 'billing')).toContainText('Skipped');
  expect(await server.pop('orders', 'billing', 'batch=1')).toMatchObject([{ transactionId: 'order-17' }]);
});

test('read why a message fails, dead-letter it and redrive it to its group alone', { tag: '@short' }, async ({ page, server }) => {
  await stuckGroup(server);
  await server.refreshCounts();
  await page.goto('/');
  await link(page, 'billing on orders').click();
  await loaded(page);
  await expect(row(page, 'customer-7')).toContainText('Last error: unknown currency XTS');
  await button(row(page, 'customer-7'), 'Dead-letter').click();
  const dialog = page.getByRole('dialog');
  await dialog.getByLabel('Reason').fill('waiting for the exchange rate');
  await button(dialog, 'Dead-letter').click();
  await expect(page.getByRole('status')).toContainText('is a dead letter of billing');
  await server.drain('orders', 'billing');

  await link(page, 'Dead letters').click();
  await link(page, 'order-7').click();
  await expect(page.locator('#error')).toContainText('waiting for the exchange rate; last error: unknown currency XTS');
  await expect(row(page, 'source')).toContainText('checkout');
  await page.goBack();
  await button(page, 'Redrive').click();
  await button(dialog, 'Redrive').click();
  await expect(page.locator('#bulk')).toContainText('Redrive of all queues finished');
  expect(await server.pop('orders', 'shipping')).toEqual([]);
  expect(await server.pop('orders', 'billing')).toMatchObject([{ headers: { source: 'checkout', 'regent-original-transaction-id': 'order-7' } }]);
});

test('pause a group and resume it with a rate limit', async ({ page, server }) => {
  await abandonedGroup(server);
  await server.refreshCounts();
  await page.goto('/');
  await link(page, 'Groups').click();
  await link(page, 'audit').click();
  await button(page, 'Pause group').click();
  const dialog = page.getByRole('dialog');
  await button(dialog, 'Pause').click();
  await expect(figure(page, 'State')).toHaveText('Paused');
  expect(await server.pop('events', 'audit', 'batch=100')).toEqual([]);

  await button(page, 'Resume group').click();
  await dialog.getByLabel('Messages per period').fill('5');
  await dialog.getByLabel(/^Period/).fill('1h');
  await button(dialog, 'Resume').click();
  await expect(figure(page, 'Rate')).toHaveText('5 messages per 1h');
  expect(await server.pop('events', 'audit', 'batch=100')).toHaveLength(5);
  await page.reload();
  await expect(figure(page, 'State')).toHaveText('Limited');
});

test('group 5,000 dead letters by cause and redrive one cause', async ({ page, server }) => {
  await failedPayments(server, 5000);
  await server.refreshCounts();
  await page.goto('/');
  await link(page, 'Queue payments').click();
  const causes = page.locator('#causes');
  await expect(causes.locator('tbody tr')).toHaveText([/gateway timeout.*3,000/, /declined.*1,500/, /address.*500/]);

  await button(row(causes, 'gateway timeout'), 'Redrive').click();
  const dialog = page.getByRole('dialog');
  await expect(dialog).toContainText('Redrive 3,000 dead letters');
  await expect(dialog.getByLabel('Deliver to').locator(':checked')).toHaveText('Only the group that failed');
  await button(dialog, 'Redrive').click();
  const job = page.locator('#bulk');
  await expect(job.getByRole('progressbar')).toHaveAttribute('max', '3000');
  await expect(job).toContainText('Redrive of payments finished', { timeout: 300_000 });
  await expect(figure(job, 'Moved')).toHaveText('3,000');
  await expect(causes.locator('tbody tr')).toHaveText([/declined.*1,500/, /address.*500/]);
  expect(await server.api('resources/queues/payments/depth?group=charges')).toMatchObject({ pending: 3000 });
});

test('find what fills the disk and change retention after a preview', async ({ page, server }) => {
  await server.push('alerts', [{ payload: {} }]);
  await abandonedGroup(server);
  await server.refreshCounts();
  await page.goto('/');
  await link(page.locator('#largest tbody tr').first(), /KiB/).click();
  await expect(page.locator('h1')).toHaveText('events');
  await expect(page.locator('#pins tbody tr')).toHaveText([/audit.*Prevents deletion.*1,000/]);

  await page.getByLabel('retentionSeconds', { exact: true }).fill('1s');
  const dialog = page.getByRole('dialog');
  await expect(async () => { // until the messages are a second old
    await page.keyboard.press('Escape');
    await button(page, 'Preview changes').click();
    expect(await dialog.textContent()).toContain('would delete 1,001 messages');
  }).toPass({ timeout: 60_000 });
  await expect(dialog).toContainText('1,000 messages that not every group has consumed');
  const status = () => server.api('resources/queues/events/retention');
  expect(await status()).toMatchObject({ messages: 1001 });
  await button(dialog, 'Apply').click();
  await expect(page.getByRole('status')).toHaveText('Changed 1 option of events.');
  await expect.poll(status).toMatchObject({ messages: 0 });
  await page.reload();
  await expect(page.locator('#deleted')).toContainText('1,001');
});

test('find a message by transaction id and see where every group stands', async ({ page, server }) => {
  await stuckGroup(server);
  await server.pop('orders', 'email', 'batch=5', 'customer-7');
  await server.ack('fraud', await server.pop('orders', 'fraud', 'batch=1', 'customer-7'), 'completed');
  await server.ack('fraud', await server.pop('orders', 'fraud', 'batch=1', 'customer-7'), 'dlq');
  await page.goto('/');
  await page.keyboard.type('/order-17\n');
  await link(page.locator('#messages'), 'order-17').click();
  await expect(figure(page, 'Partition')).toHaveText('customer-7');
  await expect(page.locator('#groups tbody tr')).toHaveText([
    /billing.*Pending.*behind offset 0/, /email.*Processing/, /fraud.*Dead letter/, /shipping.*Completed/,
  ]);
});

test('create a queue on an empty install, push a message and watch it arrive', { tag: '@short' }, async ({ page, server }) => {
  await page.goto('/');
  const pushCommand = await page.locator('.command code').innerText();
  await button(page, 'Create queue').click();
  const dialog = page.getByRole('dialog');
  await dialog.getByLabel('Name').fill('orders');
  await button(dialog, 'Create').click();
  await page.waitForURL(/queue=orders/);
  await button(page, 'Push message').click();
  await dialog.getByLabel('Payload').fill('{"id": 9007199254740993');
  await button(dialog, 'Push').click();
  await expect(dialog.getByRole('alert')).toContainText('Payload is not valid JSON');
  await dialog.getByLabel('Payload').pressSequentially('}');
  await button(dialog, 'Push').click();
  await expect(row(page, '{"id": 9007199254740993}')).toBeVisible();

  server.shell(pushCommand);
  await expect(row(page, 'hello')).toBeVisible();
});
