"""The handles that a spawn returns."""

from collections.abc import AsyncIterator, Iterator
from dataclasses import dataclass
from typing import Any, Generic, Literal, TypeVar

from .._core._decoders import MISMATCH, Decoder
from .._core._journal_errors import ChildFailed, ChildTimeout
from .._operations._journal import children_page
from ._journal_run import Entry, Key, Work
from ._journal_run import Run as _Run  # so that the reference leaves out the constructor
from ._journal_wait import Timeout, wait_with_timeout

R = TypeVar("R", covariant=True)


@dataclass(frozen=True)
class ChildOutcome(Generic[R]):
    """What has become of a child job."""

    __module__ = "regent"

    reference: str
    """Identifies the child, for its task's method job."""
    state: Literal["unfinished", "completed", "dead_letter", "canceled", "unknown"]
    """unknown means that it was deleted before it ended."""
    output: R | None
    error: str | None
    """The beginning of its last error if it has failed, or the reason why its output is lost."""
    output_lost: bool = False
    """It has completed, but its output could not be stored, or does not match the type that its task returns."""


def outcome_of(child: dict[str, Any], decode: Decoder) -> ChildOutcome[Any]:
    output, error, is_lost = None, child.get("error"), bool(child.get("outputLost"))
    if child.get("output") is not None and not is_lost:
        try:
            output = decode(child["output"])
        except MISMATCH as mismatch:
            if not _accepts_none(decode):  # otherwise the child has reported its progress with set_output
                error, is_lost = f"it does not match the type that the task returns: {mismatch}", True
    return ChildOutcome(child["reference"], child["state"], output, error, is_lost)


def _accepts_none(decode: Decoder) -> bool:
    try:
        return decode(None) is None
    except MISMATCH:
        return False


class _Spawned(Generic[R]):
    def __init__(self, run: _Run, name: str, decode: Decoder):
        self._run, self._name, self._decode = run, name, decode

    def __repr__(self) -> str:
        return f"<children of the spawn {self._name!r}>"

    def _join(self, key: Key, timeout: Timeout, with_results: bool) -> Work[list[R]]:
        run, name = self._run, self._name
        entry = yield from wait_with_timeout(run, key, timeout)
        if entry["state"] == "timed_out":
            raise run.failure(key, ChildTimeout(f"the children of {name!r} have not ended in time", name))
        completed, failed = entry["value"]["completed"], entry["value"]["failed"]
        if failed:
            text = f"{failed} of the {completed + failed} children of {name!r} failed"
            if task := entry["value"].get("task"):
                text += f"; the first, of task {task!r}: {entry.get('error') or 'it has no error'}"
            raise run.failure(key, ChildFailed(text, name, completed, failed))
        outputs: list[Any] = []
        for outcome in (yield from self._completed(entry)) if with_results else ():
            if outcome.output_lost:
                text = f"the output of child {len(outputs)} of {name!r} is lost: {outcome.error}"
                raise ChildFailed(text, name, completed, failed)
            outputs.append(outcome.output)
        return outputs

    def _completed(self, wait: Entry) -> Work[list[ChildOutcome[R]]]:
        """Return the outcomes after a wait. Its entry has the outputs if they are few and small."""
        if (outputs := wait.get("outputs")) is not None:
            return [outcome_of({"reference": "", "state": "completed", "output": o}, self._decode) for o in outputs]
        outcomes, after = yield from self._page("")
        while after is not None:
            page, after = yield from self._page(after)
            outcomes += page
        return outcomes

    def _page(self, after: str) -> Work[tuple[list[ChildOutcome[R]], str | None]]:
        """Return the outcomes after a position, which is empty at first, and the next position if there are more."""
        page = yield from self._run.ask(children_page(self._run.message.reference, self._name, after or None))
        return [outcome_of(child, self._decode) for child in page["children"]], page.get("next") or None


class _Blocking(_Spawned[R]):
    def wait(self, timeout: Timeout = None) -> None:
        """Wait, as sleep does, until every child has ended.

        Raises:
            ChildFailed: Not all have completed.
            ChildTimeout: Not all have ended within timeout seconds. They continue, and the function can wait again.
        """
        self._wait(timeout, with_results=False)

    def outcomes(self) -> Iterator[ChildOutcome[R]]:
        """Yield each child's outcome as it is now, in the order of enqueueing. It neither waits nor is recorded."""
        self._run.require_free_loop("the handle of aspawn or aspawn_many")
        after: str | None = ""
        while after is not None:
            outcomes, after = self._run.drive(self._page(after))
            yield from outcomes

    def _wait(self, timeout: Timeout, with_results: bool) -> list[R]:
        self._run.require_free_loop("the handle of aspawn or aspawn_many")
        with self._run.call("child_wait", self._name) as key:
            return self._run.drive(self._join(key, timeout, with_results))


class Children(_Blocking[R]):
    """The jobs of one call of spawn_many."""

    def results(self, timeout: Timeout = None) -> list[R]:
        """Do the same as wait, and return the outputs in the order of enqueueing. A lost one raises ChildFailed."""
        return self._wait(timeout, with_results=True)


class Child(_Blocking[R]):
    """The job of one call of spawn."""

    def result(self, timeout: Timeout = None) -> R:
        """Do the same as wait, and return the output. A lost one raises ChildFailed."""
        return self._wait(timeout, with_results=True)[0]


class _Awaitable(_Spawned[R]):
    async def wait(self, timeout: Timeout = None) -> None:
        await self._wait(timeout, with_results=False)

    async def outcomes(self) -> AsyncIterator[ChildOutcome[R]]:
        after: str | None = ""
        while after is not None:
            outcomes, after = await self._run.drive_async(self._page(after))
            for outcome in outcomes:
                yield outcome

    async def _wait(self, timeout: Timeout, with_results: bool) -> list[R]:
        async with self._run.call_async("child_wait", self._name) as key:
            return await self._run.drive_async(self._join(key, timeout, with_results))


class AsyncChildren(_Awaitable[R]):
    """The jobs of one call of aspawn_many. The methods are those of Children."""

    async def results(self, timeout: Timeout = None) -> list[R]:
        return await self._wait(timeout, with_results=True)


class AsyncChild(_Awaitable[R]):
    """The job of one call of aspawn. The methods are those of Child."""

    async def result(self, timeout: Timeout = None) -> R:
        return (await self._wait(timeout, with_results=True))[0]
