"""Takes the place of the server for a captured client: it stores jobs, chooses the next one and records its end."""

import collections
import contextlib
import json
import re
import threading
from collections.abc import Generator, Iterable, Iterator
from datetime import UTC, datetime, timedelta
from typing import Any

import httpx

from .._core._exchange import drive
from .._core._headers import with_middleware
from .._core._outcome import Postpone
from .._core._types import Message, RegentError
from .._operations import _jobs
from .._tasks._enqueue import Enqueued, NewJob, as_messages
from .._tasks._follower import ENDINGS
from .._tasks._handler import encode_result
from .._tasks._task import BaseTask
from .._worker._lease import error_text
from ..rest.models.job import Job
from . import _queries
from ._captured_job import CapturedJob, unknown_status
from ._emitted import Emitted

_ID_WINDOW = timedelta(hours=1)
_KEY_TAKEN = "an unfinished job has its unique key"
_QUERY_ROUTE = re.compile(r"/api/v1/jobs/(query|count|cancel|retry|redrive)")
_JOB_ROUTE = re.compile(r"/api/v1/jobs/([^/]+)(/cancel|/retry|/redrive|/signals|/mailbox|/journal|/children|/updates)?")


def _as_sent(status: dict[str, Any]) -> dict[str, Any]:
    """Return a status as the server sends it, in which postponed is no state."""
    is_postponed = status["state"] == "postponed"
    return status | {"state": "retrying" if is_postponed else status["state"], "postponed": is_postponed}


