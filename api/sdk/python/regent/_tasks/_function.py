"""What the signature of a task's function says about its parameters and its output."""

import abc
import contextlib
import functools
import inspect
import json
import re
import types
import typing
from annotationlib import Format, get_annotations
from collections.abc import Callable, Mapping, Sequence
from typing import Any

from .._core._annotations import alternatives, evaluate, read_signature
from .._core._decoders import MISMATCH as MISMATCH
from .._core._decoders import Decoder, decoder
from .._core._encoding import encode_typed
from .._core._types import Message
from ._arrival import check_arrival

POSITIONAL = (inspect.Parameter.POSITIONAL_ONLY, inspect.Parameter.POSITIONAL_OR_KEYWORD)
VARIABLE = (inspect.Parameter.VAR_POSITIONAL, inspect.Parameter.VAR_KEYWORD)

# The text of an annotation whose first type other than None has a name that ends in Message.
_MESSAGE_NAME = re.compile(
    r"(?:['\"]|[\w.]*(?:Optional|Union|Annotated)\[|ForwardRef\(|None(?: \||,) )*(?:\w+\.)*(\w*)Message\b"
)


class Bound(typing.NamedTuple):
    """A call in the form in which a job stores it."""

    value: Any
    data: Any
    """The value as plain JSON."""
    size: int
    headers: dict[str, str]


class TaskFunction(abc.ABC):
    """The annotations are evaluated at the first use, because they can name classes that are defined later."""

    def __init__(self, task: str, function: Callable[..., Any], supplied: Sequence[str] | None = None):
        self._task, self._function, self._signature = task, function, signature_of(task, function, supplied)
        self._wrappers = wrappers_of(function)
        self.is_async = inspect.iscoroutinefunction(function) or inspect.iscoroutinefunction(type(function).__call__)

    @abc.abstractmethod
    def bind(self, args: Sequence[Any], kwargs: Mapping[str, Any]) -> Bound:
        """Raise TypeError if the worker would dead-letter the job or receive other values."""

    @abc.abstractmethod
    def periodic(self) -> Bound:
        """Return the call of cron, or raise TypeError if the function needs arguments. Its types are not checked."""

    @abc.abstractmethod
    def read(self, data: Any, headers: Mapping[str, str], *, prefer_names: bool = False) -> Any:
        """Return the value of a job from its JSON, or raise one of MISMATCH."""

    @abc.abstractmethod
    def call(self, message: Message) -> Any:
        """Call the function for a message whose value comes from read."""

    @abc.abstractmethod
    def arguments(self, value: Any) -> dict[str, Any]:
        """Return the arguments of a job by name."""

    @abc.abstractmethod
    def key_function(self, option: str, function: Callable[..., object]) -> Callable[[Any], object]:
        """Return a function of a job's value, from one that the application has given for an option."""

    @abc.abstractmethod
    def default_key(self, call: Bound) -> str | None:
        """Return the key of a job for unique=True, unless it is the one that the server computes from the payload."""

    @abc.abstractmethod
    def check_types(self) -> None:
        """Raise TypeError if no job can be decoded."""

    def encode_output(self, output: object) -> Any:
        """Return an output as plain JSON. Raise an error if there is none, or if wait would return another value."""
        text = encode_typed(output)
        try:
            decoded = self.decode_output(json.loads(text))
        except Exception:  # wait reports that, and other programs can still read the output
            return json.loads(text)
        check_arrival(output, decoded, self._output_type, "output", remedy=None)  # a refusal would lose it
        return json.loads(text)  # a decoder may keep and change what it receives

    @functools.cached_property
    def decode_output(self) -> Decoder:
        return self._decoder("output", self._output_type)

    @functools.cached_property
    def _output_type(self) -> Any:
        return self._evaluate(self._signature.return_annotation)

    def _is_message(self, parameter: inspect.Parameter) -> bool:
        """Report whether a parameter is declared as Regent's Message, or as a protocol that describes it."""
        try:
            kinds = [typing.get_origin(kind) or kind for kind in alternatives(self._evaluate(parameter.annotation))]
        except TypeError:  # it may have been imported only for the type checker
            name = _MESSAGE_NAME.match(str(parameter.annotation))
            return bool(name and (name[1] in ("", "Regent") or parameter.default is parameter.empty))
        if getattr(kinds[0], "_is_protocol", False) and "Message" in kinds[0].__name__:
            members = {*vars(kinds[0]), *get_annotations(kinds[0], format=Format.STRING)}
            return all(name.startswith("_") for name in members - {*dir(Message), *Message.__dataclass_fields__})
        return any(isinstance(kind, type) and issubclass(kind, Message) for kind in kinds)

    def _type_of(self, parameter: inspect.Parameter) -> Any:
        """The default None makes a type optional."""
        kind = self._evaluate(parameter.annotation)
        is_optional = parameter.default is None and kind is not Any
        return typing.Optional[kind] if is_optional else kind  # noqa: UP045 - not every annotation supports |

    def _evaluate(self, annotation: Any) -> Any:
        if annotation is inspect.Parameter.empty:
            return Any
        try:
            return evaluate(self._function, annotation)
        except (NameError, AttributeError, SyntaxError) as error:
            raise TypeError(f"the annotations of task {self._task!r} cannot be evaluated: {error}") from error

    def _decoder(self, what: str, target: Any) -> Decoder:
        try:
            return decoder(target)
        except TypeError as error:
            raise TypeError(f"the {what} of task {self._task!r} has an unsupported type: {error}") from error


