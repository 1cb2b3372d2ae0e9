"""Tasks: a function with the queue that feeds it."""

import contextlib
import copy
import functools
from collections.abc import Callable
from dataclasses import dataclass, field
from typing import TYPE_CHECKING, Any, ClassVar, Generic, Self, TypeVar, Unpack, cast

from .._core._exchange import Caller, members
from .._core._types import Message
from .._operations import _jobs
from .._worker._task_failure import HOOKS
from ._celery_names import METHODS, no_option
from ._emit import call_emitting
from ._enqueue import EnqueueOptions, NewJob, check_key, check_options, merge_options
from ._function import Bound, TaskFunction
from ._hook import hook_function
from ._journal_run import call_function
from ._journal_step import call_directly
from ._options import KEY_OPTIONS, TaskOptions, TaskSettings, in_seconds
from ._payload import PayloadFunction
from ._recorded import recorded_parameters

V = TypeVar("V")
R = TypeVar("R")


@dataclass(frozen=True, slots=True, eq=False)
class PreparedJob:
    """A checked job that is not stored yet. A task's prepare returns it, and its enqueue_many takes it."""

    _task: BaseTask[Any, Any]
    _data: Any
    _size: int
    _partition: str | None
    _unique: bool | str
    _options: dict[str, Any]
    _headers: dict[str, str] = field(default_factory=dict)


class BaseTask(Generic[V, R]):
    """What the tasks of both clients share. V is the type of the payload, and R that of the output."""

    name: str
    """The name of the task and of its queue."""

    _function_kind: ClassVar[type[TaskFunction]] = PayloadFunction
    _manages_steps: ClassVar[bool] = False  # its function begins runs, and refuses the jobs that need one
    _within: object = None
    _records_parameters = False  # the payloads of hooks and of django.tasks are not the arguments of their functions

    def __init__(
        self, client: Caller | Callable[[], Caller], name: str, function: Callable[..., Any], options: TaskOptions
    ):
        """client can be a function, which is called at each use, for a framework that learns its database late."""
        functools.update_wrapper(cast(Any, self), function, updated=())
        self.name, self._client, self._original = name, client, function
        self._function = self._function_kind(name, function, options.get("supplied"))
        self._plain = self  # the task without using
        given: Any = dict(options)
        for option in (*KEY_OPTIONS, "unique"):
            if callable(given.get(option)):
                given[option] = self._function.key_function(option, given[option])
        self._settings = check_task(name, given)
        self._options: dict[str, Any] = {}
        self._sets_concurrency = "concurrency" in options
        self._hooks: dict[str, BaseTask[Any, Any]] = {  # the tasks that run them, by option
            option: BaseTask(client, f"{name}.{option}", hook_function(self, option), {"steps": self._settings.steps})
            for option in HOOKS
            if getattr(self._settings, option)
        }
        self._cron: dict[str, Any] = {}  # a producer leaves the schedule to the workers
        if self._settings.cron:
            schedule = members(name="cron", cron=self._settings.cron, timezone=self._settings.timezone)
            self._cron["schedules"] = [schedule | self._periodic().members()]

    @property
    def _definition(self) -> dict[str, Any]:
        """The parameters are added at the first use, because annotations can name classes that are defined later."""
        definition = self._settings.definition
        if self._plain._records_parameters:
            with contextlib.suppress(TypeError, NameError):  # a call or a job reports an invalid annotation
                definition["jobs"] = definition["jobs"] | members(parameters=recorded_parameters(self._function))
            self._plain._records_parameters = False
        return definition

    @property
    def _worker_definition(self) -> dict[str, Any]:
        return self._definition | self._cron

    def __repr__(self) -> str:
        return f"<task {self.name!r}>"

    if not TYPE_CHECKING:  # which would otherwise accept any attribute

        def __getattr__(self, name: str) -> Any:
            if name in METHODS:
                raise AttributeError(f"a task has no method {name!r} (use {METHODS[name]})")
            return object.__getattribute__(self, name)

    @property
    def client(self) -> Caller:
        return self._client() if callable(self._client) else self._client

    def using(self, *, within: object = None, **options: Unpack[EnqueueOptions]) -> Self:
        """Return a copy of the task whose jobs have these options, which are those of Task.enqueue.

        Calls can be chained. A later option replaces an earlier one, except that headers are combined.
        """
        task = copy.copy(self)
        task._options = merge_options(self._options, check_options(options))
        task._within = self._within if within is None else within
        return task

    def _call(self, message: Message) -> Any:
        """Call the function for the current job, and return its result or an awaitable for that."""
        if self._manages_steps:
            return call_emitting(self._function.call, message)
        if self._settings.steps:
            retries, has_mailbox = self._settings.retries, self._settings.mailbox
            return call_function(retries, self._function.call, message, has_mailbox=has_mailbox)
        return call_function(None, call_emitting, self._function.call, message)

    def _call_directly(self, args: tuple[Any, ...], kwargs: dict[str, Any]) -> Any:
        return call_directly(self._original, args, kwargs) if self._settings.steps else self._original(*args, **kwargs)

    def _decode_for_parent(self, output: Any) -> Any:
        """Return what the job that has spawned a child of this task sees of its output."""
        return self._function.decode_output(output)

    def _in_transaction(self) -> bool:
        return self._within is not None

    def _describe(self, value: Any) -> tuple[object, dict[str, Any]]:
        """Return what a test sees as the task and the arguments of a job."""
        return self._plain, self._function.arguments(value)

    def _prepare(self, call: Bound, options: dict[str, Any]) -> PreparedJob:
        options, settings = merge_options(self._options, options), self._settings
        unique = options.get("unique_key") or settings.unique_of(call.value)
        if unique is True:
            unique = self._function.default_key(call) or True
        return PreparedJob(self, call.data, call.size, settings.partition_of(call.value), unique, options, call.headers)

    def _new_job(self, job: PreparedJob) -> NewJob:
        options = job._options if job._task is self else merge_options(self._options, job._options)
        unique, priority = options.get("unique_key", job._unique), self._settings.priority_of(options.get("priority"))
        expires = None if "expires_at" in options else options.get("expires", self._settings.expires)
        headers = options.get("headers", {}) | job._headers
        return NewJob(job._data, job._size, job._partition, priority, unique, expires, headers, options)

    def _periodic(self) -> NewJob:
        """Return the job of cron."""
        return self._new_job(self._prepare(self._function.periodic(), {}))

    def _new_item(self, item: object) -> NewJob:
        """Return the job for an item of enqueue_many."""
        if not isinstance(item, PreparedJob):
            if not isinstance(self._function, PayloadFunction):
                remedy = "each job must come from its prepare, as in task.prepare(a, b)"
                raise TypeError(f"task {self.name!r} has arguments, so {remedy}")
            return self._new_job(self._prepare_call((item,), {}))
        if item._task._plain is not self._plain:
            raise ValueError(f"the job was prepared by task {item._task.name!r}, not by {self.name!r}")
        if item._task._within is not None and item._task._within is not self._within:
            raise ValueError("within applies to all jobs: write task.using(within=...).enqueue_many(...)")
        return self._new_job(item)

    def _prepare_call(self, args: tuple[Any, ...], kwargs: dict[str, Any]) -> PreparedJob:
        return self._prepare(self._function.bind(args, kwargs), {})

    def _debounced(self, key: str | int, args: tuple[Any, ...], kwargs: dict[str, Any]) -> list[NewJob]:
        if "id" in self._options:
            raise TypeError("debounce cannot be combined with id")
        if not self._options.keys() & {"delay", "at"}:
            raise TypeError("debounce needs delay or at: write using(delay=30).debounce(key, ...)")
        options = {"debounce_key": check_key("the key of debounce", key)}
        return [self._new_job(self._prepare(self._function.bind(args, kwargs), options))]

    def _own(self, reference: str) -> str:
        """Check a reference, which an application may have taken from a request."""
        if _jobs.queue_of(reference) != self.name:
            raise ValueError(f"reference is not that of a job of task {self.name!r}")
        return reference


