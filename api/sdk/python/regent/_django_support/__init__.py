"""Adapts workers and embedded servers to Django's connections, also in projects without regent.django."""
