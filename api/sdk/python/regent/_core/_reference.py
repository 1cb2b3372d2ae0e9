"""The text that identifies a job."""

import base64


def build_reference(queue: str, partition: str | None, id: str, position: str) -> str:
    """Build the same text as queen.reference_v1, which an older database does not have."""
    text = "\x1f".join((str(queue), "Default" if partition is None else partition, id, position))
    return base64.urlsafe_b64encode(text.encode()).rstrip(b"=").decode()
