"""A site whose lifespan starts a worker and never stops it. Its job waits for the file that it names."""

import asyncio
import os
from collections.abc import AsyncIterator
from contextlib import asynccontextmanager
from pathlib import Path

from fastapi import FastAPI

from regent import AsyncRegent

regent = AsyncRegent.embed(os.environ["DATABASE_URL"])


@regent.task(os.environ["QUEUE"])
async def await_file(path: str) -> int:
    print("running", path, flush=True)
    while not Path(path).exists():
        await asyncio.sleep(0.01)
    return os.getpid()


@asynccontextmanager
async def lifespan(app: FastAPI) -> AsyncIterator[None]:
    app.state.worker = asyncio.create_task(regent.work(grace=600))
    yield
    print("the lifespan has ended", flush=True)


app = FastAPI(lifespan=lifespan)
