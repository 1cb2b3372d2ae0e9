"""The programs of ../../bytes_programs_test.go."""

import asyncio
import pickle
import threading
import unittest
from typing import Any

from programs import Config, done, push_and_commit, say

from regent import (
    Batcher,
    Item,
    Message,
    Regent,
    Transaction,
    encode_bytes,
    key_bytes,
    value_bytes,
)
from regent.testing import message


def show(value: bytes | None) -> str:
    return "null" if value is None else f"x{value.hex()}"


async def relay_bytes(client: Any, config: Config) -> None:
    with unittest.TestCase().assertRaisesRegex(TypeError, "^value must be"):
        encode_bytes(Item("text"))
    batcher = Batcher(Regent(config["url"]), "batcher", 1)
    stop = threading.Event() if isinstance(client, Regent) else asyncio.Event()

    async def handle(m: Message) -> None:
        if (key := key_bytes(m)) == b"end":
            stop.set()
            return
        say(show(key), show(value := value_bytes(m)))
        assert pickle.loads(pickle.dumps(m)).headers == m.headers
        item = encode_bytes(Item(value, key="k", headers={"regent-encoding": "stale", "a": "b"}))
        say(show(value_bytes(message(item.value, headers=item.headers))))
        await done(client.push("derived", Item(1, headers=m.headers)))
        await done(client.push("push", item))
        batcher.push(item)
        await done(client.commit(Transaction().push("transaction", item)))
        await push_and_commit(client, config["dsn"], "database", item)
        await done(client.timers("timer").schedule(str(m.info.id), item.value, delay=0, headers=item.headers))

    await done(client.consume("q", handle, group="g", stop=stop))
    batcher.close()


async def stream_bytes(client: Any, _: Config) -> None:
    for m in (await done(client.stream("s", "q").next())).messages:
        say(show(value_bytes(m)))


BYTES_PROGRAMS = {"relayBytes": relay_bytes, "streamBytes": stream_bytes}
