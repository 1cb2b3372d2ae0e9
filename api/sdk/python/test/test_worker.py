"""What a worker for several queues does only in Python. ../../supervisor_scenarios_test.go has the rest."""

import asyncio
import multiprocessing
import os
import signal
import sys
import threading
import time
import unittest
from unittest import mock

from regent import AsyncRegent, Item, Message, Regent
from regent.testing import drain

URL = os.environ["REGENT_URL"]


class WorkerTest(unittest.TestCase):
    def setUp(self) -> None:
        self.regent = self.enterContext(Regent(URL))
        self.regent.queue(self.id()).configure(retry_limit=1)
        self.regent.push(self.id(), Item(1))
        self.worker = self.regent.worker()
        self.worker.handle(self.id() + " idle", print)
        self.stop = threading.Event()

    def test_the_previous_signal_handler_is_restored(self) -> None:
        received = []
        self.addCleanup(signal.signal, signal.SIGTERM, signal.signal(signal.SIGTERM, lambda n, _: received.append(n)))
        self.worker.handle(self.id(), lambda _: os.kill(os.getpid(), signal.SIGTERM))
        self.worker.run()
        self.assertEqual(received, [])
        signal.raise_signal(signal.SIGTERM)
        self.assertEqual(received, [signal.SIGTERM])

    def test_a_signal_is_logged_however_soon_the_worker_stops(self) -> None:
        async def main() -> None:
            async with AsyncRegent(URL) as regent:
                worker = regent.worker()
                worker.handle(self.id(), lambda _: signal.raise_signal(signal.SIGTERM))
                await worker.run()

        with mock.patch("regent._supervisor._supervisor._POLL_INTERVAL", 60), self.assertLogs("regent") as logs:
            asyncio.run(main())
        self.assertEqual(logs.output, ["WARNING:regent:regent: stopping; a second signal cancels the running handlers"])

    def test_a_job_that_fails_just_after_a_signal_runs_again(self) -> None:
        async def main(name: str) -> None:
            async with AsyncRegent(URL) as regent:

                @regent.task(name, retry_limit=0)
                async def convert() -> None:
                    signal.raise_signal(signal.SIGTERM)
                    raise OSError("the same signal has ended the subprocess")

                job = await convert.enqueue()
                await regent.work()
                self.assertEqual((await job.status()).state, "retrying")

        with self.assertLogs("regent"):
            asyncio.run(main(f"{self.id()} task"))

    def test_a_job_that_fails_just_after_a_stop_runs_again(self) -> None:
        @self.regent.task(f"{self.id()} task", retry_limit=0)
        def convert() -> None:
            self.stop.set()
            raise OSError("the same signal has ended the subprocess")

        job = convert.enqueue()
        with self.assertLogs("regent"):
            self.regent.work(stop=self.stop)
        self.assertEqual(job.status().state, "retrying")

    def test_the_workers_of_an_event_loop_stop_before_its_application(self) -> None:
        events: list[object] = []
        self.addCleanup(signal.signal, signal.SIGTERM, signal.signal(signal.SIGTERM, lambda n, _: events.append(n)))

        async def main() -> None:
            async with AsyncRegent(URL) as regent:
                early, first, second = (regent.worker() for _ in range(3))
                stop = asyncio.Event()

                @second.handle(self.id())
                async def terminate(_: Message) -> None:
                    stop.set()
                    await tasks[0]  # the worker that has installed the handler ends first
                    signal.raise_signal(signal.SIGTERM)
                    await tasks[1]
                    events.append("handled")

                for worker in early, first:
                    worker.handle(self.id() + " idle", print)
                tasks = [asyncio.create_task(run) for run in (early.run(stop=stop), first.run(), second.run())]
                await asyncio.wait_for(asyncio.gather(*tasks), 60)

        asyncio.run(main())
        self.assertEqual(events, ["handled", signal.SIGTERM])

    def test_ctrl_c_is_not_passed_on_to_asyncio(self) -> None:
        async def main() -> str:
            async with AsyncRegent(URL) as regent:
                worker = regent.worker()
                worker.handle(self.id(), lambda _: signal.raise_signal(signal.SIGINT))
                await asyncio.create_task(worker.run())
            return "ended"

        self.addCleanup(signal.signal, signal.SIGINT, signal.signal(signal.SIGINT, signal.default_int_handler))
        self.assertEqual(asyncio.run(main()), "ended")

    def test_a_handler_can_terminate_a_process_that_it_has_forked(self) -> None:
        context = multiprocessing.get_context("fork")
        started = context.Event()

        def sleep() -> None:
            started.set()
            while True:
                time.sleep(0.01)

        child = context.Process(target=sleep)

        @self.worker.handle(self.id())
        def fork(_: Message) -> None:
            child.start()
            started.wait(60)
            child.terminate()
            child.join(60)
            child.kill()
            self.stop.set()

        self.worker.run(stop=self.stop)
        self.assertEqual(child.exitcode, -signal.SIGTERM)

    def test_it_runs_outside_the_main_thread(self) -> None:
        self.worker.handle(self.id(), lambda _: self.stop.set())
        thread = threading.Thread(target=self.worker.run, kwargs={"stop": self.stop})
        with self.assertLogs("regent") as logs:
            thread.start()
            thread.join()
        self.assertTrue(self.stop.is_set())
        self.assertIn("only the main thread", logs.output[0])

    def test_an_exit_in_a_handler_ends_the_run(self) -> None:
        self.worker.handle(self.id(), lambda _: sys.exit(3))
        with self.assertRaises(SystemExit) as raised:
            self.worker.run()
        self.assertEqual(raised.exception.code, 3)

    def test_canceling_the_task_releases_the_messages(self) -> None:
        async def main() -> None:
            async with AsyncRegent(URL) as regent:
                worker = regent.worker()

                @worker.handle(self.id(), grace=3600)
                async def cancel(_: Message) -> None:
                    task.cancel()
                    await asyncio.Event().wait()

                task = asyncio.create_task(worker.run(no_signals=True))
                with self.assertRaises(asyncio.CancelledError):
                    await task

        asyncio.run(main())
        self.assertEqual(drain(self.regent, self.id(), lambda _: None), 1)

    def test_invalid_options_are_named_at_registration(self) -> None:
        invalid: dict[str, object] = {"stop": self.stop, "concurency": 2, "timeout": -1}
        for name, value in invalid.items():
            with self.assertRaisesRegex((TypeError, ValueError), name):
                self.worker.handle("q", print, **{name: value})  # type: ignore[call-overload]
