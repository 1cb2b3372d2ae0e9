"""Jobs that store the arguments of a call as an object by parameter name.

A decorator can supply any parameter, and nothing tells which. Its wrapper therefore receives the call exactly as it was
written, and the names only select the types with which the values are decoded.
"""

import contextlib
import functools
import itertools
import json
from collections.abc import Callable, Mapping, Sequence
from inspect import Parameter
from typing import Any

from .._core._decoders import MISMATCH, Decoder, keeps_members
from .._core._encoding import encode_typed
from .._core._types import Message
from ._arrival import check_arrival
from ._celery_names import no_option
from ._function import POSITIONAL, Bound, TaskFunction, fits
from ._parameters import Call, Named, Parameters
from ._payload_key import payload_key
from ._supplied import supplied_arguments

ARGUMENTS_HEADER = "regent-arguments"
"""Says that a payload is an object of arguments by name. A payload without it can be that too."""

POSITIONAL_HEADER = "regent-positional"
"""An index of Parameters.orders and the names that a call has passed by position, such as 0,user."""

AMBIGUOUS = "it can be either the arguments by name or a bare value for"


class _ByName(dict[str, Any]):
    """The value of a job with arguments, as opposed to a payload that is a dict."""


class ArgumentFunction(TaskFunction):
    """The value of its jobs is Named."""

    def __init__(self, task: str, function: Callable[..., Any]):
        super().__init__(task, function)
        self._positional = [p for p in self._signature.parameters.values() if p.kind in POSITIONAL]
        self._implied: Parameter | None = None
        """A parameter without an annotation that receives the Message unless the call has given it a value."""
        self._types: dict[str, tuple[Any, Decoder]] = {}
        self._key_functions: list[Callable[[Named], object]] = []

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
        parameters = Parameters(self._signature.replace(parameters=kept), self._wrappers)
        if self._implied:
            parameters.required.remove(self._implied.name)
        return parameters

    def bind(self, args: Sequence[Any], kwargs: Mapping[str, Any]) -> Bound:
        calls, errors = [], []
        for order in range(len(self._parameters.orders) if args else 1):
            try:
                calls.append(call := self._bind(args, kwargs, order))
            except TypeError as error:
                errors.append(error)
                continue
            if order == 0 and not self._missing(call.value):
                return call
        if not calls:
            raise errors[0]
        return self._choose(calls)

    def _bind(self, args: Sequence[Any], kwargs: Mapping[str, Any], order: int) -> Bound:
        parameters, headers = self._parameters, {ARGUMENTS_HEADER: "true"}
        try:
            values = _ByName(parameters.by_name(args, kwargs, order))
            if self._message and self._message.name in kwargs.keys() - parameters.named.keys():
                raise TypeError(f"the worker passes {self._message.name!r}")
            if self._wrappers:
                if order or set(parameters.as_call(values)[1]) != set(kwargs):
                    headers[POSITIONAL_HEADER] = ",".join([str(order), *parameters.orders[order][: len(args)]])
                passed = self._call_of(values, headers, None)
                self._wrappers[0].bind(*passed[0], **passed[1])
            elif missing := self._missing(values):
                raise TypeError(f"missing a required argument: {missing[0]!r}")
        except TypeError as error:
            unknown = set() if parameters.others else kwargs.keys() - parameters.named.keys()
            hint = f"; {no_option('enqueue', unknown)}, and options such as delay go in using()" if unknown else ""
            raise TypeError(f"the arguments do not fit task {self._task!r}: {error}{hint}") from None
        text = encode_typed(values)
        try:
            for name, decoded in self._read_names(json.loads(text), are_names=True).items():
                check_arrival(values[name], decoded, self._type(name)[0], name)
        except MISMATCH as error:
            raise TypeError(f"an argument does not match the type that task {self._task!r} takes: {error}") from error
        return Bound(values, json.loads(text), len(text), headers)

    def _choose(self, calls: list[Bound]) -> Bound:
        """Of several namings of a call, prefer those that convert no value, and then those with the fewest gaps."""

        def doubts(call: Bound) -> tuple[int, int]:
            got = self._read_names(call.data)
            changed = sum(type(got[n]) is not type(v) or (got[n] == v) is False for n, v in call.value.items())
            return changed, len(self._missing(call.value))

        def preference(call: Bound) -> tuple[int, int]:
            declared, *others = self._parameters.orders
            is_for_wrapper = any(name in call.value and name not in declared for order in others for name in order)
            skipped = () if is_for_wrapper else itertools.takewhile(lambda name: name not in call.value, declared)
            optional = sum(name not in self._parameters.required for name in skipped)
            return optional, sum(self._type(name)[0] is Any for name in call.value)

        least = min(ranks := [doubts(call) for call in calls])
        calls = [call for call, rank in zip(calls, ranks, strict=True) if rank == least]
        by_keys: dict[str, Bound] = {}
        for call in sorted(calls, key=preference):
            with contextlib.suppress(Exception):  # if no naming suits a key function, the task reports its error
                by_keys.setdefault(repr([key_of(call.value) for key_of in self._key_functions]), call)
        if len(by_keys) > 1:
            problem = f"the key of task {self._task!r} depends on which parameters its decorator supplies"
            raise TypeError(f"{problem}: pass the arguments by keyword")
        return next(iter(by_keys.values()), calls[0])

    def _missing(self, values: Named) -> list[str]:
        return [name for name in self._parameters.required if name not in values and not self._is_supplied(name)]

    def _is_supplied(self, name: str) -> bool:
        """Report whether only a decorator can pass a parameter, because no job can store its type."""
        try:
            self._type(name)
        except TypeError:
            return bool(self._wrappers)
        return False

    def call(self, message: Message) -> Any:
        args, kwargs = self._call_of(self.arguments(message.value), message.headers, message)
        return self._function(*args, **kwargs)

    def _call_of(self, values: Named, headers: Mapping[str, str], message: Message | None) -> Call:
        parameters = self._parameters
        if not self._wrappers:
            return self._with_message(parameters.as_call(values), values, message)
        written = self._as_written(values, headers)
        # A wrapper may lack the names or the defaults of its function.
        forms = written, parameters.as_call(values), parameters.as_call(parameters.with_defaults(values))
        calls = (self._with_message(form, values, message) for form in forms)
        return next((call for call in calls if fits(self._wrappers[0], *call)), written)

    def _as_written(self, values: Named, headers: Mapping[str, str]) -> Call:
        """The header is ignored if a deployment has moved the parameters."""
        order, *names = headers.get(POSITIONAL_HEADER, "").split(",")
        is_valid = any(str(i) == order and o[: len(names)] == names for i, o in enumerate(self._parameters.orders))
        return self._parameters.as_call(values, names if is_valid else None)

    def _with_message(self, call: Call, values: Named, message: Message | None) -> Call:
        (args, kwargs), parameter = call, self._message
        if parameter is None or parameter.name in values:
            return call
        if parameter in self._positional:
            index = self._positional.index(parameter)
            before = self._positional[self._leading_supplied : index]
            if len(before) < len(args) or parameter.kind is parameter.POSITIONAL_ONLY:
                args, index = args + [p.default for p in before[len(args) :] if p.default is not p.empty], len(before)
            if index <= len(args):
                return [*args[:index], message, *args[index:]], kwargs
        return args, kwargs | {parameter.name: message}

    @functools.cached_property
    def _leading_supplied(self) -> int:
        """How many arguments the decorators put before those of a call, as their source or the types show."""
        count = supplied_arguments(self._function).leading
        if any(p.kind in POSITIONAL for wrapper in self._wrappers for p in wrapper.parameters.values()):
            return count  # a wrapper may convert an argument of its own
        before = itertools.takewhile(lambda p: p is not self._message, self._positional)
        return max(count, len(list(itertools.takewhile(lambda p: self._is_supplied(p.name), before))))

    def key_function(self, option: str, function: Callable[..., object]) -> Callable[[Any], object]:
        key_of = Parameters(self._signature, self._wrappers).key_function(option, function)
        self._key_functions.append(key_of)
        return lambda value: key_of(self.arguments(value))

    def arguments(self, value: Any) -> dict[str, Any]:
        return dict(value)

    def default_key(self, call: Bound) -> str | None:
        # The payload keeps such arguments, because a default may change before the job runs.
        others = self._parameters.without_defaults(call.data)
        return payload_key(others) if len(others) < len(call.data) else None

    def periodic(self) -> Bound:
        if (required := self._without(self._find_message()).required) and not self._wrappers:
            problem = f"task {self._task!r} cannot have cron, whose jobs have no arguments"
            raise TypeError(f"{problem}: give {required[0]} a default")
        return Bound(_ByName(), {}, 0, {ARGUMENTS_HEADER: "true"})

    def check_types(self) -> None:
        for name in self._missing({}):
            self._type(name)

    def read(self, data: Any, headers: Mapping[str, str], *, prefer_names: bool = False) -> Any:
        """Without the header, a job may be from SQL, or from before the function had a second parameter."""
        if ARGUMENTS_HEADER in headers and isinstance(data, dict):
            return self._read_names(data, are_names=True)
        named_first = next((name for name in self._parameters.orders[0] if not self._is_supplied(name)), "")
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
        if not self._wrappers and (missing := self._missing(values)):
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
