"""Lists, counts, finds and changes the jobs of tasks."""

import collections
import json
import uuid
from collections.abc import AsyncIterator, Iterator, Mapping, Sequence
from dataclasses import dataclass
from datetime import datetime
from typing import Any, Generic, TypeVar

from .._core._exchange import Caller, Exchange, Request, members, run, run_async, single
from .._operations._jobs import queue_of
from ._enqueue import check_key
from ._filter import STATES, JobFilter, Signature, filter_members
from ._job import JobHandle
from ._listed_job import AsyncListedJob, ListedJob
from ._payload import PayloadFunction
from ._task import BaseTask

V = TypeVar("V", covariant=True)
R = TypeVar("R", covariant=True)
T = TypeVar("T")
J = TypeVar("J", covariant=True)

Row = dict[str, Any]

_MAX_PAGE = 1000


@dataclass(frozen=True)
class JobCounts:
    """The number of stored jobs in each state. retrying has those that have failed, and no postponed ones."""

    scheduled: int = 0
    pending: int = 0
    running: int = 0
    retrying: int = 0
    postponed: int = 0
    dead_letter: int = 0
    canceled: int = 0
    completed: int = 0


@dataclass(frozen=True)
class JobChanges:
    """What cancel, retry or redrive has done."""

    matched: int = 0
    changed: int = 0
    """The others were due already, had finished meanwhile, or are kept."""
    canceling: int = 0
    """The canceled jobs that a worker still has, or that wait for their children or their hook."""
    kept: int = 0
    """The dead letters that could not be redriven or canceled."""
    reason: str | None = None
    """Why the first of those is kept."""


@dataclass(frozen=True)
class JobPage(Generic[J]):
    """A result of Jobs.page."""

    jobs: Sequence[J]
    next: str | None
    """The cursor of the next page, or None after the last."""


class Scope:
    """The jobs that a query can see: those of one task, or else of all."""

    def __init__(self, client: Caller, tasks: Mapping[str, BaseTask[Any, Any]], queue: str | None = None):
        """tasks has those that the client knows, by their queues."""
        self.client, self.tasks, self.queue, self.task = client, tasks, queue, queue

    def request(self, filter: JobFilter) -> Row:
        """Return the members that select the jobs."""
        request = members(queue=self.queue, task=self.task) | filter_members(filter)
        if "match" in filter:
            signatures = self.signatures()
            if self.task:
                signatures[self.task].check(self.task, filter["match"])
            request["parameters"] = json.dumps({name: signature.members() for name, signature in signatures.items()})
        return request

    def signatures(self) -> dict[str, Signature]:
        return {name: signature_of(task) for name, task in self.tasks.items()}

    def run(self, exchange: Exchange[T]) -> T:
        return run(self.client, exchange)

    def listed(self, row: Row) -> ListedJob[Any, Any]:
        return ListedJob(self.source(row["queue"]), row)

    def handle(self, reference: str, group: str | None) -> JobHandle[Any]:
        return JobHandle(self.owner(reference, group), reference)

    def owner(self, reference: str, group: str | None) -> BaseTask[Any, Any]:
        """Return the task of a reference."""
        if not (queue := queue_of(reference)):
            raise ValueError("reference is not that of a job")
        return self.source(queue, group)

    def source(self, queue: str, group: str | None = None) -> BaseTask[Any, Any]:
        """Return the task of a queue. That of another program takes any payload, and leaves its group to the server."""
        if not group and (task := self.tasks.get(queue)):
            return task
        other = BaseTask[Any, Any](self.client, queue, lambda payload: None, {})
        other._settings.group = group or ""
        return other


def signature_of(task: BaseTask[Any, Any]) -> Signature:
    function: Any = task._function
    is_bare = isinstance(function, PayloadFunction) and function._first is not None
    return Signature(
        function._parameters, list(function._parameters.named), function._payload_type[0] if is_bare else None
    )


def _post(route: str, body: Row, after: str | None) -> Exchange[Row]:
    return single(Request(f"/api/v1/jobs/{route}", body | members(after=after), repeatable=True))


def _responses(route: str, body: Row) -> Exchange[list[Row]]:
    """Repeat a request to the end."""
    responses = [(yield from _post(route, body, None))]
    while after := responses[-1].get("next"):
        responses.append((yield from _post(route, body, after)))
    return responses


def _page(request: Row, limit: int, after: str | None) -> Exchange[JobPage[Row]]:
    """Repeat a query until the page is full, because a response can be short."""
    if not isinstance(limit, int) or isinstance(limit, bool):
        raise TypeError(f"limit must be an integer, not {type(limit).__name__}")
    if not 1 <= limit <= _MAX_PAGE:
        raise ValueError(f"limit must be from 1 to {_MAX_PAGE}")
    if not isinstance(after, str | None):
        raise TypeError(f"after must be the next of a page, not {type(after).__name__}")
    rows: list[Row] = []
    while True:
        response = yield from _post("query", request | {"limit": limit - len(rows)}, after or None)
        rows += response["jobs"]
        after = response.get("next")
        if not after or len(rows) == limit:
            return JobPage(rows, after)


def _counts(request: Row) -> Exchange[JobCounts]:
    totals = collections.Counter[str]()
    for step in (yield from _responses("count", request)):
        totals.update(step["counts"])
    return JobCounts(*(totals[state] for state in STATES))


