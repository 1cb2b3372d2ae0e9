"""Tells a handler that ends the process from one that is interrupted."""

import asyncio
import dis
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
        (isinstance(error, KeyboardInterrupt) and not _is_raised_by_application(error))
        or any(_handles_signal(frame) for frame, _ in traceback.walk_tb(error.__traceback__))
        or (isinstance(error, BaseExceptionGroup) and any(map(is_interrupt, error.exceptions)))
        or is_interrupt(error.__context__)  # as in "except KeyboardInterrupt: sys.exit(1)"
    )


def _is_raised_by_application(error: KeyboardInterrupt) -> bool:
    """Python's own handler of Ctrl-C has no frame, so only the lack of a raise statement shows that it has run.

    asyncio.run handles Ctrl-C by canceling its task, and then has such a statement.
    """
    last = error.__traceback__
    while last and last.tb_next:
        last = last.tb_next
    if last is None or last.tb_frame.f_globals is vars(asyncio.runners):
        return False
    return last.tb_frame.f_code.co_code[last.tb_lasti] == dis.opmap["RAISE_VARARGS"]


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
