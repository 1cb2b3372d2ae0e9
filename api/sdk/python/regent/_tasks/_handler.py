"""Turns the function of a task into a handler that leaves what it returns for the job's completion."""

import functools
import inspect
import math
from collections.abc import Awaitable, Callable
from typing import Any

from .._core._encoding import encode_json
from .._core._outcome import end_time_limit
from .._core._types import Handler, Message
from .._operations._output import result_of
from .._worker._output import warn_of_loss
from .._worker._task_failure import current_rollout
from ._emit import call_emitting
from ._function import TaskFunction
from ._task import BaseTask

_MAX_OUTPUT = 65536


def task_handler(task: BaseTask[Any, Any]) -> Handler:
    """Return a handler of the same kind as the task's function."""
    function, original, rollout = task._function, task._original, task._settings.rollout
    call = task._call if task._settings.steps else functools.partial(call_emitting, function.call)
    may_have_value = function._signature.return_annotation not in (None, "None")

    def keep(message: Message, value: object) -> None:
        require_started(original, value)
        if end_time_limit(has_returned=True) and value is not None:
            result_of(message.info).members |= encode_result(function, message, value)

    async def finish(message: Message, value: Awaitable[object]) -> None:
        keep(message, await value)

    def handle(message: Message) -> Awaitable[None] | None:
        current_rollout.set(math.ceil(rollout))
        result_of(message.info).may_have_value = may_have_value
        if inspect.isawaitable(value := call(message)):
            return finish(message, value)  # the worker awaits it on its event loop
        keep(message, value)
        return None

    async def handle_async(message: Message) -> None:
        if rest := handle(message):
            await rest

    return handle_async if function.is_async else handle


def require_started(function: Callable[..., object], value: object) -> None:
    """Raise TypeError if a call has only created the function's generator, which a decorator has not consumed."""
    if inspect.isgenerator(value):
        code, frame = value.gi_code, value.gi_frame
    elif inspect.isasyncgen(value):
        code, frame = value.ag_code, value.ag_frame
    else:
        return
    is_own = code is getattr(inspect.unwrap(function), "__code__", None)
    if is_own and frame and frame.f_lineno == code.co_firstlineno:
        raise TypeError("the function of the task has not run, because it is a generator; remove its yield")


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
