"""The text that identifies a job."""

import base64


def build_reference(queue: str, partition: str | None, id: str, position: str) -> str:
    """Build the same text as queen.reference_v1."""
    text = "\x1f".join((str(queue), "Default" if partition is None else partition, id, position))
    return base64.urlsafe_b64encode(text.encode()).rstrip(b"=").decode()


def require_reference(reference: object) -> str:
    """Check a reference that an application has given."""
    if not isinstance(reference, str) or not reference:
        raise TypeError("reference must be the text that a push has returned")
    return reference


def timer_key(partition: str | None, id: str) -> str:
    """Jobs with the same id share a timer, but as with pushes only within a partition."""
    return id if partition is None else f"{partition.replace('%', '%25').replace('/', '%2F')}/{id}"
