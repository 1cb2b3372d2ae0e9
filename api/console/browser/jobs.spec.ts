// What an operator does during an outage of a task. With SCREENSHOTS set to a directory, also saves a picture of each step.
import { expect } from '@playwright/test';
import { enqueueMails, startWorker, workers } from './data.js';
import { button, figure, link, loaded, row, screenshot, test } from './fixtures.js';

test('follow an outage from the alert to the drained queue', { tag: '@short' }, async ({ page, server }) => {
  const dialog = page.getByRole('dialog');
  const sections = page.getByRole('navigation', { name: 'Sections' });
  const progress = page.locator('.bulk').last();

  await test.step('a deployment has started no worker', async () => {
    await enqueueMails(server, 90);
    await server.refreshCounts();
    await expect.poll(async () => (await page.request.get('../metrics/prometheus')).text()).toMatch(/^queen_jobs_without_worker\{.*"emails".*\} 90$/m);
    await page.goto('/');
    await expect(page.locator('#problems li').first()).toContainText(/No worker.*Task emails.*90 jobs/);
    await screenshot(page, 'outage-1-alert');
    await link(sections, 'Jobs').click();
    await loaded(page);
    await page.setViewportSize({ width: 390, height: 844 });
    await expect(sections).toBeHidden();
    await expect(page.locator('#list tbody tr').nth(4)).toBeInViewport();
    await button(page, 'Menu').click();
    await expect(sections).toBeVisible();
    await page.setViewportSize({ width: 1366, height: 900 });
    await expect(page.locator('#list tbody tr').nth(14)).toBeInViewport();
    await page.locator('#list td input').first().check();
    await expect(button(page, 'Cancel all')).toBeHidden();
    await button(page, 'Cancel selected').click();
    await expect(dialog.getByRole('heading')).toHaveText('Cancel 1 job');
    await button(dialog, 'Go back').click();
    await link(page, /mail-/).click();
    await expect(page.locator('#details')).toContainText('Why it does not run: No worker has this task.');
    await screenshot(page, 'outage-2-why');
    await link(page, 'Show workers').click();
    await expect(page).toHaveURL(/workers/);
  });

  const take = await startWorker(server, 'mailer-1', 1);
  const [slow] = await take(1);
  await test.step('the worker runs, but the mail server is down', async () => {
    await server.ack(workers, await take(9), 'dlq');
    await server.drain('emails', workers, 'failed');
    await server.refreshCounts();
    await page.reload();
    await link(page, 'mailer-1').click();
    await expect(page.locator('#list tbody tr')).toHaveText([new RegExp(`emails.*${slow.transactionId}.*"user".*Running.*mailer-1`)]);
    await screenshot(page, 'outage-3-worker');
    await link(page.locator('#details'), 'emails').click();
    await expect(figure(page, 'Health')).toHaveText('Failing');
    await expect(page.locator('#errors tbody tr')).toHaveText([/connection refused.*Retrying.*80/, /connection refused.*Dead letter.*9/]);
    await expect(page.locator('#functions')).toBeHidden();
    await screenshot(page, 'outage-4-task');
    await link(page, 'Show retrying jobs').click();
    await expect(link(page, 'Retrying 80')).toBeVisible();
    await link(page, 'Next page').click();
    await expect(row(page, 'connection refused')).toHaveCount(30);
    await screenshot(page, 'outage-5-jobs');
  });

  let newsletters = 0;
  await test.step('the newsletters are no longer wanted', async () => {
    await page.getByLabel('Payload has field').fill('"kind": "newsletter"');
    await button(page, 'Filter').click();
    await page.waitForURL(/newsletter/);
    await expect(page.locator('#list tbody tr').first()).toBeVisible();
    await expect(row(page, 'receipt')).toHaveCount(0);
    newsletters = await row(page, 'newsletter').count();
    await button(page, 'Cancel all').click();
    await expect(dialog.getByRole('heading')).toHaveText(`Cancel ${newsletters} jobs`);
    await screenshot(page, 'outage-6-preview');
    await dialog.getByLabel('Type “emails”').fill('emails');
    await button(dialog, 'Cancel the jobs').click();
    await expect(figure(progress, 'Canceled')).toHaveText(String(newsletters));
    await link(page, 'Clear filter').click();
    await loaded(page);
  });

  await test.step('the mail server is back', async () => {
    await button(page, 'Retry all now').click();
    await dialog.getByLabel('Rate limit').fill('160');
    await page.clock.install({ time: 0 });
    await page.clock.pauseAt(3_600_000);
    await button(dialog, 'Retry now').click();
    await button(progress, 'Stop').click();
    await expect(progress).toContainText(`Processed 40 of ${80 - newsletters} jobs`);
    await expect(progress.getByRole('heading')).toHaveText('Retry of emails stopped');
    await screenshot(page, 'outage-7-stopped');
    const due = await take(100);
    expect(due).toHaveLength(40);
    await server.ack(workers, [slow, ...due], 'completed');
    await page.clock.resume();
    await button(progress, 'Continue').click();
    await expect(progress).toContainText('Retry of emails finished');

    await link(page, 'Dead letter 9').click();
    await loaded(page);
    await button(page, 'Redrive all').click();
    await expect(dialog).toContainText('Redrive 9 jobs');
    server.shell(await dialog.locator('.command code').evaluate((code) => code.textContent));
    await server.drain('emails', workers);
    await server.refreshCounts();
    await page.goto('task?queue=emails');
    await expect(figure(page, 'Health')).toHaveText('Idle');
    await expect(figure(page, 'Dead letters')).toHaveText('0');
    await expect(figure(page, 'Completed')).toHaveText(String(90 - newsletters));
    await screenshot(page, 'outage-8-drained');
    await link(sections, 'Overview').click();
    await expect(page.locator('#problems')).toContainText('No task or group needs attention');
  });
});