def _change(action: str, request: Row) -> Exchange[JobChanges]:
    # With the id, a request whose response is lost can be repeated.
    rows = yield from _responses(action, request | {"strict": True, "actionId": str(uuid.uuid4())})
    matched, changed, canceling, kept = (sum(r[n] for r in rows) for n in ("matched", "changed", "canceling", "kept"))
    return JobChanges(matched, changed, canceling, kept, next((r["reason"] for r in rows if r.get("reason")), None))


def _redrive(request: Row, include_caught: bool, from_step: str | None) -> Exchange[JobChanges]:
    if not isinstance(from_step, str | None):
        raise TypeError(f"from_step must be a string, not {type(from_step).__name__}")
    if from_step == "":
        raise ValueError("from_step must not be empty")
    return _change("redrive", request | members(includeCaught=include_caught or None, fromStep=from_step))


def find(scope: Scope, id: str | int | None, unique_key: str | int | None) -> Exchange[Row | None]:
    """Return the newest job with the id or the unique key."""
    if (id is None) == (unique_key is None):
        raise TypeError("find needs either id or unique_key")
    sought = {"uniqueKey": check_key("unique_key", unique_key)} if id is None else {"id": check_key("id", id)}
    pages = yield from _responses("query", scope.request({}) | sought)
    return max((row for page in pages for row in page["jobs"][:1]), key=_enqueue_time, default=None)


def _enqueue_time(row: Row) -> float:
    return datetime.fromisoformat(row["enqueuedAt"]).timestamp() if row.get("enqueuedAt") else 0


class _Query:
    def __init__(self, scope: Scope, filter: JobFilter):
        self._scope, self._request = scope, scope.request(filter)


class Jobs(_Query, Generic[V, R]):
    """The jobs that match a filter; see Task.jobs. Each use asks again, and all but page go on to the end."""

    def __iter__(self) -> Iterator[ListedJob[V, R]]:
        """Yield the jobs, the newest first. They are read 100 at a time."""
        after = None
        while True:
            page = self._scope.run(_post("query", self._request, after))
            yield from map(self._scope.listed, page["jobs"])
            if not (after := page.get("next")):
                return

    def __bool__(self) -> bool:
        """Report whether any job matches."""
        return next(iter(self), None) is not None

    def page(self, limit: int = 100, *, after: str | None = None) -> JobPage[ListedJob[V, R]]:
        """Return the newest jobs, at most limit, which is from 1 to 1,000. Only the last page has fewer.

        after is None or empty for the first page, and otherwise the next of the previous one, which any process can use
        with the same filter.
        """
        page = self._scope.run(_page(self._request, limit, after))
        return JobPage([self._scope.listed(row) for row in page.jobs], page.next)

    def count(self) -> int:
        """Return the number of jobs."""
        return sum(vars(self.counts()).values())

    def counts(self) -> JobCounts:
        """Return the number of jobs in each state."""
        return self._scope.run(_counts(self._request))

    def cancel(self) -> JobChanges:
        """Cancel the unfinished jobs. Like retry and redrive, it leaves those alone that are enqueued meanwhile.

        If the filter has the state dead_letter, it also cancels the dead letters of tasks with on_cancel. Across tasks,
        it leaves out hooks and their descendants.
        """
        return self._scope.run(_change("cancel", self._request))

    def retry(self) -> JobChanges:
        """End the back-offs of the retrying jobs. It ends postponements only if the filter has the state postponed."""
        return self._scope.run(_change("retry", self._request))

    def redrive(self, *, include_caught: bool = False, from_step: str | None = None) -> JobChanges:
        """Run the dead letters again. Without include_caught, it keeps children whose parents have gone on.

        It also keeps the jobs that would fail again because they have run steps after their failure. from_step rewinds
        each job to its step, wait or spawn of that name, and keeps those that have none.
        """
        return self._scope.run(_redrive(self._request, include_caught, from_step))


class AsyncJobs(_Query, Generic[V, R]):
    """The Jobs of an AsyncRegent, for async for."""

    async def __aiter__(self) -> AsyncIterator[AsyncListedJob[V, R]]:
        after = None
        while True:
            page = await run_async(self._scope.client, _post("query", self._request, after))
            for row in page["jobs"]:
                yield self._listed(row)
            if not (after := page.get("next")):
                return

    def __bool__(self) -> bool:
        raise TypeError("to learn whether any job matches, use await jobs.count()")

    def _listed(self, row: Row) -> AsyncListedJob[V, R]:
        return AsyncListedJob(self._scope.source(row["queue"]), row)

    async def page(self, limit: int = 100, *, after: str | None = None) -> JobPage[AsyncListedJob[V, R]]:
        page = await run_async(self._scope.client, _page(self._request, limit, after))
        return JobPage([self._listed(row) for row in page.jobs], page.next)

    async def count(self) -> int:
        return sum(vars(await self.counts()).values())

    async def counts(self) -> JobCounts:
        return await run_async(self._scope.client, _counts(self._request))

    async def cancel(self) -> JobChanges:
        return await run_async(self._scope.client, _change("cancel", self._request))

    async def retry(self) -> JobChanges:
        return await run_async(self._scope.client, _change("retry", self._request))

    async def redrive(self, *, include_caught: bool = False, from_step: str | None = None) -> JobChanges:
        return await run_async(self._scope.client, _redrive(self._request, include_caught, from_step))