class Memory:
    def __init__(self) -> None:
        self.jobs: list[CapturedJob] = []  # each at its offset
        self.running: set[CapturedJob] = set()
        self._ids: dict[tuple[str, str, str], list[CapturedJob]] = collections.defaultdict(list)
        self._released: set[CapturedJob] = set()  # canceled jobs whose id a later one has taken
        self._debounced: dict[tuple[str, str, str], list[CapturedJob]] = collections.defaultdict(list)
        self._keys: dict[tuple[str, str | None], CapturedJob] = {}
        # The running or canceling job from which another took each key. It holds the key too, and must end first.
        self._predecessors: dict[tuple[str, str | None], CapturedJob | None] = {}
        self._partitions: dict[tuple[str, str], list[CapturedJob]] = collections.defaultdict(list)
        self._by_priority = {name: collections.deque[CapturedJob]() for name in ("high", "normal", "low")}
        self._expiring: list[CapturedJob] = []  # those whose expiry may come before their next delivery
        self.holds: dict[tuple[str, str | None], datetime] = {}  # the end of each, by task and partition
        self._lock = threading.RLock()

    def add(self, task: BaseTask[Any, Any], jobs: list[NewJob]) -> list[Enqueued]:
        messages = as_messages(task.name, jobs)

        def store() -> Generator[None, None, list[Enqueued]]:
            yield from ()  # it makes no request
            with self._lock:
                return [self._add(task, job, sent) for job, sent in zip(jobs, messages, strict=True)]

        return drive(with_middleware(task.client._middleware, messages, store()), lambda _: None)

    def _add(self, task: BaseTask[Any, Any], new: NewJob, sent: dict[str, Any]) -> Enqueued:
        """Follow queen._enqueue: a job is a duplicate first by its id, and then by its unique key."""
        job, debounce = CapturedJob(task, new, sent, len(self.jobs), self._call_hook), sent.get("debounceKey")
        namesakes = (self._debounced if debounce else self._ids)[task.name, job._partition, debounce or job._id]
        stored = [j for j in namesakes if not debounce and not j._is_scheduled() and not j._was_timer]
        for other in stored:
            if other._is_canceled() and (new.is_timer or json.loads(other._text) != json.loads(job._text)):
                self._released.add(other)
        stored = [j for j in stored if j not in self._released]
        if first := next((j for j in stored if j._is_unfinished() or job._place[0] - j._place[0] < _ID_WINDOW), None):
            return Enqueued(first.reference, duplicate=True, canceling=first._is_canceled())
        if replaced := next((j for j in namesakes if j._is_scheduled()), None):
            replaced._end("canceled")
        holder = self._holder(job)
        if holder and not (
            holder.state == "canceling" or (holder in self.running and (debounce or task._settings.one_run_per))
        ):
            holder._is_shared = True
            return Enqueued(holder.reference, duplicate=True)
        if replaced:
            self._by_priority[replaced._priority].remove(replaced)
            kept = {name: vars(replaced)[name] for name in ("_id", "_offset", "reference", "_journal", "_parent")}
            vars(replaced).update(vars(job), **kept)
            job = replaced
        else:
            for jobs in self.jobs, self._partitions[task.name, job._partition], namesakes:
                jobs.append(job)
        self._by_priority[job._priority].append(job)
        self._keys[task.name, job._key], self._predecessors[task.name, job._key] = job, holder
        return Enqueued(job.reference, duplicate=bool(replaced) and new.is_timer)

    def _holder(self, job: CapturedJob) -> CapturedJob | None:
        """Return the job that has the unique key. With one_run_per, it gives that up if it may not run last."""
        key = job._source.name, job._key
        found = (self._keys.get(key), self._predecessors.get(key)) if job._key else ()
        holder = next((j for j in found if j and j._key == job._key and j._holds_key()), None)
        if not holder or not job._source._settings.one_run_per or holder._partition != job._partition:
            return holder

        def follows(other: CapturedJob) -> bool:
            may_replace = other._was_requested_after(holder) and (other._is_scheduled() or holder._is_debounced)
            return not other._was_timer and (may_replace or holder._place < other._place < job._place)

        return None if holder in self.running or any(map(follows, self.same_key(job))) else holder

    def find(self, reference: str) -> CapturedJob | None:
        if _jobs.queue_of(reference) is None:
            return None
        queue, partition, id, offset = _jobs.fields_of(reference)[:4]
        if offset.isdecimal() and int(offset) < len(self.jobs) and self.jobs[int(offset)].reference == reference:
            return self.jobs[int(offset)]
        return next(reversed(self._ids.get((queue, partition, id), [])), None)

    def stored(self, reference: str) -> tuple[Job, Any]:
        """Return the status of a job and its payload, which is None if there is no such job."""
        job = self.find(reference)
        status = job._status() if job else unknown_status(reference)
        return Job.from_dict(_as_sent(status)), job and json.loads(job._text)

    def unfinished(self) -> Iterator[CapturedJob]:
        """Yield the jobs that may still run, by priority and then in order."""
        for jobs in self._by_priority.values():
            while jobs and not jobs[0]._is_unfinished():
                jobs.popleft()
            yield from jobs

    def hold(self, job: CapturedJob, hold: str, delay_ms: int) -> None:
        """Follow queen.hold_jobs_v1."""
        if hold == "key" and job._partition == "Default":
            raise RegentError("hold is key, but the job has no partition key", 400, "QN400")
        key = job._source.name, job._partition if hold == "key" else None
        until = datetime.now(UTC) + timedelta(milliseconds=delay_ms)
        self.holds[key] = max(until, self.holds.get(key, until))

    def is_on_hold(self, job: CapturedJob) -> bool:
        ends = (self.holds.get((job._source.name, partition)) for partition in (None, job._partition))
        return any(end and end > datetime.now(UTC) for end in ends)

    def next_job(self, candidates: Iterable[CapturedJob]) -> CapturedJob | None:
        """Return the first job that a worker could start."""
        with self._lock:
            self._end_late_jobs()
            now = datetime.now(UTC)
            for job in (job for job in candidates if job._is_waiting() and job._is_due(now)):
                predecessor = self._predecessors.get((job._source.name, job._key))
                if predecessor and predecessor is not job and predecessor._is_unfinished():
                    continue
                if (job._awaits_key and self._holder(job)) or self._canceling_namesakes(job):
                    continue
                if later := self._finished_later_request(job):
                    job.state, job._replaced_by = "completed", later
                    continue
                # A scheduled job takes its place in the order only when it is due.
                line = [
                    j for j in self.same_key(job) if j._is_unfinished() and (j.state != "scheduled" or j._due <= now)
                ]
                line.sort(key=lambda j: j._place)
                if line[0] is not job:
                    continue
                if job._awaits_key:
                    self._keys[job._source.name, job._key], job._awaits_key = job, False
                if not job._source._settings.one_run_per:
                    return job
                if all(other._is_waiting() and other._due <= now for other in line):
                    # A delayed job that was due after the last request runs after it, unless it is debounced.
                    last = max(line, key=lambda j: j._place[1])
                    last._skipped = [j for j in line if j is not last and (j._place < last._place or j._is_debounced)]
                    return last
        return None

    def _end_late_jobs(self) -> None:
        for job in (job for job in self._expiring if job._is_too_late()):
            if job._members["lastError"] is None:
                job._expire()
            else:
                self._make_dead_letter(job)
        self._expiring = [job for job in self._expiring if job._expires_at and job._is_unfinished()]

    def _finished_later_request(self, job: CapturedJob) -> CapturedJob | None:
        """Return the job that has run in the place of a debounced one under one_run_per."""
        others = self.same_key(job) if job._is_debounced and job._source._settings.one_run_per else []
        later = [j for j in others if j._was_requested_after(job) and j.state in ("completed", "dead_letter")]
        return max(later, key=lambda j: j._place, default=None)

    def same_key(self, job: CapturedJob) -> list[CapturedJob]:
        """Return the jobs that keep their order with this one, including itself."""
        return (
            self._partitions[job._source.name, job._partition] if job._source._settings.definition["ordered"] else [job]
        )

    def may_precede(self, job: CapturedJob) -> list[CapturedJob]:
        """Return the jobs of same_key, and a canceling job that still has the unique key or the id."""
        predecessor = self._predecessors.get((job._source.name, job._key))
        holders = [predecessor] if predecessor and predecessor.state == "canceling" else []
        return self.same_key(job) + holders + self._canceling_namesakes(job)

    def _canceling_namesakes(self, job: CapturedJob) -> list[CapturedJob]:
        """Return the jobs whose id this one has taken, and which must end before it starts."""
        namesakes = self._ids.get((job._source.name, job._partition, job._id), [])
        return [j for j in namesakes if j is not job and j in self._released and j.state == "canceling"]

    @contextlib.contextmanager
    def attempt(self, job: CapturedJob) -> Iterator[Message]:
        """Record how the block ends, and raise its error."""
        message = job._start()
        self.running.add(job)
        try:
            yield message
        except BaseException as error:
            if job.state == "canceling":
                job._begin_cancellation()
            elif isinstance(error, Postpone):
                job.state, job._attempts = "postponed", job._attempts - 1
                # Without a least delay, a job that always postpones itself would keep run from returning.
                least_ms = 0 if job._journal.waiting else 1000
                job._due = datetime.now(UTC) + timedelta(milliseconds=max(error.delay_ms, least_ms))
            else:
                self._fail(job, message, error)
                raise
        else:
            job._end("completed")
        finally:
            self.running.remove(job)
            if job._expires_at:
                with self._lock:
                    self._expiring.append(job)

    def _fail(self, job: CapturedJob, message: Message, error: BaseException) -> None:
        verdict = job._source._settings.retries.verdict(error, message)
        job.state, job._members["lastError"] = "retrying", error_text(error)
        job._failures += verdict != "repeat" and "retryAfterMs" not in (message._step_retry or {})
        if verdict in ("last", "reject") or job._is_too_late():
            self._make_dead_letter(job)

    def _make_dead_letter(self, job: CapturedJob) -> None:
        job._end("dead_letter")
        self._call_hook(job, "on_failure")

    def _call_hook(self, job: CapturedJob, option: str) -> CapturedJob | None:
        if not (hook := job._source._hooks.get(option)):
            return None
        notice = hook._new_job(hook._prepare_call((json.loads(job._text),), {}))
        with self._lock:
            if job.state == "canceling" and not self._holder(job):  # a dead letter takes its key again
                self._keys[job._source.name, job._key] = job
            return self.find(self._add(hook, notice, job._notice()).reference)

    def store_output(self, job: CapturedJob, message: Message, output: object) -> None:
        job._members |= {"output": None} | encode_result(job._source._function, message, output)

    def respond(self, request: httpx.Request) -> httpx.Response:
        """Answer the requests of job handles, of queries and of set_output."""
        if request.url.path == "/api/v1/outputs":
            body = json.loads(request.content)
            if body["offset"] >= len(self.jobs) or (job := self.jobs[body["offset"]]) not in self.running:
                return httpx.Response(409, json={"error": "the job is not running", "code": "QN409"})
            job._members["output"] = body["output"]
            return httpx.Response(204)
        if route := _QUERY_ROUTE.fullmatch(request.url.path):
            return self._answer_query(route[1], json.loads(request.content))
        if not (route := _JOB_ROUTE.fullmatch(request.url.path)):
            raise RuntimeError(
                f"a captured client has only tasks and their jobs, and cannot {request.method} {request.url.path}; "
                "use redirect with a Server"
            )
        if route[2] in ("/signals", "/mailbox", "/journal", "/redrive", "/children"):
            if not (job := self.find(route[1])):
                return httpx.Response(404, json={"error": "the job is unknown", "code": "QN404"})
            if route[2] == "/children":
                return self._answer_children(job, request.url.params["name"])
            if route[2] == "/mailbox":
                return self._answer_send(job, json.loads(request.content))
            answer = self._answer_redrive if route[2] == "/redrive" else self._answer_journal
            return answer(job, json.loads(request.content or "null"))
        if route[2] == "/updates":
            return self._answer_update(route[1], request.url.params)
        if not (found := self.find(route[1])):
            return httpx.Response(200, json=unknown_status(route[1]))
        if route[2] == "/cancel":
            with self._lock:
                if found._is_unfinished() or found.state == "dead_letter":
                    found._cancel(force=request.url.params.get("force") == "true")
        elif route[2]:
            self._change("retry", found)
        status = found._status()
        return httpx.Response(200, json=_as_sent(status))

    def _answer_update(self, reference: str, params: httpx.QueryParams) -> httpx.Response:
        """It does not wait, and always has the status."""
        job, after = self.find(reference), params.get("after", "0")
        if not (after.isascii() and after.isdecimal()):
            return httpx.Response(400, json={"error": "after is not the cursor of an emitted item", "code": "QN400"})
        status = _as_sent(job._status() if job else unknown_status(reference))
        update: dict[str, Any] = {"version": str(hash(repr(status))), "job": status}
        if "emitted" in params:
            ending = {"state": status["state"], "ended": status["state"] in ENDINGS}
            with self._lock:
                update["emitted"] = (job._journal.emitted if job else Emitted()).page(int(after)) | ending
        return httpx.Response(200, json=update)

    def _answer_children(self, job: CapturedJob, name: str) -> httpx.Response:
        if spawn := job._journal.spawns.get(name):
            return httpx.Response(200, json={"children": spawn.outcomes()})
        return httpx.Response(404, json={"error": "the job has no such spawn", "code": "QN404", "invalid": "name"})

    def _answer_redrive(self, job: CapturedJob, request: dict[str, Any]) -> httpx.Response:
        if job.state != "dead_letter" or self._holder(job):
            text = _KEY_TAKEN if job.state == "dead_letter" else f"the job is {job.state}, and not a dead letter"
            return httpx.Response(409, json={"error": text, "code": "QN409"})
        if (keys := job._journal.to_forget(name := request.get("fromStep"))) is None:
            return httpx.Response(400, json={"error": f"the job has no step, wait or spawn {name!r}", "code": "QN400"})
        response: dict[str, list[Any]] = {"kept": [], "forgotten": []}
        for key, entry in zip(job._journal.in_order(), job._journal.page()["entries"], strict=True):
            response["forgotten" if key in keys else "kept"].append(entry)
        if not request["dryRun"]:
            self._redrive(job, name)
        return httpx.Response(200, json=response)

    def _redrive(self, job: CapturedJob, from_step: str | None = None) -> None:
        for child in job._journal.forget(from_step):
            if (child.state == "dead_letter" or child._members.get("expired")) and not self._holder(child):
                self._redrive(child)
        job._redrive()
        self._keys[job._source.name, job._key] = job
        with contextlib.suppress(ValueError):
            self._by_priority[job._priority].remove(job)
        self._by_priority[job._priority].append(job)

    def _answer_journal(self, job: CapturedJob, signal: dict[str, Any] | None) -> httpx.Response:
        with self._lock:
            if signal is None:
                return httpx.Response(200, json=job._journal.page())
            if job.state == "dead_letter":
                job._journal.forget_mistyped(signal["name"])
            is_known = ("signal", signal["name"], 0) in job._journal.entries
            if not (is_known or job._is_unfinished() or job.state == "dead_letter"):
                return httpx.Response(409, json={"error": f"the job is {job.state}", "code": "QN409"})
            job._journal.add("signal", signal["name"], value=signal["value"])
        return httpx.Response(200, json={"duplicate": is_known})

    def _answer_send(self, job: CapturedJob, request: dict[str, Any]) -> httpx.Response:
        with self._lock:
            mailbox = job._journal.mailbox
            if ("mailbox_value", request["id"], 0) in job._journal.entries:
                return httpx.Response(200, json={"duplicate": True})
            if not job._source._settings.mailbox:
                refusal = f"the task {json.dumps(job._source.name)} has no mailbox"
            elif job.state in ("completed", "canceling", "canceled"):
                refusal = f"the job is {job.state}, so it takes no further value"
            elif mailbox.has_ended or mailbox.is_closed_by_call():
                refusal = "the job has closed its mailbox"
            else:
                job._journal.send(request["id"], request["value"])
                return httpx.Response(200, json={"duplicate": False})
        return httpx.Response(409, json={"error": refusal, "code": "QN409"})

    def _answer_query(self, action: str, request: dict[str, Any]) -> httpx.Response:
        found = _queries.select(self.jobs, request)
        if action == "query":
            return _queries.page(found, request)
        if action == "count":
            return httpx.Response(200, json={"counts": collections.Counter(row["state"] for _, row in found)})
        if refusal := _queries.refusal(action, request):
            return httpx.Response(400, json={"error": refusal, "code": "QN400"})
        jobs = [job for job, row in reversed(found) if _queries.applies_to(action, job, row, request)]
        reasons = {job: reason for job in jobs if (reason := _queries.reason_to_keep(action, job, request))}
        changed = sum(self._change(action, job, request.get("fromStep")) for job in jobs if job not in reasons)
        kept = len(jobs) - changed if action == "redrive" else len(reasons)
        step = {"matched": len(jobs), "changed": changed, "canceling": sum(j.state == "canceling" for j in jobs)}
        reason = next(iter(reasons.values()), _KEY_TAKEN if kept else None)
        return httpx.Response(200, json=step | {"kept": kept, "reason": reason})

    def _change(self, action: str, job: CapturedJob, from_step: str | None = None) -> bool:
        """Cancel, retry or redrive a job, and report whether that applies to it."""
        if action == "cancel" and (job._is_unfinished() or job._is_cancelable_letter()):
            job._cancel()
        elif action == "retry" and job.state in ("retrying", "postponed") and not job._journal.waiting:
            job._due = datetime.now(UTC)
        elif action == "redrive" and job.state == "dead_letter" and not self._holder(job):
            self._redrive(job, from_step)
        else:
            return action == "redrive" and job.state != "dead_letter"  # the redrive of its parent has included it
        return True
