import { expect } from '@playwright/test';
import { failingJobs } from './data.js';
import { button, figure, link, row, test } from './fixtures.js';

test('find a failing job, retry it and cancel it', async ({ page, server }) => {
  await failingJobs(server);
  const dialog = page.getByRole('dialog');
  await page.goto('queue?queue=mail');
  await link(page, 'Jobs').click();
  await expect(row(page.locator('#limited'), 'anna')).toContainText('Concurrency');
  await link(page, 'Next page').click();
  await expect(page.locator('#list tbody tr')).toHaveCount(8);

  await link(page, 'Retrying 1').click();
  await link(page, 'mail-0').click();
  await expect(figure(page, 'Attempts')).toHaveText('1');
  await expect(figure(page, 'Last error')).toHaveText('mailbox full');
  await expect(figure(page, 'Next retry')).toContainText('UTC');
  await button(page, 'Retry now').click();
  await button(dialog, 'Retry').click();
  await expect(figure(page, 'Next retry')).not.toContainText('UTC');
  await button(page, 'Cancel job').click();
  await button(dialog, 'Cancel the job').click();
  await expect(figure(page.locator('#details'), 'State')).toHaveText('Canceled');

  await link(page, 'sender').click();
  await expect(link(page, 'Canceled 1')).toBeVisible();
  await link(page, 'Messages').click();
  await page.getByLabel('Payload has field').fill('"user": 5');
  await button(page, 'Search').click();
  await expect(page.locator('#messages tbody tr')).toHaveText([/mail-5/]);
});
