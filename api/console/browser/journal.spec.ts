// What an operator does with a job that has steps.
import { expect } from '@playwright/test';
import { awaitApproval, startOrder, workers } from './data.js';
import { button, link, loaded, screenshot, test } from './fixtures.js';

test('follow a job to its failed child, and send the signal that it waits for', { tag: '@short' }, async ({ page, server }) => {
  const journal = page.locator('#journal');
  const dialog = page.getByRole('dialog');
  const order = await startOrder(server);

  await test.step('the journal appears when the job records its first step', async () => {
    await page.goto('jobs?queue=fulfill');
    await link(page, /order-4711/).click();
    await loaded(page);
    await expect(journal).toBeHidden();
    await awaitApproval(server, order);
    await expect(journal.locator('.journal > li')).toHaveText([/Step\s+reserve.*<b>kettle/, /Spawn\s+pack.*3\s*completed.*1\s*failed.*1\s*unfinished/, /approved.*Waiting/]);
    await screenshot(page, 'journal-1-waiting');
  });

  await test.step('the bar leads to the failed child, and the child to its parent', async () => {
    await expect(journal.locator('.bar rect.danger')).toBeVisible();
    await link(journal, /^Child/).click();
    await expect(page.locator('#error')).toContainText('the parcel is damaged');
    await link(page, 'Show parent job').click();
    await loaded(page);
  });

  await test.step('the signal wakes the job', async () => {
    await button(page, 'Send signal').click();
    await dialog.getByLabel('Value').fill('{by: ada}');
    await button(dialog, 'Send').click();
    await expect(dialog.getByRole('alert')).toContainText('Value is not valid JSON');
    await screenshot(page, 'journal-2-signal');
    await dialog.getByLabel('Value').fill('{"by": "ada"}');
    await button(dialog, 'Send').click();
    await expect(page.getByRole('status')).toHaveText('Sent signal “approved”.');
    await expect(journal.locator('.journal > li').last()).toHaveText(/Signal\s+approved.*"ada"/);
    await expect.poll(() => server.pop('fulfill', workers)).toHaveLength(1);
  });
});

test('see the values of a running job as they arrive', async ({ page, server }) => {
  const { partitionId, offset, leaseId } = await startOrder(server);
  const emit = (run: number, values: string[]) => server.api('emitted', { batches: [{ partitionId, offset, leaseId, step: 'answer', run, batch: 0, values }] });
  const log = page.locator('#emitted pre');
  await page.goto('jobs?queue=fulfill');
  await link(page, /order-4711/).click();
  await loaded(page);
  await expect(page.locator('#emitted')).toBeHidden();
  await emit(1, ['first run']);
  await expect(log).toHaveText('answer: first run');
  await emit(2, Array.from({ length: 100 }, (_, i) => `line ${i}`));
  await expect(log).toHaveText(/^answer: line 0.*line 99$/s);
  await screenshot(page, 'journal-3-emitted');
});
