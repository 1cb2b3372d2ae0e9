// The dialogs that count what an action would affect, at the size of a desktop and of a phone.
import { expect } from '@playwright/test';
import { awaitApproval, startOrder, workers } from './data.js';
import { button, link, loaded, screenshot, test } from './fixtures.js';

for (const width of [1280, 360]) {
  test(`a dialog shows what its action affects at ${width} pixels`, async ({ page, server }) => {
    const dialog = page.getByRole('dialog');
    const shows = async (name: string, text: RegExp) => {
      await expect(dialog).toContainText(text);
      expect(await dialog.evaluate((node) => node.scrollWidth <= node.clientWidth)).toBe(true);
      await screenshot(page, `preview-${name}-${width}`);
    };
    const open = async (url: string, label: string) => {
      await page.goto(url);
      await loaded(page);
      await button(page, label).click();
    };
    await page.setViewportSize({ width, height: 800 });
    await awaitApproval(server, await startOrder(server));
    await server.api('jobs', { queue: 'parcels', jobs: [{ payload: 1, delayMs: 3_600_000 }] });
    await server.push('orders', [{ payload: {} }, { payload: {} }, { payload: {} }]);
    await server.ack('billing', await server.pop('orders', 'billing', 'batch=1'), 'dlq');
    await server.api('timers', { operations: [{ op: 'schedule', queue: 'orders', timerKey: 'reminder', delayMs: 3_600_000, payload: btoa('1') }] });

    await open('queue?queue=parcels', 'Delete task');
    await shows('task', /Stored jobs\s*5\s*Unfinished\s*1\s*Delayed jobs\s*1/);
    await open('queue?queue=orders', 'Delete queue');
    await shows('log', /Messages\s*3.*1 timer and 0 schedules stay/);
    await open('group?queue=orders&group=billing', 'Delete group');
    await shows('group', /Pending messages\s*2.*1 dead letter/);
    await open('jobs?queue=fulfill', 'Retry all now');
    await shows('retry', /leaves out 1 matching job/);
    await open('jobs?queue=fulfill', 'Cancel all');
    await shows('cancel-all', /also cancels 1 unfinished child job/);

    await page.goto('jobs?queue=fulfill');
    await link(page, /order-4711/).click();
    await loaded(page);
    await button(page, 'Cancel job').click();
    await shows('cancel', /also cancels 1 unfinished child job/);
    await button(dialog, 'Cancel the job').click();
    await expect(page.locator('#journal')).toContainText(/3\s*completed\s*1\s*failed\s*0\s*unfinished\s*1\s*canceled/, { timeout: 30_000 });
    await screenshot(page, `preview-journal-${width}`);
    expect(await server.pop('parcels', workers)).toEqual([]);
    await open('dead-letters?queue=parcels', 'Redrive all matches');
    await shows('redrive', /Redrive 0 of 1 dead letter.*continued without them: 1/);

    await server.api('configure', { queue: 'orders', options: { deadLetterRetentionSeconds: 1 } });
    await expect.poll(() => server.deadLetters('queue=orders'), { timeout: 90_000 }).toBe(0);
    await page.goto('retention?queue=orders');
    await expect(page.locator('#deleted')).toContainText(/deadLetterRetentionSeconds\s*1 dead letter/);
    await screenshot(page, `preview-retention-${width}`);
  });
}
