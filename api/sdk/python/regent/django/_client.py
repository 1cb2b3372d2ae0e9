"""The project's client. Its tasks use Django's connection, so only a worker and the console start its server."""

from collections.abc import Awaitable, Callable, Generator, Iterator, Mapping
from datetime import datetime
from typing import Any, Generic, Literal, ParamSpec, Protocol, Self, TypeVar, Unpack, overload

from asgiref.sync import sync_to_async
from django.conf import settings
from django.db import DatabaseError, connections, transaction
from django.db.transaction import TransactionManagementError
from django.utils import timezone

from .. import Regent
from .._core._exchange import Exchange, drive
from .._core._statement import sqlstate
from .._core._types import Message, Priority, RegentError
from .._django_support._django_database import Alias
from .._embedding._embed import URL, ChildTransport
from .._operations import _jobs, _journal
from .._operations._emitted import EmittedItem
from .._operations._jobs import JobStatus
from .._operations._journal import JournalEntry
from .._operations._output import output_members
from .._sql import _statements
from .._sql._drivers import Autocommit
from .._tasks._children import ChildOutcome
from .._tasks._decorators import E, WithPayload
from .._tasks._enqueue import JobOptions, NewJob
from .._tasks._filter import JobFilter
from .._tasks._follower import Follower, Update
from .._tasks._job import JobHandle, capture_of
from .._tasks._kinds import ArgumentTask, BlockingTask, Task
from .._tasks._listed_job import ListedJob
from .._tasks._options import TaskOptions
from .._tasks._query import Row, Scope
from .._tasks._schedule import ScheduleOptions
from .._tasks._task import define
from ..rest.models.job import Job
from ..rest.models.periodic_schedule import PeriodicSchedule
from ..rest.models.redrive_job_response import RedriveJobResponse
from . import _queries
from ._database import alias, direct_alias, execute, has_transaction, in_test_case, in_transaction

P = ParamSpec("P")
V = TypeVar("V")
R = TypeVar("R")

_FUNCTIONS: dict[object, str] = {_jobs.status: "get_job_v2", _jobs.cancel: "cancel_job_v2", _jobs.retry: "retry_job_v1"}


class _Job(JobHandle[R]):
    # Identifies the transaction that has enqueued the job, because Django replaces this list when one ends.
    _commit_hooks: object = None
    _needs_server = False

    def wait(self, timeout: float | None = None) -> R:
        self._require_commit()
        return super().wait(timeout)

    def watch(self, timeout: float | None = None) -> Iterator[JobStatus[R]]:
        self._require_commit()
        return super().watch(timeout)

    def send_signal(self, name: str, value: object = None, *, within: object = None) -> bool:
        if within is not None or capture_of(self._task.client):
            return super().send_signal(name, value, within=within)
        return _as_request(_statements.signal(self.reference, name, _journal.signal_value(name, value)))

    def send(self, value: object, *, id: str | None = None, within: object = None) -> bool:
        if within is not None or capture_of(self._task.client):
            return super().send(value, id=id, within=within)
        return _as_request(_statements.send(self.reference, _journal.mailbox_value(value, id), id))

    def redrive(self, *, from_step: str | None = None, dry_run: bool = False) -> RedriveJobResponse:
        if capture_of(self._task.client):
            return super().redrive(from_step=from_step, dry_run=dry_run)
        request = _journal.redrive_request(from_step, dry_run)
        return RedriveJobResponse.from_dict(_as_request(_statements.redrive(self.reference, request)))

    def journal(self) -> list[JournalEntry]:
        if capture_of(self._task.client):
            return super().journal()
        return _as_request(_journal.read_journal(self.reference, _statements.journal_page))

    def children(self, name: str) -> list[ChildOutcome[Any]]:
        if capture_of(self._task.client):
            return super().children(name)
        read = _journal.read_children(self.reference, name, _children_page)
        return self._outcomes(drive(read, _as_request))

    def _known_tasks(self) -> Mapping[str, Any]:
        return regent._scope().tasks

    def _require_commit(self) -> None:
        is_uncommitted = self._commit_hooks is connections[alias()].run_on_commit
        if is_uncommitted and self.status().state in ("scheduled", "pending", "retrying", "postponed"):
            raise TransactionManagementError(
                f"no worker can run the job of task {self._task.name!r}, because its transaction has not committed; "
                "wait after the atomic block, or in a test call run_tasks first"
            )

    def emitted(self, *, after: str | None = None, timeout: float | None = None) -> Iterator[EmittedItem]:
        self._require_commit()
        return super().emitted(after=after, timeout=timeout)

    def _poll(self, follower: Follower, longest: float, lent: bool) -> Update | None:
        # Without a slot, a task asks the worker's server, because the jobs that have slots may need every connection.
        if lent:
            return JobHandle[R](self._task, self.reference)._poll(follower, longest, lent)
        return super()._poll(follower, longest, lent)

    def _update(self, follower: Follower, longest: float) -> Exchange[Update]:
        """Query the database, unless only a server can decrypt the values."""
        if not (self._needs_server or capture_of(self._task.client)):
            job = execute(_statements.job("get_job_v2", self.reference, self._task._settings.group))
            read = _statements.emitted_page(self.reference, follower.after)
            page = _as_request(read) if follower.wants_values else None
            self._needs_server = bool(page and any(item.get("encrypted") for item in page["items"]))
            if not self._needs_server:
                return Update((job.state, job.attempts, job.run_at, job.progress, job.output_pending), job, page)
        return (yield from super()._update(follower, longest))

    def _call(self, operation: Callable[..., Exchange[Job]], **options: bool) -> Exchange[JobStatus[R]]:
        def in_database(reference: str, *, group: str, force: bool = False) -> Exchange[Job]:
            yield from ()  # it makes no request
            return execute(_statements.job(_FUNCTIONS[operation], reference, group, _jobs.check_force(force)))

        return super()._call(operation if capture_of(self._task.client) else in_database, **options)


