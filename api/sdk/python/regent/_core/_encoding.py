"""Encodes an application's values and names in the same way for every kind of request."""

import base64
import contextlib
import dataclasses
import datetime
import decimal
import enum
import json
import pathlib
import sys
import uuid
from collections import deque
from collections.abc import Iterable, Mapping
from typing import Any


def _plain(value: Any) -> object:
    """Return the JSON form of a value that json does not know."""
    if isinstance(value, datetime.date | datetime.time):
        return value.isoformat()
    if hasattr(value, "model_dump"):  # pydantic
        data = value.model_dump(mode="json", by_alias=True)
        if hasattr(type(data), "model_dump") or not hasattr(data, "model_dump"):  # a mock returns mocks without end
            return data
    if hasattr(type(value), "__struct_fields__"):
        return sys.modules["msgspec"].to_builtins(value)
    if dataclasses.is_dataclass(value) and not isinstance(value, type):
        return {field.name: getattr(value, field.name) for field in dataclasses.fields(value)}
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
    data = _plain(value)
    if hasattr(value, "model_dump") or hasattr(value, "__struct_fields__"):
        _order_sets(value, data)
    return data


def _order_sets(value: Any, data: Any) -> None:
    """Reorder the lists that pydantic or msgspec has made of the sets in value, so that all processes agree."""
    if not isinstance(data, dict | list | tuple):
        return
    for part, stored in _parts(value, data):
        _order_sets(part, stored)
    if not (isinstance(value, set | frozenset) and isinstance(data, list)):
        return
    if not all(map(_has_stable_hash, value)):
        data.sort(key=lambda element: element.encode() if isinstance(element, str) else encode_typed(element))
    elif encode_typed(data) == encode_typed(list(value)):
        # Stored unique keys have the order that follows from these hashes.
        with contextlib.suppress(TypeError):  # the elements may not be comparable
            data[:] = json.loads(encode_typed(list(set(sorted(value)))))


def _has_stable_hash(value: object) -> bool:
    """Report whether a value has the same hash in every process."""
    if isinstance(value, tuple):
        return all(map(_has_stable_hash, value))
    if isinstance(value, enum.Enum):
        return isinstance(value, int) and hash(value) == hash(int(value))
    return isinstance(value, int | float | uuid.UUID | decimal.Decimal | datetime.timedelta)


def _own_forms(model: Any) -> set[str]:
    """Return the fields of a pydantic model that the application serializes, and so orders, itself."""
    serializers = getattr(getattr(model, "__pydantic_decorators__", None), "field_serializers", {}).values()
    names = {name for each in serializers if each.info.mode == "plain" for name in each.info.fields}
    fields = getattr(model, "model_fields", {}).items()
    return names | {name for name, f in fields if any(type(m).__name__ == "PlainSerializer" for m in f.metadata)}


def _parts(value: Any, data: Any) -> Iterable[tuple[Any, Any]]:
    """Pair the fields or elements of a value with their JSON forms."""
    if getattr(value, "__pydantic_root_model__", False):
        return [(value.root, data)]
    if isinstance(value, Mapping):
        return zip(value.values(), data.values(), strict=False) if isinstance(data, dict) else ()
    if isinstance(value, list | tuple | set | frozenset | deque):
        return zip(value, data, strict=False)
    if hasattr(value, "__struct_fields__"):
        names = dict(zip(value.__struct_encode_fields__, value.__struct_fields__, strict=True))
        if not isinstance(data, dict):  # an array, which may begin with a tag
            data = dict(zip(names, data[value.__struct_config__.tag is not None :], strict=False))
    else:
        fields = getattr(type(value), "model_fields", {})
        names = {field.serialization_alias or name: name for name, field in fields.items()}
    members = data.items() if isinstance(data, dict) else ()
    nested = {names.get(name) or name: member for name, member in members if isinstance(member, dict | list | tuple)}
    own = _own_forms(type(value)) if nested else set()
    return ((getattr(value, name, None), member) for name, member in nested.items() if name not in own)


def _with_text_keys(value: Any) -> Any:
    """Convert the keys that json does not know, such as UUIDs, dates and members of enums."""
    if isinstance(value, dict | frozendict):
        pairs = [(_with_text_keys(key), _with_text_keys(member)) for key, member in value.items()]
        if any(isinstance(key, dict | list) for key, _ in pairs):
            raise TypeError("the keys of a dict must be single values, such as strings, numbers, UUIDs or dates")
        if len(converted := dict(pairs)) < len(pairs):
            raise TypeError("two keys of a dict have the same text")
        return converted
    if isinstance(value, list | tuple):
        return [_with_text_keys(element) for element in value]
    return value if isinstance(value, str | int | float | None) else _with_text_keys(_plain_typed(value))


def in_stored_order(values: set[Any] | frozenset[Any]) -> list[Any]:
    """Return the elements in an order that is the same in every process, so that equal sets have equal unique keys."""
    return sorted(values) if all(type(value) is int for value in values) else sorted(values, key=encode_typed)


_encoder, _typed_encoder = (
    json.JSONEncoder(ensure_ascii=False, allow_nan=False, separators=(",", ":"), default=default)
    for default in (_plain, _plain_typed)
)


def _encode(encoder: json.JSONEncoder, value: object) -> bytes:
    try:
        return encoder.encode(value).encode()
    except Exception as error:
        vars(error).pop("__notes__", None)  # json has noted the keys on the way, which can be data
        raise


def encode_json(value: object) -> bytes:
    """Return JSON text. NaN, the infinities and text that is not valid Unicode raise ValueError."""
    return _encode(_encoder, value)


def encode_typed(value: object) -> bytes:
    """Do the same as encode_json for the values of a task, which can also be paths, sets, durations and bytes."""
    with contextlib.suppress(TypeError):  # few values need the slower conversion
        return _encode(_typed_encoder, value)
    return _encode(_typed_encoder, _with_text_keys(value))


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
