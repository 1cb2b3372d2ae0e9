"""The ids of the results of django.tasks.

Django limits an id to 63 characters, which is too short for a reference. The id is therefore the job's transaction id
and a checksum of its queue, which spares a search in the other queues. If its task has a key function, the partition
follows after a dot.
"""

import base64
import hashlib
import re
import zlib
from datetime import datetime

from .._tasks._job_id import job_id

_PARTITION = re.compile(r"(?!Default$)[\w~]{1,16}", re.ASCII)
_ID = re.compile(r"(?=.{6,63}$)([!-~]+)-[0-9a-f]{4}(?:\.([\w~]{1,16}))?", re.ASCII)


class DuplicateId(str):
    """The id of the first job, in the result of an enqueue that has stored nothing."""

    canceling = False


def timer_id(queue: str, due: datetime) -> str:
    """Return a transaction id that begins with the time of a timer, from which the database searches for its job."""
    start = f"{int(due.timestamp() * 1000):012x}"
    return f"{start[:8]}-{start[8:]}{job_id(queue)[13:]}"


def short_partition(key: str) -> str:
    """Return a key if it fits in an id, and otherwise 90 bits of its hash."""
    if _PARTITION.fullmatch(key) and "~" not in key:
        return key
    return "~" + base64.b64encode(hashlib.sha256(key.encode()).digest(), b"_~").decode()[:15]


def result_id(queue: str, partition: str | None, transaction_id: str) -> str:
    suffix = f".{partition}" if partition and _PARTITION.fullmatch(partition) else ""
    return f"{transaction_id}-{zlib.crc32(queue.encode()) & 0xFFFF:04x}{suffix}"


def parse(queue: str, id: str) -> tuple[str | None, str] | None:
    """Return the partition and the transaction id in an id, which may come from a request, if it fits the queue."""
    parts = _ID.fullmatch(id)
    return (parts[2], parts[1]) if parts and id == result_id(queue, parts[2], parts[1]) else None
