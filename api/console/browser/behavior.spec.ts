// What the page's script does. The tests control its timers with Playwright's clock.
import { expect } from '@playwright/test';
import { failedPayments, items, jobsInEveryState, keyAndTimer, stuckGroup } from './data.js';
import { button, figure, link, loaded, row, test } from './fixtures.js';

test('refresh keeps focus and scroll, and stops when paused or hidden', async ({ page, server }) => {
  await server.push('orders', items(40, (i) => ({ transactionId: `order-${i}`, payload: i })));
  await page.clock.install();
  await page.goto('messages?queue=orders');
  await link(page, 'order-5').focus();
  await server.push('orders', [{ payload: 'newest' }]);
  await page.clock.runFor(5000);
  await expect(row(page, 'newest')).toBeAttached();
  await expect(link(page, 'order-5')).toBeFocused();
  await expect(link(page, 'order-5')).toBeInViewport();

  const refreshes = async () => {
    await page.evaluate(`window.count = 0; document.addEventListener('refresh', () => count++, true)`);
    await page.clock.runFor(5000);
    return page.evaluate<number>('count');
  };
  await button(page, 'Pause refresh').click();
  expect(await refreshes()).toBe(0);
  await button(page, 'Resume refresh').click();
  expect(await refreshes()).toBeGreaterThan(0);
  await page.evaluate(() => void Object.defineProperty(document, 'hidden', { value: true }));
  expect(await refreshes()).toBe(0);
});

test('a refreshed button acts on the new state of its row', async ({ page, server }) => {
  await stuckGroup(server);
  await page.clock.install();
  await page.goto('group?queue=orders&group=billing');
  await expect(link(page, 'Offset 0')).toBeVisible();
  await server.pop('orders', 'billing', 'batch=3&autoAck=true');
  await page.clock.runFor(5000);
  await expect(link(page, 'Offset 3')).toBeVisible();
  await button(page, 'Skip').click();
  await expect(page.getByRole('dialog')).toContainText('Seek billing to offset 4');
});

test('a failed panel keeps its data, and an outage is one banner', async ({ page, server }) => {
  await server.push('orders', items(3, (payload) => ({ payload })));
  await server.refreshCounts();
  await page.clock.install();
  await page.goto('queue?queue=orders');
  const counts = page.locator('#counts');
  await loaded(page);
  await page.route(/panel=counts/, (route) => route.fulfill({ status: 500, contentType: 'text/plain', body: 'The query was canceled.' }));
  await page.clock.runFor(5000);
  await expect(counts.getByText('The query was canceled.')).toBeVisible();
  await expect(counts.getByText('Stale')).toBeVisible();
  await expect(figure(counts, 'Pending')).toHaveText('3');

  await button(page, 'Pause refresh').click();
  await page.unrouteAll();
  await server.push('orders', [{ payload: 1 }]);
  await server.refreshCounts();
  await button(counts, 'Retry').click();
  await expect(counts.getByText('Stale')).toBeHidden();

  await server.stop();
  await button(page, 'Resume refresh').click();
  await expect(page.getByRole('alert')).toContainText('unavailable');
  await expect(page.getByRole('button', { name: 'Retry' })).toHaveCount(1);
  await expect(figure(counts, 'Pending')).toHaveText('4');
});

test('a selection survives refresh, and a purge can be stopped and continued', async ({ page, server }) => {
  await failedPayments(server, 10);
  await page.clock.install({ time: 0 });
  await page.goto('dead-letters?queue=payments');
  const dialog = page.getByRole('dialog');
  await page.getByLabel('Select payment-1').check();
  await page.getByLabel('Select payment-9').check();
  await page.clock.runFor(5000);
  await button(page, 'Redrive selected').click();
  await button(dialog, 'Redrive').click();
  await expect(page.getByRole('status')).toHaveText('Redrove 2 dead letters.');

  await button(page, 'Purge all matches').click();
  await dialog.getByLabel('Rate limit').fill('4');
  await dialog.getByLabel('Type “payments”').fill('payments');
  await page.clock.pauseAt(3_600_000);
  await button(dialog, 'Purge').click();
  const job = page.locator('#bulk');
  await button(job, 'Stop').click();
  await page.reload();
  await page.clock.runFor(10_000);
  await expect(job).toContainText('Processed 1 of 8');
  expect(await server.deadLetters()).toBe(7);
  await page.clock.resume();
  await button(job, 'Continue').click();
  await expect(job).toContainText('Purge of payments finished');
  await expect(figure(job, 'Deleted')).toHaveText('8');
  expect(await server.deadLetters()).toBe(0);
  await button(job, 'Dismiss').click();
  await expect(job).toBeEmpty();
});

