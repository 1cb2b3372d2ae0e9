"""Runs the cases that all clients share against capture, and against the server at REGENT_URL."""

import contextlib
import json
import time
from datetime import UTC, datetime, timedelta
from pathlib import Path
from typing import Any

from patience import eventually
from test_tasks import URL, Case

from regent import JobHandle, Postpone, Regent, RetryAfter
from regent.testing import CapturedJobs, capture

CASES = json.loads((Path(__file__).parents[2] / "internal/integration/testdata/capture.json").read_text())["cases"]
OPTIONS = {
    "unique": ("unique", True),
    "orderBy": ("order_by", lambda text: text[0]),
    "oneRunPer": ("one_run_per", lambda text: text[0]),
}


class Cases(Case):
    def test_capture(self) -> None:
        for case in CASES:
            with self.subTest(case["name"]), Regent(URL) as self.regent, capture(self.regent) as jobs:
                self.check(case, jobs)

    def test_server(self) -> None:
        for case in CASES:
            with self.subTest(case["name"]), Regent(URL) as self.regent:
                self.check(case, None)

    def check(self, case: Any, captured: CapturedJobs | None) -> None:
        options: Any = dict(OPTIONS[name] for name in case["task"])
        self.task: Any = self.regent.task(case["name"], retry_limit=0, concurrency=1, **options)(self.handle)
        self.captured, self.jobs, self.calls, self.during = captured, list[JobHandle[str]](), list[str](), list[Any]()
        for step in case["steps"]:
            self.apply(step)

    def handle(self, text: str) -> str:
        while self.during:
            self.apply(self.during.pop(0))
        self.calls.append(text)  # not reached if a step fails
        if "hold-" in text:
            raise Postpone(3600, hold="task") if "hold-task" in text else RetryAfter(3600, hold="key")
        if "fail" in text or "postpone" in text:
            raise OSError(text) if "fail" in text else Postpone(3600)
        return text

    def apply(self, step: Any) -> None:
        if "enqueue" in step:
            self.enqueue(step)
        elif "sleep" in step:
            time.sleep(step["sleep"])
        elif "cancel" in step:
            self.jobs[step["cancel"]].cancel()
        elif "run" in step:
            self.calls, self.during = [], list(step.get("during", ()))
            with self.working() if self.captured is None else contextlib.nullcontext():
                if self.captured is not None:
                    with contextlib.suppress(OSError, RetryAfter):
                        self.captured.run()
                self.expect(step["states"])
            self.assertEqual(self.calls, step["run"])
        else:
            self.expect(step["states"])
        for job, output in zip(self.jobs, step.get("outputs", ()), strict=False):
            self.assertEqual(job.status().output, output)

    def enqueue(self, step: Any) -> None:
        at, end = (step.get(n) and datetime.now(UTC) + timedelta(seconds=step[n]) for n in ("delay", "expiresIn"))
        task = self.task.using(id=step.get("id"), priority=step.get("priority"), at=at, expires_at=end)
        job = task.debounce(step["debounce"], step["enqueue"]) if "debounce" in step else task.enqueue(step["enqueue"])
        self.jobs.append(job)
        self.assertEqual((job.duplicate, job.canceling), ("duplicate" in step, "canceling" in step), step)

    def expect(self, states: list[str]) -> None:
        def found() -> list[str]:
            return [s if s == "any" else job.status().state for job, s in zip(self.jobs, states, strict=False)]

        if self.captured is None:
            with contextlib.suppress(AssertionError):  # the comparison below shows the difference
                eventually(lambda: found() == states)
        self.assertEqual(found(), states)
