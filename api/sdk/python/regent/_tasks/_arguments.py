"""Functions with ordinary parameters, whose jobs store an object by parameter name."""

import contextlib
import functools
import inspect
import json
import typing
from collections.abc import Callable, Mapping
from inspect import Parameter
from typing import Any, ClassVar

from .._core._decoders import Decoder, keeps_members
from .._core._encoding import encode_typed
from .._core._types import Message
from ._arrival import check_arrival
from ._function import MISMATCH, TaskFunction
from ._payload_key import payload_key

ARGUMENTS_HEADER = "regent-arguments"
"""Says that a payload is an object of arguments by name. A payload without it can be that too."""

AMBIGUOUS = "it can be either the arguments by name or a bare value for"

Named = dict[str, Any]
"""The arguments that a call has given. *args is a tuple under its name, and those of **kwargs have their own."""


class Parameters:
    """Converts between the arguments of a call and arguments by name."""

    def __init__(self, signature: inspect.Signature):
        self._signature = signature
        self.named = {n: p for n, p in signature.parameters.items() if p.kind is not p.VAR_KEYWORD}
        self.others = next((p for p in signature.parameters.values() if p.kind is p.VAR_KEYWORD), None)
        self.required = [n for n, p in self.named.items() if p.default is p.empty and p.kind is not p.VAR_POSITIONAL]

    def by_name(self, args: typing.Sequence[Any], kwargs: Mapping[str, Any]) -> Named:
        """Raise TypeError as the call would."""
        values = self._signature.bind(*args, **kwargs).arguments
        others = values.pop(self.others.name, {}) if self.others else {}
        if taken := others.keys() & self.named.keys():
            raise TypeError(f"the keyword {min(taken)!r} is also the name of a positional parameter")
        return dict(values | others)

    def call(self, function: Callable[..., Any], values: Named) -> Any:
        given: Any = {name: values[name] for name in values.keys() & self.named.keys()}
        if self.others:
            given[self.others.name] = {name: value for name, value in values.items() if name not in self.named}
        bound = inspect.BoundArguments(self._signature, given)
        bound.apply_defaults()
        return function(*bound.args, **bound.kwargs)

    def without_defaults(self, values: Named) -> Named:
        """Leave out the arguments that are stored as their defaults would be."""
        defaults = self._default_keys
        return {name: v for name, v in values.items() if name not in defaults or payload_key(v) != defaults[name]}

    @functools.cached_property
    def _default_keys(self) -> dict[str, str]:
        keys = {}
        for name, parameter in self.named.items():
            if parameter.default is not parameter.empty:
                with contextlib.suppress(TypeError, ValueError):  # no job can have such an argument
                    keys[name] = payload_key(parameter.default)
        return keys

    def key_function(self, option: str, function: Callable[..., object]) -> Callable[[Named], object]:
        """Adapt a function that takes the same parameters, or names only some of them."""
        try:
            signature = inspect.signature(function)
        except ValueError:  # a built-in, such as str
            return functools.partial(self.call, function)
        own = [p for p in signature.parameters.values() if p.kind not in (p.VAR_POSITIONAL, p.VAR_KEYWORD)]
        if len(own) == len(signature.parameters) and all(self._can_pass(p) for p in own):
            defaults = {p.name: self.named[p.name].default for p in own}
            return lambda values: function(**{name: values.get(name, default) for name, default in defaults.items()})
        try:
            self.call(signature.bind, dict.fromkeys(self.required))
        except TypeError as error:
            names = ", ".join(self._signature.parameters) or "none"
            raise TypeError(f"{option} must take the task's parameters ({names}), or name some of them") from error
        return functools.partial(self.call, function)

    def _can_pass(self, parameter: Parameter) -> bool:
        source = self.named.get(parameter.name)
        return bool(
            source and source.kind is not source.VAR_POSITIONAL and parameter.kind is not source.POSITIONAL_ONLY
        )


