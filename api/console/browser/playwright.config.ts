import { defineConfig } from '@playwright/test';
import { long } from './fixtures.js';

export default defineConfig({
  outputDir: '../../../.cache/browser',
  reporter: 'list',
  grep: long ? undefined : /@short/,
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
