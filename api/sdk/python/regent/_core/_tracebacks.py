"""The stack traces that are stored with failed jobs."""

import traceback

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
    """Format an exception from the application's first frame on, or with all frames if it has none."""
    first = error.__traceback__
    while first and f"{first.tb_frame.f_globals.get('__name__')}.".startswith(_CALLERS):
        first = first.tb_next
    return traceback.format_exception(type(error), error, first or error.__traceback__, limit=limit)
