"""The stack traces that are stored with failed jobs."""

import itertools
import traceback
from typing import Any

# Regent, and the modules through which it calls a handler.
_CALLERS = (
    "regent.",
    "asyncio.",
    "concurrent.futures.",
    "contextlib.",
    "threading.",
    "asgiref.",
    "django.tasks.",
    "django_tasks.",
)


def format_from_application(error: BaseException, limit: int | None = None) -> list[str]:
    """Format an exception and its causes, each from the application's first frame on. If none has one, keep all frames.

    A negative limit is the number of innermost frames to keep of each.
    """
    whole = traceback.TracebackException.from_exception(error, limit=limit, compact=True)
    parts = [(part, _frames_from_application(each)) for part, each in _chain(whole, error)]
    if any(count for _, count in parts):
        for part, count in parts:
            del part.stack[: max(len(part.stack) - count, 0)]
    return list(whole.format())


def leaves(error: BaseException | None) -> list[BaseException]:
    """Return the errors in an exception group at any depth, or else the error itself, if there is one."""
    if isinstance(error, BaseExceptionGroup):
        return [leaf for each in error.exceptions for leaf in leaves(each)]
    return [] if error is None else [error]


def _chain(whole: traceback.TracebackException, error: BaseException) -> list[tuple[Any, BaseException]]:
    """Pair the description of each exception that is shown with that exception."""
    pairs: list[tuple[Any, Any]] = [(whole, error)]
    for part, each in pairs:
        linked = [(part.__cause__, each.__cause__), (part.__context__, each.__context__)]
        members = zip(part.exceptions, each.exceptions, strict=True) if part.exceptions else ()
        pairs += [pair for pair in (*linked, *members) if pair[0] is not None]
    return pairs


def _frames_from_application(error: BaseException) -> int:
    modules = (f"{frame.f_globals.get('__name__')}." for frame, _ in traceback.walk_tb(error.__traceback__))
    return len(list(itertools.dropwhile(lambda module: module.startswith(_CALLERS), modules)))
