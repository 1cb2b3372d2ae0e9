// What an operator enters by hand. With SCREENSHOTS set to a directory, also saves a picture of each step.
import { expect } from '@playwright/test';
import { awaitApproval, enqueueMails, keyAndTimer, startOrder, workers } from './data.js';
import { button, devices, figure, loaded, screenshot, test } from './fixtures.js';

for (const [device, viewport] of Object.entries(devices)) {
  test(`enqueue a job, edit a key, rerun jobs and change a queue's kind on a ${device}`, async ({ page, server }) => {
    const dialog = page.getByRole('dialog');
    const result = page.locator('#result');
    const open = async (url: string, label: string) => {
      await page.goto(url);
      await loaded(page);
      await button(page, label).click();
      await expect(dialog).toBeVisible();
    };
    await page.setViewportSize(viewport);
    await server.api('resources/queues/sync/definition', { jobs: { needsPartition: true } });

    await test.step('the task needs a key, and the search finds the job by its reference', async () => {
      await open('task?queue=sync', 'Enqueue job');
      await dialog.getByLabel(/^Payload/).fill('{\n  "user": 7\n}');
      await dialog.getByLabel(/^Delay/).fill('2h');
      await button(dialog, 'Enqueue').click();
      await expect(dialog.getByRole('alert')).toContainText('Key is required');
      await expect(button(dialog, 'Enqueue')).toBeInViewport({ ratio: 0.9 });
      await screenshot(page, `enqueue-${device}`);
      await dialog.getByLabel(/^Key/).fill('user-7');
      await button(dialog, 'Enqueue').click();
      await expect(result).toHaveText('Enqueued the job.');
      await page.goto(`search?q=${new URL(page.url()).searchParams.get('reference') ?? ''}`);
      await expect(page.locator('#jobs')).toContainText(/sync.*Scheduled/);
      await expect(page.locator('#jobs h2')).toBeVisible();
      await screenshot(page, `search-${device}`);
    });

    await test.step('a schedule of the task has the same fields', async () => {
      await open('schedules?queue=sync', 'Create schedule');
      await dialog.getByLabel(/^Name/).fill('nightly');
      await dialog.getByLabel('Expression').fill('@daily');
      await button(dialog, 'Preview').click();
      await dialog.getByLabel(/^Payload/).fill('7');
      await dialog.getByLabel(/^Key/).fill('user-7');
      await screenshot(page, `task-schedule-${device}`);
      await button(dialog, 'Create').click();
      await expect(result).toHaveText('Created schedule nightly.');
    });

    await test.step('an edit does not overwrite a newer value', async () => {
      await keyAndTimer(server);
      await open('key?namespace=carts&key=cart-17', 'Edit value');
      await server.api('kv', [{ op: 'put', ns: 'carts', key: 'cart-17', value: { items: 4 }, ttlSeconds: 86400 }]);
      await button(dialog, 'Save').click();
      await expect(dialog.getByRole('alert')).toContainText('Nothing was saved');
      await screenshot(page, `edit-key-${device}`);
      await open(page.url(), 'Edit value');
      await expect(dialog.getByLabel(/^Value/)).toHaveValue(/"items": 4/);
      await dialog.getByLabel(/^Value/).fill('{"items": 5}');
      await button(dialog, 'Save').click();
      await expect(page.locator('#value')).toContainText(/"items":\s*5/);
    });

    await test.step('completed jobs run again', async () => {
      await enqueueMails(server, 3);
      await server.drain('emails', workers);
      await open('jobs?queue=emails&state=completed', 'Rerun all');
      await dialog.getByLabel('to confirm').fill('emails');
      await screenshot(page, `rerun-${device}`);
      await button(dialog, 'Rerun').click();
      await expect(figure(page.locator('.bulk'), 'Enqueued')).toHaveText('3');
    });

    await test.step('a log becomes a task, and a log again', async () => {
      await server.push('imports', [{ payload: 1 }]);
      for (const kind of ['task', 'log']) {
        await open('queue?queue=imports', `Make it a ${kind}`);
        await dialog.getByLabel('to confirm').fill('imports');
        await screenshot(page, `make-${kind}-${device}`);
        await button(dialog, `Make it a ${kind}`).click();
        await expect(result).toHaveText(`Queue imports is a ${kind}.`);
        await screenshot(page, `is-${kind}-${device}`);
      }
    });

    await test.step('a postponed job says what it waits for', async () => {
      await awaitApproval(server, await startOrder(server));
      await page.goto('jobs?state=postponed');
      await expect(page.locator('#list')).toContainText('Waits for signal “approved”');
      await screenshot(page, `postponed-${device}`);
    });
  });
}
