"""Functions that can be called with one value. Such a call stores the bare value, and any other its arguments."""

import contextlib
import functools
import inspect
import json
from collections.abc import Callable, Mapping, Sequence
from inspect import Parameter
from typing import Any

from .._core._annotations import alternatives, read_signature
from .._core._decoders import MISMATCH, Decoder, keeps_members
from .._core._encoding import encode_typed
from .._core._types import Message
from ._arguments import ARGUMENTS_HEADER, DOUBTFUL_NAMES, FIRST_HEADER, POSITIONAL_HEADER, ArgumentFunction, _ByName
from ._arrival import ANNOTATE, check_arrival
from ._function import Bound, fits, wrappers_of
from ._parameters import Named, Parameters
from ._payload_key import payload_key


class PayloadFunction(ArgumentFunction):
    """The value of its jobs is the first argument, or _ByName."""

    def __init__(self, task: str, function: Callable[..., Any], supplied: Sequence[str] | None = None):
        super().__init__(task, function, supplied)
        self._first = self._positional[0] if self._positional else None
        self._untyped: Parameter | None = None
        """A required second parameter without an annotation. It is an argument, but type checkers see a Task."""
        if supplied is None and not self._wrappers:
            self._untyped = next((p for p in self._positional[1:2] if p.annotation is p.default is p.empty), None)
        if self._untyped:
            self._hint = f"; if {self._untyped.name} is meant to receive the message, annotate it as Message"

    def takes_payload(self) -> bool:
        """Report whether the function can be called with one payload, and perhaps the Message."""
        if self._supplied and self._first and self._is_message(self._first):
            return False
        return fits(self._signature, range(1 + ((self._untyped or self._find_message()) in self._positional[1:2])), {})

    def _find_message(self) -> Parameter | None:
        for second in self._positional[1:2]:
            with contextlib.suppress(TypeError):  # such a name may stand for Message only in the type checker
                if "Message" in str(second.annotation) and Any in alternatives(self._evaluate(second.annotation)):
                    return second
        found = super()._find_message()
        return None if found is self._first else found

    def bind(self, args: Sequence[Any], kwargs: Mapping[str, Any]) -> Bound:
        if len(args) == 1 and not (kwargs or self._parameters.required[1:] or self._wrappers):
            data, size = self.encode(args[0])
            return Bound(args[0], data, size, self._bare_headers(data))
        call = super().bind(args, kwargs)
        if not self._first or call.value.keys() != {name := self._first.name}:
            return call
        del call.headers[ARGUMENTS_HEADER]
        call.headers.update(self._bare_headers(call.data[name]))
        return call._replace(value=call.value[name], data=call.data[name])

    def _bare_headers(self, data: Any) -> dict[str, str]:
        """Mark a first argument that would be read as the arguments if its job were exported and loaded."""
        names = self._parameters.named.keys()
        if type(data) is not dict or not self._first or names.isdisjoint(data.keys()):
            return {}
        return {FIRST_HEADER: "true"} if self._parameters.others or data.keys() <= names else {}

    def encode(self, value: Any) -> tuple[Any, int]:
        """Return a payload as plain JSON, and its size."""
        text, (kind, decode) = encode_typed(value), self._payload_type
        try:
            check_arrival(value, decode(data := json.loads(text)), kind, "payload", ANNOTATE)
        except MISMATCH as error:
            raise TypeError(f"the payload does not match the type that task {self._task!r} takes: {error}") from error
        return data, len(text)

    @functools.cached_property
    def _payload_type(self) -> tuple[Any, Decoder]:
        kind = self._type_of(self._first) if self._first else Any
        return kind, self._decoder("payload", kind)

    def periodic(self) -> Bound:
        if self._untyped:
            return super().periodic()
        if self._first and (default := self._first.default) is not Parameter.empty:
            if self._lacks_supplied:  # if a decorator passes the first parameter, its default would reach the second
                return super().periodic()
            return Bound(default, json.loads(encode_typed(default)), 0, {})
        with contextlib.suppress(*MISMATCH):
            if self._first is None or self._payload_type[0] is not Any:
                return Bound(self._payload_type[1](None), None, 0, {})
        return super().periodic()

    def _read(self, data: Any, headers: Mapping[str, str], prefer_names: bool) -> Any:
        if ARGUMENTS_HEADER not in headers:
            if headers.get(POSITIONAL_HEADER) == "0" and self._is_shifted:  # the keyword is the function's first one
                raise ValueError(DOUBTFUL_NAMES)
            return self._read_unmarked(data, prefer_names)
        return self._value_of(super()._read(data, headers, prefer_names))

    def _value_of(self, values: Named) -> Any:
        return values[self._first.name] if self._first and values.keys() == {self._first.name} else _ByName(values)

    def _read_unmarked(self, data: Any, prefer_names: bool) -> Any:
        """Read a bare value, or the arguments by name from a producer that does not know the function."""
        if values := self._named_in(data, prefer_names):
            return self._value_of(values)
        if self._untyped:  # a bare value is too little
            return self._value_of(super()._read(data, {}, prefer_names))
        try:
            return self._payload_type[1](data)
        except MISMATCH as error:
            if data in (None, {}) and not self._parameters.required:
                return _ByName()
            if not isinstance(data, dict) or data.keys().isdisjoint(self._parameters.named):
                raise
            try:
                return self._value_of(self._read_names(data))
            except MISMATCH as by_name:
                raise ValueError(f"{error}, or as arguments by name: {by_name}") from error

    def _named_in(self, data: Any, prefer_names: bool) -> Named | None:
        """Return the arguments in an object that is read by name even if the first parameter's type accepts it.

        bind cannot have stored it as a bare value if the function needs further arguments, or if that type would drop
        members. on_failure prefers the names anyway, because it does not learn whether the job had the header.
        """
        if self._first and isinstance(data, dict) and data.keys() & self._parameters.named:
            with contextlib.suppress(*MISMATCH):
                values: Named = self._read_names(data)
                if self._parameters.required[1:] or (prefer_names and self._first.name in data and len(data) > 1):
                    return values
                if not keeps_members(self._payload_type[1](data), data):
                    return values
        return None

    def arguments(self, value: Any) -> dict[str, Any]:
        return dict(value) if type(value) is _ByName else {self._first.name if self._first else "payload": value}

    def call(self, message: Message) -> Any:
        is_plain = not (self._first and (self._wrappers or self._supplied or self._message))
        if is_plain and type(message.value) is not _ByName:
            return self._function(message.value)
        return super().call(message)

    def key_function(self, option: str, function: Callable[..., object]) -> Callable[[Any], object]:
        """A function that takes one value, and names no other parameter, receives the first argument."""
        parameters, message = Parameters(self._signature), self._find_message()
        first = self._first.name if self._first else ""
        names_another = set(parameters.shared_with(function)) - {first, message and message.name}
        names = parameters.named_by(function)
        takes_all = names or (inspect.isfunction(function) and parameters.all_fit(function))
        if names_another or (not _takes_one(function) and (takes_all or not wrappers_of(function))):
            return super().key_function(option, function)
        needed = {message.name} if message and (not names or message.name in names) else set()
        of_all = parameters.key_function(option, function) if takes_all else None

        def key_of(value: Any) -> object:
            if type(value) is not _ByName:
                return function(value)
            if of_all and needed <= value.keys():
                return of_all(value)
            args, kwargs = parameters.as_call(parameters.with_defaults(value))
            return function(*[*args, *kwargs.values()][:1])

        return key_of

    def default_key(self, call: Bound) -> str | None:
        """A call whose further arguments equal their defaults has the key of its first argument alone."""
        if type(call.value) is not _ByName:
            return None
        others = self._parameters.without_defaults(call.data)
        if self._first and others.keys() <= {name := self._first.name}:
            return payload_key(others[name]) if others else self._parameters.default_keys.get(name, payload_key({}))
        return super().default_key(call)


def _takes_one(function: Callable[..., object]) -> bool:
    try:
        return fits(read_signature(function), [None], {})
    except ValueError:  # a built-in, such as str
        return True
