"""Jobs that store the arguments of a call as an object by parameter name.

This is the binder of all tasks. A decorator receives each argument by position or by keyword, as the call was written.
"""

import contextlib
import functools
import itertools
import json
from collections.abc import Callable, Iterator, Mapping, Sequence
from inspect import Parameter
from typing import Any

from .._core._decoders import MISMATCH, Decoder, keeps_members
from .._core._encoding import encode_typed
from .._core._types import Message
from ._arrival import ANNOTATE, check_arrival, is_plain_json
from ._celery_names import no_option
from ._function import POSITIONAL, Bound, TaskFunction, declared_signature_of, supplied_hint, with_parameters
from ._parameters import Call, Named, Parameters
from ._payload_key import payload_key

ARGUMENTS_HEADER = "regent-arguments"
"""Says that a payload is an object of arguments by name. A payload without it can be that too."""

FIRST_HEADER = "regent-first-argument"
"""Tells the database that an object is the first argument, although its members could be taken for the arguments."""

INFER_HEADER = "regent-infer-arguments"
"""Marks an object that the database has left to the worker. It holds the arguments if it names only parameters, and the
first. true says that a person has written it. With unread, it is ambiguous unless it names a further parameter too.
With strict, it is from the task's code in any language or release, and so is ambiguous even then.
"""

POSITIONAL_HEADER = "regent-positional"
"""A number and the names that a call has passed by position, such as 0,user.

Unless the number is 0, the names need not be the first ones that the function itself declares.
"""

AMBIGUOUS = "it can be either the arguments by name or a bare value for"

DOUBTFUL_NAMES = (
    "its arguments are named for other parameters than they would reach under the task's decorators, so enqueue it "
    "again if a wrapper has positional parameters of its own"
)


class _ByName(dict[str, Any]):
    """The value of a job with arguments, as opposed to a payload that is a dict."""


