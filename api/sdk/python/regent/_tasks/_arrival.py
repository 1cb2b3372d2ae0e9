"""Compares a payload or an output with what is decoded from its JSON."""

import dataclasses
import datetime
import enum
import pathlib
import types
import typing
from collections.abc import Mapping
from typing import Any

from .._core._annotations import alternatives, extra_type, field_types, is_named_tuple, is_typed_dict
from .._core._decoders import DICTS, LISTS, SETS
from .._core._encoding import _plain, in_stored_order

ANNOTATE = "name its type in the annotation of the parameter, or pass plain JSON"
"""The remedy for an argument."""

_JSON_SCALARS = (str, int, float, types.NoneType)
_PLAIN = (Any, dict[str, Any], list[Any], list[str], dict, list, types.NoneType)  # no part has a choice of types


def check_arrival(sent: Any, got: Any, annotation: Any, path: str, remedy: str | None) -> None:
    """Raise ValueError if a part of sent, whose name is path, has become something else in got.

    A value may be converted to the declared type, as a tuple is to a list or a UUID to a str. It must keep its own type
    if the annotation allows that, as a union can. A part without a declared type must equal the original, except that a
    tuple becomes a list, and the error ends with remedy. If that is None, such a part may arrive as its JSON.
    """
    if type(sent) is type(got) and _is_unchanged(sent, got, annotation):
        return
    declared = list(alternatives(annotation))
    if remedy and _is_untyped(declared) and not _is_same_kind(sent, got):
        raise ValueError(f"{path}: {type(sent).__name__} would be decoded as {type(got).__name__}; {remedy}")
    if isinstance(sent, bytes | bytearray) != isinstance(got, bytes | bytearray):  # base64 is no conversion
        raise ValueError(f"{path}: {type(sent).__name__} would be decoded as {type(got).__name__}")
    if _class(sent) is not _class(got):
        # JSON's users expect no distinction between these.
        expected = (isinstance(sent, int | float) and sent == got) or {type(sent), type(got)} == {list, tuple}
        allowed = any(_class(sent) is _origin(alternative) for alternative in declared)
        if isinstance(sent, dict) and _is_record(got):
            allowed = any(_origin(option) in DICTS or is_typed_dict(option) for option in declared)
        # An instance of a subclass may arrive as the declared class, unless it loses a field.
        if (allowed and not expected) or (_is_record(sent) and _is_record(got) and not isinstance(sent, _class(got))):
            hint = "; in a union, give each a Literal field" if _is_record(sent) and len(declared) > 1 else ""
            raise ValueError(f"{path}: {type(sent).__name__} would be decoded as {type(got).__name__}{hint}")
    if isinstance(sent, set | frozenset) and isinstance(got, list | tuple):
        sent = in_stored_order(sent)
    if isinstance(got, set | frozenset) and isinstance(sent, set | frozenset | list | tuple):
        if set(sent) != got:
            raise ValueError(f"{path} would arrive with another value")
    elif _is_record(got):
        if _is_record(sent):  # anything else is the record's JSON form
            kind = next((option for option in declared if typing.get_origin(option) is type(got)), type(got))
            hints, others = _hints(kind), _fields(got)
            for name, value in _fields(sent).items():
                _check_member(value, others, name, hints.get(name, Any), f"{path}.{name}", remedy)
    elif isinstance(got, Mapping) and (isinstance(sent, Mapping) or _is_record(sent)):
        _check_mapping(sent if isinstance(sent, Mapping) else _plain(sent), got, declared, path, remedy)
    elif isinstance(sent, list | tuple) and isinstance(got, list | tuple) and len(sent) == len(got):
        for i, (element, other) in enumerate(zip(sent, got, strict=True)):
            check_arrival(element, other, [_element(option, i) for option in declared], f"{path}[{i}]", remedy)
    elif not _is_equal(sent, got):
        raise ValueError(f"{path} would arrive with another value")  # it may be a secret


def is_plain_json(value: Any) -> bool:
    """Report whether a value arrives as it is without an annotation."""
    if isinstance(value, dict):
        return all(isinstance(key, str) and is_plain_json(key) and is_plain_json(value[key]) for key in value)
    if isinstance(value, list):
        return all(map(is_plain_json, value))
    return isinstance(value, _JSON_SCALARS) and not isinstance(value, enum.Enum)


def _is_untyped(declared: list[Any]) -> bool:
    return all(option in (Any, object, types.NoneType) for option in declared)


def _is_same_kind(sent: Any, got: Any) -> bool:
    """Report whether two values are equal if their parts are. A member of a StrEnum equals its text."""
    kinds = list | tuple, Mapping, str, int | float
    return _class(sent) is _class(got) or any(isinstance(sent, kind) and isinstance(got, kind) for kind in kinds)


