"""Messages for calling a handler directly."""

import json
import uuid
from collections.abc import Mapping
from datetime import UTC, datetime
from typing import Any

from .._core._encoding import encode_typed
from .._core._items import copy_headers
from .._core._numbers import check_numbers
from .._core._types import Message
from ..rest.models.popped_message import PoppedMessage
from ..rest.types import UNSET


def message[T](
    value: T, *, attempt: int = 1, queue: str = "test", headers: Mapping[str, str] | None = None, **fields: Any
) -> Message[T]:
    """Return a message as a handler would receive it. No server knows it, so it cannot be acknowledged.

    fields replace those of its info, such as partition, transaction_id, key, offset and consumer_group.
    """
    check_numbers(attempt=attempt)
    defaults = {
        "consumer_group": "__QUEUE_MODE__",
        "created_at": datetime.now(UTC),
        "data": json.loads(encode_typed(value)),
        "delivery_attempt": attempt,
        "headers": copy_headers(headers) or UNSET,
        "id": uuid.uuid4(),
        "lease_id": str(uuid.uuid4()),
        "offset": 0,
        "partition": "Default",
        "partition_id": uuid.uuid5(uuid.NAMESPACE_OID, str(fields.get("partition", "Default"))),
        "producer_sub": None,
        "trace_id": None,
        "transaction_id": str(uuid.uuid4()),
    }
    return Message(value, PoppedMessage(**defaults | fields), attempt, queue)
