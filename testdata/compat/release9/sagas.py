"""Written against the Python client of release 9."""

import contextlib
import sys
import threading
import time
from collections.abc import Callable, Iterator
from typing import Any

from regent import Cancellation, DeadLetter, Regent, StepFailed

url, token, queue, *arguments = sys.argv[1:]
regent = Regent(url, token=token)
DAY = 86400
TRIPS = ["undoing", "refused", "enqueued", "unchecked", "running", "dead", "rewound", "retrying"]
sold_out, finishing = threading.Event(), threading.Event()
runs: list[str] = []


def record(name: str, action: str) -> str:
    runs.append(f"{name}:{action}:{regent.step_key()}")
    return action


def release(canceled: Cancellation[str]) -> None:
    name = str(canceled.payload)
    bookings = {entry.name: entry.value for entry in canceled.job.journal()}
    regent.step("undo-flight", lambda: record(name, f"undo-{bookings['flight']}"))
    if name == "undoing":
        regent.wait_for_signal("refunded")
    if name == "refused" and not finishing.is_set():
        raise DeadLetter("no refund")
    regent.step("undo-hotel", lambda: record(name, f"undo-{bookings['hotel']}"))


@regent.task(f"{queue}-trip", steps=True, backoff=DAY, max_backoff=DAY, on_cancel=release)
def trip(name: str) -> None:
    def book_flight() -> str:
        booking = record(name, "flight")
        if name == "retrying":
            raise OSError("no connection")
        if name in ("dead", "rewound") and sold_out.is_set():
            raise DeadLetter("sold out")
        return booking

    hotel = regent.step("hotel", lambda: record(name, "hotel"))
    try:
        regent.step("flight", book_flight, retry_limit=1)
    except StepFailed:
        regent.step("undo-hotel", lambda: record(name, f"undo-{hotel}"))
        raise
    regent.wait_for_signal("paid")


@regent.task(f"{queue}-tour", steps=True)
def tour(name: str) -> None:
    trip.spawn("trip", name).wait()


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


def until(done: Callable[[], object]) -> None:
    while not done():
        time.sleep(0.2)


def count(task: Any, state: str) -> int:
    return int(task.jobs(state=state).count())


def hooks(state: Any) -> list[Any]:
    return [job for job in regent.jobs(state=state) if job.task == f"{queue}-trip.on_cancel"]


def store() -> list[str]:
    sold_out.set()
    jobs = {name: trip.using(id=name).enqueue(name) for name in TRIPS}
    parent = tour.enqueue("child")
    with working():
        until(lambda: count(trip, "dead_letter") == 2)
        sold_out.clear()
        jobs["rewound"].redrive(from_step="hotel")
        until(lambda: count(trip, "postponed") + count(trip, "retrying") == 8 and count(tour, "postponed"))
        jobs["undoing"].cancel()
        jobs["refused"].cancel()
        until(lambda: hooks("postponed") and hooks("dead_letter"))
    jobs["enqueued"].cancel()
    until(lambda: hooks("pending"))
    return [parent.reference, *(job.reference for job in jobs.values()), *runs]


def finish(stored: list[str]) -> None:
    jobs = {name: trip.job(reference) for name, reference in zip(TRIPS, stored[1:9], strict=True)}
    runs[:] = stored[9:]
    finishing.set()
    # The test of an upgrade has canceled these already. Doing it again could hide a cancellation that was lost.
    for job in (tour.job(stored[0]), jobs["unchecked"], jobs["running"]):
        if job.status().state == "postponed":
            job.cancel()
    hooks("postponed")[0].send_signal("refunded")
    hooks("dead_letter")[0].redrive()
    jobs["dead"].redrive(from_step="hotel")
    jobs["dead"].send_signal("paid")
    jobs["rewound"].send_signal("paid")
    jobs["retrying"].retry()
    with working():
        until(lambda: (count(trip, "canceled"), count(trip, "completed"), count(trip, "dead_letter")) == (6, 2, 1))
        until(lambda: len(hooks("completed")) == 6)
    for name in (*TRIPS, "child"):
        own = [run.split(":", 2) for run in runs if run.startswith(f"{name}:")]
        print(f"{name}:", *(action for _, action, _ in own), "with", len({key for _, _, key in own}), "keys")


if arguments == ["store"]:
    print(*store())
else:
    finish(arguments or store())
