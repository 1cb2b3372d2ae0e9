"""Mailboxes in unit tests, which need no server."""

import asyncio
import contextlib
import json
import unittest
from dataclasses import dataclass
from pathlib import Path
from typing import Any

from regent import AsyncRegent, Cancellation, DeadLetter, Regent, RegentError, SignalTimeout, close_mailbox, receive
from regent.testing import capture

URL = "http://127.0.0.1:1"


@dataclass
class Question:
    text: str


class CapturedMailbox(unittest.TestCase):
    def test_cases(self) -> None:
        path = Path(__file__).parents[2] / "internal/integration/testdata/mailboxes.json"
        for case in json.loads(path.read_text())["cases"]:
            with self.subTest(case["name"]), Regent(URL) as regent, capture(regent) as self.jobs:
                job = regent.task("chat", steps=True, mailbox=True)(self.perform).enqueue(0)
                for action, result in case["actions"]:
                    self.assertEqual(" ".join(self.act(job, *action.split())), result, action)

    def act(self, job: Any, action: str, *words: str) -> list[str]:
        if action == "send":
            try:
                return ["duplicate" if job.send(int(words[0]), id="".join(words[1:]) or None) else "sent"]
            except RegentError as error:
                return [str(error.status)]
        if action == "run":
            self.calls = words
            with contextlib.suppress(DeadLetter):
                self.jobs.run()
            return [*self.received, job.status().state.replace("postponed", "waiting")]
        if action == "redrive":
            job.redrive(from_step="".join(words) or None)
        elif action == "cancel":
            job.cancel()
        return [str(value) for value in job.unread()] if action == "unread" else []

    def perform(self, _: int) -> None:
        self.received: list[str] = []
        for kind, _colon, name in (call.partition(":") for call in self.calls):
            if kind == "fail":
                raise DeadLetter("it has failed")
            try:
                value = close_mailbox(int) if kind == "close" else receive(name, timeout=0 if kind == "poll" else None)
                self.received.append(json.dumps(value, separators=(",", ":")))
            except SignalTimeout:
                self.received.append("timeout")

    def test_a_function_can_skip_a_value_of_another_type_but_not_among_the_last(self) -> None:
        with Regent(URL) as regent, capture(regent) as jobs:
            seen: list[object] = []

            @regent.task("chat", steps=True, mailbox=True)
            def chat(_: int) -> None:
                with contextlib.suppress(DeadLetter):
                    receive("first", Question)
                seen.append(receive("second", Question))
                with contextlib.suppress(DeadLetter):
                    close_mailbox(Question)

            job = chat.enqueue(0)
            for value in 1, Question("why"), 2:
                job.send(value)
            self.assertRaisesRegex(DeadLetter, "a value of close_mailbox does not match", jobs.run)
            self.assertEqual(seen, [Question("why")])

    def test_invalid_arguments(self) -> None:
        with Regent(URL) as regent, capture(regent) as jobs:
            self.assertRaisesRegex(ValueError, "mailbox needs steps", lambda: regent.task("a", mailbox=True)(print))
            job = regent.task("b", steps=True)(lambda _: receive("first")).enqueue(0)
            self.assertRaisesRegex(ValueError, "id must have 1 to 255", job.send, 1, id="")
            self.assertRaisesRegex(RegentError, 'the task "b" has no mailbox', job.send, 1)
            self.assertRaisesRegex(DeadLetter, "receive needs a task with mailbox=True", jobs.run)

    def test_an_async_hook_reads_the_unread_values(self) -> None:
        regent, left = AsyncRegent(URL), list[object]()

        async def note(canceled: Cancellation[int]) -> None:
            left.extend(await canceled.job.unread())

        @regent.task("chat", steps=True, mailbox=True, on_cancel=note)
        async def chat(_: int) -> list[str]:
            first = await regent.areceive("first", str)
            await regent.asleep("nap", 3600)
            return [first, *await regent.aclose_mailbox(str)]

        async def main() -> None:
            with capture(regent) as jobs:
                kept, canceled = await chat.enqueue(0), await chat.enqueue(1)
                for job in kept, canceled:
                    await job.send("a")
                    await job.send("b")
                await jobs.arun()
                await canceled.cancel()
                await jobs.arun(scheduled=True)
                self.assertEqual((await kept.wait(), left), (["a", "b"], ["b"]))

        asyncio.run(main())
