"""Jobs that store the arguments of a call as an object by parameter name.

This is the binder of all tasks. A decorator receives each argument by position or by keyword, as the call was written.
"""

import contextlib
import functools
import itertools
import json
from collections.abc import Callable, Mapping, Sequence
from inspect import Parameter, Signature
from typing import Any

from .._core._decoders import MISMATCH, Decoder, keeps_members
from .._core._encoding import encode_typed
from .._core._types import Message
from ._arrival import check_arrival
from ._celery_names import no_option
from ._function import POSITIONAL, Bound, TaskFunction, signature_of, with_parameters
from ._parameters import Call, Named, Parameters
from ._payload_key import payload_key

ARGUMENTS_HEADER = "regent-arguments"
"""Says that a payload is an object of arguments by name. A payload without it can be that too."""

POSITIONAL_HEADER = "regent-positional"
"""A number that only _guesses uses, and the names that a call has passed by position, such as 0,user."""

AMBIGUOUS = "it can be either the arguments by name or a bare value for"


class _ByName(dict[str, Any]):
    """The value of a job with arguments, as opposed to a payload that is a dict."""


class ArgumentFunction(TaskFunction):
    """The value of its jobs is Named."""

    def __init__(self, task: str, function: Callable[..., Any], supplied: Sequence[str] | None = None):
        super().__init__(task, function, supplied)
        self._positional = [p for p in self._signature.parameters.values() if p.kind in POSITIONAL]
        self._implied: Parameter | None = None
        """A parameter without an annotation that receives the Message unless the call has given it a value."""
        self._types: dict[str, tuple[Any, Decoder]] = {}
        self._supplied = supplied or ()
        self._declared = signature_of(task, function)
        self._by_keyword: list[str] = []
        """The parameters from the first supplied one on. A keyword reaches them however the decorator passes that."""
        if all(any(p.kind is p.VAR_KEYWORD for p in wrapper.parameters.values()) for wrapper in self._wrappers):
            self._by_keyword += itertools.dropwhile(lambda name: name not in self._supplied, self._declared.parameters)

    @functools.cached_property
    def _message(self) -> Parameter | None:
        """The parameter that is declared as the Message."""
        return self._find_message()

    def _find_message(self) -> Parameter | None:
        single = (p for p in self._signature.parameters.values() if p.kind in (*POSITIONAL, p.KEYWORD_ONLY))
        return next(filter(self._is_message, single), None)

    @functools.cached_property
    def _parameters(self) -> Parameters:
        """Those that a caller can give."""
        return self._without(self._message)

    def _without(self, message: Parameter | None) -> Parameters:
        kept = [p for p in self._signature.parameters.values() if p is not message]
        parameters = self._parameters_of(with_parameters(self._signature, kept), self._by_keyword)
        if self._implied:
            parameters.required.remove(self._implied.name)
        return parameters

    def _parameters_of(self, signature: Signature, by_keyword: Sequence[str] = ()) -> Parameters:
        return Parameters(signature, by_keyword)

    def bind(self, args: Sequence[Any], kwargs: Mapping[str, Any]) -> Bound:
        return self._bind(args, kwargs, self._parameters.positional)

    def _bind(self, args: Sequence[Any], kwargs: Mapping[str, Any], positional: list[str], order: int = 0) -> Bound:
        parameters, headers = self._parameters, {ARGUMENTS_HEADER: "true"}
        try:
            if supplied := kwargs.keys() & self._supplied:
                raise TypeError(f"a decorator supplies {min(supplied)!r}")
            values = _ByName(parameters.by_name(args, kwargs, positional))
            if self._message and self._message.name in kwargs.keys() - parameters.named.keys():
                raise TypeError(f"the worker passes {self._message.name!r}")
            if self._wrappers:
                if order or set(parameters.as_call(values)[1]) != set(kwargs):
                    headers[POSITIONAL_HEADER] = ",".join([str(order), *positional[: len(args)]])
                passed = self._call_of(values, headers, None)
                self._wrappers[0].bind(*passed[0], **passed[1])
            if missing := self._unfilled(values):
                raise TypeError(f"missing a required argument: {missing[0]!r}")
        except TypeError as error:
            unknown = set() if parameters.others else kwargs.keys() - {*parameters.named, *self._supplied}
            hint = f"; {no_option('enqueue', unknown)}, and options such as delay go in using()" if unknown else ""
            raise TypeError(f"the arguments do not fit task {self._task!r}: {error}{hint}") from None
        text = encode_typed(values)
        try:
            for name, decoded in self._read_names(json.loads(text), are_names=True).items():
                check_arrival(values[name], decoded, self._type(name)[0], name)
        except MISMATCH as error:
            raise TypeError(f"an argument does not match the type that task {self._task!r} takes: {error}") from error
        return Bound(values, json.loads(text), len(text), headers)

    def _missing(self, values: Named) -> list[str]:
        return [name for name in self._parameters.required if name not in values and not self._is_supplied(name)]

    def _unfilled(self, values: Named) -> list[str]:
        """Return the missing arguments for which a call is refused."""
        return self._missing(values)

    def _is_supplied(self, name: str) -> bool:
        return name in self._supplied

    def call(self, message: Message) -> Any:
        args, kwargs = self._call_of(self.arguments(message.value), message.headers, message)
        return self._function(*args, **kwargs)

    def _call_of(self, values: Named, headers: Mapping[str, str], message: Message | None) -> Call:
        names = _positional_names(headers) if self._wrappers else None
        if names and names != self._parameters.positional[: len(names)]:  # a deployment has moved the parameters
            names = None
        return self._with_message(self._parameters.as_call(values, names), values, message)

    def _with_message(self, call: Call, values: Named, message: Message | None) -> Call:
        (args, kwargs), parameter = call, self._message
        if parameter is None or parameter.name in values:
            return call
        if parameter in self._positional:
            index = self._positional.index(parameter)
            before = self._positional[self._leading_supplied() : index]
            if len(before) < len(args) or parameter.kind is parameter.POSITIONAL_ONLY:
                args, index = args + [p.default for p in before[len(args) :] if p.default is not p.empty], len(before)
            elif parameter.name in self._by_keyword:
                return args, kwargs | {parameter.name: message}
            if index <= len(args):
                return [*args[:index], message, *args[index:]], kwargs
        return args, kwargs | {parameter.name: message}

    def _leading_supplied(self) -> int:
        """Return how many parameters of the signature precede those that the arguments of a call reach."""
        return 0

    def key_function(self, option: str, function: Callable[..., object]) -> Callable[[Any], object]:
        key_of = self._parameters_of(self._signature).key_function(option, function)
        return lambda value: key_of(self.arguments(value))

    def arguments(self, value: Any) -> dict[str, Any]:
        return dict(value)

    def default_key(self, call: Bound) -> str | None:
        # The payload keeps such arguments, because a default may change before the job runs.
        others = self._parameters.without_defaults(call.data)
        return payload_key(others) if len(others) < len(call.data) else None

    def periodic(self) -> Bound:
        if required := self._without(self._find_message()).required:
            problem = f"task {self._task!r} cannot have cron, whose jobs have no arguments"
            raise TypeError(f"{problem}: give {required[0]} a default")
        return Bound(_ByName(), {}, 0, {ARGUMENTS_HEADER: "true"})

    def check_types(self) -> None:
        for name in self._missing({}):
            self._type(name)

    def read(self, data: Any, headers: Mapping[str, str], *, prefer_names: bool = False) -> Any:
        """Without the header, a job may be from SQL, or from before the function had a second parameter."""
        if ARGUMENTS_HEADER in headers and isinstance(data, dict):
            if not data.keys().isdisjoint(self._supplied):  # it was stored before the task had that option
                data = self._renamed(data, headers)
            return self._read_names(data, are_names=True)
        named_first = next((name for name in self._parameters.positional if not self._is_supplied(name)), "")
        first, required = self._parameters.named.get(named_first), self._missing({})
        if ARGUMENTS_HEADER in headers or first is None or required not in ([], [first.name]):
            if not isinstance(data, dict | None) and required[1:]:
                raise ValueError(f"it is a bare value, and {required[1]} has no default")
            return self._read_names(data)
        if required and (data is None or (isinstance(data, dict) and first.name not in data)):
            return self._read_bare(first.name, data, ValueError(f"{first.name} is missing"))
        try:
            named = self._read_names(data)
        except MISMATCH as error:
            return self._read_bare(first.name, data, error)
        with contextlib.suppress(*MISMATCH):
            bare = self._type(first.name)[1](data)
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

    def _renamed(self, data: Named, headers: Mapping[str, str]) -> Named:
        """Bind a call again whose positional arguments were named as if no parameter were supplied."""
        declared = [p for p in self._declared.parameters.values() if not self._is_message(p)]
        earlier, names = Parameters(with_parameters(self._declared, declared)), _positional_names(headers)
        call = earlier.as_call(data, names if set(names or ()) <= earlier.named.keys() else None)
        return dict(json.loads(encode_typed(self._parameters.by_name(*call))))

    def _read_bare(self, name: str, data: Any, by_name: Exception) -> Named:
        try:
            value = self._type(name)[1](data)
        except MISMATCH as error:
            if isinstance(data, dict):
                raise ValueError(f"{by_name}, or as a bare value for {name}: {error}") from error
            raise ValueError(f"{name}: {error}") from error
        if isinstance(data, dict) and name in data and not keeps_members(value, data):
            raise by_name  # it has an unknown argument, and the type would ignore the known one
        return {name: value}

    def _read_names(self, data: Any, are_names: bool = False) -> Any:
        if not isinstance(data := {} if data is None else data, dict):
            raise TypeError(f"expected an object of arguments by name, not {type(data).__name__}")
        values, parameters = {}, self._parameters
        are_names = are_names or not parameters.named.keys().isdisjoint(data)  # the keys of a dict may be secrets
        for name, member in data.items():
            if name not in parameters.named and not parameters.others:
                raise ValueError(f"the function has no parameter {repr(name) if are_names else 'for its members'}")
            try:
                values[name] = self._type(name)[1](member)
            except MISMATCH as error:
                raise ValueError(f"{name if are_names else 'a keyword'}: {error}") from error
        if missing := self._unfilled(values):
            raise ValueError(f"{missing[0]} is missing")
        return values

    def _type(self, name: str) -> tuple[Any, Decoder]:
        """Return the type and the decoder of an argument, or raise TypeError."""
        parameter = self._parameters.named.get(name) or self._parameters.others
        assert parameter
        if parameter.name not in self._types:
            kind = self._type_of(parameter)
            if parameter.kind is parameter.VAR_POSITIONAL:
                kind = tuple[kind, ...]  # type: ignore[valid-type]
            self._types[parameter.name] = kind, self._decoder(f"parameter {parameter.name}", kind)
        return self._types[parameter.name]


def _positional_names(headers: Mapping[str, str]) -> list[str] | None:
    return headers[POSITIONAL_HEADER].split(",")[1:] if POSITIONAL_HEADER in headers else None
