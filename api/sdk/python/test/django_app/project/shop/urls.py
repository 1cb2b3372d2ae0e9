import json
from typing import Any

from django.contrib import admin
from django.http import JsonResponse
from django.urls import path

from . import tasks
from .models import Note


def enqueue(request: Any, name: str) -> Any:
    result = getattr(tasks, name).enqueue(*json.loads(request.GET.get("args", "[]")))
    if "note" in request.GET:  # fails if it exists
        Note.objects.create(text=request.GET["note"])
    return JsonResponse({"id": result.id})


def result(_: object, name: str, id: str) -> Any:
    found = getattr(tasks, name).get_result(id)
    return JsonResponse(
        {
            "status": found.status,
            "value": found.return_value if found.status == "SUCCESSFUL" else None,
            "errors": [error.traceback.strip().splitlines()[-1] for error in found.errors],
            "classes": [error.exception_class_path for error in found.errors],
            "workers": found.worker_ids,
        }
    )


def bill(_: object) -> Any:
    return JsonResponse({"reference": tasks.bill.enqueue(tasks.Invoice("ada", 7)).reference})


def billed(_: object, reference: str) -> Any:
    return JsonResponse({"state": tasks.bill.job(reference).status().state})


urlpatterns = [
    path("admin/", admin.site.urls),
    path("bill/", bill),
    path("bill/<reference>/", billed),
    path("<name>/", enqueue),
    path("<name>/<id>/", result),
]
