#!/usr/bin/env python3
"""Prints the slowest packages and tests from a directory of files with the events of "go test -json"."""

import json
import sys
from collections import defaultdict
from pathlib import Path

packages: dict[str, float] = defaultdict(float)
tests: dict[str, float] = defaultdict(float)
for path in Path(sys.argv[1]).iterdir():
    for line in path.read_text().splitlines():
        event = json.loads(line)
        package = event.get("Package", "").removeprefix("regent.local/regent/")
        if "Test" in event:
            tests[f"{package} {event['Test']}"] += event.get("Elapsed", 0)
        else:
            packages[package] += event.get("Elapsed", 0)

for title, seconds in ("packages", packages), ("tests", tests):
    print(f"Slowest {title}:")
    for name in sorted(seconds, key=lambda name: -seconds[name])[:10]:
        print(f"{seconds[name]:5.0f} s  {name}")
