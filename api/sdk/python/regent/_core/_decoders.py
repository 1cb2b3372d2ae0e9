"""Converts decoded JSON to the type that a handler expects.

An error names fields and types. Neither it nor its cause quotes a value or the key of a dict, because errors are logged
as plain text, also for an encrypted queue.
"""

import base64
import contextlib
import dataclasses
import datetime
import decimal
import enum
import json
import pathlib
import re
import sys
import types
import typing
import uuid
from collections import abc
from collections.abc import Callable, Sequence
from typing import Any

from ._annotations import (
    evaluate,
    extra_type,
    field_types,
    is_named_tuple,
    is_typed_dict,
    qualifiers,
    read_signature,
    stands_for,
)
from ._encoding import encode_json, encode_typed
from ._types import Message

Decoder = Callable[[Any], Any]
"""Raises one of MISMATCH if the data does not match."""

MISMATCH = (ValueError, TypeError, ArithmeticError)

LISTS = (list, Sequence, abc.MutableSequence, abc.Collection, abc.Iterable)
SETS = (set, frozenset, abc.Set, abc.MutableSet)
DICTS = (dict, frozendict, abc.Mapping, abc.MutableMapping)


def handler_value_type(handle: Callable[..., object]) -> Any:
    """Return the T of a handler whose parameter is annotated as Message[T] or a list of them, and otherwise Any."""
    try:
        annotation = next(iter(read_signature(handle).parameters.values())).annotation
    except ValueError, TypeError, StopIteration:
        return Any
    if isinstance(annotation, str) and "Message[" in annotation:
        try:
            annotation = evaluate(handle, annotation)
        except NameError as error:
            raise TypeError(f"the handler's annotations cannot be evaluated ({error}): pass value_type") from error
    if typing.get_origin(annotation) in (list, Sequence):
        [annotation] = typing.get_args(annotation)
    value_type = typing.get_args(annotation)[0] if typing.get_origin(annotation) is Message else Any
    return Any if isinstance(value_type, typing.TypeVar) else value_type


def decoder(target: Any, records: dict[Any, Decoder] | None = None) -> Decoder:
    """Return the decoder for a type, or raise TypeError. records has those under construction, for recursive types."""
    records, target = {} if records is None else records, qualifiers(target)[0]
    origin: Any = typing.get_origin(target) or target
    if target in (Any, object):
        return _as_it_is
    if origin in _SCALARS:
        accepted, convert = _SCALARS[origin]
        return lambda data: _build(origin, convert, _expect(data, *accepted))
    if hasattr(target, "model_validate_json"):
        return lambda data: _model(data, target)
    if hasattr(origin, "__struct_fields__"):
        return lambda data: _struct(data, target)
    if isinstance(target, type) and issubclass(target, pathlib.PurePath):
        return lambda data: origin(_expect(data, str))
    if isinstance(target, enum.EnumType):
        return lambda data: _build(origin, origin, data)
    meaning = stands_for(target)
    if meaning is None and not (dataclasses.is_dataclass(origin) or is_typed_dict(origin) or is_named_tuple(origin)):
        return _generic(target, records)
    if target not in records:
        records[target] = lambda data: records[target](data)
        records[target] = _record(target, records) if meaning is None else decoder(meaning, records)
    return records[target]


def _as_it_is(data: Any) -> Any:
    return data


def _generic(target: Any, records: dict[Any, Decoder]) -> Decoder:
    origin, arguments = typing.get_origin(target) or target, typing.get_args(target)
    if origin is typing.Literal:
        return lambda data: _one_of(data, arguments)
    if origin not in (typing.Union, types.UnionType, tuple, *LISTS, *SETS, *DICTS):
        raise TypeError(f"payloads cannot be decoded as {target!r}")
    parts = [decoder(argument, records) for argument in arguments if argument is not ...] or [decoder(Any)] * 2
    if origin in (typing.Union, types.UnionType):
        ambiguous = sum(argument not in tuple(_SCALARS) for argument in arguments) > 1
        return lambda data: _first_match(data, parts, ambiguous)
    if origin is tuple and arguments and ... not in arguments:
        return lambda data: tuple(p(e) for p, e in zip(parts, _elements(data, len(parts), len(parts)), strict=True))
    if origin not in DICTS:
        collect: Decoder = origin if origin in (tuple, frozenset) else list if origin in LISTS else set
        return lambda data: collect(map(parts[0], _expect(data, list)))
    mapping: Decoder = frozendict if origin is frozendict else dict
    if parts[1] is _as_it_is and arguments[:1] in ((), (str,), (Any,)):
        return lambda data: mapping(_expect(data, dict))
    return lambda data: mapping((_key(name, parts[0]), parts[1](value)) for name, value in _expect(data, dict).items())


