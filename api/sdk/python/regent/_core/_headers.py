"""Message headers, and the check that a server stores them."""

import contextlib
from collections.abc import Generator
from typing import Any

from ._items import PRIORITY_HEADER, Encoded, copy_headers, recent_feature
from ._middleware import Middleware, Outgoing
from ._steps import Caller, R, Request, Steps, T
from ._types import RegentError


def sending(caller: Caller, messages: list[Encoded], send: Steps[T]) -> Steps[T]:
    """Run send inside the push middleware, unless the server would lose the headers of the messages."""

    def check_and_send() -> Steps[T]:
        if not caller._checks.headers and any("headers" in message for message in messages):
            yield from require_support(caller, "headers")
        if feature := recent_feature(messages):
            yield from require_priorities(caller, feature)
        try:
            return (yield from send)
        except RegentError as error:
            if error.status != 400 or ".deliverAt cannot be set" not in error.text:
                raise
            text = "the server does not support timers at a given time, so nothing was stored; upgrade it"
            raise RegentError(text, 501, "unsupported") from None

    return with_middleware(caller._middleware, messages, check_and_send())


def with_middleware(
    middleware: Middleware, messages: list[Encoded], send: Generator[R, Any, T]
) -> Generator[R, Any, T]:
    """Run send inside the push middleware, which can change the headers of the messages."""
    with contextlib.ExitStack() as stack:
        if middleware.push and messages:
            _enter_middleware(stack, middleware, messages)
        return (yield from send)
    raise RuntimeError("push middleware has suppressed an error, so the call has no result")


def _enter_middleware(stack: contextlib.ExitStack, middleware: Middleware, messages: list[Encoded]) -> None:
    visible = [
        Outgoing(m["queue"], m.get("partition"), m.get("transactionId", m.get("txn")), dict(m.pop("headers", {})))
        for m in messages
    ]
    for layer in middleware.push:
        stack.enter_context(layer(list(visible)))
    for message, outgoing in zip(messages, visible, strict=True):
        if headers := copy_headers(outgoing.headers):
            message["headers"] = headers


def require_support(caller: Caller, feature: str) -> Steps[None]:
    """Raise RegentError if the server is older than headers and onlyGroup, which were added together.

    It sends a push that every server rejects, and that only a newer one rejects for its headers. Unlike a read, this
    works with a key that may only push, and while the database is unavailable.
    """
    try:
        yield Request("/api/v1/push", {"items": [{"headers": 0}]}, repeatable=True)
    except RegentError as error:
        if error.status != 400:
            raise
        caller._checks.headers = "headers" in error.text
        if caller._checks.headers:
            return
    raise RegentError(f"the server does not support {feature}, so nothing was sent; upgrade it", 501, "unsupported")


def require_priorities(caller: Caller, feature: str = "priorities") -> Steps[None]:
    """Raise RegentError if the server would ignore priorities. It asks as require_support does, until that succeeds."""
    if caller._checks.priorities:
        return
    items = [{"queue": "q", "payload": 0, "headers": {PRIORITY_HEADER: ""}}, {}]
    try:
        yield Request("/api/v1/push", {"items": items}, repeatable=True)
    except RegentError as error:
        if error.status != 400:
            raise
        caller._checks.priorities = "priority" in error.text
    if not caller._checks.priorities:
        raise RegentError(f"the server does not support {feature}, so nothing was sent; upgrade it", 501, "unsupported")
