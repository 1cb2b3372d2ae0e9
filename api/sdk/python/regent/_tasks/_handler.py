"""Turns the function of a task into a handler that leaves what it returns for the job's completion."""

import inspect
import math
from collections.abc import Awaitable
from typing import Any

from .._core._encoding import encode_json
from .._core._outcome import end_time_limit
from .._core._types import Handler, Message
from .._operations._output import result_of
from .._worker._output import warn_of_loss
from .._worker._task_failure import current_rollout
from ._function import TaskFunction

_MAX_OUTPUT = 65536


def task_handler(function: TaskFunction, rollout: float) -> Handler:
    """Return a handler of the same kind as the function."""
    may_have_value = function._signature.return_annotation not in (None, "None")

    def keep(message: Message, value: object) -> None:
        if end_time_limit() and value is not None:
            result_of(message.info).members |= encode_result(function, message, value)

    async def finish(message: Message, value: Awaitable[object]) -> None:
        keep(message, await value)

    def handle(message: Message) -> Awaitable[None] | None:
        current_rollout.set(math.ceil(rollout))
        result_of(message.info).may_have_value = may_have_value
        if inspect.isawaitable(value := function.call(message)):
            return finish(message, value)  # the worker awaits it on its event loop
        keep(message, value)
        return None

    async def handle_async(message: Message) -> None:
        if rest := handle(message):
            await rest

    return handle_async if function.is_async else handle


def encode_result(function: TaskFunction, message: Message, value: object) -> dict[str, Any]:
    """Return output or outputError. A bad value fails no job, because another attempt would repeat its effects."""
    try:
        if len(encode_json(data := function.encode_output(value))) > _MAX_OUTPUT:
            raise ValueError("the output is larger than 64 KiB")
    except Exception as error:
        return {"outputError": warn_of_output(message, error)}
    return {"output": data}


def warn_of_output(message: Message, problem: BaseException) -> str:
    """Log why a job's output cannot be stored, and return that as text for its status."""
    return warn_of_loss(message.info.transaction_id, problem)
