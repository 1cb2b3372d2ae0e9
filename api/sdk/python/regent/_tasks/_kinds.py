"""The tasks of the two clients, each with one payload or with arguments."""

import asyncio
from collections.abc import AsyncIterable, Iterable
from typing import Annotated, Any, Generic, ParamSpec, TypeVar, Unpack, overload

from .._core._exchange import drive, drive_async, run, run_async
from .._sql import _first_use
from .._worker._advice import refuse_repeated_main
from ..rest.models.periodic_schedule import PeriodicSchedule
from . import _enqueue, _query, _schedule
from ._arguments import ArgumentFunction
from ._bulk import Bulk
from ._children import AsyncChild, AsyncChildren, Child, Children
from ._enqueue import EnqueueOptions, NewJob
from ._filter import JobFilter
from ._job import AsyncJobHandle, JobHandle, capture_of
from ._journal_spawn import Source, source_of, source_of_call, spawn, spawn_async
from ._listed_job import AsyncListedJob, ListedJob
from ._payload import PayloadFunction
from ._query import AsyncJobs, JobCounts, Jobs, Scope
from ._schedule import ScheduleOptions
from ._task import BaseTask, PreparedJob

P = ParamSpec("P")
V = TypeVar("V")
R = TypeVar("R")

Keyword = Annotated[Any, EnqueueOptions]
"""An argument of the function, or one of these options."""

NO_PAYLOAD: Any = object()

_OPTIONS = EnqueueOptions.__optional_keys__ | {"within"}


class _Payload(BaseTask[V, R]):
    _function: PayloadFunction

    def _split(self, payload: object, more: tuple[Any, ...], keywords: dict[str, Any]) -> PreparedJob:
        """Prepare a call. A keyword is an option only if the function cannot receive it."""
        args: tuple[Any, ...] = () if payload is NO_PAYLOAD else (payload, *more)
        options: dict[str, Any] = {}
        for name in _OPTIONS.intersection(keywords):
            parameters = self._function._parameters
            if parameters.others and name not in (*parameters.named, "within"):  # a transaction is never an argument
                raise TypeError(
                    f"task {self.name!r} takes any keyword, so {name!r} can be an option or an argument: for the "
                    f"option write using({name}=...), and for the argument define the task with arguments=True"
                )
            if not parameters.takes_keyword(name, after=len(args)):
                options[name] = keywords.pop(name)
        return (BaseTask.using(self, **options) if options else self)._prepare_call(args, keywords)

    @overload
    def __call__(self, payload: V, /, *args: Any, **kwargs: Any) -> Any: ...
    @overload
    def __call__(self, /, **kwargs: Any) -> Any: ...
    def __call__(self, /, *args: Any, **kwargs: Any) -> Any:
        """Call the function directly, as in a unit test."""
        return self._call_directly(args, kwargs)

    def prepare(self, payload: V = NO_PAYLOAD, /, *more: Any, **options: Keyword) -> PreparedJob:
        """Check a job as enqueue does, and return it for enqueue_many."""
        return self._split(payload, more, options)

    def spawn(self, name: str, payload: V = NO_PAYLOAD, /, *more: Any, **options: Keyword) -> Child[R]:
        """Enqueue a child of the running job, unless an earlier run has done so. The job's task needs steps=True.

        name identifies the spawn in that job, which can use it only once. The rest is what enqueue takes, except
        within. The child inherits the job's priority, and is canceled with it.
        """
        return Child(*spawn(self._one(payload, more, options), name, [None]))

    async def aspawn(self, name: str, payload: V = NO_PAYLOAD, /, *more: Any, **options: Keyword) -> AsyncChild[R]:
        """Do the same as spawn in an async function."""
        return AsyncChild(*await spawn_async(self._one(payload, more, options), name, [None]))

    def spawn_many(self, name: str, jobs: Iterable[V | PreparedJob], /) -> Children[R]:
        """Do the same as spawn for each payload or job from prepare. The options come from using.

        The iterable can have any length, because it is sent in chunks, and a generator can use steps and waits. Only a
        spawn that was interrupted reads it again. It then recognizes the items in any order by their id, or else by
        their arguments, so give an id to those that contain a time or a random value.
        """
        return Children(*spawn(source_of(self), name, jobs))

    async def aspawn_many(
        self, name: str, jobs: Iterable[V | PreparedJob] | AsyncIterable[V | PreparedJob], /
    ) -> AsyncChildren[R]:
        """Do the same as spawn_many in an async function."""
        return AsyncChildren(*await spawn_async(source_of(self), name, jobs))

    def _one(self, payload: object, more: tuple[Any, ...], options: dict[str, Any]) -> Source:
        return source_of_call(self, lambda: self._split(payload, more, options))


