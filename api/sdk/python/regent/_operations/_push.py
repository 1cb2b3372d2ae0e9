"""The request of a push, and its errors."""

import functools
from collections.abc import Sequence
from typing import Any

from .._core._exchange import Request
from .._core._http import missing_results
from .._core._types import RegentError


class ItemsFailed(RegentError):
    """The error of a push in which some items failed."""

    results: Sequence[dict[str, Any]] = ()


def request(texts: list[bytes], count: int | None = None) -> Request:
    """Return a push of encoded messages, by default one in each text.

    If one fails, all are retried; the ids prevent duplicates of the others.
    """
    verify = functools.partial(_reject_failures, len(texts) if count is None else count)
    return Request("/api/v1/push", b'{"items":[' + b",".join(texts) + b"]}", repeatable=True, verify=verify)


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
