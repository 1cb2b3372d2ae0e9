"""Sends the requests of an asyncio worker from an event loop of their own.

httpx looks up a host name in the executor of the running event loop. Handlers can fill that, as with asyncio.to_thread,
and a renewal that needs a new connection would then wait for them until its lease has expired.
"""

import asyncio
import contextlib
import functools
import os
import socket
import threading
from collections.abc import Coroutine
from typing import Any

import httpx

from .._core._pool import Pool
from ._hangup import WORKER
from ._pools import AsyncPool


class BackgroundPool(AsyncPool):
    """The hooks and auth of a client are outside its transport, so they stay on the caller's event loop."""

    _used_by = 0  # the process that has made requests in the background

    async def handle_async_request(self, request: httpx.Request) -> httpx.Response:
        if WORKER not in request.extensions:
            return await super().handle_async_request(request)
        self._used_by = os.getpid()
        return await _in_background(self._exchange(request))

    async def _exchange(self, request: httpx.Request) -> httpx.Response:
        response = await super().handle_async_request(request)
        stream: Any = response.stream
        async with contextlib.aclosing(stream):
            response.stream = httpx.ByteStream(b"".join([piece async for piece in stream]))
        return response

    async def aclose(self) -> None:
        await super().aclose()
        if self._used_by == os.getpid():
            await _in_background(super().aclose())


class _EventLoop(asyncio.SelectorEventLoop):
    async def getaddrinfo(self, *args: Any, **kwargs: Any) -> Any:
        with contextlib.closing(Pool(1)) as thread:  # an executor refuses calls after the main thread has ended
            return await thread.run(socket.getaddrinfo, *args, **kwargs)


@functools.cache
def _event_loop(pid: int) -> asyncio.AbstractEventLoop:
    loop = _EventLoop()
    threading.Thread(target=loop.run_forever, name="regent", daemon=True).start()
    return loop


async def _in_background[T](work: Coroutine[Any, Any, T]) -> T:
    return await asyncio.wrap_future(asyncio.run_coroutine_threadsafe(work, _event_loop(os.getpid())))
