"""What only Python's shared pushes have. Runs against the server at REGENT_URL."""

import asyncio
import contextvars
import os
import socket
import threading
import unittest
import uuid
from concurrent.futures import ThreadPoolExecutor
from unittest import mock

import httpx

from regent import AsyncRegent, Item, Regent
from regent.testing import pushed

URL = os.environ["REGENT_URL"]


class SharedPushes(unittest.IsolatedAsyncioTestCase):
    def setUp(self) -> None:
        self.queue = str(uuid.uuid4())

    def stored(self) -> list[int]:
        with Regent(URL) as regent:
            return sorted(m.value for m in pushed(regent, self.queue))

    async def test_a_canceled_push_is_not_sent_and_does_not_affect_the_others(self) -> None:
        async with AsyncRegent(URL) as regent:
            pushes = [asyncio.create_task(regent.push(self.queue, Item(n))) for n in range(6)]
            await asyncio.sleep(0)  # one has a request of its own, and the others wait for the next
            for n in 2, 4:
                pushes[n].cancel()
            outcomes = await asyncio.gather(*pushes, return_exceptions=True)
        self.assertEqual([isinstance(each, list) for each in outcomes], [True, True, False, True, False, True])
        self.assertEqual(self.stored(), [0, 1, 3, 5])

    async def test_a_push_can_follow_a_batch_whose_callers_were_all_canceled(self) -> None:
        async with AsyncRegent(URL) as regent:
            pushes = [asyncio.create_task(regent.push(self.queue, Item(n))) for n in range(2)]
            await asyncio.sleep(0)
            pushes.pop().cancel()
            await asyncio.gather(regent.push(self.queue, Item(3)), *pushes)
        self.assertEqual(self.stored(), [0, 3])

    async def test_a_hook_and_auth_see_the_context_of_each_push(self) -> None:
        caller, seen = contextvars.ContextVar("caller", default=-1), set()

        async def hook(_: httpx.Request) -> None:
            seen.add(caller.get())

        def auth(request: httpx.Request) -> httpx.Request:
            seen.add(caller.get())
            return request

        async def push(regent: AsyncRegent, n: int) -> None:
            caller.set(n)
            await regent.push(self.queue, Item(n))

        async with AsyncRegent(URL) as first, AsyncRegent(URL) as second:
            first.rest.get_async_httpx_client().event_hooks["request"].append(hook)
            second.rest.get_async_httpx_client().auth = auth
            await asyncio.gather(*(push(first if n < 6 else second, n) for n in range(12)))
        self.assertEqual(seen, set(range(12)))

    @mock.patch("regent._operations._shared_push._CLOSE_WAIT", 600)
    async def test_aclose_waits_for_pushes_that_have_begun(self) -> None:
        async with AsyncRegent(URL) as regent:
            pushes = [asyncio.create_task(regent.push(self.queue, Item(n))) for n in range(6)]
            await asyncio.sleep(0)
        await asyncio.gather(*pushes)
        self.assertEqual(self.stored(), list(range(6)))

    @mock.patch("regent._operations._shared_push._CLOSE_WAIT", 600)
    def test_close_waits_for_the_push_of_another_thread(self) -> None:
        begun, closed = threading.Event(), threading.Event()
        regent = Regent(URL)
        http = regent.rest.get_httpx_client()
        send = http.send

        def send_late(request: httpx.Request) -> httpx.Response:
            begun.set()
            closed.wait(0.1)
            return send(request)

        with mock.patch.object(http, "send", send_late), ThreadPoolExecutor() as threads:
            push = threads.submit(regent.push, self.queue, Item(1))
            begun.wait()
            regent.close()
            closed.set()
            push.result()
        self.assertEqual(self.stored(), [1])

    @mock.patch("regent._operations._shared_push._CLOSE_WAIT", 0.05)
    async def test_aclose_gives_up_on_a_server_that_does_not_respond(self) -> None:
        with socket.create_server(("127.0.0.1", 0)) as silent:
            async with AsyncRegent(f"http://127.0.0.1:{silent.getsockname()[1]}", timeout=600) as regent:
                pushes = [asyncio.create_task(regent.push(self.queue, Item(n))) for n in range(3)]
                await asyncio.sleep(0)
                await asyncio.wait_for(regent.aclose(), 120)
        for outcome in await asyncio.gather(*pushes, return_exceptions=True):
            self.assertIsInstance(outcome, RuntimeError)
