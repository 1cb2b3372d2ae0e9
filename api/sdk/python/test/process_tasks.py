"""The tasks that test_worker_processes runs with python -m regent. Each returns the id of its process."""

import asyncio
import multiprocessing
import os
import re
import subprocess
import threading
import time
from pathlib import Path
from typing import Any

from regent import AsyncRegent, Regent


def run(job: list[str]) -> int:
    """Write the process id to a file, and then do what the job says."""
    action, path = job[0], Path(job[1])
    if action == "shell":  # the file gets the id of a grandchild instead
        subprocess.run(["sh", "-c", 'sleep 600 & echo $! $PPID > "$0"; wait', path], check=False)
    with path.open("a") as file:
        print(os.getpid(), file=file)
    while action == "hold" and not path.with_suffix(".release").exists():
        time.sleep(0.02)
    if action == "block":  # the search keeps the interpreter lock
        re.match("(a+)+b", "a" * 100)
    if action == "thread":
        threading.Thread(target=time.sleep, args=(600,), daemon=False).start()
    if action == "pool":
        with multiprocessing.get_context("fork").Pool(1) as pool:
            pool.apply(int)  # Python discards a signal that arrives just after a fork
            pool.apply_async(sum, [range(10**11)]).wait(0.2)  # it runs no signal handler of Python
    return os.getpid()


async def await_subprocess(job: list[str]) -> None:
    process = await asyncio.create_subprocess_exec("sh", "-c", 'echo $$ > "$0"; exec sleep 600', job[1])
    await process.communicate()


def define(client: Regent | AsyncRegent, name: str) -> list[Any]:
    undoing: dict[str, Any] = {"steps": True, "on_cancel": lambda _: None}
    kinds: dict[str, dict[str, Any]] = {"": {}, ".timed": {"timeout": 0.1}, ".undoing": undoing}
    return [client.task(name + suffix, retry_limit=0, **options)(run) for suffix, options in kinds.items()]


if (marker := Path(os.environ.get("HANG_ONCE", ""))).is_file():
    marker.unlink()
    time.sleep(600)

regent, asynchronous = Regent(os.environ["REGENT_URL"]), AsyncRegent(os.environ["REGENT_URL"])
worker = regent.worker()
worker.add(define(regent, os.environ.get("TASK", "unused"))[0], lease=3)
define(asynchronous, os.environ.get("TASK", "unused"))
asynchronous.task(os.environ.get("TASK", "unused") + ".async")(await_subprocess)
