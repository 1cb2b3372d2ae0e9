"""The application of remote_tasks_test.go."""

import os
import sys
from collections.abc import Awaitable, Callable
from typing import Any
from urllib.request import urlopen

from programs import Config, done

from regent import Postpone


def obey(url: str) -> None:
    with urlopen(url) as response:
        order = response.read()
    if order == b"crash":
        os._exit(9)
    if order == b"postpone":
        raise Postpone(30 * 86_400)
    if order == b"fail":
        raise OSError("it has failed")


def define_tasks(client: Any, config: Config) -> dict[str, Any]:
    return {
        task["name"]: client.task(
            task["name"],
            priority=task.get("priority"),
            order_by=(lambda url: url) if task.get("keyed") else None,
            on_failure=(lambda failure: obey(f"{failure.payload}-hook")) if task.get("hook") else None,
            retry_limit=task.get("retryLimit"),
            timeout=task.get("timeoutMs", 0) / 1000 or None,
        )(obey)
        for task in config["tasks"]
    }


async def site(client: Any, config: Config) -> None:
    tasks = define_tasks(client, config)
    for line in sys.stdin:
        task, url = line.split()
        await done(tasks[task].enqueue(url))


async def worker(client: Any, config: Config) -> None:
    define_tasks(client, config)
    times = {name: config[f"{name}Ms"] / 1000 for name in ("lease", "grace") if f"{name}Ms" in config}
    await done(client.work(max_running=config.get("maxRunning"), **times))


async def echo_worker(client: Any, _: Config) -> None:
    def echo(text: str) -> str:
        return text

    client.task("echo")(echo)
    await done(client.work())


REMOTE_PROGRAMS: dict[str, Callable[[Any, Config], Awaitable[None]]] = {
    "remoteSite": site,
    "remoteWorker": worker,
    "echoWorker": echo_worker,
}
