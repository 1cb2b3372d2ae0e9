"""Usage: keep_field_order.py OPENAPI_YAML MODELS_DIR

Print the document as JSON, with each schema's properties in the order of its existing Python model and new ones last.
The generated constructors take positional arguments, which a new property must not displace.

Message headers lose their type, so that they are plain dictionaries. The generator would make a class for each use.
"""

import json
import re
import sys
from pathlib import Path

from ruamel.yaml import YAML

document = YAML(typ="safe").load(Path(sys.argv[1]))
models = {path.stem.replace("_", ""): path.read_text() for path in Path(sys.argv[2]).glob("*.py")}
for name, schema in document["components"]["schemas"].items():
    if properties := schema.get("properties"):
        existing = re.findall(r'd\.pop\(\s*"([^"]+)"', models.get(name.lower(), ""))
        schema["properties"] = {key: properties[key] for key in existing if key in properties} | properties
        if "additionalProperties" in properties.get("headers", {}):
            schema["properties"]["headers"] = {"description": properties["headers"].get("description", "")}
json.dump(document, sys.stdout, default=str)
