"""Enqueues and runs one job with either client, for the tests of how their requests travel."""

import asyncio
import threading
import uuid
from typing import Any

from patience import PATIENCE

from regent import AsyncRegent, Regent

KINDS = Regent, AsyncRegent
ROUTES = "/api/v1/pop/queue/", "/api/v1/ack/"  # a worker needs these for every job


def run_one_job(client: Regent | AsyncRegent) -> None:
    """Return when the job has completed and the client is closed."""
    stop: Any = threading.Event()

    def finish(_: int) -> None:
        stop.set()

    task: Any = client.task(str(uuid.uuid4()))(finish)

    async def run(client: AsyncRegent) -> Any:
        async with client, asyncio.timeout(PATIENCE):
            job = await task.enqueue(1)
            await client.work(stop=stop, no_signals=True)
            return await job.status()

    if isinstance(client, AsyncRegent):
        status = asyncio.run(run(client))
    else:
        with client:
            job = task.enqueue(1)
            client.work(stop=stop, no_signals=True)
            status = job.status()
    assert status.state == "completed", status