def _children_page(reference: str, name: str, after: str | None) -> Generator[_statements.Operation[Any], Any, Any]:
    """Yield the operation, so that the caller can turn its refusal into a RegentError."""
    return (yield _statements.children_page(reference, name, after))


class DjangoListedJob(ListedJob[V, R], _Job[R]):
    """A ListedJob of Django's client."""


class DjangoScope(Scope):
    """Outside a transaction, each step of a change commits."""

    def request(self, filter: JobFilter) -> Row:
        times: Any = {name: aware(at) for name in ("since", "until") if isinstance(at := filter.get(name), datetime)}
        return super().request(filter if settings.USE_TZ else filter | times)

    def run(self, exchange: Exchange[R]) -> R:
        if capture_of(self.client):
            return super().run(exchange)
        return drive(exchange, lambda request: _as_request(_queries.statement_of(request)))

    def listed(self, row: Row) -> ListedJob[Any, Any]:
        return DjangoListedJob(self.source(row["queue"]), row)

    def handle(self, reference: str, group: str | None) -> JobHandle[Any]:
        return _Job(self.owner(reference, group), reference)


def remember_transaction(job: Any, result_id: str) -> None:
    """Note the open transaction of a job of django.tasks on its connection, because its result has no room for that."""
    if job._commit_hooks is not None:
        attributes = vars(connections[alias()])
        if attributes.get("_regent_results", (None,))[0] is not job._commit_hooks:
            attributes["_regent_results"] = job._commit_hooks, set()
        attributes["_regent_results"][1].add(result_id)


def recall_transaction(job: Any, result_id: str) -> None:
    """Make a new handle know what remember_transaction has noted."""
    hooks, ids = vars(connections[alias()]).get("_regent_results", (None, ()))
    job._commit_hooks = hooks if result_id in ids else None


class _InDjango(BlockingTask[V, R]):
    """A task whose jobs are enqueued, read and canceled in the current transaction, if there is one."""

    def __init__(self, client: Any, name: str, function: Callable[..., Any], options: TaskOptions):
        if options.get("cron") and options.get("timezone") is None:
            options = options | {"timezone": settings.TIME_ZONE}
        super().__init__(client, name, function, options)

    def using(
        self,
        *,
        within: object = None,
        run_after: datetime | None = None,
        priority: Priority | int | None = None,
        **options: Unpack[JobOptions],
    ) -> Self:
        """Also take Django's options: run_after is at, a positive priority is high, and a negative one low."""
        if run_after is not None:
            if options.get("at") is not None:
                raise TypeError("run_after cannot be combined with at")
            options["at"] = aware(run_after) if isinstance(run_after, datetime) and not settings.USE_TZ else run_after
        named = priority_of(priority) if isinstance(priority, int) else priority
        return super().using(within=within, priority=named, **options)

    def job(self, reference: str) -> JobHandle[R]:
        return _Job(self._plain, self._own(reference))

    def _scope(self) -> Scope:
        return DjangoScope(self.client, {self.name: self._plain}, self.name)

    def set_schedule(self, name: str, cron: str, **options: Unpack[ScheduleOptions]) -> PeriodicSchedule:
        """The default of timezone is TIME_ZONE."""
        options["timezone"] = options.get("timezone") or settings.TIME_ZONE
        return super().set_schedule(name, cron, **options)

    def _in_transaction(self) -> bool:
        return super()._in_transaction() or (not capture_of(self.client) and has_transaction())

    def _store(self, jobs: list[NewJob], within: object, many: bool = False) -> list[JobHandle[R]]:
        hooks = None
        if within is not None or capture_of(self.client):
            stored = super()._store(jobs, within, many)
        elif not (has_transaction() or self.client._middleware.push):  # middleware could fail after the statement
            stored = super()._store(jobs, Autocommit(connections[alias()]), many)
        else:
            with in_transaction() as connection:
                stored = super()._store(jobs, connection, many)
                if connection.in_atomic_block and connection.commit_on_exit:  # a manual commit keeps the list
                    hooks = connection.run_on_commit
        handles: list[_Job[R]] = [_Job(self._plain, job.reference, duplicate=job.duplicate) for job in stored]
        for handle, job in zip(handles, stored, strict=True):
            handle.canceling = job.canceling
            handle._commit_hooks = None if handle.duplicate else hooks  # the first job may have committed
        return list(handles)

    async def _store_apart(self, job: NewJob, within: object) -> JobHandle[R]:
        handles: list[JobHandle[R]] = await sync_to_async(self._store)([job], within)
        return handles[0]


