"""Tells a handler that ends the process from one that is interrupted."""

import asyncio
import inspect
import signal
import traceback
from types import FrameType


def ends_consume(error: BaseException) -> bool:
    """Report whether an error is meant to end the program, as SystemExit is."""
    return not isinstance(error, Exception | asyncio.CancelledError)


def is_interrupt(error: BaseException | None) -> bool:
    """Report whether such an error comes from Ctrl-C or a signal handler, so that the message is not responsible."""
    if error is None or not ends_consume(error):
        return False
    return (
        isinstance(error, KeyboardInterrupt)
        or any(_handles_signal(frame) for frame, _ in traceback.walk_tb(error.__traceback__))
        or (isinstance(error, BaseExceptionGroup) and any(map(is_interrupt, error.exceptions)))
        or is_interrupt(error.__context__)  # as in "except KeyboardInterrupt: sys.exit(1)"
    )


def _handles_signal(frame: FrameType) -> bool:
    """Report whether a frame is that of a signal handler.

    Python passes it the frame that it interrupts. It may have deleted that argument or uninstalled itself, so either
    sign is enough.
    """
    names, rest, _, values = inspect.getargvalues(frame)
    arguments = [values.get(name) for name in names]
    if rest and isinstance(values.get(rest), tuple):
        arguments += values[rest]
    if frame.f_back and any(argument is frame.f_back for argument in arguments):
        return True
    return any(getattr(signal.getsignal(n), "__code__", None) is frame.f_code for n in signal.valid_signals())