class ArgumentFunction(TaskFunction):
    """The value of its jobs is Named."""

    headers: ClassVar[Mapping[str, str]] = {ARGUMENTS_HEADER: "true"}

    def __init__(self, task: str, function: Callable[..., Any]):
        super().__init__(task, function)
        self._parameters = Parameters(self._signature)
        for parameter in self._signature.parameters.values():
            self._refuse_message(parameter.annotation)

    def bind(self, args: typing.Sequence[Any], kwargs: Mapping[str, Any]) -> Named:
        try:
            return self._parameters.by_name(args, kwargs)
        except TypeError as error:
            hint = "; options such as delay go in using()" if kwargs.keys() - self._parameters.named.keys() else ""
            raise TypeError(f"the arguments do not fit task {self._task!r}: {error}{hint}") from None

    def call(self, message: Message) -> Any:
        return self._parameters.call(self._function, message.value)

    def key_function(self, option: str, function: Callable[..., object]) -> Callable[[Any], object]:
        return self._parameters.key_function(option, function)

    def arguments(self, value: Any) -> dict[str, Any]:
        return dict(value)

    def default_key(self, data: Any) -> str | None:
        # The payload keeps such arguments, because a default may change before the job runs.
        others = self._parameters.without_defaults(data)
        return payload_key(others) if len(others) < len(data) else None

    def periodic_value(self) -> Any:
        if self._parameters.required:
            raise self._needs_arguments(self._parameters.required[0])
        return {}

    def check_types(self) -> None:
        self._types  # noqa: B018

    def encode(self, value: Any) -> tuple[Any, int]:
        text, types = encode_typed(value), self._types
        data = json.loads(text)
        try:
            for name, decoded in self._read_names(json.loads(text)).items():
                check_arrival(value[name], decoded, types.get(name, types.get(None))[0], name)  # type: ignore[index]
        except MISMATCH as error:
            raise TypeError(f"an argument does not match the type that task {self._task!r} takes: {error}") from error
        return data, len(text)

    def read(self, data: Any, headers: Mapping[str, str], *, prefer_names: bool = False) -> Any:
        """Without the header, a job may be from SQL, or from before the function had a second parameter."""
        first = self._first
        if ARGUMENTS_HEADER in headers or first is None or self._parameters.required not in ([], [first.name]):
            if not isinstance(data, dict | None) and self._parameters.required[1:]:
                raise ValueError(f"it is a bare value, and {self._parameters.required[1]} has no default")
            return self._read_names(data)
        try:
            named = self._read_names(data)
        except MISMATCH as error:
            return self._read_bare(first.name, data, error)
        with contextlib.suppress(*MISMATCH):
            bare = self._types[first.name][1](data)
            # A reading that ignores members of the payload is no alternative, nor is one that makes the same call.
            is_same = not named and bare == first.default
            if not prefer_names and not is_same and keeps_members(bare, data):
                named = None
        if named is None:
            raise ValueError(
                f"{AMBIGUOUS} {first.name}; give {first.name} a more exact type, or enqueue the job again by name "
                f"with the header {ARGUMENTS_HEADER}"
            )
        return named

    def _read_bare(self, name: str, data: Any, by_name: Exception) -> Named:
        try:
            value = self._types[name][1](data)
        except MISMATCH as error:
            if isinstance(data, dict):
                raise ValueError(f"{by_name}, or as a bare value for {name}: {error}") from error
            raise ValueError(f"{name}: {error}") from error
        if isinstance(data, dict) and name in data and not keeps_members(value, data):
            raise by_name  # it has an unknown argument, and the type would ignore the known one
        return {name: value}

    def _read_names(self, data: Any) -> Any:
        if not isinstance(data := {} if data is None else data, dict):
            raise TypeError(f"expected an object of arguments by name, not {type(data).__name__}")
        values, types = {}, self._types
        for name, member in data.items():
            if not (found := types.get(name, types.get(None))):
                raise ValueError(f"the function has no parameter {name!r}")
            try:
                values[name] = found[1](member)
            except MISMATCH as error:
                raise ValueError(f"{name}: {error}") from error
        if missing := [name for name in self._parameters.required if name not in values]:
            raise ValueError(f"{missing[0]} is missing")
        return values

    @functools.cached_property
    def _types(self) -> dict[str | None, tuple[Any, Decoder]]:
        """The type and the decoder of each parameter. Those of **kwargs have the key None."""
        found: dict[str | None, tuple[Any, Decoder]] = {}
        for name, parameter in self._signature.parameters.items():
            self._refuse_message(self._evaluate(parameter.annotation))
            kind = self._type_of(parameter)
            if parameter.kind is parameter.VAR_POSITIONAL:
                kind = tuple[kind, ...]  # type: ignore[valid-type]
            key = None if parameter.kind is parameter.VAR_KEYWORD else name
            found[key] = kind, self._decoder(f"parameter {name}", kind)
        return found

    def _refuse_message(self, annotation: Any) -> None:
        if (typing.get_origin(annotation) or annotation) is Message:
            raise TypeError(f"task {self._task!r} has arguments, so it takes no Message: use current_job().message")


class _ByName(dict[str, Any]):
    """The value of a job with arguments, as opposed to a payload that is a dict."""


class PayloadFunction(TaskFunction):
    """Takes one payload, but also runs the jobs of a deployment in which it has arguments.

    Giving the second parameter of a function a default is enough to change it from one kind to the other.
    """

    def read(self, data: Any, headers: Mapping[str, str], *, prefer_names: bool = False) -> Any:
        if ARGUMENTS_HEADER not in headers:
            return super().read(data, headers)
        if self._first and isinstance(data, dict) and data.keys() == {self._first.name}:
            return super().read(data[self._first.name], headers)
        if self._takes_message:
            raise ValueError("the job has arguments by name that the function does not take")
        return _ByName(self._with_arguments.read(data, headers))

    def call(self, message: Message) -> Any:
        return self._with_arguments.call(message) if type(message.value) is _ByName else super().call(message)

    @functools.cached_property
    def _with_arguments(self) -> ArgumentFunction:
        return ArgumentFunction(self._task, self._function)