class DjangoTask(_InDjango[V, R], Task[V, R]):
    """A Task of Django's client."""


class DjangoArgumentTask(_InDjango[Any, R], ArgumentTask[P, R], Generic[P, R]):
    """An ArgumentTask of Django's client."""


class _Decorator(Protocol):
    @overload
    def __call__(self, function: WithPayload[V, E], /) -> DjangoTask[V, E]: ...
    @overload
    def __call__(self, function: WithPayload[V, Awaitable[E]], /) -> DjangoTask[V, E]: ...
    @overload
    def __call__(self, function: Callable[P, E] | WithPayload[V, E], /) -> DjangoArgumentTask[P, E]: ...
    @overload
    def __call__(
        self, function: Callable[P, Awaitable[E]] | WithPayload[V, Awaitable[E]], /
    ) -> DjangoArgumentTask[P, E]: ...


class _ArgumentDecorator(Protocol):
    @overload
    def __call__(self, function: Callable[P, E], /) -> DjangoArgumentTask[P, E]: ...
    @overload
    def __call__(self, function: Callable[P, Awaitable[E]], /) -> DjangoArgumentTask[P, E]: ...


def priority_of(number: int) -> Priority:
    """Return Regent's priority for one of Django."""
    return "high" if number > 0 else "low" if number < 0 else "normal"


def aware(time: datetime) -> datetime:
    """Give the project's zone to a time that has none."""
    return time if timezone.is_aware(time) else time.replace(tzinfo=timezone.get_default_timezone())


class _Client(Regent):
    def __init__(self, *, pool_size: int | None = None, program: str | None = None, **options: Any):
        super().__init__(URL, **options)
        self._transport = ChildTransport(Alias(alias()), False, pool_size, program)
        self._transport.names_users = True
        self._transport.direct = Alias(direct) if (direct := direct_alias()) else None
        self._transport.environment.setdefault("REGENT_ROLE_TENANT", "true")  # where Django's connection enqueues
        self._transport.attach(self.rest)
        # The app replaces it with a scope that also has the tasks of django.tasks.
        self._project_scope: Callable[[], Scope] = lambda: DjangoScope(self, self._tasks)

    @overload  # type: ignore[override]  # mypy cannot compare the overloads of the decorators
    def task(self, name: str, *, arguments: Literal[False] = False, **options: Unpack[TaskOptions]) -> _Decorator: ...
    @overload
    def task(self, name: str, *, arguments: Literal[True], **options: Unpack[TaskOptions]) -> _ArgumentDecorator: ...
    def task(self, name: str, *, arguments: bool = False, **options: Unpack[TaskOptions]) -> Any:
        return define((DjangoTask, DjangoArgumentTask), self, self._tasks, name, arguments, options)

    def _scope(self) -> Scope:
        return self._project_scope()

    def set_output(self, message: Message, value: Any, *, ttl: float | None = None) -> None:
        if capture_of(self) or not in_test_case():
            return super().set_output(message, value, ttl=ttl)
        return _as_request(_statements.set_output(output_members(message, ttl), value))


def _as_request(operation: _statements.Operation[R]) -> R:
    """Run an operation in the current transaction, if any. A refusal raises RegentError and aborts nothing."""
    try:
        with transaction.atomic(alias()):
            return execute(operation)
    except DatabaseError as error:
        if not (code := sqlstate(error) or "").startswith("QN"):
            raise
        refusal = RegentError(str(error).partition("\n")[0], int(code[2:]), code)
        refusal._invalid = getattr(getattr(error.__cause__, "diag", None), "message_detail", None) or ""
        raise refusal from error


regent = _Client(**getattr(settings, "REGENT_OPTIONS", {}))
"""A client of the database REGENT_DATABASE, as from Regent.embed. The command regent_worker runs its tasks."""
