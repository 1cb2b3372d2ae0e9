"""The emitted values of a job in memory. It follows the stored functions in 3_jobs/emitted."""

from dataclasses import dataclass
from typing import Any

from .._core._encoding import encode_json

_MAX_SIZE = 16 << 20


@dataclass
class _Item:
    step: str
    position: int
    members: dict[str, Any]
    size: int = 0
    retracts_from: int = 0  # 0 unless it is a retraction


class Emitted:
    """The empty name stands for the step of a job without steps."""

    def __init__(self) -> None:
        self._items: list[_Item] = []
        self._count = self._size = 0

    def _append(self, step: str, members: dict[str, Any], size: int = 0, retracts_from: int = 0) -> None:
        self._count, self._size = self._count + 1, self._size + size
        members |= {"cursor": str(self._count)} | ({"step": step} if step else {})
        self._items.append(_Item(step, self._count, members, size, retracts_from))

    def steps(self) -> list[str]:
        """Return the steps that have values."""
        return list(dict.fromkeys(item.step for item in self._items if not item.retracts_from))

    def retract(self, step: str) -> None:
        """Replace the items of a step with one retraction."""
        if step not in self.steps():
            return
        replaced = [item for item in self._items if item.step == step]
        self._items = [item for item in self._items if item.step != step]
        first = min(item.retracts_from or item.position for item in replaced)
        self._size -= sum(item.size for item in replaced)
        self._append(step, {"retracted": True}, retracts_from=first)

    def store(self, batch: dict[str, Any]) -> str:
        """Return the status of a batch. No request is repeated here, so the first batch of a run is always new."""
        if not batch["batch"]:
            self.retract(batch["step"])
        for value in batch["values"]:
            if self._size + (size := len(encode_json(value))) > _MAX_SIZE:
                self._append(batch["step"], {"truncated": True})
                return "dropped"
            self._append(batch["step"], {"value": value}, size)
        return "stored"

    def page(self, after: int) -> dict[str, Any]:
        items = [item.members for item in self._items if item.retracts_from <= after < item.position]
        return {"items": items, "cursor": str(max(after, self._count)), "more": False}