class _Arguments(BaseTask[Any, R], Generic[P, R]):
    _function_kind = ArgumentFunction

    def __call__(self, /, *args: P.args, **kwargs: P.kwargs) -> Any:
        """Call the function directly, as in a unit test."""
        return self._call_directly(args, kwargs)

    def prepare(self, /, *args: P.args, **kwargs: P.kwargs) -> PreparedJob:
        """Check a job as enqueue does, and return it for enqueue_many."""
        return self._prepare_call(args, kwargs)

    def spawn(self, name: str, /, *args: P.args, **kwargs: P.kwargs) -> Child[R]:
        """Enqueue a child with these arguments, as Task.spawn does. The options come from using."""
        return Child(*spawn(source_of_call(self, lambda: self._prepare_call(args, kwargs)), name, [None]))

    async def aspawn(self, name: str, /, *args: P.args, **kwargs: P.kwargs) -> AsyncChild[R]:
        """Do the same as spawn in an async function."""
        source = source_of_call(self, lambda: self._prepare_call(args, kwargs))
        return AsyncChild(*await spawn_async(source, name, [None]))

    def spawn_many(self, name: str, jobs: Iterable[PreparedJob], /) -> Children[R]:
        """Enqueue jobs from prepare as children, as Task.spawn_many does."""
        return Children(*spawn(source_of(self), name, jobs))

    async def aspawn_many(
        self, name: str, jobs: Iterable[PreparedJob] | AsyncIterable[PreparedJob], /
    ) -> AsyncChildren[R]:
        """Do the same as spawn_many in an async function."""
        return AsyncChildren(*await spawn_async(source_of(self), name, jobs))


class BlockingTask(BaseTask[V, R]):
    def job(self, reference: str) -> JobHandle[R]:
        """Return the job with a reference. It makes no request, and raises ValueError for that of another task."""
        return JobHandle(self._plain, self._own(reference))

    def jobs(self, **filter: Unpack[JobFilter]) -> Jobs[V, R]:
        """Return the task's stored jobs that match all given conditions, to list, count or change them.

        Args:
            state: One state or several. retrying means that a job has failed, and postponed that it has asked to wait.
            match: Arguments by name, such as {"account": 7}, or members of a single argument. A dict or a list matches
                those that contain it, and an argument that was left out has its default. On an encrypted task, the
                query raises RegentError.
            error: A part of the last error, which is case-sensitive.
            key: The key from order_by, one_run_per or partition_by.
            since: The earliest time at which a job has finished, or if it has not, at which it was enqueued. It must
                have a zone.
            until: Only the jobs for which that time is before this one.
        """
        return Jobs(self._scope(), filter)

    def counts(self) -> JobCounts:
        """Return the number of the task's stored jobs in each state."""
        return self.jobs().counts()

    def find(self, *, id: str | int | None = None, unique_key: str | int | None = None) -> ListedJob[V, R] | None:
        """Return the newest stored job with an id, or that has or had a unique key. Return None if there is none."""
        scope = self._scope()
        row = scope.run(_query.find(scope, id, unique_key))
        return scope.listed(row) if row else None

    def _scope(self) -> Scope:
        return Scope(self.client, {self.name: self._plain}, self.name)

    def debounce(self, key: str | int, /, *args: Any, **kwargs: Any) -> JobHandle[R]:
        """Store a job with these arguments, or replace the one with this key that is not due yet.

        It needs the option delay or at from using. After a replacement the handle's duplicate is true, and earlier
        handles refer to the new job. Once a job is due or canceled, its key starts another.
        """
        return self._store(self._debounced(key, args, kwargs), self._within)[0]

    def set_schedule(self, name: str, cron: str, **options: Unpack[ScheduleOptions]) -> PeriodicSchedule:
        """Enqueue a job with args and kwargs at the times of cron. It replaces the task's schedule with this name.

        The task's key, priority, expiry and uniqueness apply, as do such options from using. timezone, catch_up and
        paused are those of Schedules.set. To list, pause or delete schedules, use Regent.schedules(task.name).
        """
        return run(self.client, _schedule.set_schedule(self, name, cron, options))

    def _store(self, jobs: list[NewJob], within: object, many: bool = False) -> list[JobHandle[R]]:
        _refuse_repeats(jobs)
        client, arguments = self.client, (self.name, self._definition, jobs)
        if capture := capture_of(client):
            stored = capture.add(self._plain, jobs)
        elif within is None:
            stored = run(client, _enqueue.send(client, *arguments, many))
        else:
            stored = drive(_enqueue.insert(client, *arguments), _first_use.synchronous(client, within))
        return [JobHandle(self._plain, *job) for job in stored]

    def _store_many(self, items: Iterable[object]) -> list[JobHandle[R]]:
        with Bulk[JobHandle[R]](items, self._new_item, self._in_transaction()) as bulk:
            for item in items:
                if chunk := bulk.add(item):
                    bulk.stored(self._store(chunk, self._within, many=True))
            if chunk := bulk.take():
                bulk.stored(self._store(chunk, self._within, many=True))
        return bulk.handles

    async def _store_apart(self, job: NewJob, within: object) -> JobHandle[R]:
        return (await asyncio.to_thread(self._store, [job], within))[0]


