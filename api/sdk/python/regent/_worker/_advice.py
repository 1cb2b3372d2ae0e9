"""Names the remedy for errors whose cause is the worker's environment. It imports none of the libraries concerned."""

import sys

_GREENLETS = (
    "{library} has patched this process, so that its threads share one event loop. Start the worker without the patch, "
    "for example by moving it from manage.py or the settings to the web server's entry point."
)
_FULL_POOLER = (
    "PgBouncer has no free session. In session mode, each connection of a job or of Regent's server keeps one. Raise "
    "default_pool_size, lower the worker's max_running, or use pool_mode = transaction."
)


def advice_on_greenlets() -> str | None:
    """Return the remedy if this process has greenlets in place of threads."""
    if (gevent := sys.modules.get("gevent.monkey")) and gevent.is_module_patched("threading"):
        return _GREENLETS.format(library="gevent")
    if (eventlet := sys.modules.get("eventlet.patcher")) and eventlet.is_monkey_patched("thread"):
        return _GREENLETS.format(library="eventlet")
    return None


def add_advice(error: BaseException) -> None:
    """Add a note to an error of a handler or of an event loop, if its text would mislead."""
    advice, kind = None, type(error).__name__
    if kind == "SynchronousOnlyOperation" or (kind == "RuntimeError" and "running event loop" in str(error)):
        advice = advice_on_greenlets()
    elif kind in ("OperationalError", "ProtocolViolation") and "query_wait_timeout" in str(error):
        advice = _FULL_POOLER
    if advice and advice not in getattr(error, "__notes__", ()):
        error.add_note(advice)
