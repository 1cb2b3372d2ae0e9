// Checks every page and dialog with axe-core. With SCREENSHOTS set to a directory, also saves a picture of each.
import { expect, type Page } from '@playwright/test';
import axe from 'axe-core';
import { abandonedGroup, awaitApproval, failedPayments, jobsInEveryState, keyAndTimer, startOrder, streamState, stuckGroup } from './data.js';
import { button, link, loaded, long, screenshot, test } from './fixtures.js';

const tags = ['wcag2a', 'wcag2aa', 'wcag21a', 'wcag21aa', 'wcag22aa', 'best-practice'];

const themes: ('dark' | 'light')[] = ['dark', 'light'];

/**
 * Checks the current view at 320 pixels in one theme, and at desktop width in the other. The themes change places for
 * each view, so that the elements of each layout are seen in both.
 */
async function check(page: Page, name: string): Promise<void> {
  await loaded(page);
  if (!await page.evaluate(() => 'axe' in window)) await page.evaluate(axe.source);
  themes.reverse();
  for (const [width, colorScheme] of [[320, themes[0]], [1360, themes[1]]] as const) {
    await page.setViewportSize({ width, height: 860 });
    await page.emulateMedia({ colorScheme });
    const view = `${name}-${width}-${colorScheme}`;
    const options: axe.RunOptions = { runOnly: tags, resultTypes: ['violations'], preload: false };
    const { violations, passes } = await page.evaluate<axe.AxeResults>(`axe.run(${JSON.stringify(options)})`);
    expect(passes.map((rule) => rule.id), view).toContain('color-contrast');
    expect.soft(violations.map((v) => `${v.id}: ${v.nodes[0].html} ${v.nodes[0].failureSummary}`), view).toEqual([]);
    expect.soft(await page.evaluate(() => document.documentElement.scrollWidth), view).toBeLessThanOrEqual(width);
    const cutOff = await page.locator('.table').evaluateAll((tables) => tables
      .filter((table) => table.checkVisibility() && table.scrollWidth > table.clientWidth).map((table) => table.ariaLabel));
    expect.soft(cutOff, `${view}: tables that scroll sideways`).toEqual([]);
    await screenshot(page, view);
  }
}

const pages: { name: string; url: string; follow?: (string | RegExp)[]; dialogs?: string[] }[] = [
  { name: 'overview', url: './' },
  { name: 'search', url: 'search?q=payment-1' },
  { name: 'queues', url: 'queues', dialogs: ['Create queue'] },
  { name: 'queue', url: 'queue?queue=orders', dialogs: ['Push message', 'Make it a task', 'Delete queue'] },
  { name: 'jobs', url: 'jobs', dialogs: ['Cancel all'] },
  { name: 'job', url: 'jobs?queue=emails&state=pending', follow: [/mail-/], dialogs: ['Cancel job'] },
  { name: 'failed-job', url: 'jobs?queue=emails&state=retrying', follow: [/mail-/] },
  { name: 'job-with-steps', url: 'jobs?queue=fulfill', follow: [/order-4711/], dialogs: ['Send signal'] },
  { name: 'children', url: 'jobs?queue=fulfill', follow: [/order-4711/, 'Show children'] },
  { name: 'tasks', url: 'tasks' },
  { name: 'task', url: 'task?queue=emails', dialogs: ['Enqueue job'] },
  { name: 'workers', url: 'workers' },
  { name: 'partitions', url: 'partitions?queue=orders' },
  { name: 'options', url: 'options?queue=orders' },
  { name: 'retention', url: 'retention?queue=events' },
  { name: 'groups', url: 'groups' },
  { name: 'group', url: 'group?queue=orders&group=billing', dialogs: ['Seek', 'Skip', 'Dead-letter', 'Set limits', 'Delete group'] },
  { name: 'consumers', url: 'group?queue=orders&group=fraud' },
  { name: 'messages', url: 'messages?queue=payments' },
  { name: 'message', url: 'search?q=order-7', follow: ['order-7'], dialogs: ['Push a copy'] },
  { name: 'dead-letters', url: 'dead-letters', dialogs: ['Redrive', 'Purge'] },
  { name: 'dead-letter', url: 'dead-letters?queue=payments', follow: ['payment-1'], dialogs: ['Redrive', 'Delete'] },
  { name: 'schedules', url: 'schedules', dialogs: ['Create schedule', 'Pause'] },
  { name: 'schedule', url: 'schedule?queue=orders&name=new-year', dialogs: ['Fire now', 'Delete schedule'] },
  { name: 'timer-queues', url: 'timers' },
  { name: 'timers', url: 'timers?queue=orders' },
  { name: 'timer', url: 'timer?queue=orders&key=reminder-17', dialogs: ['Cancel timer'] },
  { name: 'namespaces', url: 'kv' },
  { name: 'keys', url: 'kv?namespace=carts' },
  { name: 'key', url: 'key?namespace=carts&key=cart-17', dialogs: ['Edit value', 'Delete key'] },
  { name: 'streams', url: 'streams' },
  { name: 'stream', url: 'stream?name=revenue', dialogs: ['Delete query'] },
  { name: 'stream-state', url: 'stream?name=revenue', follow: ['customer-3'] },
  { name: 'stream-key', url: 'stream?name=revenue', follow: ['customer-3', 'total'] },
  { name: 'system', url: 'system', dialogs: ['Pause pushes'] },
  { name: 'missing-queue', url: 'queue?queue=missing' },
  { name: 'missing-page', url: 'missing' },
];

