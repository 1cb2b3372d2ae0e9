"""Prints the reference of the Python client in the working directory as Markdown.

Griffe, which mkdocstrings uses, reads the source without importing it.
"""

import re
from collections.abc import Iterator
from pathlib import Path
from typing import Any

import griffe

WIDTH = 100
SHOWN_SPECIAL_METHODS = ("__call__",)
PACKAGE = griffe.load("regent", search_paths=["."], allow_inspection=False)


def block(text: str) -> None:
    if text:
        print(f"\n{text}")


def code(text: str) -> None:
    block(f"```py\n{text}\n```")


def link(text: str, heading: str | None = None) -> str:
    return f"[{text}](#{(heading or text).lower().replace('.', '').replace(' ', '-')})"


def escape(text: str) -> str:
    """Keep a git host from taking <T>, *args and __names__ for markup."""
    return re.sub(r"`[^`]*`|(__|[<*])", lambda m: re.sub("(.)", r"\\\1", m[0]) if m[1] else m[0], text)


def prose(item: Any) -> None:
    for section in item.docstring.parse("google", warnings=False) if item.docstring else ():
        if isinstance(section.value, str):
            parts = re.split(r"(?m)((?:^(?:    .*)?\n)*^    .*$)", section.value)  # every second one is indented code
            block("".join(part if i % 2 else escape(part) for i, part in enumerate(parts)))
        else:
            block("Raises:" if section.kind.value == "raises" else "")
            entries = ((getattr(e, "name", "") or e.annotation, " ".join(e.description.split())) for e in section.value)
            block("\n".join(f"- `{name}`: {escape(text)}" for name, text in entries))


def signature(name: str, function: Any, *, returns: object, is_async: bool) -> str:
    parts, previous = [], ""
    for p in function.parameters:
        kind = p.kind.name
        if previous == "positional_only" != kind:
            parts.append("/")
        if kind == "keyword_only" and previous not in ("keyword_only", "var_positional"):
            parts.append("*")
        stars, previous = {"var_positional": "*", "var_keyword": "**"}.get(kind, ""), kind
        default = f" = {p.default}" if p.default is not None and not stars else ""
        annotation = f": {p.annotation}" if p.annotation and p.name != "self" else ""
        parts.append(f"{stars}{p.name}{annotation}{default}")
    head, tail = f"{'async ' * is_async}{name}(", f") -> {returns}" if returns else ")"
    line = head + ", ".join(parts) + tail
    return line if len(line) <= WIDTH else head + "".join(f"\n    {part}," for part in parts) + "\n" + tail


def operation(member: Any) -> tuple[Any, bool] | None:
    """For a method made by _exchange.blocking or awaitable, return its function and whether it is awaited."""
    call = member.value if member.is_attribute else None
    if not isinstance(call, griffe.ExprCall) or not (kind := re.search("blocking|awaitable", str(call.function))):
        return None
    path = call.arguments[0].canonical_path  # type: ignore[union-attr]
    return PACKAGE.modules_collection[path], kind[0] == "awaitable"


def function(member: Any) -> Iterator[Any]:
    """Print a function, and yield the annotations of its parameters."""
    source, is_async = operation(member) or (member, "async" in member.labels)
    lines = []
    for form in source.overloads or [source]:
        # An operation is a generator, whose type wraps that of the result.
        returns = form.returns if source is member else re.sub(r"^\w+\[(.*)]$", r"\1", str(form.returns))
        lines.append(signature(f"def {member.name}", form, returns=returns, is_async=is_async))
        yield from (p.annotation for p in form.parameters if p.name != "self")
    code("@classmethod\n" * ("classmethod" in member.labels) + "\n".join(lines))
    prose(source)


def public_members(cls: Any) -> list[Any]:
    """Return a class's members, with those that it has from private base classes first."""
    members: dict[str, Any] = {}
    for owner in [*reversed(cls.mro()), cls]:
        members |= {n: m for n, m in owner.members.items() if n[0] != "_" or n in SHOWN_SPECIAL_METHODS}
    return [member for member in members.values() if not member.is_alias]


def public_bases(cls: Any) -> Iterator[str]:
    """Yield a class's bases, with each private one replaced by its own."""
    exported = set(map(str, PACKAGE.exports or ()))
    private = {base.name: base for base in cls.resolved_bases if base.is_class and base.name not in exported}
    is_generic = any(str(base).startswith("Generic[") for base in cls.bases)
    for base in map(str, cls.bases):
        if (name := base.partition("[")[0]) in private:
            yield from (b for b in public_bases(private[name]) if not (is_generic and b.startswith("Generic[")))
        else:
            yield base


def attribute(member: Any) -> str:
    text = member.name + (f": {member.annotation}" if member.annotation else "")
    if member.value is not None and ("class-attribute" in member.labels or "dataclass" in member.parent.labels):
        text += f" = {member.value}"
    comment = member.docstring.value.splitlines() if member.docstring else []
    return "".join(f"\n    # {line}".rstrip() for line in comment) + f"\n    {text}"


