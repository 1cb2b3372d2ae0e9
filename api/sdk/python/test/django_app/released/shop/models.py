import os

from django.db import models

if os.environ.get("IMPORTED_BY") == "models":
    from . import client  # noqa: F401


class Order(models.Model):
    id = models.IntegerField(primary_key=True)
