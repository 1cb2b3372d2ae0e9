"""Encodes an application's values and names in the same way for every kind of request."""

import base64
import dataclasses
import datetime
import decimal
import enum
import json
import pathlib
import sys
import uuid
from typing import Any


def _plain(value: Any) -> object:
    """Return the JSON form of a value that json does not know."""
    if hasattr(value, "model_dump"):  # pydantic
        return value.model_dump(mode="json", by_alias=True)
    if hasattr(type(value), "__struct_fields__"):
        return sys.modules["msgspec"].to_builtins(value)
    if dataclasses.is_dataclass(value) and not isinstance(value, type):
        return {field.name: getattr(value, field.name) for field in dataclasses.fields(value)}
    if isinstance(value, datetime.date | datetime.time):
        return value.isoformat()
    if isinstance(value, decimal.Decimal | uuid.UUID):
        return str(value)  # most readers would round a decimal that is a JSON number
    if isinstance(value, enum.Enum):
        return value.value
    raise TypeError(f"a value of type {type(value).__name__} cannot be encoded as JSON")


def _plain_typed(value: Any) -> object:
    """Add the types that only an annotation can restore. In a push, bytes could be mistaken for a raw value."""
    if isinstance(value, set | frozenset):
        return in_stored_order(value)
    if isinstance(value, bytes | bytearray):
        return base64.b64encode(value).decode()
    if isinstance(value, pathlib.PurePath):
        return str(value)
    if isinstance(value, datetime.timedelta):
        seconds, fraction = divmod(abs(value) // datetime.timedelta(microseconds=1), 1_000_000)
        return f"{'-' * (value.days < 0)}PT{f'{seconds}.{fraction:06}'.rstrip('0').rstrip('.')}S"
    return _plain(value)


def in_stored_order(values: set[Any] | frozenset[Any]) -> list[Any]:
    """Return the elements in an order that is the same in every process, so that equal sets have equal unique keys."""
    return sorted(values) if all(type(value) is int for value in values) else sorted(values, key=encode_typed)


_encoder, _typed_encoder = (
    json.JSONEncoder(ensure_ascii=False, allow_nan=False, separators=(",", ":"), default=default)
    for default in (_plain, _plain_typed)
)


def encode_json(value: object) -> bytes:
    """Return JSON text. NaN, the infinities and text that is not valid Unicode raise ValueError."""
    return _encoder.encode(value).encode()


def encode_typed(value: object) -> bytes:
    """Do the same as encode_json for the values of a task, which can also be paths, sets, durations and bytes."""
    return _typed_encoder.encode(value).encode()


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
