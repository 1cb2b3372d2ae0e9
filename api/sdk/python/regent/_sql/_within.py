"""Pushes, timers and acks inside the application's own database transaction."""

import functools
import math
from collections.abc import Callable, Coroutine, Mapping, Sequence
from datetime import datetime
from typing import Any, Concatenate

from .._core._exchange import Caller, drive, drive_async
from .._core._headers import with_middleware
from .._core._items import timer_headers
from .._core._middleware import Middleware, PushMiddleware
from .._core._reference import require_reference
from .._core._types import Item, Message, Priority
from .._operations._emitted import flush_emitted, flush_emitted_async
from .._operations._jobs import JobStatus, check_force, status_of
from .._operations._output import output_members, reserve_output
from .._operations._timers import deliver_at
from .._worker._own_ack import CAPTURED_LEASE, check_own_ack, note_own_ack
from ..rest.types import Unset
from . import _first_use, _statements
from ._statements import Operation, Pushed, Scheduled, Statement


class _Within:
    def __init__(self, client: Caller | Middleware, execute: Callable[[Statement], Any]):
        self._middleware = client if isinstance(client, Middleware) else client._middleware
        self._execute = execute


def _push(self: _Within, queue: str, *items: Item) -> Operation[list[Pushed]]:
    """Store messages in one queue, in order. Their partitions are locked against other pushes until the commit."""
    messages = _statements.encode_messages(queue, items)
    return with_middleware(self._middleware, messages, _statements.push(queue, messages))


def _schedule(
    self: _Within,
    queue: str,
    key: str,
    value: Any,
    *,
    delay: float | None = None,
    at: datetime | None = None,
    partition: str | None = None,
    id: str | None = None,
    headers: Mapping[str, str] | None = None,
    priority: Priority | None = None,
    message_key: str | None = None,
) -> Operation[Scheduled]:
    """Push value delay seconds after this call, or at a time; see Timers.schedule."""
    due = deliver_at(delay, at)
    if not isinstance(delay, int | float | None):
        raise TypeError(f"delay must be a number of seconds, not {type(delay).__name__}")
    if not math.isfinite(delay or 0):
        raise ValueError("delay must be finite")
    headers = timer_headers(headers, message_key)
    messages = _statements.encode_messages(queue, [Item(value, partition, id, headers=headers, priority=priority)])
    return with_middleware(self._middleware, messages, _statements.schedule(key, messages[0], delay, due))


def _cancel(self: _Within, queue: str, key: str) -> Operation[bool]:
    """Cancel a timer. Return False if it does not exist, which includes that it has fired."""
    return _statements.cancel(queue, key)


def _job_status(self: _Within, reference: str | Unset, *, group: str | None = None) -> Operation[JobStatus[Any]]:
    """Do the same as JobHandle.status, and see the transaction's pushes. An encrypted output is returned as stored."""
    return status_of((yield from _statements.job("get_job_v2", require_reference(reference), group)))


def _cancel_job(
    self: _Within, reference: str | Unset, *, group: str | None = None, force: bool = False
) -> Operation[JobStatus[Any]]:
    """Do the same as JobHandle.cancel. The transaction must be READ COMMITTED."""
    job = yield from _statements.job("cancel_job_v2", require_reference(reference), group, check_force(force))
    return status_of(job)


def _ack(message: Message) -> Operation[None]:
    check_own_ack(message.info)
    if message.info.lease_id != CAPTURED_LEASE:
        yield from _statements.ack(message, reserve_output(message.info))
        note_own_ack(message.info)


def _set_output(self: _Within, message: Message, value: Any, *, ttl: float | None = None) -> Operation[None]:
    """Do the same as Regent.set_output in the transaction. Call it before ack, which ends the lease."""
    return _statements.set_output(output_members(message, ttl), value)


def _blocking[**P, T](
    operation: Callable[Concatenate[_Within, P], Operation[T]],
) -> Callable[Concatenate[_Within, P], T]:
    @functools.wraps(operation)
    def method(self: _Within, /, *args: P.args, **kwargs: P.kwargs) -> T:
        return drive(operation(self, *args, **kwargs), self._execute)

    return method


def _awaitable[**P, T](
    operation: Callable[Concatenate[_Within, P], Operation[T]],
) -> Callable[Concatenate[_Within, P], Coroutine[Any, Any, T]]:
    @functools.wraps(operation)
    async def method(self: _Within, /, *args: P.args, **kwargs: P.kwargs) -> T:
        return await drive_async(operation(self, *args, **kwargs), self._execute)

    return method


class DatabaseTransaction(_Within):
    """Operations that commit or roll back with the application's transaction; see Regent.within."""

    def __init__(self, client: Caller | Middleware, handle: object):
        super().__init__(client, _first_use.synchronous(None if isinstance(client, Middleware) else client, handle))

    push = _blocking(_push)
    schedule = _blocking(_schedule)
    cancel = _blocking(_cancel)
    job_status = _blocking(_job_status)
    cancel_job = _blocking(_cancel_job)
    set_output = _blocking(_set_output)

    def ack(self, message: Message) -> None:
        """Complete a message and those before it in its batch, so that the transaction takes effect exactly once.

        If the lease is lost or the message is already completed, the driver raises SQLSTATE QN409 and the transaction
        cannot commit.
        """
        flush_emitted(message.info)
        drive(_ack(message), self._execute)


class AsyncDatabaseTransaction(_Within):
    """Operations that commit or roll back with the application's transaction; see AsyncRegent.within."""

    def __init__(self, client: Caller | Middleware, handle: object):
        super().__init__(client, _first_use.asynchronous(None if isinstance(client, Middleware) else client, handle))

    push = _awaitable(_push)
    schedule = _awaitable(_schedule)
    cancel = _awaitable(_cancel)
    job_status = _awaitable(_job_status)
    cancel_job = _awaitable(_cancel_job)
    set_output = _awaitable(_set_output)

    async def ack(self, message: Message) -> None:
        """Do the same as DatabaseTransaction.ack."""
        await flush_emitted_async(message.info)
        await drive_async(_ack(message), self._execute)


def within(handle: object, *, push_middleware: Sequence[PushMiddleware] = ()) -> DatabaseTransaction:
    """Do the same as Regent.within in a process that has no client."""
    return DatabaseTransaction(Middleware(tuple(push_middleware), ()), handle)


def within_async(handle: object, *, push_middleware: Sequence[PushMiddleware] = ()) -> AsyncDatabaseTransaction:
    """Do the same as AsyncRegent.within in a process that has no client."""
    return AsyncDatabaseTransaction(Middleware(tuple(push_middleware), ()), handle)
