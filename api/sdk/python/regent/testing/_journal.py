"""The journal of a job in memory. It follows the stored functions in 3_jobs/journal."""

import collections
import itertools
import math
import uuid
from collections.abc import Iterator
from datetime import UTC, datetime, timedelta
from typing import Any

from .._core._encoding import encode_json
from .._core._types import RegentError
from ._emitted import Emitted
from ._mailbox import Entry, Key, Mailbox

_MAX_ENTRIES, _MAX_VALUE, _MAX_SIZE = 10_000, 1 << 20, 16 << 20
_MAX_SKIPS = 1000
_OPEN_STATES = ("waiting", "started", "retrying")
_SENT = ("signal", "mailbox_value")  # the kinds that are no calls of the function
_END_OF_TIME = datetime(2200, 1, 1, tzinfo=UTC)
_MAX_DELAY = timedelta(days=365)


class Spawn:
    def __init__(self, task: str):
        self.task, self.id = task, uuid.uuid4().hex
        self.children: list[Any] = []  # of CapturedJob
        self.enqueued = collections.Counter[str]()  # how many children each item has
        self.read = collections.Counter[str]()  # how often the latest run has sent it
        self.before_end = set[Key]()  # the journal's entries when its last item was sent

    def is_new(self, item: str) -> bool:
        self.read[item] += 1
        if is_new := self.read[item] > self.enqueued[item]:
            self.enqueued[item] += 1
        return is_new

    def has_ended(self) -> bool:
        return all(_outcome(child)["state"] != "unfinished" for child in reversed(self.children))

    def outcomes(self) -> list[dict[str, Any]]:
        outcomes, size = [_outcome(child) | {"index": i} for i, child in enumerate(self.children)], 0
        for outcome in (outcome for outcome in outcomes if outcome.get("output") is not None):
            size += len(encode_json(outcome["output"]))
            if size > _MAX_SIZE:
                del outcome["output"]
                outcome |= {"outputLost": True, "error": "the outputs of the children have more than 16 MiB in all"}
        return outcomes

    def counts(self) -> dict[str, Any]:
        states, total = collections.Counter(_outcome(child)["state"] for child in self.children), len(self.children)
        counts = {name: states[name] for name in ("completed", "unfinished")}
        return {"task": self.task, "total": total, "failed": total - sum(counts.values()), **counts}


def _outcome(child: Any) -> dict[str, Any]:
    if child._is_released:
        return {"reference": child.reference, "state": "canceled", "error": None}
    status = child._status()
    outcome = {"reference": child.reference, "state": status["state"]}
    if status["state"] in ("dead_letter", "canceled"):
        return outcome | {"error": status["lastError"]}
    if status["state"] != "completed":
        return outcome | {"state": "unfinished"}
    if lost := status.get("outputError"):
        return outcome | {"outputLost": True, "error": lost}
    return outcome | {"output": status.get("output")}


