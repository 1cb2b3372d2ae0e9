"""Reads from the source of a function's decorators which arguments they add to a call, without running them."""

import ast
import contextlib
import inspect
from collections.abc import Iterator
from typing import Any, NamedTuple


class Supplied(NamedTuple):
    positional: int
    leading: int
    """How many of the positional arguments come before those of the call."""
    keywords: set[str]


def supplied_arguments(function: Any) -> Supplied:
    """Return the arguments that the decorators add, except those that a wrapper adds indirectly."""
    count, leading, keywords = 0, 0, set[str]()
    while hasattr(function, "__wrapped__"):
        with contextlib.suppress(Exception):  # its source can be missing, or have changed since the import
            if calls := list(_additions(function)):
                count += min(call.positional for call in calls)
                leading += min(call.leading for call in calls)
                keywords = keywords.union(*(call.keywords for call in calls))
        function = function.__wrapped__
    return Supplied(count, max(leading, 0), keywords)


def _additions(wrapper: Any) -> Iterator[Supplied]:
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
            yield Supplied(sum(single) - declared, sum(single[: texts.index(rest)]) - declared, keywords)


def _stored_keys(node: ast.AST, kwargs: str | None) -> list[str]:
    match node:
        case ast.Subscript(ast.Name(name), ast.Constant(str(key)), ast.Store()) if name == kwargs:
            return [key]
        case ast.Call(ast.Attribute(ast.Name(name), "setdefault"), [ast.Constant(str(key)), _]) if name == kwargs:
            return [key]
        case ast.Call(ast.Attribute(ast.Name(name), "update"), _, keywords) if name == kwargs:
            return [keyword.arg for keyword in keywords if keyword.arg]
    return []
