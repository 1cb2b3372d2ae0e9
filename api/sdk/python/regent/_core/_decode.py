"""Decodes a pop response so that one undecodable payload does not affect the others."""

import functools
import json
import re
from collections.abc import Callable, Iterator
from typing import Any

_TOKEN = re.compile(rb'"data":|"(?:[^"\\]++|\\.)*+"|[][{},]')
_MESSAGE_DEPTH = 3  # {"messages": [{


class KafkaHeaders(dict[str, str]):
    """The headers of a JSON value from a Kafka producer, through which value_bytes finds its text in the response."""

    __slots__ = ("index", "payloads")
    index: int
    payloads: Callable[[], list[bytes]]

    def __reduce__(self) -> tuple[Any, ...]:
        return dict, (dict(self),)  # a copy must not take the whole response with it


def decode_pop(content: bytes) -> dict[str, Any]:
    """Decode a response. Where a payload cannot be decoded, the message's data is the exception.

    Python rejects some valid JSON: deep nesting and integers with thousands of digits.
    """
    try:
        body: dict[str, Any] = json.loads(content)
    except RecursionError, ValueError:
        parts = list(_split_at_payloads(content))
        body = json.loads(b"null".join(parts[::2]))
        for message, payload in zip(body["messages"], parts[1::2], strict=True):
            message["data"] = _decode_payload(payload)
    if b'"regent-timestamp"' in content:  # every message of a Kafka producer has this header
        _keep_payloads(body["messages"], content)
    return body


def _keep_payloads(messages: list[dict[str, Any]], content: bytes) -> None:
    payloads = functools.cache(lambda: list(_split_at_payloads(content))[1::2])
    for index, message in enumerate(messages):
        headers = message.get("headers", ())
        if "regent-timestamp" in headers and "regent-encoding" not in headers:
            kept = message["headers"] = KafkaHeaders(headers)
            kept.index, kept.payloads = index, payloads


def _decode_payload(payload: bytes) -> Any:
    try:
        return json.loads(payload)
    except (RecursionError, ValueError) as error:
        return error


def _split_at_payloads(content: bytes) -> Iterator[bytes]:
    """Yield the text around the payloads and the payloads, alternately."""
    depth, start, in_payload = 0, 0, False
    for token in _TOKEN.finditer(content):
        if depth == _MESSAGE_DEPTH and token[0] in ((b",", b"}") if in_payload else (b'"data":',)):
            end = token.start() if in_payload else token.end()
            yield content[start:end]
            start, in_payload = end, not in_payload
        if token[0] in (b"[", b"{"):
            depth += 1
        elif token[0] in (b"]", b"}"):
            depth -= 1
    yield content[start:]
