"""Patches: recorded choices between the old and the new branch of a function that has changed."""

from ._journal_run import Key, Run, Work, find_run
from ._journal_step import outside_job
from ._journal_wait import wait_with_timeout


def patched(name: str) -> bool:
    """Report whether the job takes the new branch of a function that has changed. It needs a task with steps=True.

    It is false if the job had already passed this point when the call was deployed: its journal has a step, wait or
    spawn after the last one that this run has reached. In a direct call of the task, it is true.

    The answer is recorded, so each further call with this name returns it, in every replay. Like a wait, the call must
    be alone.
    """
    if run := find_run():
        run.require_free_loop("await apatched")
    with run.call("patch", name) if run else outside_job("patch", name) as key:
        return run.drive(_answer(run, key)) if run else True


async def apatched(name: str) -> bool:
    """Do the same as patched in an async function."""
    run = find_run()
    async with run.call_async("patch", name) if run else outside_job("patch", name) as key:
        return await run.drive_async(_answer(run, key)) if run else True


def _answer(run: Run, key: Key) -> Work[bool]:
    if key.name not in run.patches:
        run.patches[key.name] = (yield from wait_with_timeout(run, key, None))["value"]
    return run.patches[key.name]