class Task(_Payload[V, R], BlockingTask[V, R]):
    """A task of a Regent whose function can be called with one value; see Regent.task."""

    def enqueue(self, payload: V = NO_PAYLOAD, /, *more: Any, **options: Keyword) -> JobHandle[R]:
        """Store a job, and create the task's queue unless it exists.

        It takes every call that fits the function. Give the options to using. They are also accepted as keywords,
        except that a keyword which names a parameter is that argument, and that a function with **kwargs needs using.

        Args:
            payload: The first argument. TypeError is raised if an argument does not match its annotation, or if
                the function would receive another value.
            more: Further arguments.
            within: A handle that Regent.within accepts. The job then commits or rolls back with that transaction, and
                no server is needed.
            delay: Runs the job after this many seconds.
            at: Runs the job at this time, which must have a zone.
            id: Jobs with the same id and key are stored once within the deduplication window, and while the first is
                unfinished. One that is still scheduled is replaced.
            priority: Overrides that of the task.
            headers: The headers of the message.
            expires: No attempt starts later than this many seconds after the job became due.
            expires_at: No attempt starts after this time, which must have a zone.
            unique_key: The job is a duplicate if an unfinished job of the task has this key. It replaces the key
                from the task's option unique.
        """
        job = self._split(payload, more, options)
        return self._store([job._task._new_job(job)], job._task._within)[0]

    async def aenqueue(self, payload: V = NO_PAYLOAD, /, *more: Any, **options: Keyword) -> JobHandle[R]:
        """Do the same as enqueue in a thread, so that the event loop is not blocked."""
        job = self._split(payload, more, options)
        return await self._store_apart(job._task._new_job(job), job._task._within)

    def enqueue_many(self, jobs: Iterable[V | PreparedJob], /) -> list[JobHandle[R]]:
        """Store payloads or jobs from prepare, and return a handle for each. The options come from using.

        The iterable is read and sent in chunks, usually of 1,000 jobs, so only the handles stay in memory. Outside a
        transaction each chunk commits. An error names the position of a bad job, and its attribute jobs has the
        handles of those that are stored. If the response for a chunk is lost, that chunk may be stored too.
        """
        return self._store_many(jobs)


class ArgumentTask(_Arguments[P, R], BlockingTask[Any, R], Generic[P, R]):
    """A task of a Regent whose function has ordinary parameters; see Regent.task."""

    def enqueue(self, /, *args: P.args, **kwargs: P.kwargs) -> JobHandle[R]:
        """Store a job with these arguments, as Task.enqueue does. The options come from using."""
        return self._store([self._new_job(self._prepare_call(args, kwargs))], self._within)[0]

    async def aenqueue(self, /, *args: P.args, **kwargs: P.kwargs) -> JobHandle[R]:
        """Do the same as enqueue in a thread, so that the event loop is not blocked."""
        return await self._store_apart(self._new_job(self._prepare_call(args, kwargs)), self._within)

    def enqueue_many(self, jobs: Iterable[PreparedJob], /) -> list[JobHandle[R]]:
        """Store jobs from prepare, as Task.enqueue_many does."""
        return self._store_many(jobs)


