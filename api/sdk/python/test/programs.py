"""The programs of ../../programs_test.go. Each runs with the synchronous and with the asyncio client."""

import asyncio
import functools
import inspect
import os
import threading
from collections.abc import Awaitable, Callable
from concurrent.futures import ThreadPoolExecutor
from typing import Any

from middleware import client_options

import regent
from regent import Batcher, ConfigureOptions, Item, Regent, RegentError, Transaction

Config = dict[str, Any]
VALUE = {"do": "headers"}


def say(*words: object) -> None:
    texts = [str(word).lower() if isinstance(word, bool) else str(word) for word in words]
    os.write(1, f"say {' '.join(texts)}\n".encode())


async def done(result: Any) -> Any:
    """Return the result of a call of either client."""
    return await result if inspect.isawaitable(result) else result


async def outcome(call: Callable[..., object], *args: Any, **kwargs: Any) -> str:
    """Return "ok", the status of an error response, or "error"."""
    try:
        await done(call(*args, **kwargs))
    except Exception as error:
        return str(error.status) if isinstance(error, RegentError) else "error"
    return "ok"


async def headers(client: Any, config: Config) -> None:
    def item(via: str) -> Item:
        return Item(VALUE, headers={"via": via})

    say(await outcome(client.push, "q", Item(VALUE, headers={})))
    say(await outcome(client.push, "q", item('push é"')))
    say(
        await outcome(
            asyncio.to_thread, Batcher(Regent(config["url"], **client_options(config)), "q").push, item("batcher")
        )
    )
    say(await outcome(client.commit, Transaction().push("q", item("transaction"))))
    scheduling = Transaction().schedule("later", "scheduling", 1, delay=0, headers={"via": "scheduling"})
    say(await outcome(client.commit, scheduling))
    say(await outcome(client.timers("later").schedule, "timer", 1, delay=0, headers={"via": "timer"}))
    stream = client.stream("s", "in")
    cycle = await done(stream.next())
    cycle.push("q", item("stream from " + cycle.messages[0].headers["via"]))
    say(await outcome(stream.commit, cycle))


async def push_and_commit(client: Any, dsn: str, queue: str, *items: Item) -> None:
    import psycopg

    if isinstance(client, Regent):
        with psycopg.connect(dsn) as connection:
            regent.within(connection).push(queue, *items)
    else:
        async with await psycopg.AsyncConnection.connect(dsn) as awaitable:
            await regent.within_async(awaitable).push(queue, *items)


async def outbox_headers(client: Any, config: Config) -> None:
    push = functools.partial(push_and_commit, client, config["dsn"])
    say(await outcome(push, "q", Item(VALUE, headers={})))
    say(await outcome(push, "q", Item(VALUE), Item(VALUE, headers={"via": 'outbox é"'})))


async def controls(client: Any, _: Config) -> None:
    async def show(result: Any) -> None:
        c = await done(result)
        rate = f"{c.rate_limit.messages}/{c.rate_limit.per_seconds}" if c.rate_limit else "-"
        say(c.consumer_group, c.paused, c.queue_paused, c.max_concurrency or "-", rate)

    queue = client.queue("a/b")
    group = queue.group("g")
    say(await outcome(group.controls))
    await done(queue.configure(ConfigureOptions(retry_limit=7), lease_time=9))
    options = (await done(queue.configure(retry_limit=None))).options
    say(options.retry_limit, options.lease_time)
    await show(group.set_controls(paused=True, max_concurrency=4, rate_limit=(10, 2)))
    await show(group.set_controls(max_concurrency=None))
    say((await done(queue.pause())).paused)
    await show(group.set_controls(paused=False, rate_limit=None))
    say((await done(queue.resume())).paused)
    await show(queue.group().controls())
    say(await outcome(group.set_controls, max_concurrency=0))


async def redrive(client: Any, _: Config) -> None:
    queue = client.queue("q")
    for _attempt in range(2):
        say(await outcome(queue.group("g").dead_letter, "a", 0, "blocked"))
    for options in {"partition": "\0"}, {"partition": "a", "all_groups": True}, {"group": "g"}:
        try:
            say("ok", (await done(queue.redrive(**options))).moved)
        except RegentError as error:
            say(error.status, 0)


async def shared_pushes(client: Any, _: Config) -> None:
    numbers, blocking = range(40), isinstance(client, Regent)
    together, threads = threading.Barrier(len(numbers)), ThreadPoolExecutor(len(numbers))
    await done(client.push("q", Item(-1, headers={"caller": "-1"}, priority="normal")))

    def push(n: int) -> Any:
        if blocking:
            together.wait()
        return client.push("q", Item(n, headers={"caller": str(n)}, priority="high" if n == 20 else None))

    async def call(n: int) -> None:
        try:
            [result] = await (asyncio.wrap_future(threads.submit(push, n)) if blocking else push(n))
            say(n, n, result.index, result.status, result.transaction_id)
        except RegentError as error:
            say(n, error.status)

    await asyncio.gather(*map(call, numbers))


PROGRAMS: dict[str, Callable[[Any, Config], Awaitable[None]]] = {
    "headers": headers,
    "outboxHeaders": outbox_headers,
    "controls": controls,
    "redrive": redrive,
    "sharedPushes": shared_pushes,
}
