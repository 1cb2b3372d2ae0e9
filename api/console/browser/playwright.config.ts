import { defineConfig } from '@playwright/test';

export default defineConfig({
  outputDir: '../../../.cache/browser',
  reporter: 'list',
  workers: 1,
  timeout: 600_000,
  expect: { timeout: 60_000 },
  use: {
    launchOptions: { executablePath: process.env.CHROMIUM },
    viewport: { width: 1360, height: 860 },
    actionTimeout: 60_000,
    screenshot: 'only-on-failure',
  },
});
