"""Converts decoded JSON to the type that a handler expects."""

import base64
import dataclasses
import datetime
import decimal
import enum
import inspect
import json
import pathlib
import re
import sys
import types
import typing
import uuid
from collections.abc import Callable, Mapping, Sequence, Set
from typing import Any

from ._encoding import encode_json, encode_typed
from ._types import Message

Decoder = Callable[[Any], Any]
"""Raises ValueError, TypeError or ArithmeticError if the data does not match."""


def handler_value_type(handle: Callable[..., object]) -> Any:
    """Return the T of a handler whose parameter is annotated as Message[T] or a list of them, and otherwise Any."""
    try:
        annotation = next(iter(inspect.signature(handle).parameters.values())).annotation
    except (ValueError, TypeError, StopIteration):
        return Any
    if isinstance(annotation, str) and "Message[" in annotation:
        try:
            annotation = next(iter(inspect.signature(handle, eval_str=True).parameters.values())).annotation
        except NameError as error:
            raise TypeError(f"the handler's annotations cannot be evaluated ({error}): pass value_type") from error
    if typing.get_origin(annotation) in (list, Sequence):
        [annotation] = typing.get_args(annotation)
    value_type = typing.get_args(annotation)[0] if typing.get_origin(annotation) is Message else Any
    return Any if isinstance(value_type, typing.TypeVar) else value_type


def decoder(target: Any, records: dict[type, Decoder] | None = None) -> Decoder:
    """Return the decoder for a type, or raise TypeError. records has those under construction, for recursive types."""
    records = {} if records is None else records
    if target in (Any, object):
        return _as_it_is
    if isinstance(target, typing.NewType):
        return decoder(target.__supertype__, records)
    if type(target).__name__ == "TypeAliasType":  # of the statement type, which can be recursive
        if target not in records:
            records[target] = lambda data: records[target](data)
            records[target] = decoder(target.__value__, records)
        return records[target]
    if target in _SCALARS:
        accepted, convert = _SCALARS[target]
        return lambda data: convert(_expect(data, *accepted))
    if hasattr(target, "model_validate_json"):  # pydantic, whose strict mode accepts text for dates only in JSON
        return lambda data: target.model_validate_json(encode_json(data))
    if hasattr(target, "__struct_fields__"):
        return lambda data: _struct(data, target)
    if isinstance(target, type) and issubclass(target, pathlib.PurePath):
        return lambda data: target(_expect(data, str))
    if isinstance(target, enum.EnumType):
        return target
    if isinstance(target, type) and (dataclasses.is_dataclass(target) or typing.is_typeddict(target)):
        return records.get(target) or _record(target, records)
    return _generic(target, records)


def _as_it_is(data: Any) -> Any:
    return data


def _generic(target: Any, records: dict[type, Decoder]) -> Decoder:
    origin, arguments = typing.get_origin(target) or target, typing.get_args(target)
    if origin is typing.Annotated:
        return decoder(arguments[0], records)
    if origin is typing.Literal:
        return lambda data: _one_of(data, arguments)
    parts = [decoder(argument, records) for argument in arguments if argument is not ...] or [decoder(Any)] * 2
    if origin in (typing.Union, types.UnionType):
        ambiguous = sum(argument not in tuple(_SCALARS) for argument in arguments) > 1
        return lambda data: _first_match(data, parts, ambiguous)
    if origin is tuple and arguments and ... not in arguments:
        return lambda data: tuple(part(element) for part, element in zip(parts, _expect(data, list), strict=True))
    if origin in (list, tuple, Sequence):
        return lambda data: (tuple if origin is tuple else list)(map(parts[0], _expect(data, list)))
    if origin in (set, frozenset, Set):
        return lambda data: (frozenset if origin is frozenset else set)(map(parts[0], _expect(data, list)))
    if origin in (dict, Mapping) and parts[1] is _as_it_is and arguments[:1] in ((), (str,), (Any,)):
        return lambda data: dict(_expect(data, dict))
    if origin in (dict, Mapping):
        key = int if arguments and arguments[0] is int else parts[0]  # JSON has only text for keys
        return lambda data: {key(name): parts[1](value) for name, value in _expect(data, dict).items()}
    raise TypeError(f"payloads cannot be decoded as {target!r}")


def _record(target: type, records: dict[type, Decoder]) -> Decoder:
    """Return the decoder of a dataclass or a TypedDict. It ignores unknown members."""
    fields: dict[str, Decoder] = {}
    required: set[str] = set(getattr(target, "__required_keys__", ()))

    def decode(data: Any) -> Any:
        values = {}
        for name in fields.keys() & _expect(data, dict).keys():
            try:
                values[name] = fields[name](data[name])
            except (ValueError, TypeError, ArithmeticError) as error:
                raise ValueError(f"{name}: {error}") from error
        if missing := required - values.keys():
            raise ValueError(f"{min(missing)} is missing")
        return target(**values)

    records[target] = decode
    hints = typing.get_type_hints(target)
    names = [f.name for f in dataclasses.fields(target) if f.init] if dataclasses.is_dataclass(target) else hints
    fields.update({name: decoder(hints[name], records) for name in names})
    return decode


def _struct(data: Any, target: Any) -> Any:
    msgspec = sys.modules["msgspec"]
    try:
        return msgspec.json.decode(encode_json(data), type=target)
    except msgspec.DecodeError as error:  # not a ValueError in every version
        raise ValueError(str(error)) from error


def _expect(data: Any, *accepted: type) -> Any:
    if type(data) not in accepted:
        raise TypeError(f"expected {accepted[0].__name__}, not {type(data).__name__}")
    return data


def _one_of(data: Any, values: tuple[Any, ...]) -> Any:
    if data not in values:
        raise ValueError(f"expected one of {values}")
    return data


def _first_match(data: Any, alternatives: list[Decoder], ambiguous: bool) -> Any:
    """Return the first alternative that fits. One that ignores members of the data fits only if no other does."""
    errors, lossy = [], []
    for alternative in alternatives:
        try:
            value = alternative(data)
        except (ValueError, TypeError, ArithmeticError) as error:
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
        return not (isinstance(kept, list) and isinstance(given, list)) or all(map(covers, kept, given))

    try:
        return covers(json.loads(encode_typed(value)), data)
    except (ValueError, TypeError):  # a class may build values that it cannot encode
        return True


def _duration(data: str | float) -> datetime.timedelta:
    """Accept seconds, or ISO 8601 without years and months, whose lengths vary."""
    if not isinstance(data, str):
        return datetime.timedelta(seconds=data)
    if not (parts := _DURATION.fullmatch(data)):
        raise ValueError("expected a duration such as PT90S, or a number of seconds")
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
