"""A confluent-kafka producer for partition 0 of the topic in its first argument.

A second argument is its transactional id. For each number on its input, it sends that many records, in a transaction if
it has such an id. It answers with the number of delivered records and of those that have an offset, or with an error,
after which it has aborted the transaction if it can.
"""

import itertools
import os
import sys
from typing import Any

from confluent_kafka import KafkaException, Producer

topic, transactional = sys.argv[1], len(sys.argv) > 2
settings: dict[str, Any] = {
    "bootstrap.servers": os.environ["BROKER"],
    "enable.idempotence": True,
    "batch.num.messages": 1_000_000,
    "linger.ms": 10_000,
}
producer = Producer(settings | ({"transactional.id": sys.argv[2]} if transactional else {}))
values = itertools.count()


def send(count: int) -> str:
    reports: list[tuple[Any, Any]] = []
    if transactional:
        producer.begin_transaction()
    for value in itertools.islice(values, count):
        producer.produce(topic, str(value), partition=0, on_delivery=lambda e, m: reports.append((e, m)))
    producer.flush()
    producer.poll(0)
    if transactional:
        producer.commit_transaction()
    offsets = [message.offset() for error, message in reports if error is None]
    return f"{len(offsets)} delivered, {sum(o is not None and o >= 0 for o in offsets)} with an offset"


if transactional:
    producer.init_transactions()
for line in sys.stdin:
    try:
        print(send(int(line)), flush=True)
    except (KafkaException, SystemError) as error:
        if isinstance(error, KafkaException) and error.args[0].txn_requires_abort():
            producer.abort_transaction()
        print(error.__cause__ or error, flush=True)
