"""Jobs that treat their process as their own, written against the Python client of release 9."""

import atexit
import contextlib
import getpass
import multiprocessing
import os
import signal
import subprocess
import sys
import threading
import time
from concurrent.futures import ThreadPoolExecutor
from pathlib import Path

from regent import Regent

regent = Regent(os.environ["REGENT_URL"], token=os.environ["REGENT_TOKEN"])
queue = os.environ["QUEUE"]
uploads = ThreadPoolExecutor()


def note(event: str) -> None:
    with Path("events").open("a") as events:
        events.write(event + "\n")


@regent.task(f"{queue}-children", retry_limit=0)
def kill_children(count: int) -> list[int]:
    """Start browsers, kill all children of the process, and return the signals that have ended them."""
    for _ in range(count):
        os.posix_spawnp("sleep", ["sleep", "600"], os.environ)
    subprocess.run(["pkill", "-KILL", "-P", str(os.getpid())], check=True)
    signals = []
    with contextlib.suppress(ChildProcessError):
        while True:
            signals.append(os.WTERMSIG(os.wait()[1]))
    return signals


@regent.task(f"{queue}-pool", retry_limit=0)
def use_pool(numbers: list[int]) -> list[int]:
    os.setpgrp()
    with multiprocessing.get_context("spawn").Pool(1) as pool:
        return pool.map(abs, numbers)


@regent.task(f"{queue}-leave", retry_limit=0)
def leave_work(seconds: int) -> None:
    def finish(event: str) -> None:
        time.sleep(seconds)
        note(event)

    uploads.submit(finish, "pool")
    threading.Thread(target=finish, args=("thread",), daemon=False).start()
    atexit.register(note, "atexit")


@regent.task(f"{queue}-browser", retry_limit=0)
def keep_browser(seconds: int) -> list[int]:
    return [os.getpid(), subprocess.Popen(["sleep", str(seconds)]).pid]


@regent.task(f"{queue}-ask", retry_limit=0)
def ask(prompt: str) -> str:
    return getpass.getpass(prompt)


for number in (signal.SIGHUP, signal.SIGWINCH):
    signal.signal(number, lambda received, _: note(signal.Signals(received).name))

if __name__ == "__main__":
    regent.work()
    sys.exit(7)