def _key(name: str, decode: Decoder) -> Any:
    """JSON has only text for keys, so that of a number, a boolean or null is its JSON."""
    try:
        return decode(name)
    except MISMATCH as error:
        for parse in list[Decoder]([int, json.loads]):
            with contextlib.suppress(*MISMATCH):
                return decode(parse(name))
        raise ValueError(f"a key: {error}") from None


def _record(target: Any, records: dict[Any, Decoder]) -> Decoder:
    """Return the decoder of a dataclass, a TypedDict or a NamedTuple. Only extra_items keeps unknown members."""
    kind: Any = typing.get_origin(target) or target
    try:
        hints, extra = field_types(target), extra_type(target)
    except NameError as error:
        raise TypeError(f"the annotations of {kind.__name__} cannot be evaluated: {error}") from error
    names, is_tuple = _fields(kind, hints), is_named_tuple(kind)
    fields = {name: decoder(hints.get(name, Any), records) for name in names}
    required = {name for name in names if names[name]}
    decode_extra = None if extra is None else decoder(extra, records)

    def decode(data: Any) -> Any:
        if is_tuple:
            data = dict(zip(fields, _elements(data, 0, len(fields)), strict=False))
        values = {}
        for name, member in _expect(data, dict).items():
            try:
                if decode_member := fields.get(name, decode_extra):
                    values[name] = decode_member(member)
            except MISMATCH as error:
                raise ValueError(f"{name if name in fields else 'an extra item'}: {error}") from error
        if missing := required - values.keys():
            raise ValueError(f"{min(missing)} is missing")
        return _build(kind, kind, **values)

    return decode


def _fields(kind: Any, hints: dict[str, Any]) -> dict[str, bool]:
    """Return whether each field of a record is required."""
    if is_named_tuple(kind):
        return {name: name not in kind._field_defaults for name in kind._fields}
    if is_typed_dict(kind):  # __required_keys__ ignores the qualifiers of annotations that are text
        marks = {name: qualifiers(hint)[1] & {"Required", "NotRequired"} for name, hint in hints.items()}
        return {name: "Required" in mark if mark else name in kind.__required_keys__ for name, mark in marks.items()}
    required = {name for name, p in read_signature(kind).parameters.items() if p.default is p.empty}
    return {field.name: field.name in required for field in dataclasses.fields(kind) if field.init}


def _build(kind: Any, create: Callable[..., Any], /, *args: Any, **kwargs: Any) -> Any:
    """Call a constructor, whose error may quote its arguments."""
    try:
        return create(*args, **kwargs)
    except MISMATCH as error:
        hint = "such as PT90S, or a number of seconds" if kind is datetime.timedelta else type(error).__name__
        raise ValueError(f"expected a valid {kind.__name__} ({hint})") from None


def _model(data: Any, target: Any) -> Any:
    """pydantic's strict mode accepts text for dates only in JSON."""
    try:
        return target.model_validate_json(encode_json(data))
    except MISMATCH as error:
        problem = error.errors()[0] if hasattr(error, "errors") else {"loc": (), "type": type(error).__name__}
    # A location also has the keys of dicts. Only the names of fields occur in the model's schema.
    schema = repr(getattr(target, "__pydantic_core_schema__", ""))
    path = "".join(f"{part}: " for part in problem["loc"] if isinstance(part, str) and repr(part) in schema)
    raise ValueError(f"{path}not valid for {target.__name__} ({problem['type']})")


