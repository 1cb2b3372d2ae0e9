// Mailboxes in unit tests. These need no server.
import assert from 'node:assert/strict';
import { readFileSync } from 'node:fs';
import { test } from 'node:test';
import { DeadLetter, Regent, SignalTimeout, type RegentError, type StepMessage } from 'regent-client';
import { capture } from 'regent-client/testing';

const mailboxes = JSON.parse(readFileSync(new URL('../../../internal/integration/testdata/mailboxes.json', import.meta.url), 'utf8')) as {
  cases: { name: string; actions: [string, string][] }[];
};

async function perform(m: StepMessage<void>, call: string): Promise<string> {
  const [kind, name] = call.split(':');
  if (kind === 'fail') throw new DeadLetter('it has failed');
  try {
    return JSON.stringify(await (kind === 'close' ? m.closeMailbox() : m.receive(name, kind === 'poll' ? { timeoutMs: 0 } : {})));
  } catch (error) {
    if (error instanceof SignalTimeout) return 'timeout';
    throw error;
  }
}

for (const { name, actions } of mailboxes.cases) {
  await test(name, async () => {
    const regent = new Regent('http://localhost');
    let [calls, received] = [[] as string[], [] as string[]];
    const task = regent.task('chat', { steps: true, mailbox: true }, async (_: void, m) => {
      received = [];
      for (const call of calls) received.push(await perform(m, call));
    });
    using jobs = capture(regent);
    const job = await task.enqueue();
    const act = async ([action, ...words]: string[]): Promise<unknown[]> => {
      if (action === 'send') {
        return [await job.send(Number(words[0]), { id: words[1] }).then(({ duplicate }) => (duplicate ? 'duplicate' : 'sent'), (error: RegentError) => error.status)];
      }
      if (action === 'run') {
        calls = words;
        await jobs.run().catch((error: unknown) => assert.ok(error instanceof DeadLetter));
        const { state } = await job.status();
        return [...received, state === 'completed' || state === 'dead_letter' ? state : 'waiting'];
      }
      if (action === 'redrive') await job.redrive({ fromStep: words[0] });
      if (action === 'cancel') await job.cancel();
      return action === 'unread' ? job.unread() : [];
    };
    for (const [action, result] of actions) assert.equal((await act(action.split(' '))).join(' '), result, action);
  });
}

await test('invalid arguments', async () => {
  const regent = new Regent('http://localhost');
  assert.throws(() => regent.task('a', { mailbox: true }, () => {}), /mailbox needs steps/);
  const task = regent.task('b', { steps: true }, (_: void, m) => m.receive('first'));
  using jobs = capture(regent);
  const job = await task.enqueue();
  await assert.rejects(job.send(1, { id: '' }), /id must have 1 to 255/);
  await assert.rejects(job.send(1), /the task "b" has no mailbox/);
  await assert.rejects(jobs.run(), /receive needs a task with mailbox: true/);
});
