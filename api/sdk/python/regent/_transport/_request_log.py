"""Keeps a worker's requests out of the application's log, to which httpx writes an INFO line for each."""

import logging

import httpx

_httpx_log = logging.getLogger(httpx.__name__)  # which is httpx2 after its alias_httpx
_prefixes: set[str] = set()


def hide_requests(server: str) -> None:
    """From now on, log a request to this server only if httpx logs at the level DEBUG."""
    _prefixes.add(str(httpx.URL(server.rstrip("/") + "/api/v1/")))
    _httpx_log.addFilter(_is_shown)


def _is_shown(record: logging.LogRecord) -> bool:
    match record.args:
        case (_, httpx.URL() as url, *_):
            return _httpx_log.isEnabledFor(logging.DEBUG) or not str(url).startswith(tuple(_prefixes))
    return True