Kinds = tuple[type[BaseTask[Any, Any]], type[BaseTask[Any, Any]]]
"""A client's classes for tasks with a payload and with arguments."""


def check_task(name: str, options: TaskOptions) -> TaskSettings:
    """Check the name and the options of a task."""
    if not isinstance(name, str):
        raise TypeError('a task needs a name, which is also that of its queue: write task("name")')
    if not name:
        raise ValueError("the name of a task must not be empty")
    if unknown := options.keys() - TaskOptions.__optional_keys__:
        raise TypeError(no_option("a task", unknown))
    return TaskSettings(**in_seconds(options))


def define(
    kinds: Kinds,
    client: Caller | Callable[[], Caller],
    tasks: dict[str, BaseTask[Any, Any]],
    name: str,
    arguments: bool,
    options: TaskOptions,
) -> Callable[[Any], Any]:
    """Return the decorator that creates a task and adds it to tasks."""
    check_task(name, options)  # without parentheses after task, the decorator would never be called
    if not isinstance(arguments, bool):
        raise TypeError(f"arguments must be True or False, not {arguments!r}")

    def decorate(function: Callable[..., Any]) -> BaseTask[Any, Any]:
        by_name = arguments or not PayloadFunction(name, function, options.get("supplied")).takes_payload()
        task = kinds[by_name](client, name, function, options)
        task._records_parameters = True
        if tasks.setdefault(name, task) is not task:
            raise ValueError(f"there is already a task {name!r}")
        return task

    return decorate
