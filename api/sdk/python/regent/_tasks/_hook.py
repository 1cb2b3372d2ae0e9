"""Turns the option on_failure of a task into the function of another task."""

import inspect
from collections.abc import Callable
from typing import Any

from .._core._types import Message
from .._worker._task_failure import Failure, application_headers
from ._arguments import AMBIGUOUS, ARGUMENTS_HEADER
from ._function import TaskFunction


def hook_function(function: TaskFunction, on_failure: Callable[[Failure[Any]], object]) -> Callable[..., object]:
    """Return the function of the task that runs on_failure. It has no output."""

    def failure(message: Message) -> Failure[Any]:
        names = ("error", "reference", "dead-letter")
        error, reference, letter = (message.headers.get(f"regent-failure-{name}", "") for name in names)
        arguments = message.headers.get("regent-failure-arguments")
        headers = {} if arguments is None else {ARGUMENTS_HEADER: arguments}
        try:
            # The header may not have been passed on. If the failed job had lacked it, its error would say so.
            payload = function.read(message.value, headers, prefer_names=AMBIGUOUS not in error)
        except Exception:  # that may be why the job has failed
            payload = None
        return Failure(payload, message.value, error, reference, letter, application_headers(message.headers))

    async def finish(result: object) -> None:
        if inspect.isawaitable(result):
            await result

    async def call_async(_: Any, message: Message) -> None:
        await finish(on_failure(failure(message)))

    def call(_: Any, message: Message) -> Any:
        return finish(result) if inspect.isawaitable(result := on_failure(failure(message))) else None

    return call_async if inspect.iscoroutinefunction(on_failure) else call
