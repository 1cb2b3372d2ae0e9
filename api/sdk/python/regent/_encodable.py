"""The types that encode_json accepts, for type checkers."""

from collections.abc import Mapping, Sequence
from datetime import date, time
from decimal import Decimal
from enum import Enum
from typing import Any, ClassVar, Protocol
from uuid import UUID


class _Dataclass(Protocol):
    __dataclass_fields__: ClassVar[dict[str, Any]]


class _Model(Protocol):
    def model_dump(self) -> Any: ...


class _Struct(Protocol):
    __struct_fields__: ClassVar[tuple[str, ...]]


_Scalar = str | float | int | Decimal | UUID | date | time | Enum | None

Encodable = _Scalar | Sequence[Any] | Mapping[Any, Any] | _Dataclass | _Model | _Struct
