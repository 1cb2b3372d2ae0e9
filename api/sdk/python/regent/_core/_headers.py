"""Lets push middleware change the headers of messages."""

import contextlib
from collections.abc import Generator
from typing import Any

from ._items import Encoded, copy_headers
from ._middleware import Middleware, Outgoing


def with_middleware[R, T](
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