class _Awaitable(BaseTask[V, R]):
    def job(self, reference: str) -> AsyncJobHandle[R]:
        """Do the same as Task.job."""
        return AsyncJobHandle(self._plain, self._own(reference))

    def jobs(self, **filter: Unpack[JobFilter]) -> AsyncJobs[V, R]:
        """Do the same as Task.jobs."""
        return AsyncJobs(self._scope(), filter)

    async def counts(self) -> JobCounts:
        """Do the same as Task.counts."""
        return await self.jobs().counts()

    async def find(
        self, *, id: str | int | None = None, unique_key: str | int | None = None
    ) -> AsyncListedJob[V, R] | None:
        """Do the same as Task.find."""
        row = await run_async(self.client, _query.find(self._scope(), id, unique_key))
        return AsyncListedJob(self._plain, row) if row else None

    def _scope(self) -> Scope:
        return Scope(self.client, {self.name: self._plain}, self.name)

    async def debounce(self, key: str | int, /, *args: Any, **kwargs: Any) -> AsyncJobHandle[R]:
        """Do the same as Task.debounce."""
        return (await self._store(self._debounced(key, args, kwargs), self._within))[0]

    async def set_schedule(self, name: str, cron: str, **options: Unpack[ScheduleOptions]) -> PeriodicSchedule:
        """Do the same as Task.set_schedule."""
        return await run_async(self.client, _schedule.set_schedule(self, name, cron, options))

    async def _store(self, jobs: list[NewJob], within: object, many: bool = False) -> list[AsyncJobHandle[R]]:
        _refuse_repeats(jobs)
        client, arguments = self.client, (self.name, self._definition, jobs)
        if capture := capture_of(client):
            stored = capture.add(self._plain, jobs)
        elif within is None:
            stored = await run_async(client, _enqueue.send(client, *arguments, many))
        else:
            execute = _first_use.asynchronous(client, within)
            stored = await drive_async(_enqueue.insert(client, *arguments), execute)
        return [AsyncJobHandle(self._plain, *job) for job in stored]

    async def _store_many(self, items: Iterable[object] | AsyncIterable[object]) -> list[AsyncJobHandle[R]]:
        async def store(chunk: list[NewJob]) -> None:
            if chunk:
                bulk.stored(await self._store(chunk, self._within, many=True))

        with Bulk[AsyncJobHandle[R]](items, self._new_item, self._in_transaction()) as bulk:
            if isinstance(items, AsyncIterable):
                async for item in items:
                    await store(bulk.add(item))
            else:
                for item in items:
                    await store(bulk.add(item))
            await store(bulk.take())
        return bulk.handles


class AsyncTask(_Payload[V, R], _Awaitable[V, R]):
    """A task of an AsyncRegent whose function can be called with one value; see AsyncRegent.task."""

    async def enqueue(self, payload: V = NO_PAYLOAD, /, *more: Any, **options: Keyword) -> AsyncJobHandle[R]:
        """Do the same as Task.enqueue. within is a handle that AsyncRegent.within accepts."""
        job = self._split(payload, more, options)
        return (await self._store([job._task._new_job(job)], job._task._within))[0]

    async def enqueue_many(
        self, jobs: Iterable[V | PreparedJob] | AsyncIterable[V | PreparedJob], /
    ) -> list[AsyncJobHandle[R]]:
        """Do the same as Task.enqueue_many."""
        return await self._store_many(jobs)


class AsyncArgumentTask(_Arguments[P, R], _Awaitable[Any, R], Generic[P, R]):
    """A task of an AsyncRegent whose function has ordinary parameters; see AsyncRegent.task."""

    async def enqueue(self, /, *args: P.args, **kwargs: P.kwargs) -> AsyncJobHandle[R]:
        """Do the same as ArgumentTask.enqueue."""
        return (await self._store([self._new_job(self._prepare_call(args, kwargs))], self._within))[0]

    async def enqueue_many(
        self, jobs: Iterable[PreparedJob] | AsyncIterable[PreparedJob], /
    ) -> list[AsyncJobHandle[R]]:
        """Do the same as ArgumentTask.enqueue_many."""
        return await self._store_many(jobs)


def _refuse_repeats(jobs: list[NewJob]) -> None:
    """If each process of a job's pool enqueued a further job, they would multiply. A duplicate does no harm."""
    if not all(job.unique or "id" in job.options for job in jobs):
        refuse_repeated_main("enqueue a job")
