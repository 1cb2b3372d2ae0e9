"""A WSGI application for gunicorn that pushes a message and responds with its process id."""

import os

from regent import Item, Regent

regent = Regent.start(os.environ["APP_DSN"])
regent.push("q", Item("imported"))  # with --preload, the workers inherit its connection


def application(environ, start_response):
    regent.push("q", Item("requested"))
    start_response("200 OK", [])
    return [b"%d" % os.getpid()]
