"""manage.py with Sentry's default integrations. It prints the events instead of sending them."""

import os
from typing import Any

import sentry_sdk
from django.core.management import execute_from_command_line
from sentry_sdk.transport import Transport


class Printer(Transport):
    def capture_envelope(self, envelope: Any) -> None:
        if event := envelope.get_event():
            os.write(1, f"event {event['tags']['regent.task']} {event['user']['id']}\n".encode())


os.environ["DJANGO_SETTINGS_MODULE"] = "settings"
sentry_sdk.init("http://key@127.0.0.1/1", transport=Printer)
execute_from_command_line()