def _struct(data: Any, target: Any) -> Any:
    msgspec = sys.modules["msgspec"]
    try:
        return msgspec.json.decode(encode_json(data), type=target)
    except msgspec.DecodeError as error:  # not a ValueError in every version
        text = str(error)
    problem = re.match(r"Expected `[^`]+`, got `\w+`|Object missing required field `[^`]+`", text)
    path = re.search(r" - at (`key` in )?`\$[^`]*`$", text)
    raise ValueError((problem[0] if problem else f"not valid for {target.__name__}") + (path[0] if path else ""))


def _elements(data: Any, least: int, most: int) -> Any:
    if not least <= len(_expect(data, list)) <= most:
        raise ValueError(f"expected {most} elements, not {len(data)}")
    return data


def _expect(data: Any, *accepted: type) -> Any:
    if type(data) not in accepted:
        raise TypeError(f"expected {accepted[0].__name__}, not {type(data).__name__}")
    return data


def _one_of(data: Any, values: tuple[Any, ...]) -> Any:
    if data in values and not any(isinstance(value, enum.Enum) for value in values):
        return data
    for value in values:
        if data == (value.value if isinstance(value, enum.Enum) else value):
            return value
    raise ValueError(f"expected one of {values}")


def _first_match(data: Any, alternatives: list[Decoder], ambiguous: bool) -> Any:
    """Return the first alternative that fits. One that ignores members of the data fits only if no other does."""
    errors, lossy = [], []
    for alternative in alternatives:
        try:
            value = alternative(data)
        except MISMATCH as error:
            errors.append(str(error))
            continue
        if not (ambiguous and isinstance(data, dict | list)) or keeps_members(value, data):
            return value
        lossy.append(value)
    if lossy:
        return lossy[0]
    raise ValueError(", or ".join(errors))


def keeps_members(value: Any, data: Any) -> bool:
    """Report whether a value has all members of the JSON that it was decoded from."""

    def covers(kept: Any, given: Any) -> bool:
        if isinstance(kept, dict) and isinstance(given, dict):
            return all(name in kept and covers(kept[name], member) for name, member in given.items())
        return not (isinstance(kept, list) and isinstance(given, list)) or all(map(covers, kept, given, strict=False))

    try:
        return covers(json.loads(encode_typed(value)), data)
    except ValueError, TypeError:  # a class may build values that it cannot encode
        return True


def _duration(data: str | float) -> datetime.timedelta:
    """Accept seconds, or ISO 8601 without years and months, whose lengths vary."""
    if not isinstance(data, str):
        return datetime.timedelta(seconds=data)
    if not (parts := _DURATION.fullmatch(data)):
        raise ValueError("not a duration")
    seconds = sum(decimal.Decimal(parts[i] or 0) * unit for i, unit in enumerate((604800, 86400, 3600, 60, 1), 2))
    return datetime.timedelta(microseconds=round(seconds * 1_000_000)) * (-1 if parts[1] else 1)


_DURATION = re.compile(r"(-?)P(?=.)(?:(\d+)W)?(?:(\d+)D)?(?:T(?=.)(?:(\d+)H)?(?:(\d+)M)?(?:(\d+(?:\.\d+)?)S)?)?")

# The JSON types that each scalar accepts, and its conversion.
_SCALARS: dict[Any, tuple[tuple[type, ...], Decoder]] = {
    None: ((types.NoneType,), lambda _: None),
    types.NoneType: ((types.NoneType,), lambda _: None),
    bool: ((bool,), bool),
    int: ((int,), int),
    float: ((float, int), float),
    str: ((str,), str),
    decimal.Decimal: ((str, int, float), lambda data: decimal.Decimal(str(data))),
    uuid.UUID: ((str,), uuid.UUID),
    datetime.datetime: ((str,), datetime.datetime.fromisoformat),
    datetime.date: ((str,), datetime.date.fromisoformat),
    datetime.time: ((str,), datetime.time.fromisoformat),
    datetime.timedelta: ((str, int, float), _duration),
    bytes: ((str,), lambda data: base64.b64decode(data, validate=True)),
}