def _is_unchanged(sent: Any, got: Any, annotation: Any) -> bool:
    """Report whether two values of one type are known to be the same without a look at their parts."""
    if isinstance(sent, _JSON_SCALARS):
        return bool(sent == got)
    if type(sent) in (dict, list):  # large payloads are mostly plain JSON, which == compares much faster
        is_plain = not sent or annotation in _PLAIN or all(option in _PLAIN for option in alternatives(annotation))
        return is_plain and bool(sent == got)
    return type(sent) is datetime.datetime and _is_equal(sent, got)


def _check_member(value: Any, others: Mapping[Any, Any], name: Any, kind: Any, path: str, remedy: str | None) -> None:
    if name not in others:
        raise ValueError(f"{path} would be lost")
    check_arrival(value, others[name], kind, path, remedy)


def _check_mapping(sent: Any, got: Mapping[Any, Any], declared: list[Any], path: str, remedy: str | None) -> None:
    if not isinstance(sent, Mapping):  # a record with a JSON form of its own
        return
    pairs = [args for option in declared if _origin(option) in DICTS if (args := typing.get_args(option))]
    records = list(filter(is_typed_dict, declared))
    names = list(got) if len(sent) == len(got) and not records else []
    for i, (key, value) in enumerate(sent.items()):
        # JSON has only text for keys, and keeps their order.
        name = names[i] if key not in got and names else key
        if type(name) is not type(key):
            problem = f"{path}: a key of type {type(key).__name__} would be decoded as {type(name).__name__}"
            if type(key) in (kinds := list(alternatives([pair[0] for pair in pairs]))):
                raise ValueError(problem)
            if remedy and _is_untyped(kinds):
                raise ValueError(f"{problem}; {remedy}")
        hints = [_hints(option).get(key, extra_type(option) or Any) for option in records]
        is_field = records and not pairs and all(key in _hints(option) or not extra_type(option) for option in records)
        where = f"{path}[{key!r}]" if is_field else f"{path}[...]"  # the key of a dict may be a secret
        _check_member(value, got, name, hints + [pair[-1] for pair in pairs], where, remedy)


def _is_equal(sent: Any, got: Any) -> bool:
    if isinstance(sent, datetime.date | datetime.time) and isinstance(got, datetime.date | datetime.time):
        return sent.isoformat() == got.isoformat()  # in the hour that a zone repeats, == is false
    kind: Any = type(sent)
    if kind is type(got) and kind.__eq__ is vars(object)["__eq__"] and not isinstance(sent, enum.Enum):
        return True  # its instances cannot be compared
    if _class(sent) is _class(got) or (isinstance(sent, _JSON_SCALARS) and isinstance(got, _JSON_SCALARS)):
        return (sent == got) is not False  # that of an array is no bool
    return not isinstance(sent, list | tuple) or not isinstance(got, list | tuple)


def _element(annotation: Any, index: int) -> Any:
    origin, arguments = _origin(annotation), typing.get_args(annotation)
    if is_named_tuple(origin) and index < len(origin._fields):
        return _hints(annotation).get(origin._fields[index], Any)
    if origin is tuple and ... not in arguments:
        return arguments[index] if index < len(arguments) else Any
    return arguments[0] if arguments and origin in (tuple, *LISTS, *SETS) else Any


def _origin(annotation: Any) -> Any:
    """For a generic model of pydantic, Box[int] is a subclass of Box, and a Box is as good."""
    model = getattr(annotation, "__pydantic_generic_metadata__", {}).get("origin")
    return model or typing.get_origin(annotation) or annotation


def _class(value: object) -> Any:
    return pathlib.Path if isinstance(value, pathlib.Path) else _origin(type(value))


def _is_record(value: object) -> bool:
    return dataclasses.is_dataclass(value) or hasattr(value, "model_dump") or hasattr(value, "__struct_fields__")


def _fields(record: Any) -> dict[str, Any]:
    if dataclasses.is_dataclass(record):
        # A field that is neither passed nor compared is computed again, and may differ.
        return {f.name: getattr(record, f.name) for f in dataclasses.fields(record) if f.init or f.compare}
    if hasattr(record, "__struct_fields__"):
        return {name: getattr(record, name) for name in record.__struct_fields__}
    declared = {name: getattr(record, name, None) for name in getattr(type(record), "model_fields", ())}
    if getattr(record, "model_config", {}).get("use_enum_values"):  # pydantic does not apply that to a default
        declared = {name: value.value if isinstance(value, enum.Enum) else value for name, value in declared.items()}
    return declared | (getattr(record, "model_extra", None) or {})


def _hints(kind: Any) -> dict[str, Any]:
    try:
        return field_types(kind)
    except NameError:
        return {}
