"""The types of the decorators that define tasks.

If a function has an Any in its signature and matches two overloads, mypy stops checking its task. Two things prevent
that. The bound of E keeps an async function from matching the overloads for plain ones. And the overloads for arguments
repeat the form of a function with a payload: mypy then infers nothing for such a function, which therefore fails them.
"""

from collections.abc import Awaitable, Callable
from typing import ParamSpec, Protocol, TypeVar, overload

from .._core._types import Message
from ._encodable import Encodable
from ._kinds import ArgumentTask, AsyncArgumentTask, AsyncTask, Task

E = TypeVar("E", bound=Encodable)
P = ParamSpec("P")
R = TypeVar("R")
V = TypeVar("V")

WithPayload = Callable[[V], R] | Callable[[V, Message], R]


class TaskDecorator(Protocol):
    """What Regent.task returns."""

    @overload
    def __call__(self, function: WithPayload[V, E], /) -> Task[V, E]: ...
    @overload
    def __call__(self, function: WithPayload[V, Awaitable[E]], /) -> Task[V, E]: ...
    @overload
    def __call__(self, function: Callable[P, E] | WithPayload[V, E], /) -> ArgumentTask[P, E]: ...
    @overload
    def __call__(self, function: Callable[P, Awaitable[E]] | WithPayload[V, Awaitable[E]], /) -> ArgumentTask[P, E]: ...


class ArgumentTaskDecorator(Protocol):
    """What Regent.task returns with arguments=True."""

    @overload
    def __call__(self, function: Callable[P, E], /) -> ArgumentTask[P, E]: ...
    @overload
    def __call__(self, function: Callable[P, Awaitable[E]], /) -> ArgumentTask[P, E]: ...


class AsyncTaskDecorator(Protocol):
    """What AsyncRegent.task returns."""

    @overload
    def __call__(self, function: WithPayload[V, E], /) -> AsyncTask[V, E]: ...
    @overload
    def __call__(self, function: WithPayload[V, Awaitable[E]], /) -> AsyncTask[V, E]: ...
    @overload
    def __call__(self, function: Callable[P, E] | WithPayload[V, E], /) -> AsyncArgumentTask[P, E]: ...
    @overload
    def __call__(
        self, function: Callable[P, Awaitable[E]] | WithPayload[V, Awaitable[E]], /
    ) -> AsyncArgumentTask[P, E]: ...


class AsyncArgumentTaskDecorator(Protocol):
    """What AsyncRegent.task returns with arguments=True."""

    @overload
    def __call__(self, function: Callable[P, E], /) -> AsyncArgumentTask[P, E]: ...
    @overload
    def __call__(self, function: Callable[P, Awaitable[E]], /) -> AsyncArgumentTask[P, E]: ...
