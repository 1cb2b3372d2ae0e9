"""The types that encode_typed accepts, for type checkers."""

from collections.abc import Mapping, Sequence, Set
from datetime import date, time, timedelta
from decimal import Decimal
from enum import Enum
from pathlib import PurePath
from typing import Any, ClassVar, Protocol
from uuid import UUID


class _Dataclass(Protocol):
    __dataclass_fields__: ClassVar[dict[str, Any]]


class _Model(Protocol):
    def model_dump(self) -> Any: ...


class _Struct(Protocol):
    __struct_fields__: ClassVar[tuple[str, ...]]


_Scalar = str | float | int | Decimal | UUID | date | time | timedelta | PurePath | Enum | None

Encodable = _Scalar | Sequence[Any] | Set[Any] | Mapping[Any, Any] | _Dataclass | _Model | _Struct
