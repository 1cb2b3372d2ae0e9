from typing import Any

from django.db import connection, transaction
from django.http import HttpResponse
from django.urls import path

from regent import Item

from .client import regent


@transaction.atomic
def order(_: object) -> Any:
    return HttpResponse(regent.within(connection).push("orders", Item("from a view", id="view"))[0].status)


urlpatterns = [path("", order)]
