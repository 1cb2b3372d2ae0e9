"""Pushes over HTTP."""

import functools
from collections.abc import Sequence
from typing import Any

from ._encoding import encode_json
from ._headers import sending
from ._http import missing_results
from ._items import encode_items
from ._steps import Caller, Request, Steps
from ._types import Item, RegentError
from .rest.models.push_result import PushResult


class ItemsFailed(RegentError):
    """The error of a push in which some items failed."""

    results: Sequence[dict[str, Any]] = ()


def push(self: Caller, queue: str, *items: Item) -> Steps[list[PushResult]]:
    """Store messages in one queue, in order. Return when they are committed or spooled by the server."""
    messages = encode_items(queue, items)

    def encode_and_send() -> Steps[list[PushResult]]:
        return [PushResult.from_dict(result) for result in (yield from send(encode_json(messages), len(messages)))]

    return sending(self, messages, encode_and_send())


def send(items: bytes, count: int) -> Steps[Any]:
    """Push a JSON array of messages. If one fails, all are retried; the ids prevent duplicates of the others."""
    verify = functools.partial(_reject_failures, count)
    return (yield Request("/api/v1/push", b'{"items":' + items + b"}", repeatable=True, verify=verify))


def item_error(result: dict[str, Any]) -> ItemsFailed | None:
    """Return the error of one item, if it failed."""
    if result["status"] != "failed":
        return None
    return ItemsFailed(result.get("error") or "a message failed", 201, retryable=True)


def _reject_failures(count: int, results: Any) -> None:
    if not isinstance(results, list) or len(results) != count:
        raise RegentError(missing_results(count, "messages"), 502, retryable=True)
    if error := next(filter(None, map(item_error, results)), None):
        error.results = results
        raise error
