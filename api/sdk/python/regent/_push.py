"""Pushes over HTTP."""

from typing import Any

from ._headers import require_headers
from ._items import Encoded, encode_items
from ._steps import Caller, Request, Steps
from ._types import Item, RegentError
from .rest.models.push_result import PushResult


def push(self: Caller, queue: str, *items: Item) -> Steps[list[PushResult]]:
    """Store messages in one queue, in order. Return when they are committed or spooled by the server."""
    return send(self, encode_items(queue, items))


def send(caller: Caller, messages: list[Encoded]) -> Steps[list[PushResult]]:
    """Push encoded messages. If one fails, all are retried; the ids prevent duplicates of those that were stored."""
    yield from require_headers(caller, messages)
    results = yield Request("/api/v1/push", {"items": messages}, repeatable=True, verify=_reject_failures)
    return [PushResult.from_dict(result) for result in results]


def _reject_failures(results: Any) -> None:
    for result in results:
        if result["status"] == "failed":
            raise RegentError(result.get("error") or "a message failed", 201, retryable=True)
