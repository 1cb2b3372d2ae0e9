"""The default unique key of a payload."""

import decimal
import hashlib
import json

from .._core._encoding import encode_json, encode_typed


def payload_key(payload: object) -> str:
    """Return the same as queen._payload_key, for which the order of members and the form of numbers do not matter."""
    data = json.loads(encode_typed(payload), parse_float=decimal.Decimal)
    return hashlib.sha256(_as_jsonb(data).encode()).hexdigest()


def _as_jsonb(data: object) -> str:
    """Return the text that PostgreSQL's jsonb has for a value, without the zeros that end a fraction."""
    if isinstance(data, dict):
        names = sorted(data, key=lambda name: (len(stored := _without_null(name).encode()), stored))
        return "{" + ", ".join(f"{_as_jsonb(name)}: {_as_jsonb(data[name])}" for name in names) + "}"
    if isinstance(data, list):
        return "[" + ", ".join(map(_as_jsonb, data)) + "]"
    if isinstance(data, decimal.Decimal):
        text = format(data, "f") if data else "0"
        return text.rstrip("0").rstrip(".") if "." in text else text
    return encode_json(_without_null(data) if isinstance(data, str) else data).decode()


def _without_null(text: str) -> str:
    return text.replace("\1", "\1\2").replace("\0", "\1\1")
