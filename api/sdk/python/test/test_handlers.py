"""Behavior that only the Python client has. Runs against the server at REGENT_URL."""

import asyncio
import os
import signal
import threading
import unittest
from collections.abc import Iterator

import httpx

from regent import AsyncRegent, DeadLetter, Item, Message, Regent, check
from regent.rest.api.messages import pop_queue

URL = os.environ["REGENT_URL"]
regent = Regent(URL)


def available(queue: str) -> list[object]:
    # A pop that the worker interrupted can hold the messages until the server notices the disconnection.
    response = pop_queue.sync_detailed(queue, client=regent.rest, wait=True, timeout=20_000)
    return [m.data for m in check(response).messages]


class Handlers(unittest.TestCase):
    def setUp(self) -> None:
        self.queue, self.stop = self.id(), threading.Event()
        regent.push(self.queue, Item(1), Item(2), Item(3))

    def test_the_synchronous_client_awaits_an_async_handler(self) -> None:
        seen = []

        async def handle(m: Message) -> None:
            await asyncio.sleep(0)
            seen.append(m.value)
            if m.value == 3:
                self.stop.set()

        regent.consume(self.queue, lambda m: handle(m), stop=self.stop)
        self.assertEqual(seen, [1, 2, 3])

    def test_invalid_arguments_are_rejected_before_any_message_is_taken(self) -> None:
        def generator(m: Message) -> Iterator[Message]:
            yield m

        with self.assertRaisesRegex(TypeError, "plain or async function"):
            regent.consume(self.queue, generator)
        with self.assertRaisesRegex(ValueError, "concurrency"):
            regent.consume(self.queue, print, concurrency=0)
        self.assertEqual(available(self.queue), [1, 2, 3])

    def test_a_signal_that_does_not_wake_the_idle_calling_thread_is_handled(self) -> None:
        previous = signal.signal(signal.SIGUSR1, lambda *_: self.stop.set())
        self.addCleanup(signal.signal, signal.SIGUSR1, previous)
        sender = threading.Timer(0.2, lambda: signal.pthread_kill(threading.get_ident(), signal.SIGUSR1))
        watchdog = threading.Timer(30, self.stop.set)
        sender.start()
        watchdog.start()
        regent.consume(self.queue + "-empty", print, stop=self.stop)
        self.assertTrue(watchdog.is_alive())
        watchdog.cancel()

    def test_keyboard_interrupt_in_the_calling_thread_releases_the_rest(self) -> None:
        threads = set()

        def handle(m: Message) -> None:
            threads.add(threading.current_thread())
            if m.value == 2:
                signal.default_int_handler(signal.SIGINT, None)

        with self.assertRaises(KeyboardInterrupt):
            regent.consume(self.queue, handle)
        self.assertEqual(threads, {threading.current_thread()})
        self.assertEqual(available(self.queue), [2, 3])

    def test_stop_iteration_is_a_failed_attempt(self) -> None:
        regent.consume(
            self.queue, lambda _: next(iter(())), stop=self.stop, backoff=0, on_error=lambda *_: self.stop.set()
        )
        self.assertEqual(available(self.queue), [1, 2, 3])

    def test_canceling_the_task_releases_the_rest(self) -> None:
        async def run() -> None:
            async def handle(m: Message) -> None:
                if m.value == 2:
                    task.cancel()
                    await asyncio.Event().wait()

            async with AsyncRegent(URL) as client:
                await client.push(self.queue, Item(4))
                task = asyncio.create_task(client.consume(self.queue, handle))
                with self.assertRaises(asyncio.CancelledError):
                    await task

        asyncio.run(run())
        self.assertEqual(available(self.queue), [2, 3, 4])

    def test_ending_the_event_loop_during_an_ack_releases_the_rest(self) -> None:
        async def run(queue: str, event: str) -> asyncio.Task[None]:
            async def handle(m: Message) -> None:
                if m.value == 2:
                    await asyncio.Event().wait()

            async def delay_first_ack(message: httpx.Request | httpx.Response) -> None:
                if "/ack" in message.url.path and not sending.is_set():
                    sending.set()
                    await asyncio.Event().wait()

            sending, client = asyncio.Event(), AsyncRegent(URL)
            client.rest.get_async_httpx_client().event_hooks[event].append(delay_first_ack)
            task = asyncio.create_task(client.consume(queue, handle, concurrency=1, lease=600))
            await sending.wait()
            return task

        for event in ("request", "response"):  # before and after the server has applied the ack
            with self.subTest(event):
                regent.push(queue := f"{self.queue}.{event}", Item(1), Item(2), Item(3))
                self.assertTrue(asyncio.run(run(queue, event)).cancelled())
                self.assertEqual(available(queue), [2, 3])

    def test_the_event_loop_ends_although_every_ack_is_canceled(self) -> None:
        attempts: list[httpx.Request] = []

        async def run() -> asyncio.Task[None]:
            async def handle(m: Message) -> None:
                pass

            async def await_token(request: httpx.Request) -> None:
                if "/ack" in request.url.path and len(attempts) < 100:
                    attempts.append(request)
                    sending.set()
                    await token  # the end of the loop cancels it

            sending, client, token = asyncio.Event(), AsyncRegent(URL), asyncio.create_task(asyncio.Event().wait())
            client.rest.get_async_httpx_client().event_hooks["request"].append(await_token)
            task = asyncio.create_task(client.consume(queue, handle))
            await sending.wait()
            return task

        regent.push(queue := f"{self.queue}.one", Item(1))
        with self.assertLogs("regent") as logs:
            self.assertTrue(asyncio.run(run()).cancelled())
        self.assertLess(len(attempts), 10)
        self.assertRegex("".join(logs.output), "ack failed .* canceled")

    def test_a_failure_whose_ack_is_repeated_at_the_end_of_the_event_loop_is_no_lost_lease(self) -> None:
        async def run() -> None:
            async def handle(m: Message) -> None:
                raise DeadLetter("never")

            async def delay_first_ack(response: httpx.Response) -> None:
                if "/ack" in response.url.path and not applied.is_set():
                    applied.set()
                    await asyncio.Event().wait()

            applied, client = asyncio.Event(), AsyncRegent(URL)
            client.rest.get_async_httpx_client().event_hooks["response"].append(delay_first_ack)
            consume = client.consume(queue, handle, lease=600, on_error=lambda error, _: errors.append(type(error)))
            tasks.append(asyncio.create_task(consume))
            await applied.wait()

        errors: list[type] = []
        tasks: list[object] = []
        regent.push(queue := f"{self.queue}.one", Item(1))
        asyncio.run(run())
        self.assertEqual(errors, [DeadLetter])

    def test_ending_the_event_loop_releases_what_a_pop_has_leased_meanwhile(self) -> None:
        async def run() -> asyncio.Task[None]:
            async def note_response(response: httpx.Response) -> None:
                if "/pop/" in response.url.path and not leased.is_set():
                    leased.set()
                    while not task.cancelling():
                        await asyncio.sleep(0)

            leased, client = asyncio.Event(), AsyncRegent(URL)
            client.rest.get_async_httpx_client().event_hooks["response"].append(note_response)
            task = asyncio.create_task(client.consume(self.queue, self.fail, lease=600))
            await leased.wait()
            return task

        self.assertTrue(asyncio.run(run()).cancelled())
        self.assertEqual(available(self.queue), [1, 2, 3])

    def test_ending_the_event_loop_after_canceling_the_task_releases_the_rest(self) -> None:
        async def run() -> asyncio.Task[None]:
            async def handle(m: Message) -> None:
                task.cancel()
                await asyncio.Event().wait()

            async def delay_first_ack(request: httpx.Request) -> None:
                if "/ack" in request.url.path and not sending.is_set():
                    sending.set()
                    await asyncio.Event().wait()
                await asyncio.sleep(0.01)  # longer than asyncio.run takes to close its loop

            sending, client = asyncio.Event(), AsyncRegent(URL)
            client.rest.get_async_httpx_client().event_hooks["request"].append(delay_first_ack)
            task = asyncio.create_task(client.consume(self.queue, handle, lease=600))
            await sending.wait()
            return task

        self.assertTrue(asyncio.run(run()).cancelled())
        self.assertEqual(available(self.queue), [1, 2, 3])

    def test_ending_the_event_loop_releases_the_rest(self) -> None:
        async def run() -> asyncio.Task[None]:
            async def handle(m: Message) -> None:
                if m.value == 2:
                    started.set()
                    await asyncio.Event().wait()

            started = asyncio.Event()
            task = asyncio.create_task(AsyncRegent(URL).consume(self.queue, handle, concurrency=2))
            await started.wait()
            return task

        self.assertTrue(asyncio.run(run()).cancelled())
        self.assertEqual(available(self.queue), [2, 3])
