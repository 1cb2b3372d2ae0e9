"""Keys, timers, transactions and stream state. Runs against the server at REGENT_URL."""

import os
import threading
import unittest

import httpx

from regent import AsyncRegent, Item, Message, Regent, RegentError, RolledBack, Transaction

URL = os.environ["REGENT_URL"]
regent = Regent(URL)


class State(unittest.TestCase):
    def test_keys(self) -> None:
        kv = regent.kv("keys")
        first = kv.put("a/1", None, ttl=3600, expect=0)
        entry = kv.get("a/1")
        assert entry and entry.expires_at
        self.assertEqual((entry.value, entry.version), (None, first.version))
        self.assertEqual(kv.put("a/1", 2, expect=0).reason, "exists")
        self.assertRaisesRegex(RegentError, "has a time to live", kv.put, "a/1", 2, expect=first.version)
        renewal = Transaction().put("keys", "a/1", 2, expect=first.version)
        self.assertRaisesRegex(RegentError, "has a time to live", regent.commit, renewal)
        self.assertEqual(kv.increment("a/2", 2, max=3).value, 2)
        self.assertFalse(kv.increment("a/2", 2, max=3))
        self.assertEqual([e.key for e in kv.list("a/")], ["a/1", "a/2"])
        self.assertEqual([e.key for e in kv.list(limit=1)], ["a/1"])
        self.assertTrue(kv.delete("a/1", expect=first.version))
        self.assertIsNone(kv.get("a/1"))
        self.assertRaisesRegex(RegentError, "ttlSeconds.*400 kv_bad_request", kv.put, "a/1", 1, ttl=0)

    def test_only_reads_are_repeated_after_a_lost_response(self) -> None:
        client, failures = Regent(URL), [False, True, True]

        def lose(response: httpx.Response) -> None:
            if response.url.path != "/livez" and failures.pop():
                raise httpx.ReadError("lost")

        client.rest.get_httpx_client().event_hooks = {"response": [lose]}
        self.assertRaises(httpx.ReadError, client.kv("lost").increment, "n")
        self.assertEqual([e.value for e in client.kv("lost").list()], [1])

    def test_timers(self) -> None:
        timers = regent.timers("later")
        for key in ("a/b c", ".."):
            scheduled = timers.schedule(key, {"n": 1}, delay=3600, partition="p")
            timer = timers.get(key)
            assert timer
            self.assertEqual((timer.message_id, timer.partition), (scheduled.message_id, "p"))
        self.assertEqual([t.timer_key for t in timers.list("a/")], ["a/b c"])
        self.assertEqual([timers.cancel(".."), timers.cancel(".."), timers.get("..")], [True, False, None])

    def test_transaction_in_a_handler(self) -> None:
        regent.push("payments", Item(5), Item(7))
        stop = threading.Event()

        def handle(m: Message) -> None:
            if m.value == 7:
                stop.set()
            tx = Transaction().ack(m).increment("tx", "sum", m.value).push("paid", Item(m.value)).delete("tx", "none")
            regent.commit(tx.schedule("receipts", str(m.value), m.value, delay=3600))

        with self.assertNoLogs("regent", "WARNING"):
            regent.consume("payments", handle, stop=stop)
        with self.assertRaises(RolledBack) as raised:
            regent.commit(Transaction().cancel("receipts", "5").put("tx", "sum", 0, expect=0))
        self.assertEqual(raised.exception.reason, "kv_precondition")
        self.assertEqual([e.value for e in regent.kv("tx").list()], [12])
        self.assertEqual(len(regent.timers("receipts").list()), 2)

    def test_stream(self) -> None:
        regent.push("sales", Item(40), Item(2))
        stream = regent.stream("revenue", "sales")
        while cycle := stream.next(batch=1, wait=0):
            cycle.put("total", cycle.state.get("total", 0) + cycle.messages[0].value)
            cycle.push("totals", Item(cycle.state["total"]))
            stream.commit(cycle)
            self.assertRaises(RolledBack, stream.commit, cycle)
        output = regent.stream("reader", "totals").next()
        assert output
        self.assertEqual([m.value for m in output.messages], [40, 42])

    def test_window_is_emitted_once(self) -> None:
        regent.push("clicks", Item(1), Item(2))
        stream = regent.stream("counts", "clicks")
        first = stream.next(batch=1, wait=0)
        assert first
        first.put("w", {"windowEnd": 10})
        stream.commit(first)
        leased, flush = stream.next(wait=0), stream.open(first.partition_id)
        assert leased
        for cycle in leased, flush:
            cycle.delete("w")
            cycle.push("counted", Item(1))
        stream.commit(flush)
        self.assertRaises(RolledBack, stream.commit, leased)
        again = stream.next(wait=0)
        assert again, "the batch returns without waiting for its lease to expire"
        self.assertEqual([m.value for m in again.messages], [2])
        for end in 20, 30:  # a cycle's own commit does not make it stale
            flush.put("w", {"windowEnd": end})
            stream.commit(flush)
        self.assertEqual([p.partition_id for p in stream.partitions()], [first.partition_id])
        self.assertEqual([len(stream.partitions(ripe_at_or_before=end)) for end in (0, 29, 30)], [0, 0, 1])


class AsyncState(unittest.IsolatedAsyncioTestCase):
    async def test_every_resource(self) -> None:
        async with AsyncRegent(URL) as client:
            await client.commit(Transaction().put("async", "n", 1).schedule("async", "t", 1, delay=3600))
            self.assertEqual((await client.kv("async").increment("n")).value, 2)
            self.assertEqual((await client.timers("async").schedule("t", "é", delay=0)).status, "rescheduled")
            stream = client.stream("async", "async")
            cycle = await stream.next(wait=60)
            assert cycle
            cycle.put("last", cycle.messages[0].value)
            await stream.commit(cycle)
            flush = await stream.open(cycle.partition_id)
            self.assertEqual(flush.state, {"last": "é"})
            flush.delete("last")
            await stream.commit(flush)
            self.assertEqual((await stream.open(cycle.partition_id)).state, {})
