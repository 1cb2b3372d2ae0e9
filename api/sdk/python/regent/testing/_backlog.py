"""Reads what a group has not consumed yet."""

from typing import Any, NamedTuple

from .._core._exchange import Exchange, Request, segment


class Backlog(NamedTuple):
    partitions: list[dict[str, Any]]  # those with pending messages
    arrivals: int  # the jobs that are committed but not yet in a partition


def read_backlog(queue: str, group: str = "__QUEUE_MODE__") -> Exchange[Backlog]:
    path = f"/api/v1/resources/queues/{segment(queue)}/depth"
    depth = yield Request(path, params={"group": group}, repeatable=True, missing_ok=True)
    if not depth:
        return Backlog([], 0)
    partitions = [p for p in depth["partitions"] if p["pending"]]
    arrivals = 0 if depth.get("approximate") else depth["pending"] - sum(p["pending"] for p in partitions)
    return Backlog(partitions, arrivals)
