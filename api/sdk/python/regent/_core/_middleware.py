"""Middleware, which surrounds pushes and handlers. Each is a function that returns a context manager."""

from collections.abc import Callable, Sequence
from contextlib import AbstractAsyncContextManager, AbstractContextManager
from dataclasses import dataclass

from ._types import Message


@dataclass(frozen=True)
class Outgoing:
    """A message that is about to be sent. Middleware can change the entries of its headers before it yields."""

    queue: str
    partition: str | None
    id: str | None
    headers: dict[str, str]


@dataclass(frozen=True)
class Delivery:
    """Describes one call of a handler. It has one message, except for a batch handler or a stream cycle."""

    queue: str
    group: str | None
    messages: list[Message]
    attempt: int


PushMiddleware = Callable[[list[Outgoing]], AbstractContextManager[object]]
"""Surrounds a push or a timer, also by a batcher or within, and the commit of a transaction or a stream cycle."""

HandlerMiddleware = Callable[[Delivery], AbstractContextManager[object] | AbstractAsyncContextManager[object]]
"""Surrounds each call of a handler, in the handler's thread. An async context manager needs an async def handler."""


@dataclass(frozen=True)
class Middleware:
    """The middleware of a client. The first of each kind is outermost."""

    push: Sequence[PushMiddleware]
    handler: Sequence[HandlerMiddleware]
