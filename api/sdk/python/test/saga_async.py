"""The application of saga_program_test.go, with async functions. Its trips are the recipe's in that form."""

import asyncio
import contextlib
from collections.abc import AsyncIterator
from functools import partial
from typing import Any

import httpx
import psycopg
from saga_tours import (
    CONFIG,
    INSERT,
    JOB_TIMEOUTS,
    LIMITS,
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

from regent import AsyncRegent, Cancellation, ChildFailed, StepFailed, aclose_mailbox, areceive

ITEMS = ["hotel", "flight", "car"]

regent = AsyncRegent(CONFIG["url"])
service = httpx.AsyncClient(base_url=CONFIG["service"], timeout=None, limits=LIMITS)


async def book(item: str, trip: int, order: str) -> None:
    (await service.post("/book", json={"item": item, "trip": trip, "order": order})).raise_for_status()


async def cancel_booking(item: str, order: str) -> None:
    (await service.post("/cancel", json={"item": item, "order": order})).raise_for_status()


async def new_order() -> str:
    return regent.step_key()


async def undo(order: str, items: list[str]) -> None:
    for item in reversed(items):
        await regent.astep(f"undo-{item}", partial(cancel_booking, item, order))


async def order_of(job: Any) -> str | None:
    return next((e.value for e in await job.journal() if e.name == "order" and e.state == "completed"), None)


async def release_trip(canceled: Cancellation[int]) -> None:
    if order := await order_of(canceled.job):
        await undo(order, ITEMS)


@regent.task("trips", steps=True, on_cancel=release_trip)
async def book_trip(trip: int) -> None:
    order = await regent.astep("order", new_order)
    try:
        for item in ITEMS:
            await regent.astep(item, partial(book, item, trip, order), retry_limit=2, timeout=20)
    except StepFailed:
        await undo(order, ITEMS)
        raise


async def call_and_emit(path: str, leg: Leg) -> str:
    with emitting_run() as run:
        (await service.post(path, json={**leg, "run": run})).raise_for_status()
    return run


async def report(path: str, tour: Tour, values: list[str]) -> None:
    (await service.post(path, json={"trip": tour["trip"], "values": " ".join(values)})).raise_for_status()


async def undo_tour(job: Any, tour: Tour, order: str) -> None:
    for part in child_tours(tour):
        for child in await job.children(part["name"]):
            if child.state == "completed":
                await undo(child.output, own_items(part["stages"]))
    await undo(order, own_items(tour["stages"]))


async def release_tour(canceled: Cancellation[Tour]) -> None:
    if canceled.payload and canceled.payload.get("receivesBefore"):
        await report("/unread", canceled.payload, await canceled.job.unread())
    if canceled.payload and (order := await order_of(canceled.job)):
        await undo_tour(canceled.job, canceled.payload, order)


@contextlib.asynccontextmanager
async def transaction() -> AsyncIterator[psycopg.AsyncConnection]:
    async with await psycopg.AsyncConnection.connect(CONFIG["database"]) as connection:
        yield connection


async def run_step(tour: Tour, part: Part, order: str) -> None:
    item, trip, options = part["name"], tour["trip"], step_options(tour)
    leg = Leg(item=item, order=order, trip=trip)

    async def insert(connection: psycopg.AsyncConnection) -> str:
        await connection.execute(INSERT, (item, order, trip))
        return await call_and_emit("/check", leg)

    if part["kind"] == "step":
        await regent.astep(item, partial(call_and_emit, "/book", leg), **options)
    elif part["kind"] == "row":
        await regent.astep(item, insert, transaction=transaction, **options)


def define(prefix: str, timeout: float | None) -> None:
    @regent.task(f"{prefix}legs", timeout=timeout)
    async def book_leg(leg: Leg) -> str:
        return await call_and_emit("/book", leg)

    @regent.task(f"{prefix}tours", steps=True, mailbox=True, timeout=timeout, on_cancel=release_tour)
    async def book_tour(tour: Tour) -> str:
        order = await regent.astep("order", new_order)
        values = []
        try:
            for i, stage in enumerate(tour["stages"]):
                if i in tour.get("receivesBefore", []):
                    values.append(await areceive("wish", str))
                await book_stage(tour, stage, order)
        except StepFailed, ChildFailed:
            await undo_tour(regent.job(regent.current_job().reference), tour, order)
            raise
        if values:
            await report("/read", tour, values + await aclose_mailbox(str))
        return order

    async def book_stage(tour: Tour, stage: list[Part], order: str) -> None:
        children: list[Any] = []
        for part in stage:
            if part["kind"] == "child":
                leg = Leg(item=part["name"], order=order, trip=tour["trip"])
                children.append(await book_leg.aspawn(part["name"], leg))
            elif part["kind"] == "tour":
                children.append(await book_tour.aspawn(part["name"], tour_of(part, tour)))
        failure: Exception | None = None
        try:
            await asyncio.gather(*(run_step(tour, part, order) for part in stage))
        except StepFailed as error:
            failure = error
        for child in children:
            try:
                await child.wait()
            except ChildFailed as error:
                failure = error
        if failure:
            raise failure


async def work() -> None:
    for prefix, timeout in JOB_TIMEOUTS.items():
        define(prefix, timeout)
    await regent.work(max_running=200, **WORKER_OPTIONS)