test('all dead letters of a page can be selected, and a redrive continues on other pages', async ({ page, server }) => {
  await failedPayments(server, 55);
  await page.clock.install({ time: 0 });
  await page.goto('dead-letters?queue=payments');
  const dialog = page.getByRole('dialog');
  const all = page.getByLabel('Select all on this page');
  await all.check();
  await page.locator('td input').first().uncheck();
  await expect(all).toBeChecked({ indeterminate: true });
  await button(page, 'Redrive selected').click();
  await button(dialog, 'Redrive').click();
  await expect(page.getByRole('status')).toHaveText('Redrove 49 dead letters.');

  await button(page, 'Redrive all matches').click();
  await dialog.getByLabel('Rate limit').fill('4');
  await page.clock.pauseAt(3_600_000);
  await button(dialog, 'Redrive').click();
  const job = page.locator('#bulk');
  await expect(job).toContainText('Processed 1 of 6');
  await expect(dialog).toBeHidden();
  await link(page, 'Groups').click();
  await expect(page.locator('h1')).toHaveText('Consumer groups');

  // The page is left while the response to the second step is held back.
  const applied = new Promise<void>((resolve) => void page.route('**/redrive?*', (route) => route.fetch().then(() => resolve()), { times: 1 }));
  await loaded(page);
  await page.clock.resume();
  await applied;
  await link(page, 'Queues').click();
  await expect(job).toContainText('Redrive of payments finished');
  await expect(job).toContainText('Processed 6 of 6');
  expect(await server.api('resources/queues/payments/depth?group=charges')).toMatchObject({ pending: 55 });
  await page.reload();
  await expect(job).toBeEmpty();
});

test('a phone shows the next message, its actions and whole previews without scrolling sideways', async ({ page, server }) => {
  await stuckGroup(server);
  const payload = `${'a long description, '.repeat(7)}the end`;
  await server.push('notes', [{ payload }]);
  await page.setViewportSize({ width: 390, height: 2000 });
  await page.goto('group?queue=orders&group=billing');
  for (const control of [link(page, 'Offset 0'), button(page, 'Skip'), button(page, 'Dead-letter')]) {
    await expect(control).toBeInViewport({ ratio: 1 });
  }
  for (const width of [390, 1360]) {
    await page.setViewportSize({ width, height: 2000 });
    await page.goto('messages?queue=notes');
    await expect(page.getByText(payload)).toBeInViewport({ ratio: 1 });
    expect(await page.getByText(payload).evaluate((preview) => preview.scrollWidth - preview.clientWidth)).toBe(0);
  }
});

test('a small window shows the errors of jobs and the whole menu', async ({ page, server }) => {
  await jobsInEveryState(server);
  await page.setViewportSize({ width: 820, height: 620 });
  await page.goto('jobs');
  const details = await row(page, 'Retrying').locator('td:has(.colored)').boundingBox();
  expect(details?.width).toBeGreaterThan(150);
  await expect(page.locator('footer')).not.toBeInViewport({ ratio: 1 });
  await link(page, 'System').click();
  await expect(page.locator('h1')).toHaveText('System');
});

test('the commands in dialogs do what the dialogs describe', async ({ page, server }) => {
  await Promise.all([stuckGroup(server), failedPayments(server, 10), keyAndTimer(server)]);
  const run = async (label: string, url?: string) => {
    if (url) await page.goto(url);
    await button(page, label).click();
    server.shell(await page.getByRole('dialog').locator('.command code').evaluate((code) => code.textContent));
  };
  const depth = () => server.api('resources/queues/orders/depth?group=billing');
  await run('Skip', 'group?queue=orders&group=billing');
  expect(await depth()).toMatchObject({ pending: 19 });
  await page.reload();
  await button(page, 'Seek all partitions').click();
  await page.getByLabel('Position').fill('1h ago');
  await run('Preview');
  expect(await depth()).toMatchObject({ pending: 200 });
  await run('Redrive', 'dead-letters');
  expect(await server.deadLetters()).toBe(4);
  await run('Purge', 'dead-letters?queue=payments&consumerGroup=charges&from=1h+ago');
  expect(await server.deadLetters()).toBe(1);
  await page.goto('options?queue=orders');
  await page.getByLabel('leaseTime').fill('2m');
  await run('Preview changes');
  expect(await server.api('resources/queues/orders')).toMatchObject({ options: { leaseTime: 120, retryLimit: 100 } });
  await run('Delete group', 'group?queue=orders&group=billing');
  expect(await server.api('stats/groups?queue=orders')).toMatchObject({ total: 1 });
  await run('Cancel timer', 'timers?queue=orders');
  expect(await server.api('timers/orders')).toMatchObject({ rows: [] });
  await run('Delete key', 'key?namespace=carts&key=cart-17');
  expect(await server.api('kv/carts/cart-17')).toMatchObject({ found: false });

  const queue = `-it's <b>"$HOME"</b>/..`;
  await server.push(queue, [{ payload: 1 }]);
  await page.goto('queues');
  await link(page, queue).click();
  await loaded(page);
  await run('Delete queue');
  expect(await server.api('stats/queues')).toMatchObject({ total: 2 });
});

test.describe(() => {
  test.use({ settings: { REGENT_SINK_DIR: 'archive', QUEEN_S3_QUEUES: 'orders', QUEEN_S3_MAX_WINDOW_MS: '1000' } });

  test('a failing sink appears on the overview', async ({ page, server }) => {
    await server.push('orders', items(3, (payload) => ({ payload })));
    await page.goto('system');
    await expect(page.locator('#sinks td')).toHaveText([/archive/, 'orders', /ok/, 'Yes', '3', /B/, '0', /UTC/]);
    server.shell('mv archive moved && touch archive');
    await server.push('orders', [{ payload: 4 }]);
    await page.goto('./');
    await link(page, /Sink .* on orders/).click();
    await expect(page.locator('#sinks')).toContainText('failing');
  });
});
