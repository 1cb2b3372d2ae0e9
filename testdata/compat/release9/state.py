"""Written against the Python client of release 9."""

import sys

from regent import Item, Regent, RolledBack, Transaction

url, token, queue = sys.argv[1:]
regent = Regent(url, token)

keys = regent.kv(queue)
keys.put("count", 40, ttl=3600)
print("count", keys.increment("count", 2).value)
print("conflict", keys.put("count", 0, expect=0).reason)

timers = regent.timers(queue)
timers.schedule("later", 100, delay=3600)
print("timers", *(timer.timer_key for timer in timers.list()))

transaction = Transaction().put(queue, "once", True, expect=0).push(queue, Item(5)).cancel(queue, "later")
regent.commit(transaction)
try:
    regent.commit(transaction)
except RolledBack as error:
    print("repeated", error.reason)

stream = regent.stream(queue, queue)
for _ in range(2):
    cycle = stream.next(batch=1)
    assert cycle
    cycle.put("total", cycle.state.get("total", 0) + cycle.messages[0].value)
    stream.commit(cycle)
    print("total", cycle.state["total"])
    timers.schedule("now", 7, delay=0)
