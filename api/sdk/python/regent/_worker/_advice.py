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
_IMPORTED = (
    "multiprocessing is importing this program to start a process, so the program would {action} once more. Put that "
    'call under if __name__ == "__main__":'
)


def refuse_repeated_main(action: str) -> None:
    """Raise RuntimeError while a new process, such as one of a job's pool, imports the program that has started it."""
    process = sys.modules.get("multiprocessing.process")
    # multiprocessing has no public test for this. It reads the same attribute before it starts a process.
    if process and getattr(process.current_process(), "_inheriting", False):
        raise RuntimeError(_IMPORTED.format(action=action))


def refuse_greenlets() -> None:
    """Raise RuntimeError if greenlets have replaced threads, because their results would not wake the event loop."""
    if (gevent := sys.modules.get("gevent.monkey")) and gevent.is_module_patched("threading"):
        raise RuntimeError(_GREENLETS.format(library="gevent"))
    if (eventlet := sys.modules.get("eventlet.patcher")) and eventlet.is_monkey_patched("thread"):
        raise RuntimeError(_GREENLETS.format(library="eventlet"))


def add_advice(error: BaseException) -> None:
    """Add a note to an error of a handler, if its text would mislead."""
    is_pooler = type(error).__name__ in ("OperationalError", "ProtocolViolation") and "query_wait_timeout" in str(error)
    if is_pooler and _FULL_POOLER not in getattr(error, "__notes__", ()):
        error.add_note(_FULL_POOLER)
