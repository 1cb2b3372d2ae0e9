import { createHmac } from 'node:crypto';
import { expect } from '@playwright/test';
import { button, loaded, screenshot, test } from './fixtures.js';

const secret = 'a secret of at least thirty-two bytes';

function jwt(claims: object, key = secret): string {
  const signed = [{ alg: 'HS256', typ: 'JWT' }, claims].map((part) => Buffer.from(JSON.stringify(part)).toString('base64url')).join('.');
  return `${signed}.${createHmac('sha256', key).update(signed).digest('base64url')}`;
}

test.use({ settings: { JWT_ENABLED: 'true', JWT_SECRET: secret } });

test('log in with a JSON web token, which sets the user and the role', async ({ page, context }) => {
  const logIn = async (token: string) => {
    await page.getByLabel('JSON web token').fill(token);
    await Promise.all([page.waitForEvent('load'), button(page, 'Log in').click()]);
  };
  const admin = { sub: 'on-call', role: 'admin', exp: Math.floor(Date.now() / 1000) + 3600 };
  const expired = jwt({ ...admin, exp: admin.exp - 7200 });
  await page.goto('queues');
  for (const rejected of [jwt(admin, `not ${secret}`), expired, jwt({ ...admin, role: 'write-only' }), jwt({ ...admin, padding: 'x'.repeat(4000) })]) {
    await logIn(rejected);
    await expect(page.getByRole('alert')).toContainText('Login failed');
    expect(await context.cookies()).toEqual([]);
  }

  await logIn(jwt({ ...admin, sub: 'viewer', role: 'read-only' }));
  await expect(page.locator('footer')).toContainText(/viewer\s*read-only/);
  await expect(button(page, 'Create queue')).toBeDisabled();

  // The token is verified on every request, so the session ends when it expires.
  await context.addCookies((await context.cookies()).map((cookie) => ({ ...cookie, value: expired })));
  await page.reload();
  await logIn(`Bearer ${jwt(admin)}`);
  await button(page, 'Create queue').click();
  await page.getByLabel(/^Name/).fill('orders');
  await page.keyboard.press('Enter');
  await expect(page.getByRole('status')).toHaveText('Created queue orders.');
  await expect(page.locator('footer')).toContainText('on-call');
});

test.describe(() => {
  test.use({ settings: { REGENT_API_KEYS: 'true' } });

  test('a login to another tenant ends the open dialogs and pages', async ({ page, context, server }) => {
    const other = 'b0000000-0000-4000-8000-000000000001';
    const logIn = async (flags: string) => {
      const { key } = JSON.parse(server.shell(`regent key create ${flags} --role admin --dsn "$(cat data/dsn)"`)) as { key: string };
      await context.request.post('login', { form: { token: key } });
    };
    const dialog = page.getByRole('dialog');
    await logIn('first');
    await page.goto('queues');
    await loaded(page);
    await button(page, 'Create queue').click();
    await dialog.getByLabel(/^Name/).fill('orders');
    await logIn(`second --tenant ${other}`);
    await button(dialog, 'Create').click();
    await expect(dialog).toContainText('belongs to another tenant');
    await screenshot(page, 'other-tenant');
    await button(dialog, 'Cancel').click();
    await expect(page.locator('footer').last()).toContainText('second');
  });
});
