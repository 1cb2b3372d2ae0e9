"""An application with its own server, for TestEmbedding. app.mjs does the same.

It runs a worker, or makes a call that is never retried for each line of its input, and then ends without closing.
"""

import asyncio
import os
import sys
import time
from concurrent.futures import ThreadPoolExecutor

from regent import AsyncRegent, Regent, RegentError

mode, dsn, gate = sys.argv[-3:]


def say(*words):
    os.write(1, " ".join(map(str, words)).encode() + b"\n")


def handle(message):
    say("run", message.value["n"])
    while message.value["do"] == "gate" and not os.path.exists(gate):
        time.sleep(0.01)


def answer(increment):
    for line in sys.stdin:
        if line == "fork\n" and (pid := os.fork()):
            say("forked", pid)
            continue
        try:
            say("count", increment().value)
        except RegentError as error:
            say("error", error)
        if line == "fork\n":
            time.sleep(3600)


async def handle_async(message):
    await asyncio.to_thread(handle, message)


async def work():
    async with await AsyncRegent.start(dsn) as regent:
        worker = regent.worker()
        worker.handle("q", handle_async, group="g", concurrency=4)
        await worker.run()


if "--asyncio" not in sys.argv:
    with ThreadPoolExecutor() as threads:  # the server must outlive the thread that has started it
        regent = threads.submit(Regent.start, dsn).result()
    if mode == "calls":
        answer(lambda: regent.kv("n").increment("k", 1))
    else:
        with regent:
            worker = regent.worker()
            worker.handle("q", handle, group="g", concurrency=4)
            worker.run()
elif mode == "calls":
    with asyncio.Runner() as runner:
        regent, parent = runner.run(AsyncRegent.start(dsn)), os.getpid()
        answer(lambda: (runner if os.getpid() == parent else asyncio).run(regent.kv("n").increment("k", 1)))
else:
    asyncio.run(work())