class ArgumentFunction(TaskFunction):
    """The value of its jobs is Named."""

    def __init__(self, task: str, function: Callable[..., Any], supplied: Sequence[str] | None = None):
        super().__init__(task, function, supplied)
        self._positional = [p for p in self._signature.parameters.values() if p.kind in POSITIONAL]
        self._types: dict[str, tuple[Any, Decoder]] = {}
        self._supplied = supplied or ()
        self._lacks_supplied = supplied is None and bool(self._wrappers)
        """Whether the function has decorators, and the task does not say what they pass."""
        self._declared = declared_signature_of(task, function)
        self._hint = supplied_hint(function)
        self._by_keyword: list[str] = []
        """The parameters from the first supplied one on. A keyword reaches them however the decorator passes that."""
        if all(any(p.kind is p.VAR_KEYWORD for p in wrapper.parameters.values()) for wrapper in self._wrappers):
            self._by_keyword += itertools.dropwhile(lambda name: name not in self._supplied, self._declared.parameters)

    @functools.cached_property
    def _message(self) -> Parameter | None:
        """The parameter that is declared as the Message."""
        message = self._find_message()
        by_position = [p for p in self._signature.parameters.values() if p.kind in (*POSITIONAL, p.VAR_POSITIONAL)]
        if self._lacks_supplied and message in by_position[1:-1]:  # a decorator's argument would move it to the next
            problem = f"task {self._task!r} has decorators, and its Message is between other parameters"
            raise TypeError(f"{problem}, so it needs the option supplied, even if that is []")
        return message

    def _find_message(self) -> Parameter | None:
        single = (p for p in self._signature.parameters.values() if p.kind in (*POSITIONAL, p.KEYWORD_ONLY))
        return next(filter(self._is_message, single), None)

    @functools.cached_property
    def _parameters(self) -> Parameters:
        """Those that a caller can give."""
        return self._without(self._message)

    def _without(self, message: Parameter | None) -> Parameters:
        kept = [p for p in self._signature.parameters.values() if p is not message]
        return Parameters(with_parameters(self._signature, kept), self._by_keyword)

    @functools.cached_property
    def _declared_positional(self) -> list[str]:
        return [n for n, p in self._declared.parameters.items() if p.kind in POSITIONAL and not self._is_message(p)]

    @functools.cached_property
    def _is_shifted(self) -> bool:
        """Whether a task without the option supplied has a wrapper whose parameters displace those of its function."""
        declared = self._declared_positional
        return self._lacks_supplied and self._parameters.positional[: len(declared)] != declared

    def bind(self, args: Sequence[Any], kwargs: Mapping[str, Any]) -> Bound:
        parameters, headers = self._parameters, {ARGUMENTS_HEADER: "true"}
        try:
            if supplied := kwargs.keys() & self._supplied:
                raise TypeError(f"a decorator supplies {min(supplied)!r}")
            values = _ByName(parameters.by_name(args, kwargs))
            if self._message and self._message.name in kwargs.keys() - parameters.named.keys():
                raise TypeError(f"the worker passes {self._message.name!r}")
            if self._wrappers:
                if self._is_shifted or set(parameters.as_call(values)[1]) != set(kwargs):
                    number = "1" if self._is_shifted else "0"
                    headers[POSITIONAL_HEADER] = ",".join([number, *parameters.positional[: len(args)]])
                passed = self._call_of(values, headers, None)
                self._wrappers[0].bind(*passed[0], **passed[1])
            if missing := self._missing(values):
                raise TypeError(f"missing a required argument: {missing[0]!r}")
        except TypeError as error:
            unknown = set() if parameters.others else kwargs.keys() - {*parameters.named, *self._supplied}
            hint = f"; {no_option('enqueue', unknown)}, and options such as delay go in using()" if unknown else ""
            raise TypeError(f"the arguments do not fit task {self._task!r}: {error}{hint}{self._hint}") from None
        text = encode_typed(values)
        if self._wrappers:
            self._require_annotations(values)
        try:
            arriving = self._read_names(json.loads(text), are_names=True)
            for name, decoded in arriving.items():
                check_arrival(values[name], decoded, self._type(name)[0], name, ANNOTATE)
        except MISMATCH as error:
            problem = f"an argument does not match the type that task {self._task!r} takes"
            raise TypeError(f"{problem}: {error}{self._hint}") from error
        if self._lacks_supplied and parameters.positional[len(args) :]:  # a decorator can move these to later ones
            for name in parameters.positional[: len(args)]:
                if is_plain_json(arriving[name]) and not is_plain_json(values[name]):
                    problem = f"JSON would change the argument {name!r} of task {self._task!r}, which has decorators"
                    raise TypeError(f"{problem}, so the task needs the option supplied, even if that is []")
        return Bound(values, json.loads(text), len(text), headers)

    def _require_annotations(self, values: Named) -> None:
        """Refuse a value that JSON would change, because a decorator may pass it to a parameter that needs its type."""
        for name, value in values.items():
            parameter = self._parameter(name)
            is_plain = is_plain_json(list(value) if parameter.kind is parameter.VAR_POSITIONAL else value)
            if parameter.annotation is parameter.empty and not is_plain:
                problem = f"JSON would change the argument {name!r} of task {self._task!r}"
                raise TypeError(f"{problem}: give its parameter an annotation{self._hint}")

    def _missing(self, values: Named) -> list[str]:
        return [name for name in self._parameters.required if name not in values]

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
            before = self._positional[:index]
            if len(before) < len(args) or parameter.kind is parameter.POSITIONAL_ONLY:
                args, index = args + [p.default for p in before[len(args) :] if p.default is not p.empty], len(before)
            elif parameter.name in self._by_keyword:
                return args, kwargs | {parameter.name: message}
            if index <= len(args):
                return [*args[:index], message, *args[index:]], kwargs
        return args, kwargs | {parameter.name: message}

    def key_function(self, option: str, function: Callable[..., object]) -> Callable[[Any], object]:
        key_of = Parameters(self._signature).key_function(option, function)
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
            raise TypeError(f"{problem}: give {required[0]} a default{self._hint}")
        return Bound(_ByName(), {}, 0, {ARGUMENTS_HEADER: "true"})

    def check_types(self) -> None:
        with self._hinting():
            for name in self._missing({}):
                self._type(name)

    def read(self, data: Any, headers: Mapping[str, str], *, prefer_names: bool = False) -> Any:
        if (infer := headers.get(INFER_HEADER)) in ("true", "unread", "strict") and isinstance(data, dict):
            names = self._parameters.named
            first = next(iter(names), "")
            with contextlib.suppress(*MISMATCH):  # the first parameter's type may have a member of the same name
                is_enough = infer == "true" or (infer == "unread" and len(data) > 1)
                if is_enough and first in data and data.keys() <= names.keys():
                    return self._read(data, {**headers, ARGUMENTS_HEADER: "true"}, prefer_names)
            if infer != "true" and data.keys() & names.keys() and self._has_both_readings(first, data):
                raise ValueError(f"{AMBIGUOUS} {first}; enqueue it again by name with the header {ARGUMENTS_HEADER}")
        with self._hinting():
            return self._read(data, headers, prefer_names)

    def _has_both_readings(self, first: str, data: Named) -> bool:
        with contextlib.suppress(*MISMATCH):
            self._read_names(data)
            return self._parameters.required in ([], [first]) and keeps_members(self._type(first)[1](data), data)
        return False

    @contextlib.contextmanager
    def _hinting(self) -> Iterator[None]:
        """Name the option supplied in the error of a function with decorators."""
        try:
            yield
        except MISMATCH as error:
            if not self._hint:
                raise
            raise (TypeError if isinstance(error, TypeError) else ValueError)(f"{error}{self._hint}") from error

    def _read(self, data: Any, headers: Mapping[str, str], prefer_names: bool) -> Any:
        """Without the header, a job may be from SQL, or from before the function had a second parameter."""
        if ARGUMENTS_HEADER in headers and isinstance(data, dict):
            if self._supplied or (self._wrappers and not prefer_names):  # on_failure lacks the positional names
                data = self._renamed(data, headers)
            return self._read_names(data, are_names=True)
        named_first = next(iter(self._parameters.positional), "")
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
        """Return the arguments of a job whose producer may have taken other parameters for the supplied ones.

        A wrapper receives the call as it was written, so the positions of the arguments are right even if their names
        are not. Only the option supplied tells which parameters they reach; without it, the job is refused.
        """
        declared, current = self._declared_positional, self._parameters.positional
        names = _positional_names(headers)
        if names is None:
            names = list(itertools.takewhile(data.__contains__, declared))
        reached = current[: len(names)]
        if names == reached:
            is_misnamed = False
        elif headers.get(POSITIONAL_HEADER, "0").partition(",")[0] == "0":
            may_be_meant = set(reached) <= data.keys() and list(data)[: len(names)] != names
            is_misnamed = self._lacks_supplied and names == declared[: len(names)] and not may_be_meant
        else:  # any other names are from before a deployment has moved the parameters
            is_misnamed = any(names == declared[start : start + len(names)] for start in range(1, len(declared)))
        if not is_misnamed and data.keys().isdisjoint(self._supplied):
            return data
        if self._lacks_supplied:
            raise ValueError(DOUBTFUL_NAMES)
        kwargs = dict(data)
        args = [kwargs.pop(name) for name in names if name in kwargs]
        for name, parameter in self._declared.parameters.items():
            if parameter.kind is parameter.VAR_POSITIONAL:
                args += kwargs.pop(name, ())
        return dict(json.loads(encode_typed(self._parameters.by_name(args, kwargs))))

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
        if missing := self._missing(values):
            raise ValueError(f"{missing[0]} is missing")
        return values

    def _parameter(self, name: str) -> Parameter:
        parameter = self._parameters.named.get(name) or self._parameters.others
        assert parameter
        return parameter

    def _type(self, name: str) -> tuple[Any, Decoder]:
        """Return the type and the decoder of an argument, or raise TypeError."""
        parameter = self._parameter(name)
        if parameter.name not in self._types:
            kind = self._type_of(parameter)
            if parameter.kind is parameter.VAR_POSITIONAL:
                kind = tuple[kind, ...]  # type: ignore[valid-type]
            self._types[parameter.name] = kind, self._decoder(f"parameter {parameter.name}", kind)
        return self._types[parameter.name]


def _positional_names(headers: Mapping[str, str]) -> list[str] | None:
    return headers[POSITIONAL_HEADER].split(",")[1:] if POSITIONAL_HEADER in headers else None
