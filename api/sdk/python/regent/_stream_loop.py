"""Runs a stream query with a worker, which stops, renews leases and counts failures as it does for any handler."""

import json
from collections.abc import Callable
from typing import Unpack

import httpx

from . import _streams
from ._core._exchange import awaitable, blocking, run, run_async
from ._core._http import is_proxy_refusal
from ._core._types import RegentError, RolledBack
from ._streams import Cycle, Query
from ._transport._requests import Requests
from ._worker._call import CallingWorker, Outcome, Result
from ._worker._calls import Calls
from ._worker._lease import Lease
from ._worker._options import LoopOptions, Options
from ._worker._proxy import ProxyOutage
from ._worker._threads import BlockingWorker
from ._worker._worker import Worker

_PAUSE = 1  # how many seconds a batch is held after its state could not be read or committed, before it is released


class _CycleCalls(Calls):
    """Commits a cycle for each call of the handler."""

    def __init__(self, options: Options, query: Query):
        super().__init__(options, batches=True)
        self._query, self._outage = query, ProxyOutage()

    async def handle(self, worker: CallingWorker, lease: Lease, start: int, end: int, attempt: int) -> Result:
        query, messages = self._query, self._messages(lease, start, end, attempt)
        try:
            cycle = await worker.run_exchange(query, _streams.open_batch(query, messages, lease.messages[end:]))
        except (RegentError, httpx.TransportError, json.JSONDecodeError) as error:
            return await self._repeat(worker, error)
        if (result := await self._call(worker, lease, start, messages, cycle)) is not None:
            return result
        lease.own_acks = end
        try:
            await worker.run_exchange(query, _streams.send_cycle(query, cycle, release_on_conflict=False))
        except (RegentError, RolledBack, httpx.TransportError, json.JSONDecodeError) as error:
            if isinstance(error, RegentError) and error.status in (400, 413) and not is_proxy_refusal(error):
                raise  # the handler has made a cycle that can never be committed
            return await self._repeat(worker, error)
        lease.sent, self._outage = end, ProxyOutage()
        if end == len(lease.messages):
            lease.hold = "dropped"
        return None

    async def _repeat(self, worker: CallingWorker, error: Exception) -> Result:
        """Report a cycle that may or may not have committed, and have what is left of its batch delivered again."""
        await worker.report("cycle failed", error)
        if self._outage.is_final(error, 1, True) or (isinstance(error, RolledBack) and error.reason == "QN404"):
            worker.fail(error)
        elif not isinstance(error, RolledBack):
            await worker.stopping.sleep(_PAUSE)
        return Outcome.REPEAT


def _options(query: Query, handle: Callable[[Cycle], object], options: LoopOptions) -> Options:
    if options.get("conflation"):
        raise ValueError("conflation cannot be used with a stream, whose state needs every message")
    return Options(
        queue=query.source,
        handle=handle,
        group=query.group,
        tries=query._tries,
        middleware=query._middleware.handler,
        **options,
    )


class Stream(Query):
    """A stream query; see Regent.stream."""

    next = blocking(_streams.next_cycle)
    open = blocking(_streams.open_cycle)
    partitions = blocking(_streams.list_partitions)
    commit = blocking(_streams.commit_cycle)

    def run(self, handle: Callable[[Cycle], object], **options: Unpack[LoopOptions]) -> None:
        """Call handle with a cycle for each batch, and commit the cycle when it returns, until stop is set.

        The options and the treatment of errors are those of consume_batch, so handle must have no effects outside the
        cycle. A cycle that cannot be committed because of an outage or a conflict is repeated, and no failure counts.
        """
        settings = _options(self, handle, options)
        run(self, _streams.query_id(self))
        BlockingWorker(settings, self.rest.get_httpx_client(), _CycleCalls(settings, self)).run_blocking()


class AsyncStream(Query):
    """A stream query; see AsyncRegent.stream."""

    next = awaitable(_streams.next_cycle)
    open = awaitable(_streams.open_cycle)
    partitions = awaitable(_streams.list_partitions)
    commit = awaitable(_streams.commit_cycle)

    async def run(self, handle: Callable[[Cycle], object], **options: Unpack[LoopOptions]) -> None:
        """Do the same as Stream.run."""
        settings = _options(self, handle, options)
        await run_async(self, _streams.query_id(self))
        await Worker(settings, Requests(self.rest.get_async_httpx_client()), _CycleCalls(settings, self)).run()
