"""The programs of ../../supervisor_programs_test.go."""

import asyncio
import threading
import time
from typing import Any

from programs import Config, done, say

from regent import HandlersAbandoned, Message, Regent, RegentError, StopForced


async def run_several(client: Any, config: Config, options: dict[str, Any], handle: Any, handle_all: Any) -> None:
    worker = client.worker()
    worker.handle("q", handle, group="g", **options)
    worker.handle_batch("batches", group="g", **options)(handle_all)
    if "cron" in config:
        worker.schedule("batches", "tick", config["cron"], {"n": 99, "do": ""})
    try:
        await done(worker.run())
        say("ok")
    except (HandlersAbandoned, StopForced, RegentError) as error:
        say(error.status if isinstance(error, RegentError) else type(error).__name__)
    if "linger" in config:
        time.sleep(3600)


async def registrations(client: Any, _: Config) -> None:
    async def say_error(call: Any, *args: Any, **kwargs: Any) -> None:
        try:
            await done(call(*args, **kwargs))
        except (ValueError, RuntimeError) as error:
            say(error)

    async def misuse(_: Message) -> None:
        await say_error(worker.run)
        await say_error(worker.handle, "late", print)
        stop.set()

    await say_error(client.worker().run)
    for groups in (["", "g", "__QUEUE_MODE__"], ["g", "h", "g"]):
        worker = client.worker()
        for group in groups:
            await say_error(worker.handle, "q", print, group=group)
    worker = client.worker()
    for queue in ("other", "q", "q"):
        await say_error(worker.schedule, queue, "tick", "@daily", None)
    stop = threading.Event() if isinstance(client, Regent) else asyncio.Event()
    worker.handle("q", misuse)
    await done(worker.run(stop=stop, no_signals=True))
