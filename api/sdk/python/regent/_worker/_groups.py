"""Finds what a function asks for with an exception group, such as that of an asyncio.TaskGroup."""

from .._core._outcome import Delayed, Postpone, RetryAfter
from .._core._tracebacks import leaves
from .._core._types import DeadLetter
from ._lease import error_text


def request_in(error: BaseException | None) -> Exception | None:
    """Return the DeadLetter, RetryAfter or Postpone for which an exception group stands, if any.

    One DeadLetter is enough, as it would be without the group. A delay counts only if the group has nothing else,
    because retry_on must be asked about any other error; see retry_after. The longest delay satisfies all.
    """
    if not isinstance(error, ExceptionGroup):
        return None
    errors = leaves(error)
    delays = [each.delay for each in errors if isinstance(each, Delayed)]
    request: Exception
    if any(isinstance(each, DeadLetter) for each in errors):
        request = DeadLetter(error_text(error))
    elif all(isinstance(each, Postpone) for each in errors):
        request = Postpone(max(delays), str(errors[0]))
    elif len(delays) == len(errors):
        request = RetryAfter(max(delays), "; ".join(dict.fromkeys(map(str, errors))))
    else:
        return None
    request.__cause__ = error
    return request


def retry_after(error: BaseException) -> RetryAfter | None:
    """Return what sets the delay of the retry after an error, which may be one part of an exception group."""
    requests = [each for each in leaves(error) if isinstance(each, RetryAfter)]
    return max(requests, key=lambda request: request.delay, default=None)


def raise_request_in(error: BaseException | None) -> None:
    if request := request_in(error):
        try:
            raise request
        finally:
            del request  # its traceback refers to this frame
