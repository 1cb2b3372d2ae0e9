"""Guesses which parameters the decorators of a function supply, if its task lacks the option supplied.

Released programs and their stored jobs depend on these rules, so do not extend or improve them. They read the source of
the decorators, take a type that no job can store as supplied, rank the possible namings of a call, and learn from a
TypeError. A warning names the option when one of them decides.
"""

import ast
import contextlib
import functools
import inspect
import itertools
import traceback
from collections.abc import Awaitable, Callable, Iterator, Mapping, Sequence
from inspect import Parameter, Signature
from typing import Any, NamedTuple, cast

from .._core._http import warn_once
from .._core._types import Message
from ._arguments import ARGUMENTS_HEADER, POSITIONAL_HEADER, ArgumentFunction, _ByName
from ._function import POSITIONAL, VARIABLE, Bound, TaskFunction, fits, wrappers_of
from ._parameters import Call, Named, Parameters
from ._payload import PayloadFunction

_MESSAGE_NAMES = ("message", "msg", "m")
_MESSAGE_REFUSED = (
    "the second parameter of task {task!r} has received the message, because it has no annotation, but a decorator "
    "supplies an argument too; name that argument in the task's option supplied"
)


def task_function(
    kind: type[TaskFunction], task: str, function: Callable[..., Any], supplied: Sequence[str] | None
) -> TaskFunction:
    """Return an instance of kind, which guesses only if it must."""
    if supplied is None and wrappers_of(function):
        kind = _GuessedPayload if kind is PayloadFunction else _GuessedArguments
    return kind(task, function, supplied)


def django_key_check(task: str, function: Callable[..., Any], parameters: Parameters) -> Callable[[list[str]], None]:
    """Return the check of a call with positional arguments for a key function. It takes the missing names."""
    is_shifted = _read_source(function).leading > 0

    def check(missing: list[str]) -> None:
        if missing and missing[0] in parameters.positional:
            raise _unknown_key(task)
        if is_shifted:
            _warn(task)

    return check


def _unknown_key(task: str) -> TypeError:
    problem = f"the key of task {task!r} depends on which parameters its decorator supplies"
    return TypeError(f"{problem}: name them in the option supplied, or pass the arguments by keyword")


def _warn(task: str) -> None:
    """It is logged, because -W error would make the module warnings fail a call that works."""
    warn_once(
        f"task {task!r} has to guess which parameters its decorators supply, so one may receive a wrong value; name "
        'them in its options, as in supplied=["db"] or supplied=[] (docs/reference/jobs.md#decorators)'
    )


class _GuessedParameters(Parameters):
    def __init__(self, signature: Signature, wrappers: Sequence[Signature]):
        super().__init__(signature)
        self.orders = [declared := self.positional]
        """Each list of parameters that the positional arguments of a call may reach."""
        for wrapper in wrappers:
            own = {n: p for n, p in wrapper.parameters.items() if p.kind not in VARIABLE}
            self.named |= {n: p for n, p in own.items() if n not in self.named}
            if leading := [n for n, p in own.items() if p.kind in POSITIONAL]:
                self.orders.append(leading + [n for n in declared if n not in own])
        self.orders += [declared[supplied:] for supplied in range(1, len(declared) + 1)]


