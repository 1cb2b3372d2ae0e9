"""Import this before httpx, so that it leaves out its command line, which takes a fifth of a worker's start."""

import sys
from typing import Any

_MISSING: Any = None  # an import of a module with this entry fails, and httpx allows for that
sys.modules["httpx._main"] = _MISSING
