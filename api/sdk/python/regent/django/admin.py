"""Serves the console in the admin site. A project with its own AdminSite registers ConsoleAdmin there."""

from typing import Any

from django.contrib import admin
from django.core.exceptions import PermissionDenied
from django.http import HttpResponse
from django.urls import path, re_path
from django.views.decorators.csrf import csrf_exempt

from .._embedding._console import forward
from ._client import regent
from .models import Console

_PAGE = r"^(?P<page>[\w-][\w.-]*(?:/[\w-][\w.-]*)*/?)$"  # without "..", which would lead to the API


@admin.register(Console)
class ConsoleAdmin(admin.ModelAdmin):
    """Admits superusers, and staff with the permission regent.use_console, because the console gives full access."""

    def has_view_permission(self, request: Any, obj: object = None) -> bool:
        return bool(request.user.has_perm("regent.use_console"))

    def get_model_perms(self, request: Any) -> dict[str, bool]:
        return {"view": self.has_view_permission(request)}

    def get_urls(self) -> list[Any]:
        view = self.admin_site.admin_view(self._console, cacheable=True)
        return [path("", view, name="regent_console_changelist"), re_path(_PAGE, view)]

    @csrf_exempt
    def _console(self, request: Any, page: str = "") -> Any:
        if not self.has_view_permission(request):
            raise PermissionDenied
        target = f"/console/{page}?{request.META.get('QUERY_STRING', '')}"
        # The console refuses the forms of other sites by Host, Origin and Sec-Fetch-Site, instead of by a token.
        headers = {name.lower(): value for name, value in request.headers.items()} | {"host": request.get_host()}
        fields = [(name.encode(), value.encode("latin-1")) for name, value in headers.items()]
        answer = forward(regent, request.method, target.encode(), fields, request.body, request.user.get_username())
        response = HttpResponse(b"".join(answer.iter_raw()), status=answer.status_code)
        for name, value in answer.headers.multi_items():
            if name == "set-cookie":
                response.cookies.load(value)
            else:
                response[name] = value
        return response
