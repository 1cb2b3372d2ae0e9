"""Turns the function of a task into a handler that stores what it returns."""

import asyncio
import inspect
from collections.abc import Awaitable

from . import _http
from ._encoding import encode_json
from ._output import set_output
from ._steps import Caller, Steps, run, run_async
from ._task_function import TaskFunction
from ._types import DeadLetter, Handler, Message, RegentError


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
    failure = "the task has run, but its return value cannot be stored"
    try:
        encode_json(output)
    except Exception as error:
        raise DeadLetter(f"{failure}: {error}") from error
    try:
        yield from set_output(client, message, output)
    except RegentError as error:
        if error.status == 409:  # the function has acknowledged the job itself, or the ack will report a lost lease
            return
        if _http.rejected(error):
            raise DeadLetter(f"{failure}: {error}") from error
        raise
