"""Written against the Python client of release 9."""

import contextlib
import os
import sys
import threading
import time
from collections.abc import Iterator
from dataclasses import dataclass
from typing import Any

import psycopg

from regent import DeadLetter, Postpone, Regent, StepFailed

url, token, queue, *arguments = sys.argv[1:]
regent = Regent(url, token=token)
DAY = 86400
ORDERS = ["asleep", "napping", "retrying", "signaled", "waiting"]
finishing = threading.Event()
runs: list[str] = []


@dataclass
class Receipt:
    city: str
    price: float


def record(step: str) -> None:
    runs.append(f"{step}:{regent.step_key()}")


@regent.task(f"{queue}-order", steps=True, backoff=DAY, max_backoff=DAY)
def order(name: str) -> str:
    def charge() -> Receipt:
        record("charge")
        return Receipt("Köln", 1.5)

    def insure() -> None:
        record("insure")
        raise DeadLetter("no insurer")

    def book() -> None:
        record("book")
        if name == "retrying" and not finishing.is_set():
            raise OSError("no courier")

    receipt = regent.step("charge", charge)
    regent.step("save", lambda _: record("save"), transaction=lambda: psycopg.connect(os.environ["DATABASE_URL"]))
    failure = "unrecorded"
    try:
        regent.step("insure", insure)
    except StepFailed as error:
        failure = "uninsured" if "no insurer" in str(error) else str(error)
    except DeadLetter:
        pass
    # Only the duration of the first run counts.
    regent.sleep("cool-off", 0 if finishing.is_set() else {"asleep": DAY, "napping": 3}.get(name, 0))
    regent.step("book", book)
    manager = regent.wait_for_signal("approved", str, timeout=DAY)
    regent.step("ship", lambda: record("ship"))
    return f"{receipt.city} {receipt.price} {failure} {manager}"


@regent.task(f"{queue}-part", unique=True)
def part(number: int) -> int:
    if number < 0 and not finishing.is_set():
        raise DeadLetter("out of stock")
    if number >= 100 and not finishing.is_set():
        raise Postpone(DAY)
    return 2 * number


@regent.task(f"{queue}-assemble", steps=True)
def assemble(numbers: list[int]) -> list[int]:
    def parts() -> Iterator[int]:
        for number in numbers:
            if number == 0:
                regent.wait_for_signal("more")
            else:
                yield number

    return part.spawn_many("parts", parts()).results()


@contextlib.contextmanager
def working() -> Iterator[None]:
    stop = threading.Event()
    thread = threading.Thread(target=lambda: regent.work(stop=stop, no_signals=True))
    thread.start()
    try:
        yield
    finally:
        stop.set()
        thread.join()


def await_jobs(task: Any, **counts: int) -> None:
    while any(task.jobs(state=state).count() != count for state, count in counts.items()):
        time.sleep(0.2)


def store() -> list[str]:
    orders = [order.using(id=name).enqueue(name) for name in ORDERS]
    orders[2].send_signal("approved", "Zoë")
    parents = assemble.enqueue_many([[1, -2, 100, 101], [100, 3], [4, -5], [6, 0, 7]])
    with working():
        await_jobs(part, completed=4, dead_letter=2, postponed=2)
        await_jobs(assemble, dead_letter=1, postponed=3)
        await_jobs(order, retrying=1, postponed=4)
    return [*(job.reference for job in (*orders, *parents)), *runs]


def finish(stored: list[str]) -> None:
    asleep, *orders = map(order.job, stored[:5])
    parents = [*map(assemble.job, stored[5:9])]
    runs[:] = stored[9:]
    finishing.set()
    print("early signal", str(orders[1].send_signal("approved", "Ben")).lower())
    for job in (orders[0], *orders[2:]):
        job.send_signal("approved", "Ada")
    parents[3].send_signal("more")
    print("retried", order.jobs(state="retrying").retry().changed)
    asleep.retry()
    part.jobs(state="dead_letter").redrive()
    part.jobs(state="postponed").retry()
    assemble.jobs(state="dead_letter").redrive()
    with working():
        for job in orders:
            print(job.wait())
        for parent in parents:
            print(*parent.wait())
        await_jobs(order, postponed=1)
    for entry in asleep.journal():
        print(entry.kind, entry.name, entry.state)
    if found := order.find(id="asleep"):
        print("found", found.payload, found.state)
    print("completed", part.counts().completed, *sorted(str(job.payload) for job in order.jobs(state="completed")))
    print("canceled", order.jobs(state="postponed").cancel().changed)
    for step in ("charge", "save", "insure", "book", "ship"):
        keys = [run for run in runs if run.startswith(step)]
        print(step, "ran", len(keys), "times with", len(set(keys)), "keys")


if arguments == ["store"]:
    print(*store())
else:
    finish(arguments or store())
