"""Gives the console a permission and an entry in the admin site, both of which need a model."""

from typing import Any

from django.db import models


class _NoRows(models.Manager):
    def get_queryset(self) -> Any:
        return super().get_queryset().none()  # dumpdata also reads unmanaged models


class Console(models.Model):
    """It has no table."""

    id = models.BigAutoField(primary_key=True)
    objects = _NoRows()

    class Meta:
        managed = False
        base_manager_name = "objects"
        default_permissions = ()
        permissions = (("use_console", "Can read, change and delete all messages in the console"),)
        verbose_name_plural = "console"
