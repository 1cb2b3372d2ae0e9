"""The backend of django.tasks. Each of its queues, and each task that has options, is one of Regent's tasks."""

import contextlib
from collections.abc import Iterable, Iterator
from datetime import UTC, datetime
from typing import Any

from asgiref.sync import sync_to_async
from django.apps import apps
from django.core import checks
from django.core.exceptions import ImproperlyConfigured
from django.db import connections
from django.utils.module_loading import autodiscover_modules, import_string

from .._operations._jobs import fields_of, job_reference
from .._tasks._enqueue import EnqueueOptions
from .._tasks._job import JobHandle
from .._tasks._task import PreparedJob
from . import _result_ids, _results
from ._attempt import save_metadata
from ._calls import Call, Record, add_tasks_of_other_backends, declared, task_result
from ._client import aware, priority_of, recall_transaction, remember_transaction
from ._database import alias
from ._framework import BaseTaskBackend, calling, framework_of
from ._queue_task import OPTIONS_ATTRIBUTE, QueueTask, check_options, dotted_paths, queue_task

# The others depend on the parameters of one task.
_OPTIONS = (
    "retry_limit",
    "retry_on",
    "backoff",
    "max_backoff",
    "timeout",
    "expires",
    "concurrency",
    "max_concurrency",
    "rate_limit",
    "rollout",
    "on_failure",
)
_LIMITS = ("concurrency", "max_concurrency", "rate_limit")


