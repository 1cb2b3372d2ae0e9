"""Compares the encoding and decoding of a task's values with msgspec's. The annotations of this module are text."""

from __future__ import annotations

import json
import os
import traceback
import unittest
from collections.abc import Collection, MutableMapping
from dataclasses import dataclass
from datetime import date, datetime, time, timedelta, timezone
from decimal import Decimal
from enum import Enum, IntEnum
from typing import Annotated, Any, Final, Generic, Literal, NamedTuple, NotRequired, Required, TypedDict, TypeVar
from uuid import UUID
from zoneinfo import ZoneInfo

import msgspec
import pydantic
import typing_extensions

from regent import Regent
from regent._core._decoders import MISMATCH, decoder
from regent._core._encoding import encode_json, encode_typed
from regent.testing import capture

T = TypeVar("T")
DAY = date(2030, 1, 2)


class Color(Enum):
    RED = "red"


class Level(IntEnum):
    HIGH = 2


class Row(TypedDict):
    day: date
    note: NotRequired[str]


class Sparse(typing_extensions.TypedDict, Generic[T], total=False):
    day: Annotated[Required[T], "a remark"]
    note: str


class Holidays(TypedDict, extra_items="date"):  # type: ignore[call-arg]
    year: int


class Inherited(Holidays):
    pass


class Extras[E](TypedDict, extra_items=E):  # type: ignore[call-arg, misc]
    year: int


class Point(NamedTuple):
    day: date
    size: int = 0


@dataclass
class Page(Generic[T]):
    items: list[T]
    following: Page[T] | None = None


@dataclass
class Days(Page[date], Generic[T]):
    mark: T | None = None
    size: Final[int] = 1


@dataclass
class Checked:
    day: str

    def __post_init__(self) -> None:
        date.fromisoformat(self.day)


class Box(msgspec.Struct, Generic[T], rename={"tags": "labels"}):
    day: T
    tags: frozenset[str] = frozenset()


class Model(pydantic.BaseModel):
    day: dict[str, int] = {}
    tags: list[set[str]] = pydantic.Field(default=[], alias="labels")
    numbers: set[int] = set()


KEYS = [UUID(int=1), DAY, datetime(2030, 1, 2, 3), time(4), Color.RED, Level.HIGH, Decimal("1.10"), 7, 1.5, b"\xff"]
DICT: Any = dict
CASES: list[tuple[Any, Any]] = [
    *((type(key), key) for key in KEYS),
    *((DICT[type(key), date], {key: DAY}) for key in KEYS),
    (dict[Literal[1, 2], int], {1: 2}),
    (Row, {"day": DAY}),
    (Sparse[date], {"day": DAY}),
    (Point, Point(DAY, 2)),
    (set[Point], {Point(DAY)}),
    (tuple[int, date], (1, DAY)),
    (Page[Point], Page([Point(DAY)], Page([Point(DAY, 1)]))),
    (Page[dict[UUID, Color]], Page([{UUID(int=1): Color.RED}])),
    (Days[UUID], Days([DAY], mark=UUID(int=1))),
    (Checked, Checked("2030-01-02")),
    (Box[Color], Box(Color.RED)),
    (MutableMapping[str, Collection[date]], {"a": [DAY]}),
]


