"""Turns the filter of a query into the members of its requests."""

import contextlib
import dataclasses
import json
import uuid
from collections.abc import Mapping, Sequence
from datetime import datetime
from typing import Any, Literal, TypedDict, get_args

from .._core._encoding import encode_typed
from .._operations._timers import time_text
from ._enqueue import check_key, key_partition
from ._parameters import Parameters

ListedState = Literal[
    "scheduled", "pending", "running", "retrying", "postponed", "dead_letter", "canceled", "completed"
]
STATES: tuple[ListedState, ...] = get_args(ListedState)


class JobFilter(TypedDict, total=False):
    """The conditions of a query; see Task.jobs."""

    state: ListedState | Sequence[ListedState]
    match: Any
    error: str
    key: str | int
    since: datetime
    until: datetime


def filter_members(filter: JobFilter) -> dict[str, Any]:
    """None is refused, because a missing value would otherwise select all jobs."""
    if unknown := filter.keys() - JobFilter.__optional_keys__:
        raise TypeError(f"jobs has no filter {min(unknown)!r}, only state, match, error, key, since and until")
    if empty := [name for name, value in filter.items() if value is None]:
        raise ValueError(f"{empty[0]} must not be None; leave it out to select all jobs")
    members = {}
    if "state" in filter:
        states: list[Any] = [filter["state"]] if isinstance(filter["state"], str) else list(filter["state"])
        if wrong := [state for state in states if state not in STATES] if states else [states]:
            raise ValueError(f"state must be one or more of {', '.join(STATES)}, not {wrong[0]!r}")
        members["state"] = ",".join(states)
    if "match" in filter:
        members["match"] = json.dumps(json.loads(encode_typed(filter["match"])))
        if members["match"] == "{}":
            raise ValueError("match must not be empty; leave it out to select all jobs")
    if "error" in filter:
        if not (isinstance(filter["error"], str) and filter["error"]):
            raise TypeError(f"error must be a part of the last error's text, not {filter['error']!r}")
        members["error"] = filter["error"]
    if "key" in filter:
        members["partition"] = key_partition(check_key("key", filter["key"]))
    if "since" in filter:
        members["from"] = time_text("since", filter["since"])
    if "until" in filter:
        members["to"] = time_text("until", filter["until"])
    return members


@dataclasses.dataclass
class Signature:
    """What a match needs to know about a task's function."""

    parameters: Parameters
    names: list[str]
    bare_type: Any = None
    """The type of the first parameter, if a job can store its argument as the payload."""
    is_django: bool = False

    def members(self) -> dict[str, Any]:
        """Return it as a part of a request's parameters."""
        defaults = {}
        for name, default in self.parameters.with_defaults({}).items():
            with contextlib.suppress(TypeError, ValueError):  # no match can have such a value
                text = encode_typed(default)
                if rb"\u0000" not in text.replace(rb"\\", b""):  # which jsonb refuses
                    defaults[name] = json.loads(text)
        flags = {"bare": self.bare_type is not None, "variadic": bool(self.parameters.others), "django": self.is_django}
        return {"names": self.names, "defaults": defaults} | {name: True for name, is_set in flags.items() if is_set}

    def check(self, task: str, match: object) -> None:
        """Raise TypeError if no job of the task can match."""
        values = match if isinstance(match, Mapping) else {}
        for name, parameter in self.parameters.named.items():
            declared = getattr(parameter.annotation, "__name__", parameter.annotation)  # or text, if it is postponed
            given = type(values.get(name)).__name__
            if (declared, given) in (("int", "str"), ("str", "int")):  # as with a number from a URL
                raise TypeError(f"match has {name!r} as {given}, but task {task!r} takes it as {declared}")
        if not isinstance(match, Mapping):
            if self.bare_type is None and not dataclasses.is_dataclass(match):
                raise TypeError(
                    f"match must be a dict of arguments by name, because of the parameters of task {task!r}"
                )
        elif (fields := self._fields()) is not None and not self.parameters.others:
            known = [
                name for name, p in self.parameters.named.items() if name in self.names or p.kind is p.KEYWORD_ONLY
            ]
            if unknown := [name for name in match if name not in (*known, *fields)]:
                only = ", ".join([*known, *fields]) or "none"
                raise TypeError(f"match names {unknown[0]!r}, which task {task!r} does not have; it has {only}")

    def _fields(self) -> list[str] | None:
        """Return the members that a bare payload can have, or None if they are not known."""
        if self.bare_type in (None, int, float, str, bool, uuid.UUID):
            return []
        is_plain = dataclasses.is_dataclass(self.bare_type) and not hasattr(self.bare_type, "__pydantic_fields__")
        return [field.name for field in dataclasses.fields(self.bare_type)] if is_plain else None