class Backend(BaseTaskBackend):
    """Enqueues in the current transaction of the database REGENT_DATABASE.

    OPTIONS maps names of QUEUES to options of Regent.task. TASK_OPTIONS maps the dotted paths of tasks to what the
    decorator options takes, which it overrides, and to args and kwargs for the jobs of cron. In both, a function can
    be a dotted path. As with Django's own backends, a task that raises an exception is not retried, unless retry_limit
    or retry_on is set. A positive priority is high, and a negative one low.
    """

    supports_defer = True
    supports_async_task = True
    supports_get_result = True
    supports_priority = True
    task_class: Any

    def __init__(self, alias: str, params: dict[str, Any]):
        super().__init__(alias, params)
        self._framework, self.options = calling(), params.get("OPTIONS", {})
        if self.task_class is BaseTaskBackend.task_class:  # a subclass may have its own
            self.task_class = self._framework.base.Task
        where = f"TASKS[{alias!r}]"
        if not self.queues or isinstance(params.get("QUEUES"), str):
            raise ImproperlyConfigured(f"QUEUES of {where} must list the queues, because a worker has to know them")
        if unknown := self.options.keys() - self.queues:
            raise ImproperlyConfigured(
                f"OPTIONS of {where} has the key {min(unknown)!r}, which is not in QUEUES; "
                'write, for example, {"default": {"retry_limit": 3}}'
            )
        try:
            self._queue_tasks = {queue: self._define(queue) for queue in sorted(self.queues)}
        except (TypeError, ValueError) as error:
            raise ImproperlyConfigured(f"OPTIONS of {where} is invalid: {error}") from None
        self._task_options: dict[str, dict[str, Any]] = params.get("TASK_OPTIONS", {})
        self._own_tasks: dict[str, QueueTask] = {}  # by the paths of the tasks that have options
        try:
            for path, options in dict(self._task_options).items():
                check_options(path, options, "args", "kwargs")
        except (TypeError, ValueError) as error:
            raise ImproperlyConfigured(f"TASK_OPTIONS of {where} is invalid: {error}") from None

    def validate_task(self, task: Any) -> None:
        framework_of(task).backend_class.validate_task(self, task)
        declared.setdefault(task.module_path, task)  # Django calls this for each declaration

    def enqueue(self, task: Any, args: Any, kwargs: Any) -> Any:
        source = self._source(task)
        call, options = self._call(source, task, args, kwargs)
        return self._announce(task, source, call, source.enqueue(call, **options))

    def _enqueue_many(self, task: Any, arguments: Iterable[tuple[Any, Any]]) -> list[Any]:
        """Store a job for each pair of args and kwargs; see the function enqueue_many."""
        source, calls = self._source(task), list[Call]()

        def prepare() -> Iterator[PreparedJob]:
            for args, kwargs in arguments:
                call, options = self._call(source, task, args, kwargs)
                calls.append(call)
                yield source.prepare(call, **options)

        def announce(jobs: list[JobHandle[Record]]) -> list[Any]:
            return [self._announce(task, source, call, job) for call, job in zip(calls, jobs, strict=False)]

        try:
            jobs = source.enqueue_many(prepare())
        except BaseException as error:
            vars(error)["jobs"] = announce(vars(error).get("jobs", []))
            raise
        return announce(jobs)

    def get_result(self, result_id: str) -> Any:
        id = str(result_id)
        for source, reference in self._references(id):
            if (result := _results.read(source, id, reference)) is not None:
                return result
        raise self._framework.does_not_exist(id)

    def _job_of(self, result: Any) -> JobHandle[Any]:
        """Return the handle of a result; see the function job_of."""
        for source, reference in self._references(result.id):
            if source.name in (result.task.module_path, result.task.queue_name):
                job = source.job(reference)
                job.duplicate = isinstance(result.id, _result_ids.DuplicateId)
                job.canceling = job.duplicate and result.id.canceling
                recall_transaction(job, result.id)
                return job
        raise self._framework.does_not_exist(result.id)

    def save_metadata(self, result_id: str, metadata: dict[str, Any]) -> None:
        """Only django-tasks 0.11 calls this."""
        save_metadata(result_id, metadata)

    async def asave_metadata(self, result_id: str, metadata: dict[str, Any]) -> None:
        await sync_to_async(self.save_metadata)(result_id, metadata)

    def check(self, **kwargs: Any) -> Iterator[checks.CheckMessage]:
        if not apps.is_installed("regent.django"):
            yield checks.Error('regent.django.Backend needs "regent.django" in INSTALLED_APPS.', id="regent.E001")
        if (connection := connections[alias()]).vendor != "postgresql":
            text = f"Regent needs PostgreSQL, but the database {connection.alias!r} is {connection.display_name}."
            yield checks.Error(text, hint="Set REGENT_DATABASE to another alias.", id="regent.E002")
        for queue, options in self.options.items():
            if options.get("retry_limit", 0) is None:
                text = f"retry_limit of the queue {queue!r} is None, which means neither no retries nor unlimited ones."
                yield checks.Error(text, hint="Write 0 for no retries, or another number.", id="regent.E006")
        for key, options in (*self.options.items(), *self._task_options.items()):
            for name, path in dotted_paths(options).items():
                try:
                    import_string(path)
                except ImportError as error:
                    yield checks.Error(f"{name} of {key!r} cannot be imported: {error}", id="regent.E003")
        for path in self._task_options:
            try:
                self._own_task(self._import_task(path))
            except (ImproperlyConfigured, TypeError, ValueError) as error:
                yield checks.Error(str(error), id="regent.E004")
        yield from self._check_limits()

    def _check_limits(self) -> Iterator[checks.CheckMessage]:
        """Refuse the tasks that have left a limited queue by getting options, and have no such limit of their own."""
        if not any(options.get(limit) for options in self.options.values() for limit in _LIMITS):
            return  # the other checks import no tasks
        try:
            own_tasks = self._find_own_tasks()
        except ImproperlyConfigured, TypeError, ValueError:  # regent.E004 or the worker reports that
            return
        for task in own_tasks:
            queue = task.django_queue
            own = getattr(task._owner.func, OPTIONS_ATTRIBUTE, {}) | self._task_options.get(task.name, {})
            for limit in _LIMITS:
                if (value := self.options.get(queue, {}).get(limit)) and limit not in own:
                    yield checks.Error(
                        f"The task {task.name!r} has options, so it would run beside the queue {queue!r} with another "
                        f"{limit} of {value!r}, instead of sharing the queue's.",
                        hint=f"Divide the limit, and give the task its own {limit}. Or remove the task's options.",
                        id="regent.E005",
                    )

    def _find_own_tasks(self) -> list[QueueTask]:
        """Import the project's tasks, and return Regent's for those that have options and could use this backend."""
        autodiscover_modules("tasks")
        add_tasks_of_other_backends()
        named = [self._import_task(path) for path in self._task_options]
        decorated = [task for task in list(declared.values()) if hasattr(task.func, OPTIONS_ATTRIBUTE)]
        usable = (t for t in decorated if t.backend == self.alias or not isinstance(t.get_backend(), Backend))
        found = (self._own_task(task) for task in (*named, *usable) if task.queue_name in self.queues)
        return list({own.name: own for own in found if own}.values())

    def _import_task(self, path: str) -> Any:
        """Only the settings can make a worker import a module."""
        try:
            task = import_string(path)
        except ImportError as error:
            raise ImproperlyConfigured(f"{path!r} in TASK_OPTIONS cannot be imported: {error}") from None
        if (own_path := getattr(task, "module_path", None)) != path:
            problem = f"must be written {own_path!r}" if own_path else "is not a task of django.tasks"
            raise ImproperlyConfigured(f"{path!r} in TASK_OPTIONS {problem}")
        if task.queue_name not in self.queues:
            raise ImproperlyConfigured(f"{path!r} in TASK_OPTIONS has the queue {task.queue_name!r}, not one of QUEUES")
        return declared.setdefault(path, task)

    def _own_task(self, task: Any) -> QueueTask | None:
        """Return the task that runs only this one, if it has options."""
        path, decorated = task.module_path, getattr(task.func, OPTIONS_ATTRIBUTE, None)
        if path not in self._own_tasks and (decorated is not None or path in self._task_options):
            owner = declared.setdefault(path, task)
            options = self.options.get(owner.queue_name, {}) | (decorated or {}) | self._task_options.get(path, {})
            self._own_tasks[path] = queue_task(self.alias, type(self), owner.queue_name, options, owner)
        return self._own_tasks.get(path)

    def _source(self, task: Any) -> QueueTask:
        """Return the task that takes the new jobs of one of django.tasks."""
        self.validate_task(task)
        if (own := self._own_task(task)) is None:
            return self._queue_tasks[task.queue_name]
        if task.queue_name != own.django_queue:
            text = f"task {own.name!r} has options and thus a queue of its own, so queue_name cannot move it"
            raise framework_of(task).invalid_task(text)
        return own

    def _references(self, id: str) -> Iterator[tuple[QueueTask, str]]:
        """Yield each task whose checksum an id has, with the reference that its job would have."""

        def sources() -> Iterator[QueueTask]:
            yield from (known := [*self._queue_tasks.values(), *self._own_tasks.values()])
            with contextlib.suppress(ImproperlyConfigured):  # the checks and the worker report that
                yield from (own for own in self._find_own_tasks() if own not in known)

        for source in sources():
            if parts := _result_ids.parse(source.name, id):
                yield source, job_reference(source.name, *parts)

    def _call(self, source: QueueTask, task: Any, args: Any, kwargs: Any) -> tuple[Call, EnqueueOptions]:
        now, at, framework = datetime.now(UTC), task.run_after and aware(task.run_after), framework_of(task)
        args, kwargs = framework.normalize_json(args), framework.normalize_json(kwargs)
        overrides = task.priority or (source._settings.priority and not source._settings._key_option)
        options: EnqueueOptions = {"priority": priority_of(task.priority)} if overrides else {}
        if at is not None and at > now:
            options |= {"at": at, "id": _result_ids.timer_id(source.name, at)}
        return Call(task.module_path, args, kwargs, int(task.priority), at, now), options

    def _announce(self, task: Any, source: QueueTask, call: Call, job: JobHandle[Record]) -> Any:
        """Return the result of an enqueue, and send Django's signal unless it has stored nothing."""
        id = _result_ids.result_id(source.name, *fields_of(job.reference)[1:3])
        result = task_result(task, _result_ids.DuplicateId(id) if job.duplicate else id, "READY", call, Record())
        if job.canceling:
            result.id.canceling = True
        if not job.duplicate:
            remember_transaction(job, id)
            framework_of(task).signals.task_enqueued.send(type(self), task_result=result)
        return result

    def _define(self, queue: str) -> QueueTask:
        options = self.options.get(queue, {})
        if not isinstance(options, dict):
            raise TypeError(f"the options of the queue {queue!r} must be a dict")
        if unknown := options.keys() - _OPTIONS:
            raise ValueError(f"a queue has no option {min(unknown)!r}, only {', '.join(_OPTIONS)}")
        return queue_task(self.alias, type(self), queue, options)