class _GuessedArguments(ArgumentFunction):
    """The wrapper receives the call as it was written, so the names only select the types of the values."""

    def __init__(self, task: str, function: Callable[..., Any], supplied: None = None):
        super().__init__(task, function)
        self._key_functions: list[Callable[[Named], object]] = []

    def _parameters_of(self, signature: Signature, by_keyword: Sequence[str] = ()) -> Parameters:
        return _GuessedParameters(signature, self._wrappers)

    @property
    def _orders(self) -> list[list[str]]:
        return cast(_GuessedParameters, self._parameters).orders

    @functools.cached_property
    def _source(self) -> "_Supplied":
        return _read_source(self._function)

    def bind(self, args: Sequence[Any], kwargs: Mapping[str, Any]) -> Bound:
        calls, errors = [], []
        for order, positional in enumerate(self._orders if args else self._orders[:1]):
            try:
                calls.append(call := self._bind(args, kwargs, positional, order))
            except TypeError as error:
                errors.append(error)
                continue
            if order == 0 and not self._missing(call.value):
                self._warn_if_shifted(args)
                return call
        if not calls:
            raise errors[0]
        if args:
            _warn(self._task)
        return self._choose(calls)

    def _warn_if_shifted(self, args: Sequence[Any]) -> None:
        """A call that is complete without the decorators is named as if there were none."""
        if args and self._source.leading:
            _warn(self._task)

    def _choose(self, calls: list[Bound]) -> Bound:
        """Of several namings of a call, prefer those that convert no value, and then those with the fewest gaps."""

        def doubts(call: Bound) -> tuple[int, int]:
            got = self._read_names(call.data)
            changed = sum(type(got[n]) is not type(v) or (got[n] == v) is False for n, v in call.value.items())
            return changed, len(self._missing(call.value))

        def preference(call: Bound) -> tuple[int, int]:
            declared, *others = self._orders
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
            raise _unknown_key(self._task)
        return next(iter(by_keys.values()), calls[0])

    def _unfilled(self, values: Named) -> list[str]:
        return []  # a decorator may supply any

    def _is_supplied(self, name: str) -> bool:
        """Report whether only a decorator can pass a parameter, because no job can store its type."""
        try:
            self._type(name)
        except TypeError:
            return True
        return False

    def _call_of(self, values: Named, headers: Mapping[str, str], message: Message | None) -> Call:
        parameters = self._parameters
        written = self._as_written(values, headers)
        # A wrapper may lack the names or the defaults of its function.
        forms = written, parameters.as_call(values), parameters.as_call(parameters.with_defaults(values))
        calls = (self._with_message(form, values, message) for form in forms)
        return next((call for call in calls if fits(self._wrappers[0], *call)), written)

    def _as_written(self, values: Named, headers: Mapping[str, str]) -> Call:
        """The header is ignored if a deployment has moved the parameters."""
        order, *names = headers.get(POSITIONAL_HEADER, "").split(",")
        is_valid = any(str(i) == order and o[: len(names)] == names for i, o in enumerate(self._orders))
        return self._parameters.as_call(values, names if is_valid else None)

    def _leading_supplied(self) -> int:
        if self._leading:
            _warn(self._task)
        return self._leading

    @functools.cached_property
    def _leading(self) -> int:
        """How many arguments the decorators put before those of a call, as their source or the types show."""
        count = self._source.leading
        if any(p.kind in POSITIONAL for wrapper in self._wrappers for p in wrapper.parameters.values()):
            return count  # a wrapper may convert an argument of its own
        before = itertools.takewhile(lambda p: p is not self._message, self._positional)
        return max(count, len(list(itertools.takewhile(lambda p: self._is_supplied(p.name), before))))

    def key_function(self, option: str, function: Callable[..., object]) -> Callable[[Any], object]:
        self._key_functions.append(key_of := super().key_function(option, function))
        return key_of

    def periodic(self) -> Bound:
        return Bound(_ByName(), {}, 0, {ARGUMENTS_HEADER: "true"})


class _GuessedPayload(PayloadFunction, _GuessedArguments):
    def bind(self, args: Sequence[Any], kwargs: Mapping[str, Any]) -> Bound:
        if self._is_one_value(args, kwargs):
            self._warn_if_shifted(args)
            with contextlib.suppress(TypeError):  # the value may be for a later parameter
                return Bound(args[0], *self.encode(args[0]), {})
        return super().bind(args, kwargs)

    def periodic(self) -> Bound:
        if self._first and self._first.default is None and self._is_first_supplied(self._first):
            _warn(self._task)
            return _GuessedArguments.periodic(self)
        return super().periodic()

    def _is_first_supplied(self, first: Parameter) -> bool:
        """Report whether a decorator passes it. Nothing is cached, because its class may not be defined yet."""
        try:
            self._decoder("payload", self._type_of(first))
        except TypeError as error:
            if not isinstance(error.__cause__, NameError | AttributeError):
                return True
        supplied = self._source
        can_arrive = fits(self._wrappers[0], [None], {}) and all(wrapper.parameters for wrapper in self._wrappers)
        has_room = can_arrive and fits(self._signature, range(1 + supplied.positional), {})
        return not has_room or supplied.leading > 0 or first.name in supplied.keywords

    def call(self, message: Message) -> Any:
        if not self._implied or self._is_second_supplied:
            return super().call(message)
        with self._noting_refusal():
            result = super().call(message)
        return self._await(result) if inspect.isawaitable(result) else result

    def _with_message(self, call: Call, values: Named, message: Message | None) -> Call:
        if self._implied and self._implied.name not in values:
            _warn(self._task)
            if self._is_second_supplied or (call[0] and self._would_misplace_message(call, values)):
                return ArgumentFunction._with_message(self, call, values, message)
        return super()._with_message(call, values, message)

    def _would_misplace_message(self, call: Call, values: Named) -> bool:
        """Report whether a Message after the first argument would fill a parameter that is not meant for it."""
        names = [p.name for p in self._positional]
        if self._leading and names[0] not in values:  # the first argument reaches the second parameter
            return True
        for wrapper in self._wrappers[: 1 if self._leading else None]:
            for second in list(wrapper.parameters.values())[1:2]:
                if second.kind in POSITIONAL and second.name not in names and self._may_be_message(second):
                    return False  # the wrapper takes it
        # A wrapper that repeats the names of its function shows where its first argument goes.
        firsts = (p for wrapper in self._wrappers for p in list(wrapper.parameters.values())[:1])
        leading = max(
            [self._leading, *(names.index(p.name) for p in firsts if p.name in names and p.kind in POSITIONAL)]
        )
        last = 1 + max(leading, self._source.positional)
        if 1 + leading >= len(names):
            return True
        target = self._positional[1 + leading]
        if target.name in call[1]:
            return True
        if target.default is not target.empty:
            return not self._may_be_message(target)
        if self._is_message(target) or (target.name in _MESSAGE_NAMES and self._may_be_message(target)):
            return False
        # It would also move the arguments that a decorator appends, which are not meant for a flag.
        return last >= len(names) or isinstance(self._positional[last].default, bool) or names[last] in call[1]

    def _may_be_message(self, parameter: Parameter) -> bool:
        """Nothing tells job=None from reason=None, and every release has passed the Message to both."""
        is_untyped = parameter.annotation in (parameter.empty, Any, "Any", "typing.Any", object, "object")
        has_value = parameter.default is not parameter.empty and parameter.default is not None
        return self._is_message(parameter) or (is_untyped and not has_value)

    async def _await(self, result: Awaitable[object]) -> object:
        with self._noting_refusal():
            return await result

    @contextlib.contextmanager
    def _noting_refusal(self) -> Iterator[None]:
        """If Python refuses the Message as one argument too many, the attempt fails, and later ones leave it out."""
        try:
            yield
        except TypeError as error:
            inner = inspect.unwrap(self._function)
            name, code = getattr(inner, "__qualname__", ""), getattr(inner, "__code__", None)
            has_run = any(frame.f_code is code for frame, _ in traceback.walk_tb(error.__traceback__))
            if has_run or not any(f"{name}() {text}" in str(error) for text in ("got multiple values", "takes")):
                raise
            self._is_second_supplied = True
            raise TypeError(_MESSAGE_REFUSED.format(task=self._task)) from error

    @functools.cached_property
    def _is_second_supplied(self) -> bool:
        """Whether the arguments of the decorators leave no room for the Message after the payload."""
        count, _, keywords = self._source
        later = {p.name: None for p in self._positional[1:] if p.name in keywords}
        try:
            self._signature.bind_partial(*range(2 + count), **later)
        except TypeError:
            return True
        return False


