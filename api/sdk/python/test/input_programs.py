"""The programs of ../../input_programs_test.go."""

import asyncio
import math
import threading
import unittest
from concurrent.futures import ThreadPoolExecutor
from datetime import datetime
from typing import Any

from programs import Config, done, outcome, push_and_commit, say

from regent import Batcher, Item, Message, Regent, RegentError, Transaction

BROKEN = "caf\ud83d"


async def batcher(_: Any, config: Config) -> None:
    batching = Batcher(Regent(config["url"]), "q", 5, 0.2)
    items = [Item(1), Item(2, partition="\x01"), Item(math.nan), Item("x" * 3000), Item(5)]
    with ThreadPoolExecutor(len(items)) as callers:
        pushes = [callers.submit(batching.push, item) for item in items]
    say(*[await outcome(push.result) for push in pushes])
    batching.close()


async def inputs(client: Any, config: Config) -> None:
    numbers: dict[str, Any] = {"id": 0, "partition": 17}
    items = [Item(1, id=""), Item(2, **numbers), Item(3, id=BROKEN), Item(4, partition=BROKEN)]
    for item in [*items, Item(5, headers={"a": BROKEN}), Item([math.nan])]:
        over_http = await outcome(client.push, "q", item, item)
        say(over_http, await outcome(push_and_commit, client, config["dsn"], "sql", item, item))
    put, schedule = client.kv("n").put, client.timers("later").schedule
    say(await outcome(put, BROKEN, 1), await outcome(put, "k", math.inf))
    say(await outcome(schedule, BROKEN, 1, delay=0), await outcome(schedule, "k", 1, delay=0, id=""))


async def consume_one(client: Any, queue: str, **options: Any) -> tuple[str, Any]:
    """Return the outcome of consuming until the first message, and its value."""
    stop, values = threading.Event() if isinstance(client, Regent) else asyncio.Event(), []

    def handle(m: Message) -> None:
        values.append(m.value)
        stop.set()

    return await outcome(client.consume, queue, handle, stop=stop, **options), values[0] if values else None


async def start(client: Any, _: Config) -> None:
    for name in ("newest", "earliest", "latest"):
        result, first = await consume_one(client, "q", group=name, start=name)
        say(name, result, first["n"] if first else 0)


async def slashes(client: Any, _: Config) -> None:
    async def get(queue: str, key: str) -> object:
        try:
            return "ok" if await done(client.timers(queue).get(key)) else "absent"
        except RegentError as error:
            return error.status

    await done(client.timers("a/b").schedule("k", 1, delay=3600))
    await done(client.timers("c").schedule("d/e", 1, delay=3600))
    await done(client.push("q/partition/Default", Item(1)))
    consumed, _value = await consume_one(client, "q/partition/Default")
    say(await get("a/b", "k"), await get("c", "d/e"), consumed)


async def stream_steps(client: Any, _: Config) -> None:
    stream, total = client.stream("s", "q"), 0
    while total < 7:
        cycle = await done(stream.next())
        total = cycle.state.get("total", 0) + sum(m.value for m in cycle.messages)
        cycle.put("total", total)
        await done(stream.commit(cycle))
        say(total)


async def big_counter(client: Any, _: Config) -> None:
    await done(client.kv("n").increment("k", 2**53 + 1))
    say((await done(client.kv("n").increment("k", 2))).value)


async def no_answer(client: Any, config: Config) -> None:
    batching = Batcher(Regent(config["url"], tries=2, timeout=0.3), "q")
    kv = type(client)(config["url"], tries=2, timeout=0.3).kv("n")
    say(await outcome(batching.push, Item(0)), await outcome(kv.put, "k", 1))
    batching.close()


async def timers_at(client: Any, config: Config) -> None:
    import psycopg

    at, timers = datetime.fromisoformat("2001-02-03T09:35:06.789+05:30"), client.timers("later")
    transaction = Transaction().schedule("later", "transaction", 1, at=at)
    say(await outcome(timers.schedule, "timer", 1, at=at), await outcome(client.commit, transaction))
    with psycopg.connect(config["dsn"]) as connection:
        within = Regent(config["url"]).within(connection)
        say(
            await outcome(timers.schedule, "both", 1, at=at, delay=1),
            await outcome(within.schedule, "later", "both", 1, at=at, delay=1),
        )
        for invalid in (at.replace(tzinfo=None), at.date(), at.timestamp()):
            with unittest.TestCase().assertRaisesRegex((TypeError, ValueError), "^at must"):
                await done(timers.schedule("invalid", 1, at=invalid))
        within.schedule("later", "within", 1, at=at)


async def message_keys(client: Any, config: Config) -> None:
    import psycopg

    transaction = Transaction().schedule("later", "transaction", 1, delay=3600, message_key="é")
    say(
        await outcome(client.timers("later").schedule, "timer", 1, delay=3600, message_key="é"),
        await outcome(client.commit, transaction),
    )
    say(await outcome(client.schedules("later").set, "s", "@yearly", 1, message_key="é"))
    with psycopg.connect(config["dsn"]) as connection:
        within = Regent(config["url"]).within(connection)
        say(
            await outcome(within.schedule, "later", "within", 1, delay=3600, message_key="é"),
            await outcome(within.push, "jobs", Item(1, priority="high")),
        )


INPUT_PROGRAMS = {
    "messageKeys": message_keys,
    "timersAt": timers_at,
    "bigCounter": big_counter,
    "noAnswer": no_answer,
    "batcher": batcher,
    "inputs": inputs,
    "start": start,
    "slashes": slashes,
    "streamSteps": stream_steps,
}
