"""The key-value store."""

import math
from dataclasses import dataclass
from datetime import datetime
from typing import Any

from .._core._exchange import Caller, Exchange, Request, Resource, awaitable, blocking, members
from .._core._numbers import check_numbers


@dataclass
class Entry:
    """A key with its value. Pass version as expect to write only if the key is unchanged."""

    key: str
    value: Any
    version: int
    expires_at: datetime | None


@dataclass
class WriteResult:
    """The result of a write, which is true if it was applied. Otherwise value and version are the current ones."""

    applied: bool
    value: Any
    version: int
    reason: str | None

    def __bool__(self) -> bool:
        return self.applied


def numbers(**values: float | None) -> dict[str, Any]:
    """Check the numeric members of an operation, and return those that are not None."""
    check_numbers(unlimited=False, **values)
    return members(**values)


def expiry(ttl: float | None, expect: int | None = None) -> dict[str, Any]:
    """Return the members of an operation that set its time to live."""
    check_numbers(ttl=ttl)
    if ttl is not None:
        return {"ttlSeconds": math.ceil(ttl)}
    return {} if expect else {"forever": True}  # without either, the server refuses to remove a time to live


class _Namespace(Resource):
    def __init__(self, client: Caller, namespace: str):
        super().__init__(client)
        self.namespace = namespace


def _get(self: _Namespace, key: str) -> Exchange[Entry | None]:
    """Return a key's entry, or None if it is absent or has expired."""
    result = yield from _apply(self, {"op": "get", "key": key})
    return _entry(result) if result["found"] else None


def _list(
    self: _Namespace, prefix: str = "", *, after: str | None = None, limit: int | None = None
) -> Exchange[list[Entry]]:
    """Return the entries whose keys start with prefix, in byte order: all of them, or at most limit."""
    check_numbers(limit=limit)
    entries: list[Entry] = []
    while True:
        body = members(namespace=self.namespace, prefix=prefix, after=after, limit=min(limit or 1000, 1000))
        page = yield Request("/api/v1/resources/kv/list", body, repeatable=True)
        entries += map(_entry, page["rows"])
        after = page["nextAfter"]
        if after is None or (limit is not None and len(entries) >= limit):
            return entries[:limit]


def _put(
    self: _Namespace, key: str, value: Any, *, ttl: float | None = None, expect: int | None = None
) -> Exchange[WriteResult]:
    """Store a value for ttl seconds, or forever. expect is the version that the key must have, or 0 for absent."""
    return _write(self, members(op="put", key=key) | numbers(expect=expect) | {"value": value} | expiry(ttl, expect))


def _delete(self: _Namespace, key: str, *, expect: int | None = None) -> Exchange[WriteResult]:
    """Delete a key, if it has the version expect."""
    return _write(self, members(op="delete", key=key) | numbers(expect=expect))


def _increment(
    self: _Namespace,
    key: str,
    delta: float = 1,
    *,
    ttl: float | None = None,
    min: float | None = None,
    max: float | None = None,
) -> Exchange[WriteResult]:
    """Add to a number, unless the result is outside min and max. A new key starts at 0 and gets the ttl."""
    return _write(self, members(op="incr", key=key) | numbers(delta=delta, min=min, max=max) | expiry(ttl))


def _apply(kv: _Namespace, operation: dict[str, Any]) -> Exchange[Any]:
    body = {"operations": [operation | {"ns": kv.namespace}]}
    response = yield Request("/api/v1/kv", body, repeatable=operation["op"] == "get")
    return response["results"][0]


def _write(kv: _Namespace, operation: dict[str, Any]) -> Exchange[WriteResult]:
    result = yield from _apply(kv, operation)
    return WriteResult(result["applied"], result.get("value"), result.get("version", 0), result.get("reason"))


def _entry(row: dict[str, Any]) -> Entry:
    expires_at = datetime.fromisoformat(row["expiresAt"]) if row.get("expiresAt") else None
    return Entry(row["key"], row["value"], row["version"], expires_at)


class KV(_Namespace):
    """One namespace of the key-value store; see Regent.kv."""

    get = blocking(_get)
    list = blocking(_list)
    put = blocking(_put)
    delete = blocking(_delete)
    increment = blocking(_increment)


class AsyncKV(_Namespace):
    """One namespace of the key-value store; see AsyncRegent.kv."""

    get = awaitable(_get)
    list = awaitable(_list)
    put = awaitable(_put)
    delete = awaitable(_delete)
    increment = awaitable(_increment)
