import { expect } from '@playwright/test';
import { button, link, test } from './fixtures.js';

test('create a schedule and see its next times', async ({ page, server }) => {
  const dialog = page.getByRole('dialog');
  await page.goto('/');
  await link(page, 'Schedules').click();
  await button(page, 'Create schedule').click();
  await dialog.getByLabel('Task or queue').fill('reports');
  await dialog.getByLabel(/^Name/).fill('new year');
  await dialog.getByLabel('Expression').fill('0 0 30 2 *');
  await dialog.getByLabel('Time zone').fill('Asia/Tokyo');
  await button(dialog, 'Preview').click();
  await expect(dialog).toContainText('No task or queue has the name reports.');
  await server.push('reports', [{ payload: 0 }]);
  await button(dialog, 'Preview').click();
  await expect(dialog).toContainText('never fires');
  await dialog.getByLabel('Expression').fill('@daily');
  await button(dialog, 'Preview').click();
  await button(dialog, 'Change the times').click();
  await expect(dialog.getByLabel('Expression')).toHaveValue('@daily');
  await dialog.getByLabel('Expression').fill('@yearly');
  await button(dialog, 'Preview').click();
  await expect(dialog).toContainText('-12-31 15:00:00 UTC');
  await dialog.getByLabel('Payload').fill('{"report": 1}');
  await button(dialog, 'Create').click();
  await expect(page.locator('#next tbody tr')).toHaveText(Array<RegExp>(5).fill(/-01-01 00:00:00.*-12-31 15:00:00 UTC/));
  expect(await server.api('schedules/reports/new%20year')).toMatchObject({ timezone: 'Asia/Tokyo', payload: { report: 1 } });
});