def class_(cls: Any) -> Iterator[Any]:
    """Print a class, and yield the annotations of its methods' parameters."""
    members = public_members(cls)
    methods = [m for m in members if m.is_function or operation(m)]
    bases = ", ".join(dict.fromkeys(public_bases(cls)))
    attributes = "".join(attribute(m) for m in members if m.is_attribute and m not in methods)
    head = "@dataclass\n" * ("dataclass" in cls.labels) + f"class {cls.name}" + (f"({bases})" if bases else "")
    constructor = next((owner["__init__"] for owner in [cls, *cls.mro()] if "__init__" in owner.members), None)
    if constructor and "dataclass" not in cls.labels and is_for_applications(constructor):
        text = signature("def __init__", constructor, returns=None, is_async=False)
        attributes += "".join(f"\n    {line}" for line in text.splitlines())
    code(f"{head}:{attributes}" if attributes else head)
    prose(cls)
    for member in methods:
        block(f"#### {cls.name}.{member.name}")
        yield from function(member)


def is_for_applications(constructor: Any) -> bool:
    """Objects that a client returns have constructors that take its private types. Batcher takes a client itself."""
    private = any(re.search(r"\b(Caller|_\w+)\b", str(p.annotation)) for p in constructor.parameters)
    return not private or constructor.parent.name == "Batcher"


def exports(module: Any) -> list[Any]:
    """Return the hand-written objects that a module makes public."""
    names = module.exports or [n for n, m in module.members.items() if n[0] != "_" and not m.is_alias]
    members = (module.members[str(name)] for name in names)
    targets = (member.final_target if member.is_alias else member for member in members)
    return sorted((target for target in targets if is_hand_written(target.path)), key=position)


def is_hand_written(path: str) -> bool:
    return path.startswith("regent.") and not path.startswith("regent.rest.")


def position(item: Any) -> tuple[bool, str, bool]:
    """Put the clients first, and each class for asyncio after its synchronous form."""
    name = item.name.removeprefix("Async")
    return name != "Regent", name.lower(), name != item.name


def named_types(annotations: list[Any]) -> list[Any]:
    """Return the aliases and the keyword arguments behind **options, which are private but in signatures."""
    names = (n for a in annotations if isinstance(a, griffe.Expr) for n in a.iterate(flat=True))
    paths = {n.canonical_path for n in names if isinstance(n, griffe.ExprName) and n.name not in ("args", "kwargs")}
    # The path of a type parameter has the form function[T].
    found = (PACKAGE.modules_collection[path] for path in paths if is_hand_written(path) and "[" not in path)
    items = {item.path: item for item in (f.final_target if f.is_alias else f for f in found)}.values()
    aliases = (item for item in items if item.is_attribute and not re.match("TypeVar|ParamSpec", str(item.value)))
    return [*aliases, *(item for item in items if item.is_class and item.name.endswith("Options"))]


def print_module(module: Any) -> list[Any]:
    items = exports(module)
    prefix = "" if module is PACKAGE else module.path.removeprefix("regent.") + "."  # anchors ignore case
    block(f"## Module {module.path}")
    prose(module)
    for title, kind in (("Classes", "class"), ("Functions", "function"), ("Other names", "attribute")):
        if links := [link(item.name, prefix + item.name) for item in items if item.kind.value == kind]:
            block(f"{title}: {', '.join(links)}")
    return [annotation for item in items for annotation in print_item(item, prefix)]


def print_item(item: Any, prefix: str = "") -> list[Any]:
    block(f"### {prefix}{item.name}")
    if item.is_class or item.is_function:
        return list(class_(item) if item.is_class else function(item))
    code(f"{item.name}: {item.annotation}" if item.annotation else f"{item.name} = {item.value}")
    prose(item)
    return []


def is_listed(module: Any) -> bool:
    return not module.is_alias and module.name[0] != "_" and bool(module.exports)


def main() -> None:
    names = sorted(path.stem for path in Path("regent").iterdir() if path.stem in PACKAGE.modules)
    modules = [PACKAGE, *(PACKAGE[name] for name in names if name[0] != "_" and name != "rest")]
    # Deeper modules belong to a framework, such as Django's models, unless they have __all__.
    modules += [inner for module in modules[1:] for _, inner in sorted(module.modules.items()) if is_listed(inner)]
    modules.sort(key=lambda module: module.path)
    print("\n".join(f"- {link(f'Module {module.path}')}" for module in modules))
    print(f"- {link('Types in signatures')}")
    annotations = [annotation for module in modules for annotation in print_module(module)]
    block("## Types in signatures")
    exported = {item.path for module in modules for item in exports(module)}
    for item in sorted(named_types(annotations), key=position):
        if item.path not in exported and is_hand_written(item.path):
            print_item(item)


main()
