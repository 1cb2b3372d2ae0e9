"""The names of Celery that a ported application is likely to use, with what Regent has instead."""

_OPTIONS = {
    "autoretry_for": "retry_on",
    "bind": "current_job()",
    "countdown": "delay",
    "eta": "at",
    "link_error": "the task's on_failure",
    "max_retries": "the task's retry_limit",
    "retry_backoff": "backoff",
    "retry_backoff_max": "max_backoff",
    "soft_time_limit": "the task's timeout",
    "task_id": "id",
    "time_limit": "the task's timeout",
}

METHODS = {"delay": "enqueue(...)", "apply_async": "using(...).enqueue(...)"}


def no_option(what: str, unknown: set[str]) -> str:
    """Describe the first of some unknown options."""
    name = min(unknown)
    return f"{what} has no option {name!r}" + (f" (use {_OPTIONS[name]})" if name in _OPTIONS else "")
