// The login and the API reference behind a reverse proxy that adds a path prefix.
import { once } from 'node:events';
import { createServer, request } from 'node:http';
import type { AddressInfo } from 'node:net';
import { expect } from '@playwright/test';
import { test as base, button, link } from './fixtures.js';

const prefix = '/tools/regent';

const test = base.extend({
  settings: { REGENT_API_KEYS: 'true' },
  baseURL: async ({ server }, use) => {
    const proxy = createServer((incoming, outgoing) => {
      const { url, method, headers } = incoming;
      if (!url?.startsWith(`${prefix}/`)) return void outgoing.writeHead(404).end();
      const forwarded = request(server.url + url.slice(prefix.length), { method, headers }, (response) => {
        response.pipe(outgoing.writeHead(response.statusCode ?? 502, response.headers));
      });
      incoming.pipe(forwarded).on('error', () => outgoing.destroy());
    }).listen(0, '127.0.0.1');
    await once(proxy, 'listening');
    await use(`http://127.0.0.1:${(proxy.address() as AddressInfo).port}${prefix}/`);
    proxy.close().closeAllConnections();
  },
});

test('an ended session leads to the login page and back', async ({ page, context, server }) => {
  const { key } = JSON.parse(server.shell('regent key create operator --role read-write --dsn "$(cat data/dsn)"')) as { key: string };
  const logIn = async () => {
    await page.getByLabel('API key').fill(key);
    await button(page, 'Log in').click();
  };
  await page.goto('./');
  await logIn();
  await button(page, 'Create queue').click();
  expect(await context.cookies()).toMatchObject([{ path: `${prefix}/console`, httpOnly: true, sameSite: 'Lax' }]);
  await page.getByLabel('Name').fill('..');
  await page.keyboard.press('Enter');
  await link(page, 'Partitions').click();
  await expect(button(page, 'Delete queue')).toBeDisabled();
  await expect(button(page, 'Delete queue')).toHaveAccessibleDescription('This needs the admin role.');

  await context.clearCookies();
  await logIn();
  await expect(page).toHaveURL('console/partitions?queue=..');
  await button(page, 'Log out').click();
  await expect(page.locator('h1')).toHaveText('Log in');
  expect(await context.cookies()).toEqual([]);
});

test('the API reference lists every operation and sends a request', async ({ page }) => {
  const document = await (await page.request.get('openapi.json')).text();
  await page.goto('docs');
  await expect(page.locator('.opblock')).toHaveCount(document.split('"operationId"').length - 1);
  await page.locator('[data-path="/health"]').click();
  await button(page, 'Try it out').click();
  await button(page, 'Execute').click();
  await expect(page.locator('.live-responses-table')).toContainText('"healthy"');
});
