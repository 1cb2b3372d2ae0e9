"""The calls with which a job reads its mailbox."""

from typing import Any, overload

from .._core._decoders import MISMATCH, decoder
from .._core._types import DeadLetter
from ._journal_run import Key, Run, Work, misuse, require_run
from ._journal_wait import Timeout, receive_value, wait_with_timeout

_CLOSE = "mailbox_close", "close_mailbox"


@overload
def receive[T](name: str, value_type: type[T], *, timeout: Timeout = None) -> T: ...
@overload
def receive(name: str, value_type: Any = Any, *, timeout: Timeout = None) -> Any: ...
def receive(name: str, value_type: Any = Any, *, timeout: Timeout = None) -> Any:
    """Return the next value of the job's mailbox, and wait as sleep does if there is none. It needs mailbox=True.

    name identifies this wait in the journal, and does not select a value. Every replay gets the same value here.

    Raises:
        SignalTimeout: No value has arrived within timeout seconds.
        DeadLetter: The value cannot be decoded as value_type, and no newer worker has taken the job during rollout.
    """
    run = _require_mailbox("receive")
    run.require_free_loop("await areceive")
    with run.call("mailbox_wait", name) as key:
        return run.drive(receive_value(run, key, value_type, timeout))


@overload
async def areceive[T](name: str, value_type: type[T], *, timeout: Timeout = None) -> T: ...
@overload
async def areceive(name: str, value_type: Any = Any, *, timeout: Timeout = None) -> Any: ...
async def areceive(name: str, value_type: Any = Any, *, timeout: Timeout = None) -> Any:
    """Do the same as receive in an async function."""
    run = _require_mailbox("areceive")
    async with run.call_async("mailbox_wait", name) as key:
        return await run.drive_async(receive_value(run, key, value_type, timeout))


@overload
def close_mailbox[T](value_type: type[T]) -> list[T]: ...
@overload
def close_mailbox(value_type: Any = Any) -> list[Any]: ...
def close_mailbox(value_type: Any = Any) -> list[Any]:
    """Close the job's mailbox, so that it refuses further values, and return the unread ones in order.

    The result is recorded. A further call in the same run returns an empty list. Like a wait, the call must be alone.
    If the function returns without this call, unread values make the job a dead letter. So does a value that cannot be
    decoded as value_type.
    """
    run = _require_mailbox("close_mailbox")
    run.require_free_loop("await aclose_mailbox")
    if run.has_closed_mailbox:
        return []
    with run.call(*_CLOSE) as key:
        return run.drive(_close(run, key, value_type))


@overload
async def aclose_mailbox[T](value_type: type[T]) -> list[T]: ...
@overload
async def aclose_mailbox(value_type: Any = Any) -> list[Any]: ...
async def aclose_mailbox(value_type: Any = Any) -> list[Any]:
    """Do the same as close_mailbox in an async function."""
    run = _require_mailbox("aclose_mailbox")
    if run.has_closed_mailbox:
        return []
    async with run.call_async(*_CLOSE) as key:
        return await run.drive_async(_close(run, key, value_type))


def _require_mailbox(function: str) -> Run:
    run = require_run(function)
    if not run.has_mailbox:
        run.refuse(f"{function} needs a task with mailbox=True")
    return run


def _close(run: Run, key: Key, value_type: Any) -> Work[list[Any]]:
    with misuse(run, "value_type of close_mailbox"):
        decode = decoder(value_type)
    entry = yield from wait_with_timeout(run, key, None)
    run.has_closed_mailbox = True
    try:
        return [decode(each["value"]) for each in entry.get("returned") or ()]
    except MISMATCH as error:
        mismatch = DeadLetter(f"a value of close_mailbox does not match its type: {error}")
    yield from run.leave_to_newer_worker(mismatch)
    run.stop(mismatch)  # the function could otherwise complete without the other values