test.use({ settings: { REGENT_SINK_DIR: 'archive', QUEEN_S3_QUEUES: 'events', QUEEN_S3_MAX_WINDOW_MS: '1000' } });

// The short run opens each page, but checks only the empty overview and the jobs with axe-core.
test('every page opens, and pages and dialogs are accessible', { tag: '@short' }, async ({ page, server }) => {
  test.slow();
  await page.goto('./');
  await button(page, 'Pause refresh').click();
  await check(page, 'empty');
  await Promise.all([stuckGroup(server), failedPayments(server, 10), abandonedGroup(server), keyAndTimer(server), jobsInEveryState(server)]);
  await streamState(server);
  await awaitApproval(server, await startOrder(server));
  await server.refreshCounts();
  for (const { name, url, follow, dialogs } of pages) {
    const response = await page.goto(url);
    expect(response?.status(), name).toBe(name.startsWith('missing-') ? 404 : 200);
    for (const label of follow ?? []) await link(page, label).click();
    await loaded(page);
    await expect(page.locator('h1'), name).toBeVisible();
    await expect(page.locator('.failure:visible'), name).toHaveCount(0);
    if (long || name === 'jobs') await check(page, name);
    if (!long) continue;
    for (const label of dialogs ?? []) {
      await button(page, label).click();
      await expect(page.getByRole('dialog')).toBeVisible();
      await check(page, `dialog-${label.toLowerCase().replaceAll(' ', '-')}`);
      await page.keyboard.press('Escape');
      await expect(button(page, label)).toBeFocused();
    }
  }
});

test('previews, progress and outages are accessible', async ({ page, server }) => {
  await failedPayments(server, 10);
  const dialog = page.getByRole('dialog');
  await page.goto('retention?queue=payments');
  await page.getByLabel('maxWaitTimeSeconds').fill('1s');
  await button(page, 'Preview changes').click();
  await expect(dialog).toBeVisible();
  await check(page, 'dialog-options');

  await page.goto('dead-letters');
  await button(page, 'Redrive').click();
  await dialog.getByLabel('Rate limit').fill('1');
  await button(dialog, 'Redrive').click();
  await expect(page.getByRole('progressbar')).toBeVisible();
  await check(page, 'progress');

  await page.goto('schedules');
  await button(page, 'Create schedule').click();
  for (const [label, value] of [['Task or queue', 'payments'], ['Name', 'daily'], ['Expression', '0 6 * * *'], ['Time zone', 'Europe/Berlin']]) {
    await dialog.getByLabel(new RegExp(`^${label}`)).fill(value);
  }
  await button(dialog, 'Preview').click();
  await expect(dialog.getByRole('table')).toBeVisible();
  await check(page, 'dialog-schedule-times');

  await page.goto('queue?queue=payments');
  await loaded(page);
  await server.stop();
  await expect(page.getByRole('alert')).toBeVisible();
  await check(page, 'outage');
});

test.describe(() => {
  test.use({ settings: { REGENT_API_KEYS: 'true' } });

  test('the login page is accessible', async ({ page }) => {
    await page.goto('./');
    await page.getByLabel('API key').fill('wrong');
    await button(page, 'Log in').click();
    await expect(page.getByRole('alert')).toContainText('Login failed');
    await check(page, 'login');
  });
});