def is_callable(function: object) -> bool:
    """Report whether a call runs the function, which is not so for a generator."""
    return callable(function) and not (inspect.isgeneratorfunction(function) or inspect.isasyncgenfunction(function))


def declared_signature_of(task: str, function: Callable[..., Any]) -> inspect.Signature:
    """Return the signature of a function as it is written below its decorators."""
    if not is_callable(function):
        raise TypeError(f"task {task!r} must be a plain or async function")
    return read_signature(function)


def signature_of(task: str, function: Callable[..., Any], supplied: Sequence[str] | None) -> inspect.Signature:
    """Return what a caller sees: the parameters of the function and its wrappers, except the supplied ones."""
    signature, supplied = declared_signature_of(task, function), supplied or ()
    if supplied and inspect.isfunction(function) and not hasattr(function, "__wrapped__"):
        raise TypeError(f"supplied needs a decorator with functools.wraps below that of task {task!r}")
    found = dict(signature.parameters)
    for wrapper in reversed(wrappers_of(function)):
        declared = (p for p in wrapper.parameters.values() if p.kind not in VARIABLE)
        own = {p.name: p.replace(annotation=found.get(p.name, p).annotation) for p in declared}
        found = own | {name: p for name, p in found.items() if name not in own}
    if unknown := set(supplied) - found.keys():
        raise TypeError(f"supplied names {min(unknown)!r}, which is not a parameter of task {task!r}")
    kept = (p for p in found.values() if p.name not in supplied)
    return with_parameters(signature, sorted(kept, key=lambda p: max(p.kind, p.POSITIONAL_OR_KEYWORD)))


def supplied_hint(function: Callable[..., Any]) -> str:
    """Return what to add to the error for a call or a job that does not fit a function."""
    return "; if a decorator passes an argument, name it in the option supplied" if wrappers_of(function) else ""


def with_parameters(signature: inspect.Signature, parameters: Sequence[inspect.Parameter]) -> inspect.Signature:
    """Unlike Signature.replace, it lets an optional parameter of a wrapper precede a required one of its function."""
    return inspect.Signature(parameters, return_annotation=signature.return_annotation, __validate_parameters__=False)


def wrappers_of(function: Any) -> list[inspect.Signature]:
    """Return the signatures that functools.wraps has hidden, from the outermost decorator inward."""
    found = []
    while hasattr(function, "__wrapped__") and not hasattr(function, "__signature__"):
        with contextlib.suppress(ValueError):  # a wrapper in C, such as that of functools.cache
            found.append(read_signature(function, follow_wrapped=False))
        inner = function.__wrapped__
        function = types.MethodType(inner, function.__self__) if inspect.ismethod(function) else inner
    return found


def fits(signature: inspect.Signature, args: Sequence[Any], kwargs: Mapping[str, Any]) -> bool:
    try:
        signature.bind(*args, **kwargs)
    except TypeError:
        return False
    return True
