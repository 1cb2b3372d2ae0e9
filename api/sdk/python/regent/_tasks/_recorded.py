"""Describes a task's function for its definition, so that the database can read the payloads of other producers.

sql/functions/2_log/push/stored_call.sql explains the members.
"""

import dataclasses
import typing
from collections.abc import Collection, Iterator
from typing import Any

from .._core._annotations import alternatives, extra_type, is_typed_dict
from .._core._decoders import DICTS
from ._arguments import ArgumentFunction
from ._function import TaskFunction
from ._payload import PayloadFunction


def recorded_parameters(function: TaskFunction) -> dict[str, Any] | None:
    """Return None if it is not known which parameters a call reaches. Raise TypeError for an invalid annotation."""
    if not isinstance(function, ArgumentFunction) or function._is_shifted:
        return None
    parameters, is_bare = function._parameters, isinstance(function, PayloadFunction)
    if is_bare and not parameters.positional:  # as with *args
        return None
    names, types, members = list(parameters.named), set[str](), set[str]()
    if parameters.positional and parameters.required in ([], names[:1]):
        for kind in alternatives(function._type(names[0])[0]):
            fields = _fields(kind, names)
            members.update(fields or ())
            types.update(_types(kind, is_object=fields is not None))
    optional = {
        "required": parameters.required,
        "defaults": parameters.default_keys,
        "variadic": bool(parameters.others),
        "bare": is_bare,
        "firstTypes": sorted(types),
        "firstMembers": [name for name in names if name in members],
    }
    return {"names": names} | {name: value for name, value in optional.items() if value}


def _types(kind: Any, is_object: bool) -> Iterator[str]:
    is_any = kind in (Any, object) or getattr(kind, "__pydantic_root_model__", False)
    is_array = getattr(getattr(kind, "__struct_config__", None), "array_like", False)
    is_none = kind in (None, type(None))
    if is_object and not is_array:
        yield "object"
    if is_any or is_none or (typing.get_origin(kind) is typing.Literal and None in typing.get_args(kind)):
        yield "null"
    if is_any or is_array or not (is_object or is_none):
        yield "other"


def _fields(kind: Any, names: list[str]) -> Collection[str] | None:
    """Return the members that an object of a type can have, or names if it keeps any. None means no object."""
    origin: Any = typing.get_origin(kind) or kind
    if origin in (Any, object, *DICTS):
        return names
    if hasattr(origin, "model_validate_json"):
        fields = getattr(origin, "model_fields", None)
        if fields is None or origin.__pydantic_root_model__ or origin.model_config.get("extra") == "allow":
            return names
        aliases = (alias for f in fields.values() for alias in (f.alias, f.validation_alias) if isinstance(alias, str))
        return [*fields, *aliases]
    if hasattr(origin, "__struct_fields__"):
        return [*origin.__struct_encode_fields__, origin.__struct_config__.tag_field]
    if is_typed_dict(origin):
        return [*origin.__required_keys__, *origin.__optional_keys__] if extra_type(kind) is None else names
    return [field.name for field in dataclasses.fields(origin)] if dataclasses.is_dataclass(origin) else None
