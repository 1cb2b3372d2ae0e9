"""Takes type annotations apart."""

import contextlib
import functools
import inspect
import types
import typing
from annotationlib import Format
from collections.abc import Callable, Iterator
from typing import Any


def read_signature(function: Callable[..., Any], follow_wrapped: bool = True) -> inspect.Signature:
    """Return a signature in which an annotation is text if it cannot be evaluated, or not yet."""
    read = functools.partial(inspect.signature, function, follow_wrapped=follow_wrapped)
    with contextlib.suppress(Exception):  # an error that no annotation has caused is raised again below
        return read()
    values, texts = read(annotation_format=Format.FORWARDREF), read(annotation_format=Format.STRING)

    def choose(value: Any, text: Any) -> Any:
        return text if "ForwardRef(" in repr(value) else value

    return values.replace(
        parameters=[
            parameter.replace(annotation=choose(parameter.annotation, texts.parameters[name].annotation))
            for name, parameter in values.parameters.items()
        ],
        return_annotation=choose(values.return_annotation, texts.return_annotation),
    )


def evaluate(function: Any, annotation: Any) -> Any:
    """Evaluate one annotation of a function. Others, such as Message, may be imported only for the type checker."""
    holder = types.SimpleNamespace(__annotations__={"value": annotation})
    function = inspect.unwrap(getattr(function, "func", function))
    names = getattr(function, "__globals__", None) or getattr(inspect.getmodule(function), "__dict__", {})
    variables = {variable.__name__: variable for variable in getattr(function, "__type_params__", ())}
    return typing.get_type_hints(holder, names, variables)["value"]


def qualifiers(annotation: Any) -> tuple[Any, set[str]]:
    """Return the type inside forms such as NotRequired, and their names. They may come from typing_extensions."""
    origin = typing.get_origin(annotation)
    name = "Annotated" if origin is typing.Annotated else getattr(origin, "_name", "")
    if name not in ("Annotated", "Required", "NotRequired", "ReadOnly", "Final"):
        return annotation, set()
    inner, names = qualifiers(typing.get_args(annotation)[0])
    return inner, names | {name}


def alternatives(annotation: Any) -> Iterator[Any]:
    """Yield the members of a union, or of a list of annotations."""
    annotation = qualifiers(annotation)[0]
    if isinstance(annotation, list) or typing.get_origin(annotation) in (typing.Union, types.UnionType):
        for member in annotation if isinstance(annotation, list) else typing.get_args(annotation):
            yield from alternatives(member)
    elif (meaning := stands_for(annotation)) is not None:
        yield from alternatives(meaning)
    else:
        yield annotation


def stands_for(annotation: Any) -> Any:
    """Return the type behind a NewType, a type variable or an alias of the statement type, and otherwise None."""
    if isinstance(annotation, typing.NewType):
        return annotation.__supertype__
    if isinstance(annotation, typing.TypeVar):
        return annotation.__bound__ or Any
    alias = typing.get_origin(annotation) or annotation
    return _substitute(alias.__value__, _variables(annotation)) if type(alias).__name__ == "TypeAliasType" else None


def is_typed_dict(annotation: Any) -> bool:
    """Unlike typing.is_typeddict, also recognize a generic one, and that of typing_extensions."""
    return hasattr(typing.get_origin(annotation) or annotation, "__required_keys__")


def extra_type(annotation: Any) -> Any:
    """Return the extra_items that a TypedDict declares or inherits, or None. It can raise NameError."""
    kind = typing.get_origin(annotation) or annotation
    if not is_typed_dict(kind) or getattr(kind, "__closed__", None):
        return None
    extra = getattr(kind, "__extra_items__", typing.NoExtraItems)
    if "NoExtraItems" in repr(extra):  # typing_extensions may have its own
        extra = next(filter(None, map(extra_type, getattr(kind, "__orig_bases__", ()))), None)
    else:
        extra = evaluate(kind, extra)
    return None if extra in (None, typing.Never, typing.NoReturn) else _substitute(extra, _variables(annotation))


def is_named_tuple(kind: Any) -> bool:
    return isinstance(kind, type) and issubclass(kind, tuple) and hasattr(kind, "_fields")


@functools.lru_cache(maxsize=1000)
def _declared_types(kind: Any) -> dict[str, Any]:
    if hasattr(kind, "model_fields"):
        return {name: field.annotation for name, field in kind.model_fields.items()}
    hints = typing.get_type_hints(kind, include_extras=True)
    for base in vars(kind).get("__orig_bases__", kind.__bases__):  # it may give values to its own variables
        if isinstance(origin := typing.get_origin(base) or base, type):
            inherited = typing.get_type_hints(origin, include_extras=True)
            hints |= {name: hint for name, hint in field_types(base).items() if hints.get(name) == inherited.get(name)}
    return hints


def field_types(annotation: Any) -> dict[str, Any]:
    """Return the annotations of a class such as Page[int], with int in place of its variable, or raise NameError."""
    hints, variables = _declared_types(typing.get_origin(annotation) or annotation), _variables(annotation)
    return {name: _substitute(hint, variables) for name, hint in hints.items()} if variables else hints


def _variables(annotation: Any) -> dict[Any, Any]:
    parameters = getattr(typing.get_origin(annotation), "__parameters__", ())
    return dict(zip(parameters, typing.get_args(annotation), strict=False))


def _substitute(annotation: Any, variables: dict[Any, Any]) -> Any:
    if isinstance(annotation, typing.TypeVar):
        return variables.get(annotation, annotation)
    parameters = getattr(annotation, "__parameters__", ()) if variables and typing.get_origin(annotation) else ()
    return annotation[tuple(variables.get(p, p) for p in parameters)] if parameters else annotation
