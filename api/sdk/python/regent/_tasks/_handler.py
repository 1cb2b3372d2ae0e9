"""Turns the function of a task into a handler that stores what it returns."""

import asyncio
import inspect
import logging
import math
import time
from collections.abc import Awaitable, Callable

import httpx

from .._core import _http
from .._core._outcome import deadline
from .._core._steps import Caller, Steps, run, run_async
from .._core._types import Handler, Message, RegentError
from .._operations._output import explain_no_output, set_output
from .._worker._lease import error_text
from .._worker._own_ack import has_own_ack
from .._worker._task_failure import current_rollout
from .._worker._worker import canceled
from ._function import TaskFunction

_log = logging.getLogger("regent")


def task_handler(function: TaskFunction, client: Caller, rollout: float, *, asynchronous: bool) -> Handler:
    """Return a handler of the same kind as the function. asynchronous says which kind of client makes the request."""

    async def finish(message: Message, result: object) -> None:
        if inspect.isawaitable(result):
            result = await result
        if result is not None:
            steps = _store(client, function, message, result)
            await (run_async(client, steps) if asynchronous else asyncio.to_thread(run, client, steps))

    async def handle_async(message: Message) -> None:
        await finish(message, function.call(message))

    def handle(message: Message) -> Awaitable[None] | None:
        current_rollout.set(math.ceil(rollout))
        if (result := function.call(message)) is None:
            return None
        if asynchronous or inspect.isawaitable(result):
            return finish(message, result)  # the worker awaits it on its event loop
        return run(client, _store(client, function, message, result))

    return handle_async if function.is_async else handle


def _store(client: Caller, function: TaskFunction, message: Message, output: object) -> Steps[None]:
    """An output that can never be stored does not fail the job, because another attempt would repeat its effects."""
    # The ack ends the lease. While its transaction is open, that may also hold the lock of the output.
    if has_own_ack(message.info) or time.monotonic() >= deadline.get():
        return
    problem: Exception | None
    try:
        data = function.encode_output(output)
    except Exception as error:
        problem = error
    else:
        problem = yield from _send(client, message, lambda: set_output(client, message, data))
    if problem:
        reason = warn_of_output(message, problem)
        yield from _send(client, message, lambda: explain_no_output(message, reason))


def warn_of_output(message: Message, problem: BaseException) -> str:
    """Log why a job's output cannot be stored, and return that as text for its status."""
    text = "regent: job has completed, but its output cannot be stored (transaction_id=%r): %r"
    _log.warning(text, message.info.transaction_id, problem)
    return error_text(problem)


def _send(client: Caller, message: Message, request: Callable[[], Steps[None]]) -> Steps[Exception | None]:
    """Return the error if the server refuses the request."""
    while True:  # like the ack, it outlasts an outage
        try:
            yield from request()
            return None
        except (RegentError, httpx.TransportError) as error:
            if isinstance(error, RegentError) and error.status == 409:  # the lease has ended, which the ack reports
                return None
            if _http.rejected(error):
                return error
            if not _http.transient(error) or client._tries or canceled():
                raise
            _log.warning("regent: request failed, retrying (output of job %r): %r", message.info.transaction_id, error)
