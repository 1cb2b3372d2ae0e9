"""Gets the result of a task to the server. The Go client's worker_output.go describes the ways."""

import logging

import httpx

from .._core import _http
from .._core._types import RegentError
from .._core._waiting import Interrupted
from .._operations._output import JobResult
from ._base import WorkerBase
from ._lease import Ack, Lease, error_text
from ._proxy import send_optional

FINAL_ACK_TIMEOUT = 5
"""How long an ack or an output may take once the grace period is over."""

_MEMBERS = frozenset(("output", "outputError"))
_TOO_LATE = "the lease has ended; call set_output in the transaction that completes the job, before ack"

_log = logging.getLogger("regent")


async def deliver(worker: WorkerBase, lease: Lease, index: int, result: JobResult) -> None:
    """Leave the result of a successful call for its ack, or store it now if the function has sent its own."""
    if result.is_reserved or (result.members and index < lease.own_acks and not result.is_set):
        item = lease.ack(index, "completed", **result.members)
        try:
            is_stored = await worker.retry(lambda: _store(worker, item), worker.canceled, FINAL_ACK_TIMEOUT)
        except (RegentError, httpx.TransportError, Interrupted) as error:
            await worker.report("output failed", error)
        else:
            if result.members and not is_stored:
                warn_of_loss(item["transactionId"], RuntimeError(_TOO_LATE))
            return
    if result.members:
        lease.outputs[index] = result.members


async def post_acks(worker: WorkerBase, items: list[Ack], can_split: bool) -> httpx.Response:
    """Make one attempt at sending acks and their outputs. With can_split, the caller handles too large a request."""
    group = {"consumerGroup": worker.options.group} if worker.options.group else {}
    if outputs := [item for item in items if not _MEMBERS.isdisjoint(item)]:
        try:
            return await worker.request("POST", "/api/v1/ack/outputs", json={"acknowledgments": items, **group})
        except RegentError as error:
            if not _is_refusal(error) or (error.status == 413 and can_split):
                raise
        for item in outputs:
            await _store(worker, item)  # the ack reports a lease that has ended
        items = [{name: item[name] for name in item.keys() - _MEMBERS} for item in items]
    return await worker.request("POST", "/api/v1/ack/batch", json={"acknowledgments": items, **group})


async def _store(worker: WorkerBase, item: Ack) -> bool:
    """Store the output of an ack by itself, or why it is refused. Return False if the lease no longer allows that."""
    message = {name: item.get(name) for name in ("partitionId", "offset", "leaseId")}
    value = {"output": item["output"]} if "output" in item else {"output": None, "error": item.get("outputError", "")}
    try:
        await send_optional(
            worker.request, "/api/v1/outputs", message | value | {"consumerGroup": worker.options.group}
        )
    except RegentError as error:
        if not _is_refusal(error):
            raise
        if error.status != 409 and "output" in item:
            return await _store(worker, {**message, "outputError": warn_of_loss(item["transactionId"], error)})
        return error.status != 409
    return True


def _is_refusal(error: RegentError) -> bool:
    return _http.rejected(error) and error.status != 401


def warn_of_loss(transaction_id: str, problem: BaseException) -> str:
    """Log why a job's output cannot be stored, and return that as text for its status."""
    text = "regent: job has completed, but its output cannot be stored (transaction_id=%r): %s"
    reason = error_text(problem)  # the repr of a UnicodeEncodeError has the whole value
    _log.warning(text, transaction_id, reason)
    return reason
