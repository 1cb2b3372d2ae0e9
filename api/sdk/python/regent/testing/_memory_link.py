"""Answers the requests of a captured job with steps."""

import asyncio
import dataclasses
import json
from collections.abc import Iterator
from typing import Any

from .._core._encoding import encode_json
from .._core._items import Encoded
from .._core._steps import Request, Steps
from .._core._types import RegentError
from .._tasks._enqueue import NewJob
from .._tasks._journal_link import Link, items_of
from ._captured_job import CapturedJob
from ._journal import Spawn
from ._memory import Memory


class MemoryLink(Link):
    is_in_database = False

    def __init__(self, memory: Memory, job: CapturedJob):
        self._memory, self._job, self._journal = memory, job, job._journal

    def send(self, request: Request) -> Any:
        with self._memory._lock:
            response = self._answer(request.path.rpartition("/")[2], request.body or request.params)
            return json.loads(encode_json(response))  # a copy, so that the function cannot change the journal

    async def send_async(self, request: Request) -> Any:
        # Concurrent calls must overlap, as they do in a worker. There a wait also outlasts the replay of other steps.
        for _ in range(1 + len(self._journal.entries) if request.path.endswith("/await") else 1):
            await asyncio.sleep(0)
        return self.send(request)

    def _answer(self, action: str, request: Any) -> Encoded:
        job, journal = self._job, self._journal
        if action == "open":
            job._expires_at = None
            return journal.open(request.get("step"))
        if action == "record":
            return journal.record(request)
        if action == "children":
            return {"children": journal.spawns[request["name"]].outcomes()}
        if action == "reopen":
            journal.reopen(request)
            return {}
        if job._source._settings.one_run_per:
            text = "a job of a task with one run for each key cannot wait, because a newer job would replace it halfway"
            raise RegentError(text, 400, "QN400")
        response, is_new = journal.wait(request)
        if is_new:
            job._attempts, job._failures, job._members["lastError"] = 1, 0, None
        return response

    def spawn(self, task: Any, jobs: list[NewJob], body: Encoded) -> Steps[Any]:
        yield from ()  # it makes no request
        if task.client is not self._job._source.client:
            raise RegentError(f"task {task.name!r} belongs to another client than the captured one", 400, "QN400")
        with self._memory._lock:
            entry, _ = self._journal.add("spawn", body["name"], state="started")
            spawn = self._journal.spawns.setdefault(body["name"], Spawn(task.name))
            if not body["position"]:
                spawn.read.clear()
            for job, sent, item in zip(jobs, body["jobs"], items_of(body), strict=True):
                if spawn.is_new(item):
                    self._add_child(spawn, task, job, sent)
            entry["state"] = "completed" if body["last"] else "started"

    def _add_child(self, spawn: Spawn, task: Any, job: NewJob, sent: Encoded) -> None:
        parent = self._job
        if not (job.priority or job.partition or "id" in job.options):
            job = dataclasses.replace(job, priority=parent._priority)
        headers = sent.get("headers", {}) | {"regent-parent": parent.reference}
        stored = self._memory._add(task._plain, job, sent | {"headers": headers})
        child = self._memory.find(stored.reference)
        assert child
        if any(ancestor._is_unfinished() and ancestor in self._memory.same_key(child) for ancestor in _line(parent)):
            if not stored.duplicate:
                child._end("canceled")
            raise RegentError("a child would never run, because an unfinished ancestor has its key", 400, "QN400")
        spawn.children.append(child)
        if not stored.duplicate:
            child._parent = parent


def _line(job: CapturedJob | None) -> Iterator[CapturedJob]:
    """Yield a job and its ancestors."""
    while job:
        yield job
        job = job._parent
