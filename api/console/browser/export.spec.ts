import { readFileSync } from 'node:fs';
import { expect, type Locator } from '@playwright/test';
import { enqueueMails } from './data.js';
import { button, link, loaded, screenshot, test } from './fixtures.js';

test('export dead letters before their queue is deleted, and load them again', { tag: '@short' }, async ({ page, server }) => {
  const save = async (control: Locator) => {
    const [download] = await Promise.all([page.waitForEvent('download'), control.click()]);
    return download.path();
  };
  const lines = (path: string) => readFileSync(path, 'utf8').trimEnd().split('\n');
  const dialog = page.getByRole('dialog');
  await enqueueMails(server, 30);
  await server.push('orders', [1, 2, 3].map((order) => ({ payload: { order, error: 'card declined' }, partition: `customer-${order}` })));
  await server.drain('orders', 'billing', 'dlq');

  let file = '';
  for (const [size, width, height] of [['desktop', 1360, 860], ['phone', 390, 844]] as const) {
    await page.setViewportSize({ width, height });
    await page.goto('jobs');
    expect(lines(await save(link(page, 'Export')))).toHaveLength(30);
    await screenshot(page, `export-jobs-${size}`);

    await page.goto('dead-letters?queue=orders');
    expect(lines(await save(link(page, 'Export')))).toHaveLength(3);
    await screenshot(page, `export-dead-letters-${size}`);
    await button(page, 'Purge all matches').click();
    expect(lines(await save(link(dialog, 'Export dead letters')))).toHaveLength(3);
    await screenshot(page, `export-purge-${size}`);

    await page.goto('queue?queue=orders');
    await loaded(page);
    await page.getByRole('button', { name: /^Delete/ }).first().click();
    file = await save(link(dialog, 'Export dead letters'));
    await screenshot(page, `export-delete-${size}`);
  }

  await dialog.getByLabel('to confirm').fill('orders');
  await button(dialog, 'Delete queue').click();
  await expect(page.getByRole('status')).toContainText('orders');
  expect(JSON.parse(server.shell(`regent push orders '${file}'`))).toMatchObject({ queued: 3 });
  expect((await server.pop('orders', 'billing', '', 'customer-2'))[0]?.data).toEqual({ order: 2, error: 'card declined' });
});
