"""Runs one attempt at a job of django.tasks."""

import functools
import inspect
import logging
import time
from collections.abc import Awaitable
from contextvars import ContextVar
from datetime import UTC, datetime
from typing import Any

from asgiref.sync import async_to_sync
from django.db import connections

from .._core import _outcome
from .._core._encoding import encode_json
from .._core._outcome import HandlerTimeout, JobCanceled, Postpone
from .._core._types import DeadLetter, Message
from .._operations._emitted import flush_emitted
from .._operations._output import leased_members, result_of
from .._sql import _statements
from .._tasks._handler import require_started, warn_of_output
from .._tasks._job import capture_of
from .._tasks._journal_run import call_function
from .._worker._exits import is_interrupt
from .._worker._options import default_name
from .._worker._scope import name_task
from .._worker._task_failure import NO_STEPS_ERROR, REPORTED, capture
from .._worker._task_retries import Retries
from .._worker._worker import is_stopping_after
from ._calls import Call, Record, task_of, task_result
from ._client import regent
from ._database import alias, execute
from ._framework import Framework, framework_of
from ._refusal import is_mismatch, refuse
from ._result_ids import result_id
from ._results import decode_record

_MAX_OUTPUT = 65536

_log = logging.getLogger("regent")

_running: ContextVar[tuple[str, Message, Record]] = ContextVar("running")


def attempt(source: Any, call: Call, message: Message) -> Record:
    """Call the task and send Django's signals. Return the output, or store it and raise the task's error.

    source is the QueueTask whose job it is.
    """
    began = time.monotonic()
    name_task(call.task)
    try:
        task = task_of(call, source.backend, source.django_queue)
    except LookupError as error:
        refuse(message, error)
        raise
    if not (has_steps := source._has_steps(task)) and message.info.has_journal:
        refuse(message, DeadLetter(NO_STEPS_ERROR))
        raise DeadLetter(NO_STEPS_ERROR)
    record = _earlier_record(message)
    record.last_attempted_at = datetime.now(UTC)
    record.started_at = record.started_at or record.last_attempted_at
    record.count_attempts(message.attempt, default_name())
    id = result_id(source.name, message.info.partition, message.info.transaction_id)
    framework = framework_of(task)

    def send(name: str, status: str) -> Any:
        result = task_result(task, id, status, call, record)
        if signal := getattr(framework.signals, name, None):  # django-tasks 0.7 has no task_started
            signal.send_robust(source.sender, task_result=result)  # a receiver's error must not repeat the task
        return result

    running = send("task_started", "RUNNING")
    context = [_context(framework, running, message)] if getattr(task, "takes_context", False) else []
    _outcome.job_limit.get().end += time.monotonic() - began  # the timeout covers only the function
    token = _running.set((id, message, record))
    try:
        retries = source._settings.retries if has_steps else None
        function = functools.partial(_call, task, *context, *call.args, **call.kwargs)
        value = call_function(retries, function, has_mailbox=source._settings.mailbox)
        flush_emitted(message.info)  # a failure must precede the signal
        _keep(framework, message, record, value)
    except BaseException as error:
        if isinstance(error, Postpone) or (isinstance(error, KeyboardInterrupt) and is_interrupt(error)):
            raise  # neither counts as a failure
        _outcome.end_time_limit(has_returned=False)
        if is_mismatch(error, task.func, [*context, *call.args], call.kwargs):
            refuse(message, error)
        record.return_value, record.finished_at = None, datetime.now(UTC)
        record.add_error(error)
        _store_failure(message, record)
        # As with Django's own backends, an exit ends only the task.
        is_exit = isinstance(error, SystemExit | KeyboardInterrupt)
        exit = RuntimeError(f"the task has raised {error!r}") if is_exit else None
        # The signal depends on the error that the worker will see. After the timeout, it takes any error for that.
        cause = HandlerTimeout() if _outcome.job_limit.get().has_passed() else exit or error
        is_final = _is_final(source._settings.retries, cause, message, time.monotonic() - began)
        if is_final or isinstance(error, JobCanceled):
            if not isinstance(error, JobCanceled):
                vars(error)[REPORTED] = True  # a receiver of the signal logs it
                capture(error)
            send("task_finished", "FAILED")
        if exit:
            raise exit from error
        raise
    finally:
        _running.reset(token)
    send("task_finished", "SUCCESSFUL")
    return record


def _call(task: Any, /, *args: Any, **kwargs: Any) -> object:
    """Django awaits only an async function, so under a plain decorator one would return without having run."""

    async def finish(coroutine: Awaitable[object]) -> object:
        return await coroutine

    if inspect.iscoroutine(value := task.call(*args, **kwargs)):
        value = async_to_sync(finish)(value)
    require_started(task.func, value)
    return value


def _is_final(retries: Retries, error: BaseException, message: Message, seconds: float) -> bool:
    """Report whether the worker will end a job with the error of a call that has taken this long."""
    if retries.verdict(error, message) not in ("last", "reject"):
        return False
    return not is_stopping_after(retries.wait_for_stop(error, message.attempt, seconds))


def save_metadata(id: str, metadata: dict[str, Any]) -> None:
    """Store the metadata of the running task. An output needs the job's lease, so nothing else can."""
    if (running := _running.get(None)) is None or running[0] != id:
        raise RuntimeError("only a running task can save its metadata")
    _, message, record = running
    record.metadata = metadata
    _store(message, record)


def _store(message: Message, record: Record) -> None:
    if capture_of(regent):
        return regent.set_output(message, record.members())
    execute(_statements.set_output(leased_members(message.info), record.members()))


def _earlier_record(message: Message) -> Record:
    if message.attempt == 1 and not message.info.has_journal:  # attempts count anew after a step or wait
        return Record()
    if capture := capture_of(regent):
        return decode_record(capture.stored(message.reference)[0])
    return decode_record(execute(_statements.job("get_job_v1", message.reference, message.info.consumer_group)))


def _keep(framework: Framework, message: Message, record: Record, value: object) -> None:
    """Add the return value to the record. Raise now what the worker would later, so that the signal is right."""
    if not _outcome.end_time_limit(has_returned=True):
        raise HandlerTimeout("the task has returned after its timeout")
    try:
        record.return_value, record.finished_at = framework.normalize_json(value), datetime.now(UTC)
        if value is not None and len(encode_json(record.members())) > _MAX_OUTPUT:
            raise ValueError("the result is larger than 64 KiB")
    except (TypeError, ValueError, RecursionError) as error:  # another attempt would repeat the task's effects
        record.return_value, record.finished_at = None, datetime.now(UTC)
        record.output_error = result_of(message.info).members["outputError"] = warn_of_output(message, error)


def _store_failure(message: Message, record: Record) -> None:
    try:
        if not (connection := connections[alias()]).in_atomic_block and connection.errors_occurred:
            connection.close_if_unusable_or_obsolete()
        _store(message, record)
    except Exception as error:  # the job still gets the text of the task's error
        _log.warning("regent: the traceback of a task cannot be stored: %s", error)


def _context(framework: Framework, result: Any, message: Message) -> Any:
    """Return Django's TaskContext, with the additional attribute last_attempt."""
    context = _context_class(framework)(task_result=result)
    vars(context)["_message"] = message  # the class is frozen
    return context


@functools.cache
def _context_class(framework: Framework) -> Any:
    last_attempt = property(lambda context: context._message.last_attempt)  # a step can change it
    return type("TaskContext", (framework.base.TaskContext,), {"last_attempt": last_attempt})
