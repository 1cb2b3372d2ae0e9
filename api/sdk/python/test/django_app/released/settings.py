"""A project without the app, which calls Regent.start in a module. The test gives it DATABASES."""

import json
import os

SECRET_KEY = "test"
ROOT_URLCONF = "shop.views"
INSTALLED_APPS = ["shop"]
globals().update(json.loads(os.environ["SETTINGS"]))

if os.environ.get("IMPORTED_BY") == "settings":
    import shop.client  # noqa: F401
