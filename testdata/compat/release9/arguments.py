"""Written against the asynchronous Python client of release 9."""

import asyncio
import sys
from datetime import date
from decimal import Decimal

from regent import AsyncRegent

url, token, queue, *arguments = sys.argv[1:]
regent = AsyncRegent(url, token=token)
DUE = date(2001, 2, 3)


@regent.task(f"{queue}-bill", unique=True)
async def bill(customer: str, due: date, *, price: Decimal = Decimal("1.50")) -> str:
    return f"{customer} {due.year} {2 * price}"


# Only the header of a job tells these arguments from a payload that is a dict.
@regent.task(f"{queue}-greet", arguments=True, order_by=lambda language: language)
async def greet(user: dict[str, object], language: str = "en") -> str:
    return f"{user['name']} {language}"


async def store() -> list[str]:
    jobs = [
        await bill.enqueue("Zoë", DUE),
        await bill.using(priority="high").enqueue("Ben", due=DUE, price=Decimal("0.10")),
        *await greet.enqueue_many([greet.prepare({"name": "Ada"}), greet.prepare({"name": "Cho"}, "de")]),
    ]
    return [job.reference for job in jobs]


async def finish(references: list[str]) -> None:
    with_default = await bill.enqueue(due=DUE, customer="Zoë", price=Decimal("1.50"))
    by_position = await bill.enqueue("Ben", DUE, price=Decimal("0.10"))
    print("duplicates", with_default.duplicate, by_position.duplicate)
    stop = asyncio.Event()
    worker = asyncio.create_task(regent.work(stop=stop, no_signals=True))
    for job in (*map(bill.job, references[:2]), *map(greet.job, references[2:])):
        print(await job.wait())
    stop.set()
    await worker


async def main() -> None:
    async with regent:
        if arguments == ["store"]:
            print(*await store())
        else:
            await finish(arguments or await store())


asyncio.run(main())
