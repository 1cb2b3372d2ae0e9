// Lost responses, dialogs that are out of date, and names that a browser would shorten.
import { expect, type Page } from '@playwright/test';
import { button, devices, loaded, screenshot, test } from './fixtures.js';

/** Lets the server answer the next POST to an action, and then breaks the connection. */
async function loseResponse(page: Page, action: string): Promise<void> {
  await page.route(`**/${action}?*`, async (route) => {
    await route.fetch();
    await route.abort();
  }, { times: 1 });
}

/** Returns the visible texts in which the browser collapses repeated spaces. */
function collapsedTexts(page: Page): Promise<string[]> {
  return page.evaluate(() => [...document.body.querySelectorAll('*')]
    .filter((element) => element.checkVisibility() && getComputedStyle(element).getPropertyValue('white-space-collapse') !== 'preserve')
    .filter((element) => [...element.childNodes].some((node) => node instanceof Text && node.data.includes('a  b')))
    .map((element) => element.outerHTML));
}

for (const [device, viewport] of Object.entries(devices)) {
  test(`a lost response, a changed schedule and a deleted queue on a ${device}`, async ({ page, server }) => {
    await page.setViewportSize(viewport);
    await server.push('reports', [{ payload: 0 }]);
    await server.api('schedules/reports/yearly', { cron: '@yearly', payload: 1 }, 'PUT');
    const dialog = page.getByRole('dialog');
    await page.goto('schedule?queue=reports&name=yearly');
    await loaded(page);

    await button(page, 'Fire now').click();
    await expect(dialog).toBeVisible();
    await loseResponse(page, 'fire-schedule');
    await button(dialog, 'Fire schedule').click();
    await expect(dialog).toContainText('The server did not respond.');
    await button(dialog, 'Fire schedule').click();
    await expect(page.locator('#result')).toContainText('This had already been done, and was not repeated. Sent message yearly@');
    await screenshot(page, `repeated-${device}`);

    await loaded(page);
    await button(page, 'Fire now').click();
    await expect(dialog).toBeVisible();
    await server.api('schedules/reports/yearly', { cron: '@yearly', payload: 2 }, 'PUT');
    await button(dialog, 'Fire schedule').click();
    await expect(dialog).toContainText('Nothing was changed, because the schedule was changed');
    await screenshot(page, `changed-${device}`);
    await expect.poll(() => server.api('resources/queues/reports/depth')).toMatchObject({ pending: 2 });

    await page.goto('dead-letters?queue=reports');
    await loaded(page);
    await server.api('schedules/reports/yearly', {}, 'DELETE');
    await server.api('resources/queues/reports', {}, 'DELETE');
    await expect(page.locator('#missing')).toContainText('Queue reports does not exist');
    await expect(button(page, 'Push message')).toBeHidden();
    await screenshot(page, `deleted-${device}`);
    await page.goto('job?reference=damaged');
    await expect(page.locator('.panel')).toHaveCount(1);
    await screenshot(page, `damaged-${device}`);
  });

  test(`an edited form, a later dead letter and a rerun on a ${device}`, async ({ page, server }) => {
    await page.setViewportSize(viewport);
    const dialog = page.getByRole('dialog');
    const open = async (path: string, label: string) => {
      await page.goto(path);
      await loaded(page);
      await button(page, label).click();
      await expect(dialog).toBeVisible();
    };
    await server.api('kv', [{ op: 'put', ns: 'settings', key: 'color', value: 'blue', forever: true }]);
    await open('key?namespace=settings&key=color', 'Edit value');
    await dialog.getByLabel(/^Value/).fill('"green"');
    await loseResponse(page, 'edit-key');
    await button(dialog, 'Save').click();
    await expect(dialog).toContainText('The server did not respond.');
    await dialog.getByLabel(/^Value/).fill('"red"');
    await button(dialog, 'Save').click();
    await expect(dialog).toContainText('Your latest entries were not applied');
    await screenshot(page, `edited-${device}`);

    await server.push('orders', [{ payload: {} }]);
    await server.pop('orders', 'audit');
    await open('queue?queue=orders', 'Delete queue');
    await server.drain('orders', 'billing', 'dlq');
    await dialog.getByLabel('to confirm').fill('orders');
    await button(dialog, 'Delete queue').click();
    await expect(dialog).toContainText('Nothing was changed, because further dead letters arrived');
    await screenshot(page, `grown-${device}`);

    await server.api('resources/queues/mail/definition', {});
    await server.api('jobs', { queue: 'mail', jobs: [{ payload: { kind: 'newsletter' } }] });
    await server.drain('mail', '__QUEUE_MODE__');
    await page.goto('jobs?state=completed&match=kind%3Dnewsletter&from=5+minutes+ago');
    await loaded(page);
    await page.locator('tbody [type="checkbox"]').check();
    await screenshot(page, `rerun-list-${device}`);
    await button(page, 'Rerun selected').click();
    await expect(dialog).toContainText('Rerun 1 job');
    await screenshot(page, `rerun-${device}`);
    await button(dialog, 'Rerun').click();
    await expect(page.locator('#result')).toHaveText('Enqueued 1 job again.');
  });

  test(`repeated spaces on a ${device}`, async ({ page, server }) => {
    await page.setViewportSize(viewport);
    const name = 'a  b';
    const item = { partition: name, headers: { [name]: name }, payload: { error: name } };
    await server.push(name, [{ ...item, transactionId: name }, item]);
    const messages = await server.pop(name, name, 'batch=1');
    await server.ack(name, messages, 'dlq');
    await server.api(`schedules/${name}/${name}`, { cron: '@yearly', payload: name }, 'PUT');
    await server.api('kv', [{ op: 'put', ns: 'settings', key: name, value: name, forever: true }]);
    await server.api(`resources/queues/task ${name}/definition`, {});
    await server.api('jobs', { queue: `task ${name}`, jobs: [{ partition: name, transactionId: name, payload: name }] });
    await server.api(`resources/queues/${name}/pause`, {});
    await server.refreshCounts();
    const queue = `queue=${name}`;
    for (const path of ['./', 'queues', 'groups', 'tasks', 'jobs', 'dead-letters', 'schedules', 'messages', 'kv?namespace=settings', `search?q=${name}`,
      `job?queue=task ${name}&partition=${name}&transactionId=${name}`, `group?${queue}&group=${name}`, `retention?${queue}`,
      `schedule?${queue}&name=${name}`, `message?partitionId=${messages[0]?.partitionId ?? ''}&offset=0`, `queue?${queue}`]) {
      await page.goto(path);
      await loaded(page);
      expect.soft(await collapsedTexts(page), path).toEqual([]);
      await screenshot(page, `spaces-${/\w*/.exec(path)?.[0] ?? ''}-${device}`);
    }

    await button(page, 'Delete queue').click();
    const dialog = page.getByRole('dialog');
    const shown = /Type “(.*)” to confirm/.exec(await dialog.innerText())?.[1] ?? '';
    await dialog.getByLabel('to confirm').fill(shown);
    await screenshot(page, `spaces-dialog-${device}`);
    await button(dialog, 'Delete queue').click();
    await expect(page.locator('#result')).toContainText('Deleted queue');
    expect(await collapsedTexts(page)).toEqual([]);
  });
}