class Decoders(unittest.TestCase):
    def arrival(self, kind: Any, value: object) -> Any:
        def run(payload: Any) -> None: ...

        run.__annotations__["payload"] = kind
        with Regent(os.environ["REGENT_URL"]) as regent, capture(regent) as jobs:
            regent.task("t")(run).enqueue(value)
        return jobs[0].payload

    def test_values_arrive_and_are_stored_as_msgspec_would(self) -> None:
        for kind, value in CASES:
            with self.subTest(kind):
                self.assertEqual(repr(self.arrival(kind, value)), repr(value))
                self.assertEqual(encode_typed(value), msgspec.json.encode(value))

    def test_a_frozendict_arrives(self) -> None:
        cases: list[tuple[Any, Any]] = [
            (frozendict, frozendict(a=1)),
            (frozendict[UUID, date], frozendict({UUID(int=1): DAY})),
            (set[frozendict[str, int]], {frozendict(a=1)}),
        ]
        for kind, value in cases:
            self.assertEqual(repr(self.arrival(kind, value)), repr(value))

    def test_extra_items_are_kept_and_checked(self) -> None:
        for kind in Holidays, Inherited, Extras[date]:
            value = {"year": 2030, "secret": DAY}
            self.assertEqual(self.arrival(kind, value), value)
            self.assertRaisesRegex(ValueError, "^an extra item: expected str", decoder(kind), {"year": 1, "secret": 2})

    def test_a_function_can_have_type_parameters(self) -> None:
        def run[D: date](days: list[D]) -> D:
            return days[0]

        with Regent(os.environ["REGENT_URL"]) as regent, capture(regent):
            task: Any = regent.task("t")(run)
            self.assertEqual(task.enqueue([DAY]).wait(), DAY)

    def test_both_accept_the_same_data(self) -> None:
        texts = {encode_typed(value) for _, value in CASES} | {b"{}", b"[]", b"null", b'{"note":"a"}'}
        for kind, _ in CASES[2 * len(KEYS) :]:
            for text in sorted(texts):
                with self.subTest(kind=kind, text=text):
                    try:
                        expected = msgspec.json.decode(text, type=kind)
                    except msgspec.ValidationError:
                        self.assertRaises(MISMATCH, decoder(kind), json.loads(text))
                    else:
                        self.assertEqual(repr(decoder(kind)(json.loads(text))), repr(expected))

    def test_an_error_names_the_field_but_no_value(self) -> None:
        hidden = "secret!!" * 4
        for kind in [Model, timedelta, *(kind for kind, _ in CASES)]:
            for data in hidden, [hidden], {"day": hidden}, {"day": {hidden: hidden}}, {hidden: 1.5, "day": 1.5}:
                with self.subTest(kind=kind, data=data):
                    with self.assertRaises(MISMATCH) as raised:
                        decoder(kind)(data)
                    self.assertNotIn("secret", "".join(traceback.format_exception(raised.exception)))
        for kind, text in (Row, "day: expected a valid date"), (Model, "day: .*dict"), (Box[int], r"`int`.*\.day"):
            self.assertRaisesRegex(ValueError, text, decoder(kind), {"day": hidden})

    def test_an_error_of_the_encoder_names_no_key(self) -> None:
        hidden = "secret"
        for encode in encode_json, encode_typed:
            for value in object(), float("nan"):
                with self.assertRaises((TypeError, ValueError)) as raised:
                    encode({hidden: value})
                self.assertNotIn(hidden, "".join(traceback.format_exception(raised.exception)))

    def test_the_sets_in_models_have_one_order(self) -> None:
        letters = list("abcdefghijklmnop")
        self.assertEqual(json.loads(encode_typed(Model(labels=[set(letters)])))["labels"], [letters])
        self.assertEqual(json.loads(encode_typed([Box(1, frozenset(letters))]))[0]["labels"], letters)
        first, second = (Model.model_validate({"numbers": numbers}) for numbers in ([1, 8, 16], [16, 8, 1]))
        self.assertEqual({encode_typed(first), encode_typed(second)}, {first.model_dump_json(by_alias=True).encode()})

    def test_an_order_that_is_the_same_in_all_processes_stays(self) -> None:
        class Ordered(pydantic.BaseModel):
            pairs: set[tuple[int, int]]
            names: set[str]
            tags: Annotated[set[str], pydantic.PlainSerializer(lambda tags: sorted(tags, reverse=True))]

            @pydantic.field_serializer("names")
            def by_letter(self, names: set[str]) -> list[str]:
                return sorted(names, key=str.lower)

        value = Ordered.model_validate({"pairs": [(0, 9), (1, 2), (3, 4)], "names": ["a", "B"], "tags": ["a", "b"]})
        self.assertEqual(encode_typed(value), value.model_dump_json().encode())

    def test_a_named_zone_becomes_its_offset(self) -> None:
        sent = datetime(2030, 7, 1, 9, tzinfo=ZoneInfo("Europe/Berlin"))
        got = self.arrival(datetime, sent)
        self.assertEqual((got, got.tzinfo), (sent, timezone(timedelta(hours=2))))
