"""Tells Regent's successful responses from those of a proxy. The Go client's core_recognize.go has the rule."""

import functools
import json
import re

import httpx

from ..rest._marks import RESULT_MARKS


def is_regents(response: httpx.Response) -> bool:
    if "Regent-Release" in response.headers:
        return True
    request = [*response.history, response][0].request
    path = request.url.raw_path.partition(b"?")[0].decode()
    marks = {mark for pattern, listed in _routes(request.method) if pattern.search(path) for mark in listed}
    return not marks or not marks.isdisjoint(_marks_in(response))


@functools.cache
def _routes(method: str) -> list[tuple[re.Pattern[str], list[str]]]:
    """Return the patterns for the end of a path, which may have a prefix, and their marks."""
    return [
        (re.compile(re.sub(r"\{\w+\}", "[^/]*", route.removeprefix(f"{method} ")) + "$"), marks.split())
        for route, marks in RESULT_MARKS.items()
        if route.startswith(f"{method} ")
    ]


def _marks_in(response: httpx.Response) -> list[str]:
    if response.status_code == 204:
        return ["204"]
    if response.content.lstrip().startswith(b"["):
        return ["[]"]
    try:
        # A payload's integer may be too long for int.
        body = json.loads(response.content.decode(errors="replace"), parse_int=str)
    except ValueError:
        return []
    except RecursionError:  # only a payload is nested so deeply
        return ["messages"]
    return [*body, "*"] if isinstance(body, dict) else []
