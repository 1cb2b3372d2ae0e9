"""Turns the function of a task into a handler that stores what it returns."""

import asyncio
import inspect
import logging
import time
from collections.abc import Awaitable

import httpx

from . import _http
from ._encoding import encode_json
from ._outcome import deadline
from ._output import set_output
from ._own_ack import has_own_ack
from ._steps import Caller, Steps, run, run_async
from ._task_function import TaskFunction
from ._types import DeadLetter, Handler, Message, RegentError
from ._worker import canceled

_log = logging.getLogger("regent")


def task_handler(function: TaskFunction, client: Caller, *, asynchronous: bool) -> Handler:
    """Return a handler of the same kind as the function. asynchronous says which kind of client makes the request."""

    async def finish(message: Message, result: object) -> None:
        if inspect.isawaitable(result):
            result = await result
        if result is not None:
            steps = _store(client, message, result)
            await (run_async(client, steps) if asynchronous else asyncio.to_thread(run, client, steps))

    async def handle_async(message: Message) -> None:
        await finish(message, function.call(message))

    def handle(message: Message) -> Awaitable[None] | None:
        if (result := function.call(message)) is None:
            return None
        if asynchronous or inspect.isawaitable(result):
            return finish(message, result)  # the worker awaits it on its event loop
        return run(client, _store(client, message, result))

    return handle_async if function.is_async else handle


def _store(client: Caller, message: Message, output: object) -> Steps[None]:
    """Raise DeadLetter for an output that can never be stored, because a retry would repeat the job's effects."""
    # The ack ends the lease. While its transaction is open, that may also hold the lock of the output.
    if has_own_ack(message.info) or time.monotonic() >= deadline.get():
        return
    failure = "the task has run, but its return value cannot be stored"
    try:
        encode_json(output)
    except Exception as error:
        raise DeadLetter(f"{failure}: {error}") from error
    while True:  # like the ack, it outlasts an outage
        try:
            return (yield from set_output(client, message, output))
        except (RegentError, httpx.TransportError) as error:
            if isinstance(error, RegentError) and error.status == 409:  # the lease has ended, which the ack reports
                return
            if _http.rejected(error):
                raise DeadLetter(f"{failure}: {error}") from error
            if not _http.transient(error) or client._tries or canceled():
                raise
            _log.warning("regent: request failed, retrying (output of job %r): %r", message.info.transaction_id, error)
