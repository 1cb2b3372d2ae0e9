"""Written against the Python client of release 9."""

import os
import sys
import threading

from regent import ConfigureOptions, Item, Message, Regent, encode_bytes, key_bytes, value_bytes

queue = sys.argv[3]
topic, reports = f"{queue}-topic", f"{queue}-reports"
stop = threading.Event()

with Regent.start(os.environ["DATABASE_URL"], migrate=True, pool_size=4) as regent:
    regent.queue(topic).configure(ConfigureOptions(numbered_partitions=12))
    regent.queue(queue).configure(ConfigureOptions(feed_queue=topic))
    regent.push(queue, encode_bytes(Item(b"\x00\xff", partition="customer-17")))

    worker = regent.worker()
    worker.schedule(reports, "leap", "0 6 29 2 *", 7)

    @worker.handle(topic, group="app", name="shop", timeout=60, release_abandoned=True, max_abandoned=2)
    def handle_copy(message: Message) -> None:
        value, key = value_bytes(message) or b"", key_bytes(message) or b""
        print("copied", value.hex(), key.decode(), message.info.partition)
        regent.schedules(reports).fire("leap")

    @worker.handle_batch(reports, group="app")
    def handle_reports(messages: list[Message]) -> None:
        print("fired", messages[0].value)
        stop.set()

    worker.run(stop=stop, no_signals=True)
