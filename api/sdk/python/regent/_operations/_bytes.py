"""Values and keys as the bytes that Kafka clients send and receive."""

import base64
import dataclasses
import re

from .._core._decode import KafkaHeaders
from .._core._items import copy_headers
from .._core._types import DeadLetter, Item, Message

_ENCODING = "regent-encoding"
_KEY = "regent-kafka-key"
_BASE64 = re.compile(r"[A-Za-z0-9+/]*+={0,2}")
_SURROGATE = re.compile("[\ud800-\udfff]")


def encode_bytes(item: Item) -> Item:
    """Return an item whose value a Kafka consumer, or value_bytes, receives as exactly the bytes of item.value.

    None is a null value. For a timer, use the result's value and headers, and its key as message_key.
    """
    headers = copy_headers(item.headers) or {}
    headers.pop(_ENCODING, None)
    if item.value is None:
        return dataclasses.replace(item, headers=headers)
    if not isinstance(item.value, bytes | bytearray | memoryview):
        raise TypeError(f"value must be bytes or None, not {type(item.value).__name__}")
    headers[_ENCODING], text = _encode(bytes(item.value))
    return dataclasses.replace(item, value=text, headers=headers)


def _encode(value: bytes) -> tuple[str, str]:
    try:
        if 0 not in value:
            return "text", value.decode()
    except UnicodeDecodeError:
        pass
    return "base64", base64.b64encode(value).decode()


def value_bytes(message: Message) -> bytes | None:
    """Return the bytes that a Kafka producer or encode_bytes was given, or None for a null value.

    Any other JSON payload raises ValueError, and a malformed header raises DeadLetter.
    """
    data, headers = message.info.data, message.info.headers or {}
    encoding = headers.get(_ENCODING)
    if encoding is None:
        if data is None:
            return None
        if isinstance(headers, KafkaHeaders):
            return headers.payloads()[headers.index]
        raise ValueError("the bytes of a JSON value are known only in a message delivered from a Kafka producer")
    if encoding not in ("text", "base64"):
        raise _malformed(_ENCODING, "it must be text or base64")
    if not isinstance(data, str) or _SURROGATE.search(data):
        raise _malformed(_ENCODING, "the payload is not a string of valid Unicode")
    return data.encode() if encoding == "text" else _decode_base64(_ENCODING, "the payload", data)


def key_bytes(message: Message) -> bytes | None:
    """Return the key as a Kafka client sees it, or None if there is none. A malformed header raises DeadLetter."""
    if _KEY in (headers := message.info.headers or {}):
        return _decode_base64(_KEY, "it", headers[_KEY])
    key = message.info.key
    return key.encode() if isinstance(key, str) else None


def _decode_base64(header: str, subject: str, lines: str) -> bytes:
    """Accept what the server does: padded base64 with any line breaks."""
    text = lines.replace("\r", "").replace("\n", "")
    if len(text) % 4 or not _BASE64.fullmatch(text):
        raise _malformed(header, f"{subject} is not base64")
    return base64.b64decode(text)


def _malformed(header: str, reason: str) -> DeadLetter:
    return DeadLetter(f"the header {header} cannot be applied: {reason}")
