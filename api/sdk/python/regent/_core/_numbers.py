"""Checks the numeric arguments of an application."""

import math
from decimal import Decimal
from numbers import Real


def check_numbers(*, unlimited: bool = False, **arguments: object) -> None:
    """Raise an error that names the first argument that is neither None nor a finite number.

    With unlimited, math.inf is accepted too.
    """
    for name, value in arguments.items():
        if value is None or isinstance(value, int):
            continue
        if not isinstance(value, Real | Decimal):
            raise TypeError(f"{name} must be a number, not {type(value).__name__}")
        if not (math.isfinite(value) or (unlimited and value == math.inf)):
            raise ValueError(f"{name} must be a {'' if unlimited else 'finite '}number, not {value}")