class Journal:
    def __init__(self) -> None:
        self.entries: dict[Key, Entry] = {}
        self.spawns: dict[str, Spawn] = {}
        self.emitted = Emitted()
        self.mailbox = Mailbox()
        self.waiting: Entry | None = None  # the wait for which the job has been postponed
        self.marked: list[Key] = []  # the entries that a redrive forgets
        self._forgotten: list[Any] = []  # the children of the spawns that a rewind has forgotten
        self.awaits_forgotten = False  # the job has been postponed for those
        self._id, self._size = uuid.uuid4(), 0

    def has_steps(self) -> bool:
        return any(kind != "signal" for kind, _, _ in self.entries)

    def children(self) -> list[Any]:
        spawned = (child for spawn in list(self.spawns.values()) for child in spawn.children)
        return [child for child in (*self._forgotten, *spawned) if not child._is_released]

    def _has_forgotten_work(self) -> bool:
        return any(child._is_unfinished() and not child._is_released for child in self._forgotten)

    def in_order(self) -> list[Key]:
        """Return the keys in the order of the function's calls. A signal follows the last call before its arrival."""
        return sorted(self.entries, key=lambda key: self.entries[key]["call"])

    def add(self, kind: str, name: str, number: int = 0, **members: Any) -> tuple[Entry, bool]:
        """Return an entry, and whether it is new. It replaces a step that is retrying, whose place it keeps."""
        if (earlier := self.entries.get((kind, name, number))) and earlier["state"] != "retrying":
            return earlier, False
        if earlier:
            members["call"] = earlier["call"]
        elif kind in _SENT:
            members["call"] = max((entry["call"] for entry in self.entries.values()), default=0)
        size = len(encode_json(members.get("value")))
        if size > _MAX_VALUE or self._size + size > _MAX_SIZE or len(self.entries) >= _MAX_ENTRIES:
            text = "a journal can have at most 10,000 entries, 1 MiB for each value and 16 MiB in all"
            raise RegentError(f"{name!r} cannot be recorded: {text}", 413, "QN413")
        self._size += size
        entry = {"kind": kind, "name": name, "number": number, "state": "completed", "createdAt": _now()} | members
        self.entries[kind, name, number] = entry
        return entry, True

    def send(self, id: str, value: object) -> None:
        """Add a value to the mailbox, if that leaves room to receive all unread ones and to close it."""
        if len(self.entries) + len(self.mailbox.unread()) + 3 > _MAX_ENTRIES:
            raise RegentError("the job's journal has no room to receive a further value", 413, "QN413")
        self.mailbox.values.append(self.add("mailbox_value", id, state="unread", value=value)[0])

    def open(self) -> dict[str, Any]:
        self.marked = []
        calls = [entry for entry in self.entries.values() if entry["kind"] not in _SENT]
        self.awaits_forgotten = self._has_forgotten_work()
        return {
            "journalId": str(self._id),
            "entries": [entry for entry in calls if entry["state"] not in _OPEN_STATES],
            "retrying": [entry for entry in calls if entry["state"] in _OPEN_STATES],
            "emitted": self._unfinished_emitters(),
            "postponeMs": _MAX_DELAY // timedelta(milliseconds=1) if self.awaits_forgotten else 0,
        }

    def _unfinished_emitters(self) -> list[str]:
        """Return the steps that have emitted values and have not ended."""
        ended = {name for (kind, name, _), e in self.entries.items() if kind == "step" and e["state"] != "retrying"}
        return [step for step in self.emitted.steps() if step and step not in ended]

    def record(self, request: dict[str, Any], is_last_attempt: bool) -> dict[str, Any]:
        name, limit = request["name"], request.get("retryLimit")
        if "error" not in request:
            self.add("step", name, call=request["call"], value=request["value"])
            return {}
        errors = self.entries.get(("step", name, 0), {}).get("errors", 0) + 1
        members = {member: request[member] for member in ("call", "error", "errorType")} | {"errors": errors}
        if request["mayRetry"] and (not is_last_attempt if limit is None else errors <= limit):
            self.add("step", name, state="retrying", **members)
            return {"retry": True} | ({} if limit is None else {"retryAfterMs": 0})
        return {"failure": self.add("step", name, state="failed", **members)[0]}

    def patch(self, name: str, next_call: int) -> Entry:
        """Record whether no step, wait or spawn follows those that a run has reached. See patches.sql."""
        calls = {key: entry["call"] for key, entry in self.entries.items() if key[0] not in (*_SENT, "patch")}
        later = {key for key, call in calls.items() if call >= next_call}
        first_of_each = {call: key for key, call in reversed(calls.items())}
        for call, key in first_of_each.items():
            if key[0] == "spawn" and call < next_call:  # a replay skips its generator
                later -= self.spawns[key[1]].before_end
        return self.add("patch", name, call=next_call - 1, value=not later)[0]

    def wait(self, request: dict[str, Any]) -> tuple[dict[str, Any], bool]:
        """Return the response, and whether the job is postponed for a new wait."""
        now, limit = datetime.now(UTC), {"until": request["until"]} if "until" in request else {}
        if "timeoutMs" in request:
            milliseconds = min(request["timeoutMs"], 1000 * _END_OF_TIME.timestamp())  # a datetime could overflow
            limit["until"] = (now + timedelta(milliseconds=milliseconds)).isoformat()
        if limit and datetime.fromisoformat(limit["until"]) >= _END_OF_TIME:
            raise RegentError(f"the wait {request['name']!r} must end before the year 2200", 400, "QN400")
        key = request["kind"], request["name"], request["number"]
        if key[0] == "mailbox_wait":
            self.mailbox.has_ended = False
            if self.mailbox.is_closed_by_call():
                raise RegentError(f"the job cannot receive {key[1]!r}, because it has closed its mailbox", 400, "QN400")
        entry, is_new = self.add(*key, call=request["call"], state="waiting", **limit)
        if entry["state"] == "waiting" and (ending := self._ending(entry)):
            entry |= ending | {"endedAt": _now()}
            if key[0].startswith("mailbox_") and entry["state"] == "completed":
                self.mailbox.take(key)
        self.waiting = entry if entry["state"] == "waiting" else None
        delay = min(datetime.fromisoformat(entry["until"]) - now, _MAX_DELAY) if "until" in entry else _MAX_DELAY
        return {"entry": entry, "postponeMs": math.ceil(delay.total_seconds() * 1000)}, is_new and bool(self.waiting)

    def mark(self, key: Key) -> None:
        if key[0] == "mailbox_wait" and self.entries[key]["state"] == "completed":
            return  # the wait keeps its value
        self.marked.append(key)
        if key[0] == "signal_wait" and self.entries[key]["state"] == "completed":  # the signal has the wrong type
            self.marked.append(("signal", key[1], 0))

    def forget_mistyped(self, name: str) -> None:
        """Make room for a signal in the place of one that has ended the job."""
        if (key := ("signal", name, 0)) in self.marked:
            self.marked = [each for each in self.marked if each != key]
            self._remove(key)

    def _remove(self, key: Key) -> None:
        self._size -= len(encode_json(self.entries.pop(key).get("value")))

    def to_forget(self, from_step: str | None) -> set[Key] | None:
        """Return the entries that a redrive forgets, or None if from_step is unknown."""
        written = list(itertools.dropwhile(lambda key: key[0] in _SENT or key[1] != from_step, self.entries))
        if from_step is not None and not written:
            return None
        # A patch lies between the call whose number it shares and the next one.
        calls = {key: 2 * e["call"] + (key[0] == "patch") for key, e in self.entries.items() if key[0] not in _SENT}
        first = min((call for key, call in calls.items() if key[1] == from_step), default=math.inf)
        later = [key for key, call in calls.items() if call >= first or self.entries[key]["state"] == "retrying"]
        received = [key for key, e in self.entries.items() if key[0] == "signal_wait" and e["state"] == "completed"]
        named = [*self.marked, *written, ("signal", from_step, 0)]
        signals = [key for key in self.entries if key[0] == "signal" and key in named]
        return {*self.marked, *later, *signals, *(key for key in received if ("signal", key[1], 0) in signals)}

    def forget(self, from_step: str | None) -> list[Any]:
        """Prepare a redrive, and return the children of the waits that it repeats."""
        keys = self.to_forget(from_step) or set()
        self.mailbox.forget(keys)
        for key in keys:
            self._remove(key)
            for child in self.spawns.pop(key[1]).children if key[0] == "spawn" else ():
                self._forgotten.append(child)
                child._cancel_as_child()
        for name, spawn in self.spawns.items():  # a forgotten call may be in its generator
            if any(key[0] != "signal" for key in keys & spawn.before_end):
                self.entries["spawn", name, 0]["state"] = "started"
        for step in self._unfinished_emitters() if from_step else ():
            self.emitted.retract(step)
        self.marked, self._id = [], uuid.uuid4() if from_step else self._id
        spawns = [spawn for name, spawn in self.spawns.items() if any(key[:2] == ("child_wait", name) for key in keys)]
        return [child for spawn in spawns for child in spawn.children]

    def has_gone_past(self, child: Any) -> bool:
        """Report whether the job has received the failure of a child and continued, or has forgotten the child."""
        name = next((name for name, spawn in self.spawns.items() if child in spawn.children), None)
        waits = [
            key for key, e in self.entries.items() if key[:2] == ("child_wait", name) and e["state"] == "completed"
        ]
        return name is None or bool(waits and waits[-1] not in self.marked)

    def is_ready(self) -> bool:
        """Report whether the job's wait is over."""
        if self.awaits_forgotten:
            return not self._has_forgotten_work()
        return bool(self.waiting and self._ending(self.waiting))

    def _ending(self, wait: Entry) -> Entry | None:
        def is_in_time(time: str) -> bool:
            return "until" not in wait or datetime.fromisoformat(time) <= datetime.fromisoformat(wait["until"])

        if ending := self.mailbox.ending(wait["kind"], is_in_time):
            return ending
        signal = self.entries.get(("signal", wait["name"], 0))
        if wait["kind"] == "signal_wait" and signal and is_in_time(signal["createdAt"]):
            return {"state": "completed", "value": signal["value"]}
        spawn = self.spawns[wait["name"]] if wait["kind"] == "child_wait" else None
        if spawn and spawn.has_ended() and all(is_in_time(c._status()["finishedAt"]) for c in spawn.children):
            counts, outcomes = spawn.counts(), map(_outcome, spawn.children)
            first = next(({"error": each["error"]} for each in outcomes if each["state"] != "completed"), {})
            return {"state": "completed", "value": {n: counts[n] for n in ("completed", "failed", "task")}} | first
        if "until" in wait and datetime.fromisoformat(wait["until"]) <= datetime.now(UTC):
            return {"state": "completed" if wait["kind"] == "sleep" else "timed_out"}
        return None

    def page(self) -> dict[str, Any]:
        def shown(entry: Entry) -> Entry:
            return entry | ({"children": self.spawns[entry["name"]].counts()} if entry["kind"] == "spawn" else {})

        return {"entries": [shown(self.entries[key]) for key in self.in_order()]}


def skips() -> Iterator[None]:
    """Limit how often one call with scheduled lets time pass, because a job may wait in an endless loop."""
    yield from itertools.repeat(None, _MAX_SKIPS)
    raise RuntimeError(f"jobs are still waiting after scheduled has ended {_MAX_SKIPS} sleeps or timeouts in turn")


def next_waits(waits: list[Entry], has_other_work: bool) -> list[Entry]:
    """Return those that scheduled ends now, of waits in the order of their ends."""
    sleeps = [wait for wait in waits if wait["kind"] == "sleep"]
    return sleeps if sleeps or has_other_work else waits[:1]


def _now() -> str:
    return datetime.now(UTC).isoformat()
