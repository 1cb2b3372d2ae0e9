"""The items that a job has emitted, and the values that must be stored before a handler's own ack."""

from dataclasses import dataclass
from typing import Any, Protocol

from ..rest.models.popped_message import PoppedMessage


@dataclass(frozen=True)
class EmittedItem:
    """A value that a job has given to emit, or a notice about the values of a step."""

    value: Any
    """The decoded JSON. It is None in a notice."""
    step: str | None
    """The name of the step, or None for a job without steps."""
    cursor: str
    """Pass it as after to continue behind this item, in any process."""
    retracted: bool = False
    """Discard the earlier items with this step, because it runs again or a rewind has forgotten it."""
    truncated: bool = False
    """The further values of this step were dropped, because the job has 16 MiB of them."""


def item_of(item: dict[str, Any]) -> EmittedItem:
    notices = (bool(item.get("retracted")), bool(item.get("truncated")))
    return EmittedItem(item.get("value"), item.get("step"), item["cursor"], *notices)


class _Flushing(Protocol):
    def flush(self) -> None: ...
    async def flush_async(self) -> None: ...


emitting_jobs: dict[tuple[str, object], _Flushing] = {}
"""The emitter of each running job without steps that has emitted, by lease and offset."""


def flush_emitted(*messages: PoppedMessage) -> None:
    """Precede a handler's own ack, after which the server would refuse the values."""
    for message in messages:
        if emitter := emitting_jobs.get((message.lease_id, message.offset)):
            emitter.flush()


async def flush_emitted_async(*messages: PoppedMessage) -> None:
    for message in messages:
        if emitter := emitting_jobs.get((message.lease_id, message.offset)):
            await emitter.flush_async()
