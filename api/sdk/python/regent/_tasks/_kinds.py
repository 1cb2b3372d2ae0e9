"""The tasks of the two clients, each with one payload or with arguments."""

import asyncio
from collections.abc import AsyncIterable, Iterable
from typing import Any, Generic, Never, ParamSpec, TypeVar, Unpack, overload

from .._core._steps import drive, drive_async, run, run_async
from .._sql import _first_use
from . import _enqueue
from ._arguments import ArgumentFunction
from ._bulk import Bulk
from ._enqueue import EnqueueOptions, NewJob
from ._job import AsyncJobHandle, JobHandle, capture_of
from ._task import NO_PAYLOAD, BaseTask, PreparedJob

P = ParamSpec("P")
V = TypeVar("V")
R = TypeVar("R")


class _Payload(BaseTask[V, R]):
    @overload
    def __call__(self, payload: V, /, *args: Any, **kwargs: Any) -> Any: ...
    @overload
    def __call__(self, /, **kwargs: Any) -> Any: ...
    def __call__(self, /, *args: Any, **kwargs: Any) -> Any:
        """Call the function directly, as in a unit test."""
        return self._original(*args, **kwargs)

    def prepare(self, payload: V, /, *more: Never, **options: Unpack[EnqueueOptions]) -> PreparedJob:
        """Check a job as enqueue does, and return it for enqueue_many."""
        return self._prepare_payload(payload, more, options)


class _Arguments(BaseTask[Any, R], Generic[P, R]):
    _function_kind = ArgumentFunction

    def __call__(self, /, *args: P.args, **kwargs: P.kwargs) -> Any:
        """Call the function directly, as in a unit test."""
        return self._original(*args, **kwargs)

    def prepare(self, /, *args: P.args, **kwargs: P.kwargs) -> PreparedJob:
        """Check a job as enqueue does, and return it for enqueue_many."""
        return self._prepare_call(args, kwargs)


class BlockingTask(BaseTask[V, R]):
    def job(self, reference: str) -> JobHandle[R]:
        """Return the job with a reference. It makes no request, and raises ValueError for that of another task."""
        return JobHandle(self._plain, self._own(reference))

    def _store(self, jobs: list[NewJob], within: object, many: bool = False) -> list[JobHandle[R]]:
        client, arguments = self.client, (self.name, self._settings.definition, jobs, many)
        if capture := capture_of(client):
            stored = capture.add(self._plain, jobs)
        elif within is None:
            stored = run(client, _enqueue.send(client, *arguments))
        else:
            stored = drive(_enqueue.insert(client._middleware, *arguments), _first_use.synchronous(client, within))
        return [JobHandle(self._plain, *job) for job in stored]

    def _store_many(self, items: Iterable[object]) -> list[JobHandle[R]]:
        with Bulk[JobHandle[R]](items, self._new_item) as bulk:
            for item in items:
                if chunk := bulk.add(item):
                    bulk.stored(self._store(chunk, self._within, many=True))
            if chunk := bulk.take():
                bulk.stored(self._store(chunk, self._within, many=True))
        return bulk.handles

    async def _store_apart(self, job: NewJob, within: object) -> JobHandle[R]:
        return (await asyncio.to_thread(self._store, [job], within))[0]


class Task(_Payload[V, R], BlockingTask[V, R]):
    """A task of a Regent that takes one payload; see Regent.task."""

    def enqueue(
        self, payload: V, /, *more: Never, within: object = None, **options: Unpack[EnqueueOptions]
    ) -> JobHandle[R]:
        """Store a job, and create the task's queue unless it exists.

        Args:
            payload: The argument of the function. TypeError is raised if it does not match its annotation, or if
                the function would receive another value.
            more: Nothing; several arguments need a task with arguments=True.
            within: A handle that Regent.within accepts. The job then commits or rolls back with that transaction, and
                no server is needed.
            delay: Runs the job after this many seconds.
            at: Runs the job at this time, which must have a zone.
            id: Jobs with the same id, key and priority are stored once within the deduplication window. A job with a
                delay or a time replaces one with the same id and key that is still scheduled.
            priority: Overrides that of the task.
            headers: The headers of the message.
            expires: Cancels the job if it has not started this many seconds after it became due.
            expires_at: Cancels the job if it has not started by this time, which must have a zone.
            unique_key: The job is a duplicate if an unfinished job of the task has this key. It replaces the key
                from the task's option unique.
        """
        job = self._new_job(self._prepare_payload(payload, more, options))
        return self._store([job], self._within if within is None else within)[0]

    async def aenqueue(
        self, payload: V, /, *more: Never, within: object = None, **options: Unpack[EnqueueOptions]
    ) -> JobHandle[R]:
        """Do the same as enqueue in a thread, so that the event loop is not blocked."""
        job = self._new_job(self._prepare_payload(payload, more, options))
        return await self._store_apart(job, self._within if within is None else within)

    def enqueue_many(self, jobs: Iterable[V | PreparedJob], /) -> list[JobHandle[R]]:
        """Store payloads or jobs from prepare, and return a handle for each. The options come from using.

        The iterable is read and sent in chunks of at most 1,000 jobs, so only the handles stay in memory. Outside a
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

    async def _store(self, jobs: list[NewJob], within: object, many: bool = False) -> list[AsyncJobHandle[R]]:
        client, arguments = self.client, (self.name, self._settings.definition, jobs, many)
        if capture := capture_of(client):
            stored = capture.add(self._plain, jobs)
        elif within is None:
            stored = await run_async(client, _enqueue.send(client, *arguments))
        else:
            execute = _first_use.asynchronous(client, within)
            stored = await drive_async(_enqueue.insert(client._middleware, *arguments), execute)
        return [AsyncJobHandle(self._plain, *job) for job in stored]

    async def _store_many(self, items: Iterable[object] | AsyncIterable[object]) -> list[AsyncJobHandle[R]]:
        async def store(chunk: list[NewJob]) -> None:
            if chunk:
                bulk.stored(await self._store(chunk, self._within, many=True))

        with Bulk[AsyncJobHandle[R]](items, self._new_item) as bulk:
            if isinstance(items, AsyncIterable):
                async for item in items:
                    await store(bulk.add(item))
            else:
                for item in items:
                    await store(bulk.add(item))
            await store(bulk.take())
        return bulk.handles


class AsyncTask(_Payload[V, R], _Awaitable[V, R]):
    """A task of an AsyncRegent that takes one payload; see AsyncRegent.task."""

    async def enqueue(
        self, payload: V, /, *more: Never, within: object = None, **options: Unpack[EnqueueOptions]
    ) -> AsyncJobHandle[R]:
        """Do the same as Task.enqueue. within is a handle that AsyncRegent.within accepts."""
        job = self._new_job(self._prepare_payload(payload, more, options))
        return (await self._store([job], self._within if within is None else within))[0]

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


# A type checker still requires the payload. A call without one gets an error that names the remedy, not Python's own.
for _method in (_Payload.prepare, Task.enqueue, Task.aenqueue, AsyncTask.enqueue):
    _method.__defaults__ = (NO_PAYLOAD,)
