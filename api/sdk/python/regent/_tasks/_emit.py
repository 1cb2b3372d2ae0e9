"""Values that a running job emits for its readers."""

import asyncio
import contextlib
import contextvars
import inspect
import os
from collections.abc import Awaitable, Callable
from typing import Any

from .._core._encoding import encode_typed
from .._core._journal_errors import Suspended
from .._core._types import Message
from .._operations._output import leased_members
from .._worker._current_job import CurrentJob, current_job, running_job
from .._worker._worker import current_worker, is_aborted
from ._emit_sender import MAX_VALUE, Emitter
from ._journal_link import Link, WorkerLink
from ._journal_run import Run, current_step

_current_emitter = contextvars.ContextVar[Emitter]("regent.emitter")
"""A thread that outlives a run of a step or function keeps the emitter of that run, which is closed."""


def emit(value: object) -> None:
    """Add up to 1 MiB of JSON to the values of the current job; see JobHandle.emitted.

    In a task with steps, it must be called inside a step. Anywhere else it makes the job a dead letter. A thread needs
    a copy of the job's context. Outside a job, as in a direct call of the task, it only checks the value.

    It does not block, so async functions call it too. The values are sent within 50 ms, and are stored before their
    step is recorded or their job ends. If that is not possible, the attempt fails. When the step or job runs again, its
    earlier values are retracted. Beyond 16 MiB for a job, they are dropped.

    Raises:
        TypeError: The value has no JSON form.
        ValueError: It is larger than 1 MiB, or holds NaN or text that is not valid Unicode.
        RuntimeError: Its step or function has ended, the handler is not that of a task, or the process is a fork.
    """
    if len(text := encode_typed(value)) > MAX_VALUE:
        raise ValueError("the emitted value is larger than 1 MiB")
    if running_job.get(None) is None:
        return
    job = current_job()
    if job._run and current_step.get((None, ""))[0] is not job._run:
        job._run.refuse("in a task with steps, emit works only inside a step, because other code is replayed")
    if not (emitter := job._emitters and _current_emitter.get(None)):
        raise RuntimeError("only the function of a task can emit values")
    if emitter.process_id != os.getpid():  # the server would take its batches for repetitions of the parent's
        raise RuntimeError("a forked process cannot emit values; return them to the job's function")
    if not emitter.has_begun:
        emitter.begin(*_destination(job))
    emitter.add(text)


def _destination(job: CurrentJob) -> tuple[Link, dict[str, Any]]:
    return job._link or WorkerLink(current_worker()), leased_members(job.message.info)


def _start(step: str, has_earlier: bool = False) -> Emitter:
    """Return the emitter of a new run. Middleware or a repeated transaction can cause several for one delivery."""
    job, emitter = current_job(), Emitter(step)
    if job._emitters is None:
        job._emitters = {}
    previous, job._emitters[step] = job._emitters.get(step), emitter
    if has_earlier or (previous and previous.has_begun):
        emitter.begin(*_destination(job))
    return emitter


def _must_flush(emitter: Emitter, error: BaseException | None) -> bool:
    """Close an emitter. The last values may explain an error, but they must not delay an exit."""
    may_wait = isinstance(error, Exception | Suspended | None) or (
        isinstance(error, asyncio.CancelledError) and not is_aborted()
    )
    return emitter.close() and may_wait


class StepValues:
    """Surrounds the function of a step, and stores its values before the step can be recorded."""

    def __init__(self, run: Run, name: str):
        self._run, self._emitter = run, _start(name, name in run.emitted)

    def __enter__(self) -> None:
        self._token = _current_emitter.set(self._emitter)

    def __exit__(self, _type: object, error: BaseException | None, _traceback: object) -> None:
        _current_emitter.reset(self._token)
        try:
            if _must_flush(self._emitter, error):
                self._emitter.flush()
        except Exception as failure:
            self._stop_unless(error, failure)

    async def __aenter__(self) -> None:
        self.__enter__()

    async def __aexit__(self, _type: object, error: BaseException | None, _traceback: object) -> None:
        _current_emitter.reset(self._token)
        try:
            if _must_flush(self._emitter, error):
                await self._emitter.flush_async()
        except Exception as failure:
            self._stop_unless(error, failure)

    def _stop_unless(self, error: BaseException | None, failure: Exception) -> None:
        """As after an error of the journal, the attempt fails and the step does not."""
        if error is None:
            self._run.stop(failure)


def call_emitting(function: Callable[[Message], Any], message: Message) -> Any:
    """Call the function of a task without steps, and store its values. Return its result or an awaitable for that."""
    emitter = _start("")
    try:
        with _current_emitter.set(emitter):
            value = function(message)
    except BaseException as error:
        if _must_flush(emitter, error) and not emitter.would_block():
            with contextlib.suppress(Exception):
                emitter.flush()
        raise
    if value is not None and inspect.isawaitable(value):
        return _finish(emitter, value)
    if emitter.has_begun and emitter.would_block():
        return _finish(emitter, asyncio.sleep(0, value))
    if emitter.close():
        emitter.flush()
    return value


async def _finish(emitter: Emitter, value: Awaitable[object]) -> object:
    try:
        with _current_emitter.set(emitter):
            result = await value
    except BaseException as error:
        if _must_flush(emitter, error):
            with contextlib.suppress(Exception):
                await emitter.flush_async()
        raise
    if emitter.close():
        await emitter.flush_async()
    return result
