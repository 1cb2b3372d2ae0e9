"""Refuses a server that is older than this client, before any other request is sent to it."""

import math
import os
import threading
import time
import weakref
from collections.abc import Callable, Generator, Hashable
from dataclasses import dataclass, field
from typing import Any, NamedTuple

import httpx

from ._http import absolute_url
from ._types import RegentError

VERSION = "0.10.0"
RELEASE = int(VERSION.split(".")[1])

HttpClient = httpx.Client | httpx.AsyncClient


class Wait(NamedTuple):
    """Asks the caller of check to wait for an event, and to report whether it was set in time."""

    event: Any
    seconds: float | None


@dataclass
class _Question:
    """One request for /livez, which the callers that arrive meanwhile share."""

    ended: Any
    thread: int = field(default_factory=lambda: threading.get_ident())
    is_settled: bool = False  # false if it was canceled or its caller's time ran out, so that the others ask again
    older: int | None = None  # the release of a server that is refused


# An application or a test can replace a client's httpx client, and with it the server.
_passed: weakref.WeakSet[HttpClient] = weakref.WeakSet()
_questions: dict[Hashable, _Question] = {}


def has_passed(http: HttpClient) -> bool:
    return http in _passed


def note(http: HttpClient, response: httpx.Response) -> int | None:
    """Learn from a response to any request. Return the server's release if that is too old."""
    text = response.headers.get("Regent-Release", "")
    if text.isdecimal() and int(text) < RELEASE:
        return int(text)
    if text.isdecimal() or response.status_code < 500:  # a mock or a proxy may answer without the header
        _passed.add(http)
    return None


def check(
    http: HttpClient, timeout: float, place: Hashable, new_event: Callable[[], object]
) -> Generator[httpx.Request | Wait, Any]:
    """Raise RegentError if the server is too old. If it does not say, the caller makes its own attempt.

    Callers with the same place, which is their event loop or None for threads, share a request and wait for it with an
    event from new_event. A fork shares none with its parent. timeout replaces that of the client, unless it is 0.
    """
    key, end = (os.getpid(), http, place), time.monotonic() + (timeout or http.timeout.read or math.inf)
    while not has_passed(http):
        if (left := end - time.monotonic()) <= 0:
            raise httpx.ReadTimeout("timed out")
        own = _Question(new_event())
        try:
            question = _questions.setdefault(key, own)
            # A signal handler cannot wait for the thread that it has interrupted.
            if question is own or (place is None and question.thread == own.thread):
                question = own
                yield from _ask(http, own, left)
            elif not (yield Wait(question.ended, None if left == math.inf else left)):
                raise httpx.ReadTimeout("timed out")
        finally:
            if _questions.get(key) is own:
                del _questions[key]
            own.ended.set()
        if question.older is not None:
            text = f"the server is Regent 0.{question.older}.0, but this client needs 0.{RELEASE}.0 or later"
            raise RegentError(f"{text}; upgrade the server first", 501, "unsupported")
        if question.is_settled:
            return


def _ask(http: HttpClient, question: _Question, seconds: float) -> Generator[httpx.Request, httpx.Response]:
    began = time.monotonic()
    limits = {phase: min(limit or math.inf, seconds) for phase, limit in http.timeout.as_dict().items()}
    timeout = http.timeout if seconds == math.inf else httpx.Timeout(**limits)
    try:
        response = yield http.build_request("GET", absolute_url(http.base_url, "/livez"), timeout=timeout)
        question.older = note(http, response)
    except Exception as error:  # a mock may raise anything for a URL that it does not know
        if time.monotonic() - began >= seconds:
            raise  # no time is left for the caller's own attempt
        if isinstance(error, RegentError):  # the client's hook has raised it for a proxy's error page
            note(http, httpx.Response(error.status))
    question.is_settled = True
