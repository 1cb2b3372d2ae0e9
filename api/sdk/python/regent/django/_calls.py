"""The payload and the output of a job of django.tasks, and the functions that a payload may name."""

import dataclasses
import sys
from dataclasses import dataclass, field
from datetime import datetime
from typing import Any

from django.conf import settings
from django.utils import timezone
from django.utils.module_loading import autodiscover_modules, import_string

from .._core._tracebacks import format_from_application
from ._framework import LostValue, framework_of, loaded

# An output has at most 64 KiB, which the errors share with the return value.
_MAX_ERRORS = 10
_LATEST_TRACEBACK, _EARLIER_TRACEBACK = 8000, 1000

declared: dict[str, Any] = {}
"""The tasks that this process has declared, by their paths. A message can never make it import or call another name."""


def find_task(path: str) -> Any:
    """Return the declared task with a path, or raise LookupError."""
    if path not in declared:
        autodiscover_modules("tasks")
    if path not in declared:
        add_tasks_of_other_backends()
    if path not in declared:
        raise LookupError(f"no task {path!r} is declared: import its module in the tasks.py of an installed app")
    return declared[path]


def add_tasks_of_other_backends() -> None:
    """A task that is enqueued with using(backend=...) has told only its own backend about its declaration."""
    classes = tuple(framework.base.Task for framework in loaded())
    for module in list(sys.modules.values()):
        # Neither an attribute nor isinstance is used, because those would evaluate lazy modules and objects.
        names = object.__getattribute__(module, "__dict__") if issubclass(type(module), type(sys)) else {}
        for value in list(names.values()):
            if issubclass(type(value), classes):
                declared.setdefault(value.module_path, value)


@dataclass
class Call:
    """The payload. A producer in another language needs only task, and args or kwargs."""

    task: str
    args: list[Any] = field(default_factory=list)
    kwargs: dict[str, Any] = field(default_factory=dict)
    priority: int = 0
    run_after: datetime | None = None
    enqueued_at: datetime | None = None


@dataclass
class Error:
    exception_class_path: str
    traceback: str


@dataclass
class Record:
    """The output, which each attempt stores when it ends.

    It is needed even for a task that returns None: a completed job without one is taken for expired.
    """

    worker_ids: list[str] = field(default_factory=list)
    errors: list[Error] = field(default_factory=list)
    started_at: datetime | None = None
    last_attempted_at: datetime | None = None
    finished_at: datetime | None = None
    return_value: Any = None
    output_error: str | None = None  # why the return value is missing
    metadata: dict[str, Any] = field(default_factory=dict)  # only django-tasks 0.11 has it

    def members(self) -> dict[str, Any]:
        """Return the JSON object, without the fields that have their defaults."""
        members: dict[str, Any] = {"worker_ids": self.worker_ids}
        for name in "started_at", "last_attempted_at", "finished_at":
            if time := getattr(self, name):
                members[name] = time.isoformat()
        if self.errors:
            members["errors"] = [vars(error) for error in self.errors]
        if self.return_value is not None:
            members["return_value"] = self.return_value
        if self.output_error:
            members["output_error"] = self.output_error
        if self.metadata:
            members["metadata"] = self.metadata
        return members

    def count_attempts(self, attempts: int, worker: str | None) -> None:
        """Add the attempts that have stored nothing. The worker of one that has crashed is unknown."""
        if (missing := attempts - len(self.worker_ids)) > 0:
            self.worker_ids += [""] * (missing - 1) + [worker or ""]

    def add_error(self, error: BaseException) -> None:
        earlier = [Error(e.exception_class_path, _end(e.traceback, _EARLIER_TRACEBACK)) for e in self.errors]
        text = _end("".join(format_from_application(error)), _LATEST_TRACEBACK)
        self.errors = [*earlier, Error(f"{type(error).__module__}.{type(error).__qualname__}", text)][-_MAX_ERRORS:]


def task_result(task: Any, id: str, status: str, call: Call, record: Record) -> Any:
    """Return Django's TaskResult."""
    framework = framework_of(task)
    values = dict(
        task=task,
        id=id,
        status=framework.status(status),
        enqueued_at=_local(call.enqueued_at),
        started_at=_local(record.started_at),
        last_attempted_at=_local(record.last_attempted_at),
        finished_at=_local(record.finished_at) if status in ("SUCCESSFUL", "FAILED") else None,
        args=call.args,
        kwargs=call.kwargs,
        backend=task.backend,
        worker_ids=list(record.worker_ids),
        metadata={},
    )
    value = LostValue(record.output_error) if record.output_error else record.return_value
    later = {"_return_value": value, "metadata": record.metadata}  # as Django's own backends set them
    if status != "RUNNING":  # the constructor would copy the arguments, and refuse what the task may have put in them
        later["args"], later["kwargs"] = call.args, call.kwargs
        values["args"], values["kwargs"] = [], {}
    if "errors" in framework.result_fields:
        values["errors"] = [framework.base.TaskError(**dataclasses.asdict(error)) for error in record.errors]
    elif status == "FAILED" and record.errors:  # django-tasks 0.7
        later |= {"_exception_class": _class_of(record.errors[-1]), "_traceback": record.errors[-1].traceback}
    result = framework.result_class(**{name: values[name] for name in values.keys() & framework.result_fields})
    for name in later.keys() & framework.result_fields:
        object.__setattr__(result, name, later[name])
    return result


def _class_of(error: Error) -> type[BaseException]:
    try:
        found = import_string(error.exception_class_path)
    except ImportError:
        return Exception
    return found if isinstance(found, type) and issubclass(found, BaseException) else Exception


def task_of(call: Call, backend: str, queue: str) -> Any:
    """Return the task of a call with the options that it was enqueued with."""
    task = find_task(call.task)
    run_after = _local(call.run_after) if framework_of(task).accepts_naive_times else call.run_after
    if (task.backend, task.queue_name, task.priority, run_after) == (backend, queue, call.priority, None):
        return task  # a copy is checked by its backend, which Django creates again in the context of each job
    return task.using(backend=backend, queue_name=queue, priority=call.priority, run_after=run_after)


def _local(time: datetime | None) -> datetime | None:
    """Return a time in the form of timezone.now."""
    if time is None or settings.USE_TZ or timezone.is_naive(time):
        return time
    naive: datetime = timezone.make_naive(time, timezone.get_default_timezone())
    return naive


def _end(text: str, size: int) -> str:
    """Return the last bytes of a traceback, which name the error."""
    return text.encode(errors="backslashreplace")[-size:].decode(errors="ignore")
