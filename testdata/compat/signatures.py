"""Prints one line for each property of the package regent that a caller can depend on.

Adding a name, or a parameter with a default, only adds lines. The package is inspected at run time, because decorators
create many of its methods.
"""

import dis
import importlib.util
import inspect
import re
from annotationlib import Format
from collections.abc import Callable, Iterator
from inspect import Parameter
from itertools import pairwise
from typing import Annotated, Unpack, get_args, get_origin

import regent


def describe_function(name: str, function: Callable[..., object]) -> Iterator[str]:
    yield f"{name} is {'async' if inspect.iscoroutinefunction(function) else 'synchronous'}"
    parameters = inspect.signature(function, annotation_format=Format.FORWARDREF).parameters.values()
    required = 0
    for position, p in enumerate(parameters):
        if get_origin(p.annotation) in (Unpack, Annotated) and p.kind is Parameter.VAR_KEYWORD:
            yield from (f"{name} keyword {key}" for key in get_args(p.annotation)[-1].__annotations__)
            continue
        if p.kind in (Parameter.VAR_POSITIONAL, Parameter.VAR_KEYWORD):
            yield f"{name} takes {p.kind.description} arguments"
            continue
        if p.kind is not Parameter.KEYWORD_ONLY:
            yield f"{name} argument {position}: {p.name}"
        if p.kind is not Parameter.POSITIONAL_ONLY and p.name != "self":
            yield f"{name} keyword {p.name}"
        if p.default is Parameter.empty:
            required += 1
        else:
            yield re.sub(r" at 0x\w+", "", f"{name} default {p.name}={p.default!r}")
    yield from (f"{name} requires at most {count} arguments" for count in range(required, len(parameters) + 1))


def assigned_attributes(constructor: Callable[..., object]) -> Iterator[str]:
    """Yield each x that is assigned as self.x. This reads bytecode, because a dataclass's constructor has no source."""
    for load, store in pairwise(dis.get_instructions(constructor)):
        # One instruction can load two variables.
        target = load.argval[-1] if isinstance(load.argval, tuple) and load.argval else load.argval
        if store.opname == "STORE_ATTR" and target == "self":
            yield store.argval


def describe_class(name: str, cls: type) -> Iterator[str]:
    for base in cls.__mro__:
        if not base.__name__.startswith("_") and (base.__module__ == "builtins" or base.__name__ in regent.__all__):
            yield f"{name} is a {base.__name__}"
        if inspect.isfunction(constructor := vars(base).get("__init__")):
            yield from (f"{name} has {a}" for a in assigned_attributes(constructor) if not a.startswith("_"))
    for member, value in inspect.getmembers(cls):
        if not member.startswith("_"):
            yield f"{name} has {member}"
        is_special = member.endswith("__") and member not in ("__getstate__", "__setstate__")  # only pickle calls these
        if inspect.isfunction(value) and (not member.startswith("_") or is_special):
            yield from describe_function(f"{name}.{member}", value)


def describe_module(path: str) -> Iterator[str]:
    module = importlib.import_module(path)
    for member in module.__all__:
        name, value = f"{path}.{member}".removeprefix("regent."), getattr(module, member)
        yield name
        if not value.__module__.startswith("regent.rest."):
            yield from describe_class(name, value) if inspect.isclass(value) else describe_function(name, value)


for path in ("regent", "regent.otel", "regent.sqlalchemy", "regent.testing"):
    if importlib.util.find_spec(path):
        print(*describe_module(path), sep="\n")
