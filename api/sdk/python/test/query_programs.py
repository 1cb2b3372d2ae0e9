"""The programs of query_scenarios_test.go."""

from collections.abc import Awaitable, Callable
from datetime import datetime, timedelta
from typing import Any

from programs import Config, done, outcome, say

from regent import Item, job_reference


async def admin_page(client: Any, _: Config) -> None:
    after: str | None = ""
    while after is not None:
        page = await done(client.jobs().page(230, after=after))
        say(len(page.jobs), page.jobs[0].payload, page.jobs[-1].payload)
        after = page.next
    day = datetime.fromisoformat("2001-01-02T01:00:00+01:00")
    jobs, of_day = client.jobs(), client.jobs(since=day, until=day + timedelta(days=1))
    say(await done(of_day.count()), (await done(of_day.page(1))).jobs[0].payload)
    say((await done(of_day.cancel())).changed, await done(jobs.count()))
    say(await outcome(jobs.page, 0), await outcome(jobs.page, 1001), await outcome(jobs.page, after="damaged"))


async def stored_references(client: Any, _: Config) -> None:
    async def state(call: Any) -> object:
        return (await done(call)).state

    [child] = (await done(client.jobs(state="completed").page())).jobs
    say(child.progress, child.output, await done(client.job(child.reference).wait()))
    parent = client.job(child.parent)
    say(await state(parent.status()), await state(parent.cancel()))
    [event] = await done(client.push("q", Item(1)))
    first, second = (client.job(event.reference, group=group) for group in "ab")
    say(await state(first.cancel()), await state(second.status()))
    say(await outcome(client.job, "damaged"), await state(client.job(job_reference("none", None, "1")).status()))


QUERY_PROGRAMS: dict[str, Callable[[Any, Config], Awaitable[None]]] = {
    "adminPage": admin_page,
    "storedReferences": stored_references,
}