class _Supplied(NamedTuple):
    positional: int
    leading: int
    """How many of the positional arguments come before those of the call."""
    keywords: set[str]


def _read_source(function: Any) -> _Supplied:
    """Return the arguments that the decorators add, except those that a wrapper adds indirectly."""
    count, leading, keywords = 0, 0, set[str]()
    while hasattr(function, "__wrapped__"):
        with contextlib.suppress(Exception):  # its source can be missing, or have changed since the import
            if calls := list(_additions(function)):
                count += min(call.positional for call in calls)
                leading += min(call.leading for call in calls)
                keywords = keywords.union(*(call.keywords for call in calls))
        function = function.__wrapped__
    return _Supplied(count, max(leading, 0), keywords)


def _additions(wrapper: Any) -> Iterator[_Supplied]:
    """Yield what each call of the wrapped function adds to the wrapper's own *args."""
    if inspect.isfunction(wrapper):
        code, scope = wrapper.__code__, inspect.getclosurevars(wrapper).nonlocals
    else:
        code, scope = wrapper.__call__.__code__, {f"self.{name}": value for name, value in vars(wrapper).items()}
    own, source = inspect.getargs(code), inspect.getsource(code)
    nodes = list(ast.walk(ast.parse(f"if True:\n{source}" if source[0].isspace() else source)))
    if any(isinstance(node, ast.Name) and node.id == own.varargs and isinstance(node.ctx, ast.Store) for node in nodes):
        return
    declared = code.co_argcount - (not inspect.isfunction(wrapper))
    stored = {key for node in nodes for key in _stored_keys(node, own.varkw)}
    for call in nodes:
        if not isinstance(call, ast.Call) or scope.get(ast.unparse(call.func)) is not wrapper.__wrapped__:
            continue
        if (rest := f"*{own.varargs}") in (texts := list(map(ast.unparse, call.args))):
            single = [not isinstance(argument, ast.Starred) for argument in call.args]
            keywords = (stored | {keyword.arg for keyword in call.keywords if keyword.arg}) - set(own.args)
            yield _Supplied(sum(single) - declared, sum(single[: texts.index(rest)]) - declared, keywords)


def _stored_keys(node: ast.AST, kwargs: str | None) -> list[str]:
    match node:
        case ast.Subscript(ast.Name(name), ast.Constant(str(key)), ast.Store()) if name == kwargs:
            return [key]
        case ast.Call(ast.Attribute(ast.Name(name), "setdefault"), [ast.Constant(str(key)), _]) if name == kwargs:
            return [key]
        case ast.Call(ast.Attribute(ast.Name(name), "update"), _, keywords) if name == kwargs:
            return [keyword.arg for keyword in keywords if keyword.arg]
    return []
