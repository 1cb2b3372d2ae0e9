"""Converts between the arguments of a call and arguments by name."""

import contextlib
import functools
import inspect
from collections.abc import Callable, Mapping, Sequence
from inspect import Parameter
from typing import Any

from .._core._annotations import read_signature
from ._function import POSITIONAL
from ._payload_key import payload_key

Named = dict[str, Any]
"""The arguments that a call has given. *args is a tuple under its name, and those of **kwargs have their own."""

Call = tuple[list[Any], dict[str, Any]]


class Parameters:
    def __init__(self, signature: inspect.Signature, by_keyword: Sequence[str] = ()):
        """by_keyword has positional parameters that as_call passes by keyword where it can."""
        self._signature, self._by_keyword = signature, by_keyword
        self.named = {n: p for n, p in signature.parameters.items() if p.kind is not p.VAR_KEYWORD}
        self.others = next((p for p in signature.parameters.values() if p.kind is p.VAR_KEYWORD), None)
        self.required = [n for n, p in self.named.items() if p.default is p.empty and p.kind is not p.VAR_POSITIONAL]
        self._rest = next((n for n, p in self.named.items() if p.kind is p.VAR_POSITIONAL), None)
        self.positional = [n for n, p in self.named.items() if p.kind in POSITIONAL]

    def by_name(self, args: Sequence[Any], kwargs: Mapping[str, Any]) -> Named:
        """Raise TypeError as the call would, except for a missing argument."""
        values = dict(zip(self.positional, args, strict=False))
        if rest := tuple(args[len(values) :]):
            if not self._rest:
                raise TypeError("too many positional arguments")
            values[self._rest] = rest
        for name in kwargs:
            if name not in self.named and not self.others:
                raise TypeError(f"got an unexpected keyword argument {name!r}")
            if name == self._rest or (name in self.named and self.named[name].kind is Parameter.POSITIONAL_ONLY):
                raise TypeError(f"the keyword {name!r} is also the name of a positional parameter")
            if name in values:
                raise TypeError(f"multiple values for argument {name!r}")
        return values | {name: kwargs[name] for name in (*self.named, *kwargs) if name in kwargs}

    def takes_keyword(self, name: str, after: int) -> bool:
        """Report whether a keyword names a parameter that is still open after some positional arguments."""
        is_open = name in self.named and name != self._rest and name not in self.positional[:after]
        return is_open and self.named[name].kind is not Parameter.POSITIONAL_ONLY

    def as_call(self, values: Named, positional: Sequence[str] | None = None) -> Call:
        """Pass these names by position, or else those before the first one that was not given."""
        kwargs, args = dict(values), []
        rest = kwargs.pop(self._rest, ()) if self._rest else ()
        for name in self.positional if positional is None else positional:
            if name not in kwargs or (positional is None and name in self._by_keyword):
                is_needed = rest or any(
                    self.named[n].kind is Parameter.POSITIONAL_ONLY for n in self.named & kwargs.keys()
                )
                if not is_needed:
                    break
            if (value := kwargs.pop(name, self.named[name].default)) is not Parameter.empty:
                args.append(value)
        return [*args, *rest], kwargs

    def with_defaults(self, values: Named) -> Named:
        return {n: p.default for n, p in self._signature.parameters.items() if p.default is not p.empty} | values

    def without_defaults(self, values: Named) -> Named:
        """Leave out the arguments that are stored as their defaults would be."""
        defaults = self.default_keys
        return {name: v for name, v in values.items() if name not in defaults or payload_key(v) != defaults[name]}

    @functools.cached_property
    def default_keys(self) -> dict[str, str]:
        keys = {}
        for name, parameter in self.named.items():
            if parameter.default is not parameter.empty:
                with contextlib.suppress(TypeError, ValueError):  # no job can have such an argument
                    keys[name] = payload_key(parameter.default)
        return keys

    def key_function(self, option: str, function: Callable[..., object]) -> Callable[[Named], object]:
        """Adapt a function that takes the same parameters, or names only some of them."""
        names = self.named_by(function)
        own = self if names is None else Parameters(read_signature(function))

        def key_of(values: Named) -> object:
            values = self.with_defaults(values)
            if missing := [name for name in names or () if name not in values]:
                raise TypeError(f"{option} needs the argument {missing[0]!r}: pass it by keyword")
            args, kwargs = own.as_call(values if names is None else {name: values[name] for name in names})
            return function(*args, **kwargs)

        if names is None and not self.all_fit(function):
            declared = ", ".join(self._signature.parameters) or "none"
            raise TypeError(f"{option} must take the task's parameters ({declared}), or name some of them")
        return key_of

    def all_fit(self, function: Callable[..., object]) -> bool:
        """Report whether a function takes all of these parameters, and none in the place of another that it names."""
        args, kwargs = self.as_call({name: name for name in self.with_defaults(dict.fromkeys(self.required))})
        try:
            received = read_signature(function).bind(*args, **kwargs).arguments
        except ValueError:  # a built-in, such as str
            return True
        except TypeError:
            return False
        return all(received.get(name) == name for name in self.shared_with(function))

    def shared_with(self, function: Callable[..., object]) -> list[str]:
        """Return the parameters of a function that name one of these. Those of a built-in do so only by chance."""
        with contextlib.suppress(ValueError):
            own = Parameters(read_signature(function))
            if not inspect.isbuiltin(function):
                return [name for name in own.named if name in self.named and name not in (own._rest, self._rest)]
        return []

    def named_by(self, function: Callable[..., object]) -> list[str] | None:
        """Return the parameters that a function receives by name, or None if it must take all in their order."""
        with contextlib.suppress(ValueError):
            own, names = read_signature(function), self.shared_with(function)
            if len(names) == len(own.parameters):
                return names
            if {next(iter(own.parameters)), *Parameters(own).required} <= set(names) and not self.all_fit(function):
                return names
        return None
