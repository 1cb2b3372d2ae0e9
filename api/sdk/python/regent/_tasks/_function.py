"""What the signature of a task's function says about its payload and its output."""

import functools
import inspect
import json
import sys
import types
import typing
from collections.abc import Callable, Mapping
from typing import Any, ClassVar

from .._core._decoders import Decoder, decoder
from .._core._encoding import encode_typed
from .._core._types import Message
from ._arrival import check_arrival

MISMATCH = (ValueError, TypeError, ArithmeticError)
"""What a decoder raises."""

POSITIONAL = (inspect.Parameter.POSITIONAL_ONLY, inspect.Parameter.POSITIONAL_OR_KEYWORD)


class TaskFunction:
    """A function that takes one payload, and perhaps the Message.

    The annotations are evaluated at the first use, because they can name classes that are defined later.
    """

    headers: ClassVar[Mapping[str, str]] = {}
    """Those of each job."""

    def __init__(self, task: str, function: Callable[..., Any]):
        self._task, self._function, self._signature = task, function, signature_of(task, function)
        self._first = next((p for p in self._signature.parameters.values() if p.kind in POSITIONAL), None)
        self._takes_message = _takes_message(self._signature)
        self.is_async = inspect.iscoroutinefunction(function) or inspect.iscoroutinefunction(type(function).__call__)

    def call(self, message: Message) -> Any:
        return self._function(message.value, message) if self._takes_message else self._function(message.value)

    def key_function(self, option: str, function: Callable[..., object]) -> Callable[[Any], object]:
        """Return a function of a job's value, from one that the application has given for an option."""
        return function

    def arguments(self, value: Any) -> dict[str, Any]:
        """Return the arguments of a job by name."""
        return {self._first.name if self._first else "payload": value}

    def default_key(self, data: Any) -> str | None:
        """Return the key of a job for unique=True, unless it is the one that the server computes from the payload."""
        return None

    def periodic_value(self) -> Any:
        """Return the value of the jobs of cron, or raise TypeError if the function needs one."""
        if self._first and self._first.default is not self._first.empty:
            return self._first.default
        try:
            if self._first is None or self._payload_type is not Any:
                return self._decode_payload(None)
        except MISMATCH:
            pass
        raise self._needs_arguments(self._first.name if self._first else "payload")

    def _needs_arguments(self, name: str) -> TypeError:
        return TypeError(f"task {self._task!r} cannot have cron, whose jobs have no arguments: give {name} a default")

    def check_types(self) -> None:
        """Raise TypeError if no payload can be decoded."""
        self._decode_payload  # noqa: B018

    def read(self, data: Any, headers: Mapping[str, str], *, prefer_names: bool = False) -> Any:
        """Return the value of a job from its JSON, or raise one of MISMATCH."""
        return self._decode_payload(data)

    def encode(self, value: Any) -> tuple[Any, int]:
        """Return a job's value as plain JSON, and its size.

        Raise TypeError if the worker would dead-letter the job or receive another value.
        """
        text, decode = encode_typed(value), self._decode_payload
        try:
            check_arrival(value, decode(data := json.loads(text)), self._payload_type, "payload")
        except MISMATCH as error:
            raise TypeError(f"the payload does not match the type that task {self._task!r} takes: {error}") from error
        return data, len(text)

    def encode_output(self, output: object) -> Any:
        """Return an output as plain JSON. Raise an error if there is none, or if wait would return another value."""
        text = encode_typed(output)
        try:
            decoded = self.decode_output(json.loads(text))
        except Exception:  # wait reports that, and other programs can still read the output
            return json.loads(text)
        check_arrival(output, decoded, self._output_type, "output")
        return json.loads(text)  # a decoder may keep and change what it receives

    @functools.cached_property
    def decode_output(self) -> Decoder:
        return self._decoder("output", self._output_type)

    @functools.cached_property
    def _output_type(self) -> Any:
        return self._evaluate(self._signature.return_annotation)

    @functools.cached_property
    def _payload_type(self) -> Any:
        return self._type_of(self._first) if self._first else Any

    @functools.cached_property
    def _decode_payload(self) -> Decoder:
        return self._decoder("payload", self._payload_type)

    def _type_of(self, parameter: inspect.Parameter) -> Any:
        """The default None makes a type optional."""
        kind = self._evaluate(parameter.annotation)
        is_optional = parameter.default is None and kind is not Any
        return typing.Optional[kind] if is_optional else kind  # noqa: UP045 - not every annotation supports |

    def _evaluate(self, annotation: Any) -> Any:
        if annotation is inspect.Parameter.empty:
            return Any
        # Each is evaluated alone, because Message may have been imported only for the type checker.
        holder = types.SimpleNamespace(__annotations__={"value": annotation})
        function = inspect.unwrap(getattr(self._function, "func", self._function))
        names = getattr(function, "__globals__", None) or getattr(inspect.getmodule(function), "__dict__", {})
        try:
            return typing.get_type_hints(holder, names)["value"]
        except NameError as error:
            raise TypeError(f"the annotations of task {self._task!r} cannot be evaluated: {error}") from error

    def _decoder(self, what: str, target: Any) -> Decoder:
        try:
            return decoder(target)
        except TypeError as error:
            raise TypeError(f"the {what} of task {self._task!r} has an unsupported type: {error}") from error


def signature_of(task: str, function: Callable[..., Any]) -> inspect.Signature:
    if not callable(function) or inspect.isgeneratorfunction(function) or inspect.isasyncgenfunction(function):
        raise TypeError(f"task {task!r} must be a plain or async function")
    try:
        return inspect.signature(function)
    except NameError:
        if sys.version_info >= (3, 14):  # annotations are evaluated when they are first read
            from annotationlib import Format

            return inspect.signature(function, annotation_format=Format.STRING)
        raise


def takes_payload(signature: inspect.Signature) -> bool:
    """Report whether a function can be called with one payload, and perhaps the Message."""
    try:
        signature.bind(*range(1 + _takes_message(signature)))
    except TypeError:
        return False
    return True


def _takes_message(signature: inspect.Signature) -> bool:
    parameters = [p for p in signature.parameters.values() if p.kind in POSITIONAL]
    if len(parameters) < 2:
        return False
    if (second := parameters[1]).annotation is second.empty:
        return second.default is second.empty
    return "Message" in str(second.annotation)
