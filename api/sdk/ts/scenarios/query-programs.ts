// The programs of query_scenarios_test.go.
import { jobReference } from '../src/index.js';
import { outcome, say, type Program } from './programs.js';

export const queryPrograms: Record<string, Program> = {
  async adminPage(regent) {
    const all = regent.jobs();
    let after: string | undefined = '';
    do {
      const page = await regent.jobs().page({ limit: 230, after });
      say(page.jobs.length, page.jobs[0].payload, page.jobs.at(-1)?.payload);
      after = page.next;
    } while (after);
    const ofDay = regent.jobs({ since: '2001-01-02T01:00:00+01:00', until: new Date('2001-01-03T00:00:00Z') });
    say(await ofDay.count(), (await ofDay.page({ limit: 1 })).jobs[0].payload);
    say((await ofDay.cancel()).changed, await all.count());
    say(await outcome(all.page({ limit: 0 })), await outcome(all.page({ limit: 1001 })), await outcome(all.page({ after: 'damaged' })));
  },

  async storedReferences(regent) {
    const [child] = (await regent.jobs({ state: 'completed' }).page()).jobs;
    say(child.progress, child.output, await regent.job(child.reference).wait());
    const parent = regent.job(child.parent);
    say((await parent.status()).state, (await parent.cancel()).state);
    const [{ reference }] = await regent.push('q', { value: 1 });
    say((await regent.job(reference, { group: 'a' }).cancel()).state, (await regent.job(reference, { group: 'b' }).status()).state);
    say(await outcome(Promise.resolve('damaged').then((text) => regent.job(text))), (await regent.job(jobReference('none', undefined, '1')).status()).state);
  },
};
