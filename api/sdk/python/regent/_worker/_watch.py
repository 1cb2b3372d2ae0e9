"""Finds the handlers that run for a long time."""

import logging
import math
import time
from collections.abc import Iterable

from ._base import WorkerBase
from ._controls import HOLD_TIME
from ._lease import Lease

_log = logging.getLogger("regent")


def warn_of_slow_handlers(worker: WorkerBase, running: Iterable[Lease]) -> None:
    """Log the handlers that have run for longer than their timeout, or without one the lease time.

    A warning is repeated whenever that time has doubled. The renewer calls this, which spares the handlers from reading
    the clock.
    """
    now, options = time.monotonic(), worker.options
    timeout = None if worker.lifetime and options.timeout == math.inf else options.timeout
    for lease in running:
        index, since, limit = lease.watch
        if lease.call in ("idle", "refused"):
            continue
        if index != lease.completed:
            lease.watch = (lease.completed, now, timeout or worker.lease_seconds)
        elif now - since >= limit:
            lease.watch, m = (index, since, 2 * (now - since)), lease.messages[index]
            context = f"queue={options.queue!r} partition={m['partition']!r} transaction_id={m['transactionId']!r}"
            blocks = "" if lease.unordered else " and blocks its partition"
            _log.warning("regent: handler is still running%s (%s seconds=%d)", blocks, context, now - since)


def overdue(worker: WorkerBase, lease: Lease) -> int:
    """Return the number of messages that wait behind a call that has outlasted HOLD_TIME.

    Under a rate limit they will not start, so a renewal offers their tokens to other partitions.
    """
    index, since, _ = lease.watch
    if lease.offered or index != lease.completed or time.monotonic() - since < HOLD_TIME:
        return 0
    return max(len(lease.messages) - index - lease.call_size(worker.batches), 0)
