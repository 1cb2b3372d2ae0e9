// Gives each test its own server, and fails it on a script error, a CSP violation or a request to another host.
import { execFileSync } from 'node:child_process';
import { chmodSync, mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { test as base, expect, type Locator, type Page } from '@playwright/test';
import { Server } from './server.js';

/** Without REGENT_TEST_LONG=1, only the tests with the tag `@short` run. */
export const long = Boolean(process.env.REGENT_TEST_LONG);

export const devices = { desktop: { width: 1360, height: 860 }, phone: { width: 390, height: 800 } };

async function withDirectory(use: (dir: string) => Promise<void>): Promise<void> {
  const dir = mkdtempSync(join(tmpdir(), 'regent-browser-'));
  try {
    chmodSync(dir, 0o755); // PostgreSQL runs as another user when the tests run as root
    await use(dir);
  } finally {
    rmSync(dir, { recursive: true, force: true });
  }
}

export const test = base.extend<{ settings: Record<string, string>; server: Server }, { emptyData: string }>({
  settings: [{}, { option: true }],
  // Copying a data directory is much quicker than creating and migrating one.
  // eslint-disable-next-line no-empty-pattern -- Playwright requires the pattern
  emptyData: [({}, use) => withDirectory(async (dir) => {
    await (await Server.start(dir, {})).stop();
    await use(join(dir, 'data'));
  }), { scope: 'worker' }],
  server: ({ settings, emptyData }, use) => withDirectory(async (dir) => {
    execFileSync('cp', ['-a', emptyData, dir]); // unlike cpSync, it keeps the owner
    const server = await Server.start(dir, settings);
    await use(server);
    await server.stop();
  }),
  baseURL: ({ server }, use) => use(`${server.url}/console/`),
  page: async ({ page }, use) => {
    const problems: string[] = [];
    page.on('pageerror', (error) => problems.push(error.message));
    page.on('request', (request) => {
      if (!/^(data:|(blob:)?http:\/\/127\.0\.0\.1:)/.test(request.url())) problems.push(`request to ${request.url()}`);
    });
    await page.addInitScript(() => document.addEventListener('securitypolicyviolation', (event) => {
      throw new Error(`CSP violation: ${event.violatedDirective} ${event.blockedURI}`);
    }));
    await use(page);
    expect(problems).toEqual([]);
  },
});

type Scope = Page | Locator;

export const button = (scope: Scope, name: string) => scope.getByRole('button', { name, exact: true }).first();
export const link = (scope: Scope, name: string | RegExp) => scope.getByRole('link', { name, exact: true }).first();
export const row = (scope: Scope, text: string) => scope.locator('tbody tr', { hasText: text });
export const figure = (scope: Scope, label: string) => scope.locator(`dt:text-is("${label}") + dd`);

/** Saves a picture of the page or its dialog if SCREENSHOTS names a directory. */
export async function screenshot(page: Page, name: string): Promise<void> {
  if (!process.env.SCREENSHOTS) return;
  await loaded(page);
  const fullPage = await page.getByRole('dialog').isHidden();
  await page.screenshot({ path: `${process.env.SCREENSHOTS}/${name}.png`, fullPage, caret: 'initial' });
}

/** Waits until every panel has loaded, and htmx, without which a button ignores a click. */
export async function loaded(page: Page): Promise<void> {
  await page.waitForLoadState();
  await expect(page.locator('.body:empty')).toHaveCount(0);
}
