"""Written against the asyncio client of release 9."""

import asyncio
import sys

from regent import AsyncRegent, DeadLetter, Item, Message

url, token, queue = sys.argv[1:]
resumed, stop, failed = asyncio.Event(), asyncio.Event(), asyncio.Event()


async def read_input() -> None:
    for event in (resumed, stop):
        await asyncio.to_thread(sys.stdin.readline)
        event.set()


async def handle(message: Message) -> None:
    value = message.value
    print(value)
    if value.endswith("1"):
        await resumed.wait()
    if value.endswith("3"):
        await stop.wait()
    if value == "a2" and not failed.is_set():
        failed.set()
        raise RuntimeError("fails once")
    if value == "b2":
        raise RuntimeError("fails always")
    if value == "c2":
        raise DeadLetter("rejected")


async def main() -> None:
    async with AsyncRegent(url, token) as regent:
        await regent.push(queue, *(Item(partition + step, partition) for step in "1234" for partition in "abc"))
        consuming = regent.consume(queue, handle, group="app", lease=9, stop=stop, concurrency=3, backoff=0.05)
        await asyncio.gather(read_input(), consuming)


asyncio.run(main())
