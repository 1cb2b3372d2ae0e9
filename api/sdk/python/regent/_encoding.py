"""Encodes an application's values and names in the same way for every kind of request."""

import datetime
import decimal
import enum
import json
import uuid

_encoder = json.JSONEncoder(ensure_ascii=False, allow_nan=False, separators=(",", ":"))


def encode_json(value: object) -> bytes:
    """Return JSON text. NaN, the infinities and text that is not valid Unicode raise ValueError."""
    return _encoder.encode(value).encode()


def to_text(field: str, value: object) -> str | None:
    """Return a name or an id as text. Numbers, UUIDs and dates are converted, as a database driver would."""
    if isinstance(value, enum.Enum):
        value = value.value
    if value is None or isinstance(value, str):
        return value
    if isinstance(value, bool):
        return str(value).lower()
    if isinstance(value, int | float | decimal.Decimal | uuid.UUID | datetime.date):
        return str(value)
    raise TypeError(f"{field} must be a string, not {type(value).__name__}")
