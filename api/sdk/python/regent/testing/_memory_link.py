"""Answers the requests of a captured job with steps."""

import asyncio
import dataclasses
import json
from collections.abc import Iterator
from typing import Any

from .._core._encoding import encode_json
from .._core._exchange import Exchange, Request
from .._core._items import Encoded
from .._core._types import RegentError
from .._tasks._enqueue import NewJob
from .._tasks._journal_link import Link, items_of
from ._captured_job import CapturedJob, unique_key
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
        await asyncio.sleep(0)  # concurrent calls must overlap, as they do in a worker
        return self.send(request)

    def _answer(self, action: str, request: Any) -> Encoded:
        job, journal = self._job, self._journal
        if action == "holds":
            self._memory.hold(job, request["hold"], request["delayMs"])
            return {}
        if action == "open":
            job._expires_at = None
            return journal.open()
        if action == "record":
            if not (response := journal.record(request, job._is_last_attempt())).get("retry"):
                self._reset_attempts()
            return response | {"lastAttempt": job._is_last_attempt()}
        if action == "emitted":
            return {"results": [{"status": journal.emitted.store(b)} for b in json.loads(request)["batches"]]}
        if action == "children":
            return {"children": journal.spawns[request["name"]].outcomes()}
        if action == "end-mailbox":
            journal.mailbox.has_ended = True
            return {"unread": len(journal.mailbox.unread())}
        if action == "reopen":
            journal.mark((request["kind"], request["name"], request["number"]))
            return {}
        if request["kind"] == "patch":
            return {"entry": journal.patch(request["name"], request["call"])}
        is_own_task = request["kind"] == "child_wait" and journal.spawns[request["name"]].task == job._source.name
        if is_own_task and job._source._settings.definition["ordered"]:
            raise RegentError("a job cannot wait for children of its own ordered task", 400, "QN400")
        response, is_new = journal.wait(request)
        if is_new:
            self._reset_attempts()
        return response

    def _reset_attempts(self) -> None:
        self._job._attempts, self._job._failures, self._job._members["lastError"] = 1, 0, None

    def spawn(self, task: Any, jobs: list[NewJob], body: Encoded) -> Exchange[Any]:
        yield from ()  # it makes no request
        if task.client is not self._job._source.client:
            raise RegentError(f"task {task.name!r} belongs to another client than the captured one", 400, "QN400")
        with self._memory._lock:
            entry, _ = self._journal.add("spawn", body["name"], call=body["call"], state="started")
            spawn = self._journal.spawns.setdefault(body["name"], Spawn(task.name))
            if not body["position"]:
                spawn.read.clear()
            for job, sent, item in zip(jobs, body["jobs"], items_of(body), strict=True):
                if spawn.is_new(item):
                    self._add_child(spawn, task, job, sent)
            entry["state"] = "completed" if body["last"] else "started"
            spawn.before_end = set(self._journal.entries) if body["last"] else set()

    def _add_child(self, spawn: Spawn, task: Any, job: NewJob, sent: Encoded) -> None:
        parent = self._job
        if not (job.priority or job.partition):
            job = dataclasses.replace(job, priority=parent._priority)
        sent = sent | {"headers": sent.get("headers", {}) | {"regent-parent": parent.reference}}
        if "transactionId" in sent:
            sent["transactionId"] = f"{spawn.id}:{sent['transactionId']}"
        # Only an earlier item with its id makes a child a duplicate.
        stored = self._memory._add(task._plain, dataclasses.replace(job, unique=False), sent)
        child = self._memory.find(stored.reference)
        assert child
        if stored.duplicate:
            return spawn.children.append(child)
        child._key = unique_key(job)
        holder = self._memory._holder(child)
        if any(a._is_unfinished() and (a is holder or a in self._memory.same_key(child)) for a in _line(parent)):
            child._end("canceled")
            raise RegentError("a child would never run, because an unfinished ancestor has its key", 400, "QN400")
        child._parent, child._awaits_key = parent, bool(holder)
        if not holder:
            self._memory._keys[task.name, child._key] = child
        spawn.children.append(child)


def _line(job: CapturedJob | None) -> Iterator[CapturedJob]:
    """Yield a job and its ancestors. A canceling job waits for its hook as for a child."""
    while job:
        yield job
        job = job._parent or job._hook_of
