"""What Regent adds to the tasks of django.tasks."""

from collections.abc import AsyncIterable, Callable, Iterable, Mapping, Sequence
from typing import Any, Unpack

from .._tasks import _journal_spawn, _query
from .._tasks._children import AsyncChild, AsyncChildren, Child, Children
from .._tasks._enqueue import NewJob
from .._tasks._filter import JobFilter
from .._tasks._job import JobHandle
from .._tasks._listed_job import ListedJob
from .._tasks._options import TaskOptions
from .._tasks._schedule import ScheduleOptions, arguments_of
from ..rest.models.periodic_schedule import PeriodicSchedule
from . import _result_ids
from ._backend import Backend
from ._queue_task import OPTIONS_ATTRIBUTE, check_options
from ._task_scope import TaskScope

Arguments = Sequence[Any] | Mapping[str, Any]


def options[F](**options: Unpack[TaskOptions]) -> Callable[[F], F]:
    """Return a decorator that gives a task of django.tasks the options of Regent.task. Write it below @task.

    The task gets a queue of its own, whose name is its dotted path, and which regent_worker runs together with its
    Django queue. The OPTIONS of that queue are its defaults, but it cannot share a limit of that queue, and must have
    its own. Without retry_limit or retry_on it is not retried. Key functions take the task's parameters except context,
    or name some of them. Other backends ignore the options.
    """
    check_options("the task", options)

    def decorate(function: Any) -> Any:
        target = function.func if hasattr(function, "module_path") else function  # it also works above @task
        setattr(target, OPTIONS_ATTRIBUTE, {**getattr(target, OPTIONS_ATTRIBUTE, {}), **options})
        return function

    return decorate


def enqueue_many(task: Any, calls: Iterable[Arguments]) -> list[Any]:
    """Enqueue a task of django.tasks once for each tuple of arguments or dict of keywords, and return the results.

    It works as Task.enqueue_many does, so the attribute jobs of an error has the results of the jobs that are stored.
    With another backend, it calls enqueue for each.
    """
    if isinstance(backend := task.get_backend(), Backend):
        return backend._enqueue_many(task, map(_split, calls))
    return [task.enqueue(*args, **kwargs) for args, kwargs in map(_split, calls)]


def spawn(task: Any, name: str, /, *args: Any, **kwargs: Any) -> Child[Any]:
    """Do the same as Task.spawn for a task of django.tasks. The child's result is its return value.

    Django's signal task_enqueued is not sent for a child.
    """
    return Child(*_journal_spawn.spawn(_source_of(task, lambda _: (args, kwargs)), name, [None]))


async def aspawn(task: Any, name: str, /, *args: Any, **kwargs: Any) -> AsyncChild[Any]:
    """Do the same as spawn in an async function."""
    return AsyncChild(*await _journal_spawn.spawn_async(_source_of(task, lambda _: (args, kwargs)), name, [None]))


def spawn_many(task: Any, name: str, calls: Iterable[Arguments]) -> Children[Any]:
    """Do the same as Task.spawn_many for a task of django.tasks, with the calls that enqueue_many takes."""
    return Children(*_journal_spawn.spawn(_source_of(task, _split), name, calls))


async def aspawn_many(
    task: Any, name: str, calls: Iterable[Arguments] | AsyncIterable[Arguments]
) -> AsyncChildren[Any]:
    """Do the same as spawn_many in an async function."""
    return AsyncChildren(*await _journal_spawn.spawn_async(_source_of(task, _split), name, calls))


def _source_of(task: Any, split: Callable[[Any], tuple[Sequence[Any], Mapping[str, Any]]]) -> _journal_spawn.Source:
    backend = _backend_of(task)
    source = backend._source(task)

    def new_job(item: object) -> NewJob:
        call, job_options = backend._call(source, task, *split(item))
        job = source.prepare(call, **job_options)
        return job._task._new_job(job)

    def identify(job: NewJob) -> object:  # the payload also has times, and the id of a delayed job is generated
        return [job.data["task"], job.data["args"], job.data["kwargs"]]

    return _journal_spawn.Source(source, new_job, source._decode_for_parent, identify)


def _split(call: object) -> tuple[Sequence[Any], Mapping[str, Any]]:
    if not isinstance(call, tuple | list | Mapping):
        raise TypeError(f"a job must be a tuple of arguments or a dict of keywords, not {type(call).__name__}")
    return ((), dict(call)) if isinstance(call, Mapping) else (call, {})


def set_schedule(task: Any, name: str, cron: str, **options: Unpack[ScheduleOptions]) -> PeriodicSchedule:
    """Do the same as Task.set_schedule for a task of django.tasks. The default of timezone is TIME_ZONE.

    Tasks without options share their queue, and so the names of its schedules.
    """
    backend = _backend_of(task)
    source = backend._source(task)
    call, job_options = backend._call(source, task, *arguments_of(options))
    call.enqueued_at = None  # so that setting the same schedule again changes nothing
    options["args"], options["kwargs"] = [call], None
    return source.using(**job_options).set_schedule(name, cron, **options)


def job_of(result: Any) -> JobHandle[Any]:
    """Return Regent's handle for a TaskResult, to read its progress or to cancel it. It makes no query.

    For the result of an enqueue, the handle's duplicate says whether the unique key was taken.
    """
    if not isinstance(backend := result.task.get_backend(), Backend):
        raise TypeError(f"the result is from {type(backend).__name__}, not from regent.django.Backend")
    return backend._job_of(result)


def jobs_of(task: Any, **filter: Unpack[JobFilter]) -> _query.Jobs[dict[str, Any], Any]:
    """Do the same as Task.jobs for a task of django.tasks, in the queue to which it would enqueue.

    match names its parameters, whether a call has passed them by position or by keyword. The payload of a listed job
    has its arguments by name, its output is the return value, and its id is the one that get_result takes.
    """
    return _query.Jobs(_scope_of(task), filter)


def find_job(
    task: Any, *, id: str | None = None, unique_key: str | int | None = None
) -> ListedJob[dict[str, Any], Any] | None:
    """Do the same as Task.find for a task of django.tasks. id is that of a result."""
    scope = _scope_of(task)
    parts = _result_ids.parse(scope.queue or "", id) if isinstance(id, str) else None
    row = scope.run(_query.find(scope, parts[1] if parts else id, unique_key))
    return scope.listed(row) if row else None


def _scope_of(task: Any) -> TaskScope:
    source = _backend_of(task)._source(task)
    return TaskScope({source.name: source}, source.name, task.module_path)


def _backend_of(task: Any) -> Backend:
    if not isinstance(backend := task.get_backend(), Backend):
        raise TypeError(f"the task uses {type(backend).__name__}, not regent.django.Backend")
    return backend
