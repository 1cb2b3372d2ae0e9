"""Only the Python client of release 8 can store these jobs, under its rules for steps. Any client must finish them."""

import sys
import threading
import time
from collections.abc import Callable, Iterator
from typing import Any

from regent import Regent, StepFailed

url, token, queue, *arguments = sys.argv[1:]
regent = Regent(url, token=token)
finishing = arguments != ["store"]
runs: list[str] = []


@regent.task(f"{queue}-page")
def page(text: str) -> str:
    return text


@regent.task(f"{queue}-book", steps=True)
def book(_: None) -> list[str]:
    """Waits after the first child. Only the id tells that the item is the same afterward."""

    def pages() -> Iterator[Any]:
        yield page.using(id="page-0").prepare("repeated" if finishing else "first")
        regent.wait_for_signal("more")
        yield page.using(id="page-1").prepare("second")

    return page.spawn_many("pages", pages()).results()


@regent.task(f"{queue}-pay", steps=True)
def pay(_: None) -> str:
    """Catches a step's own error, which the wait makes final."""

    def charge() -> None:
        runs.append("charge")
        raise LookupError("declined")

    try:
        regent.step("charge", charge)
    except (LookupError, StepFailed) as error:
        regent.wait_for_signal("more")
        return "invoiced" if "declined" in str(error) else str(error)
    return "charged"


@regent.task(f"{queue}-approve", steps=True)
def approve(_: dict[str, int]) -> str:
    """Becomes a dead letter because of a timeout."""
    regent.step("ask", lambda: runs.append("ask"))
    return regent.wait_for_signal("more", str, timeout=3600 if finishing else 0)


def work_until(done: Callable[[], bool]) -> None:
    stop = threading.Event()
    thread = threading.Thread(target=lambda: regent.work(stop=stop, no_signals=True))
    thread.start()
    try:
        while not done():
            time.sleep(0.2)
    finally:
        stop.set()
        thread.join()


if not finishing:
    jobs = [book.enqueue(None), pay.enqueue(None), approve.enqueue({"n": 1}), approve.enqueue({"n": 2})]
    work_until(
        lambda: (page.counts().completed, book.counts().postponed, pay.counts().postponed) == (1, 1, 1)
        and approve.jobs(state="dead_letter").count() == 2
    )
    approve.jobs(state="dead_letter", match={"n": 1}).redrive()
    print(*(job.reference for job in jobs))
else:
    tasks: list[Any] = [book, pay, approve, approve]
    handles = [task.job(reference) for task, reference in zip(tasks, arguments, strict=True)]
    print("redriven", approve.jobs(state="dead_letter").redrive().changed)
    for handle in handles:
        handle.send_signal("more", "Ada")
    work_until(lambda: all(handle.status().state in ("completed", "dead_letter") for handle in handles))
    print(*(handle.wait() for handle in handles))
    print("pages", page.counts().completed, "repeated steps", runs)
