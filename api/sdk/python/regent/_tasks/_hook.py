"""Turns the option on_failure or on_cancel of a task into the function of another task."""

import inspect
from collections.abc import Callable
from typing import Any

from .._core._types import Message
from .._worker._task_failure import Cancellation, Failure, application_headers
from ._arguments import AMBIGUOUS, ARGUMENTS_HEADER, INFER_HEADER


def hook_function(task: Any, option: str) -> Callable[..., object]:
    """Return the function of the task that runs a hook. It has no output."""
    function, hook = task._function, getattr(task._settings, option)

    def argument(message: Message) -> Failure[Any] | Cancellation[Any]:
        names = ("error", "reference", "dead-letter")
        error, reference, letter = (message.headers.get(f"regent-failure-{name}", "") for name in names)
        arguments = message.headers.get("regent-failure-arguments")
        headers = {} if arguments is None else {ARGUMENTS_HEADER: arguments}
        headers[INFER_HEADER] = message.headers.get("regent-failure-infer-arguments", "")
        try:
            # The header may not have been passed on. If the failed job had lacked it, its error would say so.
            payload = function.read(message.value, headers, prefer_names=AMBIGUOUS not in error)
        except Exception:  # that may be why the job has failed
            payload = None
        own = application_headers(message.headers)
        if option == "on_cancel":
            return Cancellation(payload, message.value, reference, task.job(reference), own)
        return Failure(payload, message.value, error, reference, letter, own)

    async def finish(result: object) -> None:
        if inspect.isawaitable(result):
            await result

    async def call_async(_: Any, message: Message) -> None:
        await finish(hook(argument(message)))

    def call(_: Any, message: Message) -> Any:
        return finish(result) if inspect.isawaitable(result := hook(argument(message))) else None

    return call_async if inspect.iscoroutinefunction(hook) else call
