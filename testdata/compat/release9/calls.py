"""Written against the asynchronous Python client of release 9."""

import asyncio
import functools
import sys
from collections.abc import Awaitable, Callable
from dataclasses import dataclass
from datetime import date
from typing import Any

from regent import AsyncRegent

url, token, queue, *arguments = sys.argv[1:]
regent = AsyncRegent(url, token=token)
Function = Callable[..., Awaitable[str]]
DUE = date(2001, 2, 3)


class Session:
    name = "session"


@dataclass
class Labels:
    names: set[str]


def with_session(function: Function) -> Function:
    @functools.wraps(function)
    async def wrapper(*args: Any, **kwargs: Any) -> str:
        return await function(Session(), *args, **kwargs)

    return wrapper


def showing_call(function: Function) -> Function:
    @functools.wraps(function)
    async def wrapper(*args: Any, **kwargs: Any) -> str:
        return f"{await function(*args, **kwargs)} {len(args)} {sorted(kwargs)}"

    return wrapper


@regent.task(f"{queue}-greet", unique=True)
async def greet(user: int, language: str = "en") -> str:
    return f"{user}-{language}"


@regent.task(f"{queue}-bill", supplied=["session"])
@with_session
async def bill(session: Session, customer: str, due: date) -> str:
    return f"{session.name} {customer} {due.year}"


@regent.task(f"{queue}-ship", supplied=[])
@showing_call
async def ship(city: str, due: date, express: bool = False) -> str:
    return f"{city} {due.year} {express}"


@regent.task(f"{queue}-label", unique=True)
async def label(labels: Labels) -> str:
    return "".join(sorted(labels.names))


async def store() -> list[str]:
    await greet.set_schedule("leap", "0 6 29 2 *", args=[9], kwargs={"language": "fr"})
    jobs = [
        await greet.enqueue(user=7),
        await greet.enqueue(8, "de"),
        await bill.enqueue("Zoë", DUE),
        await bill.using(delay=86400).debounce(17, "replaced", DUE),
        await ship.enqueue("Bonn", DUE),
        await ship.enqueue("Köln", due=DUE, express=True),
        await label.enqueue(Labels(set("abcdef"))),
    ]
    return [job.reference for job in jobs]


async def finish(references: list[str]) -> None:
    await regent.schedules(greet.name).fire("leap")
    repeated = [
        await greet.enqueue(7, "en"),
        await greet.enqueue(language="de", user=8),
        await label.enqueue(Labels(set("fedcba"))),
        await bill.using(delay=0.001).debounce(17, "Ben", due=DUE),
        fired := await greet.enqueue(9, "fr"),
    ]
    print("duplicates", *(job.duplicate for job in repeated))
    stop = asyncio.Event()
    worker = asyncio.create_task(regent.work(stop=stop, no_signals=True))
    tasks: list[Any] = [greet, greet, bill, bill, ship, ship, label]
    for task, reference in zip(tasks, references, strict=True):
        print(await task.job(reference).wait())
    print(await fired.wait())
    stop.set()
    await worker


async def main() -> None:
    async with regent:
        if arguments == ["store"]:
            print(*await store())
        else:
            await finish(arguments or await store())


asyncio.run(main())
