"""The application of saga_program_test.go, with plain functions and threads."""

import contextvars
from concurrent.futures import ThreadPoolExecutor
from typing import Any

import psycopg
from saga_recipe import regent, service, undo
from saga_tours import (
    CONFIG,
    INSERT,
    JOB_TIMEOUTS,
    WORKER_OPTIONS,
    Leg,
    Part,
    Tour,
    child_tours,
    emitting_run,
    own_items,
    step_options,
    tour_of,
)

from regent import Cancellation, ChildFailed, StepFailed, close_mailbox, receive


def call_and_emit(path: str, leg: Leg) -> str:
    with emitting_run() as run:
        service.post(path, json={**leg, "run": run}).raise_for_status()
    return run


def report(path: str, tour: Tour, values: list[str]) -> None:
    service.post(path, json={"trip": tour["trip"], "values": " ".join(values)}).raise_for_status()


def undo_tour(job: Any, tour: Tour, order: str) -> None:
    for part in child_tours(tour):
        for child in job.children(part["name"]):
            if child.state == "completed":
                undo(child.output, own_items(part["stages"]))
    undo(order, own_items(tour["stages"]))


def release(canceled: Cancellation[Tour]) -> None:
    if canceled.payload and canceled.payload.get("receivesBefore"):
        report("/unread", canceled.payload, canceled.job.unread())
    for entry in canceled.job.journal():
        if entry.name == "order" and entry.state == "completed" and canceled.payload:
            undo_tour(canceled.job, canceled.payload, entry.value)


def run_step(tour: Tour, part: Part, order: str) -> None:
    item, trip, options = part["name"], tour["trip"], step_options(tour)
    leg = Leg(item=item, order=order, trip=trip)

    def insert(connection: psycopg.Connection) -> str:
        connection.execute(INSERT, (item, order, trip))
        return call_and_emit("/check", leg)

    if part["kind"] == "step":
        regent.step(item, lambda: call_and_emit("/book", leg), **options)
    elif part["kind"] == "row":
        regent.step(item, insert, transaction=lambda: psycopg.connect(CONFIG["database"]), **options)


def define(prefix: str, timeout: float | None) -> None:
    @regent.task(f"{prefix}legs", timeout=timeout)
    def book_leg(leg: Leg) -> str:
        return call_and_emit("/book", leg)

    @regent.task(f"{prefix}tours", steps=True, mailbox=True, timeout=timeout, on_cancel=release)
    def book_tour(tour: Tour) -> str:
        order = regent.step("order", regent.step_key)
        values = []
        try:
            for i, stage in enumerate(tour["stages"]):
                if i in tour.get("receivesBefore", []):
                    values.append(receive("wish", str))
                book_stage(tour, stage, order)
        except StepFailed, ChildFailed:
            undo_tour(regent.job(regent.current_job().reference), tour, order)
            raise
        if values:
            report("/read", tour, values + close_mailbox(str))
        return order

    def book_stage(tour: Tour, stage: list[Part], order: str) -> None:
        children: list[Any] = []
        for part in stage:
            if part["kind"] == "child":
                children.append(book_leg.spawn(part["name"], Leg(item=part["name"], order=order, trip=tour["trip"])))
            elif part["kind"] == "tour":
                children.append(book_tour.spawn(part["name"], tour_of(part, tour)))
        with ThreadPoolExecutor(len(stage)) as threads:
            steps = [threads.submit(contextvars.copy_context().run, run_step, tour, part, order) for part in stage]
        failure: Exception | None = None
        for wait in [step.result for step in steps] + [child.wait for child in children]:
            try:
                wait()
            except (StepFailed, ChildFailed) as error:
                failure = error
        if failure:
            raise failure


async def work() -> None:
    for prefix, timeout in JOB_TIMEOUTS.items():
        define(prefix, timeout)
    regent.work(max_running=200, **WORKER_OPTIONS)
