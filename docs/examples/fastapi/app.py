"""A FastAPI application that stores a user and the job for a welcome mail in one transaction."""

import asyncio
import os
import secrets
import signal
from collections.abc import AsyncIterator
from contextlib import asynccontextmanager
from typing import Annotated

from fastapi import Depends, FastAPI, HTTPException, Request
from fastapi.security import HTTPAuthorizationCredentials, HTTPBasic, HTTPBearer
from pydantic import BaseModel
from sqlalchemy import make_url, text
from sqlalchemy.ext.asyncio import AsyncSession, create_async_engine
from starlette.types import Receive, Scope, Send

from regent import AsyncRegent, JobStatus, console_asgi

engine = create_async_engine(make_url(os.environ["DATABASE_URL"]).set(drivername="postgresql+psycopg"))
regent = AsyncRegent.embed(os.environ["DATABASE_URL"])


class User(BaseModel):
    email: str


@regent.task("welcome", retry_limit=5)
async def welcome(user: User) -> str:
    return f"sent to {user.email}"


async def work(stop: asyncio.Event) -> None:
    try:
        await regent.work(stop=stop)
    except Exception:
        signal.raise_signal(signal.SIGTERM)  # so that the site does not run on without its worker
        raise


@asynccontextmanager
async def lifespan(_: FastAPI) -> AsyncIterator[None]:
    stop = asyncio.Event()
    workers = [] if os.environ.get("WORKER") == "off" else [asyncio.create_task(work(stop))]
    yield
    stop.set()
    await asyncio.gather(*workers)


app = FastAPI(lifespan=lifespan)


@app.post("/users")
async def sign_up(user: User) -> str:
    """Return the token with which the new user logs in."""
    token = secrets.token_urlsafe()
    async with AsyncSession(engine) as session, session.begin():
        job = await welcome.using(within=session).enqueue(user)
        row = {"email": user.email, "token": token.encode(), "job": job.reference}
        await session.execute(text("INSERT INTO users VALUES (:email, sha256(:token), :job)"), row)
    return token


@app.get("/welcome")
async def welcome_status(login: Annotated[HTTPAuthorizationCredentials, Depends(HTTPBearer())]) -> JobStatus[str]:
    """A reference can be guessed, so it comes from the user's own row and not from the request."""
    async with AsyncSession(engine) as session:
        query = text("SELECT welcome_job FROM users WHERE token_hash = sha256(:token)")
        reference = await session.scalar(query, {"token": login.credentials.encode()})
    if reference is None:
        raise HTTPException(401, headers={"WWW-Authenticate": "Bearer"})
    return await welcome.job(reference).status()


async def console(scope: Scope, receive: Receive, send: Send) -> None:
    """FastAPI's dependencies do not apply to a mounted application, so this checks the password itself."""
    login, password = await HTTPBasic()(Request(scope)), os.environ.get("ADMIN_PASSWORD")
    if not (login and password and secrets.compare_digest(login.password.encode(), password.encode())):
        raise HTTPException(401, headers={"WWW-Authenticate": "Basic"})
    await console_asgi(regent)(scope, receive, send)


app.mount("/regent", console)

if __name__ == "__main__":
    asyncio.run(regent.work())
