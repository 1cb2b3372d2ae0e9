"""The published client queen-mq, unchanged, against the server at REGENT_URL."""

import asyncio
import os
import unittest
from typing import Any

from queen import Queen, Stream

URL = os.environ["REGENT_URL"]


class QueenMQ(unittest.IsolatedAsyncioTestCase):
    async def asyncSetUp(self) -> None:
        asyncio.get_running_loop().set_debug(False)
        self.queen: Any = Queen(url=URL)
        self.addAsyncCleanup(self.queen.close)

    async def receive(self, queue: str, count: int) -> list[Any]:
        """Consume at least count messages."""
        messages: list[Any] = []
        async with asyncio.timeout(90):
            while len(messages) < count:
                if batch := await self.queen.queue(queue).batch(100).wait(True).timeout_millis(1000).pop():
                    await self.queen.ack(batch)
                    messages += batch
        return messages

    async def start(self, stream: Any, name: str) -> Any:
        runner = await stream.run(name, url=URL, subscription_mode="all", batch_size=3, max_wait_millis=100)
        self.addAsyncCleanup(runner.stop)
        return runner

    async def test_keys(self) -> None:
        kv = self.queen.kv
        first = await kv.put("app", "user/1", {"name": "é"}, ttl_seconds=3600)
        self.assertEqual((await kv.get("app", "user/1"))["value"], {"name": "é"})
        self.assertEqual((await kv.put_if_absent("app", "user/1", 0, forever=True))["version"], first["version"])
        self.assertTrue(await kv.put("app", "user/1", 1, forever=True, expect=first["version"]))
        self.assertEqual((await kv.delete("app", "user/1", expect=first["version"]))["reason"], "version")
        self.assertEqual([bool(await kv.incr("app", "user/2", max=1, forever=True)) for _ in range(2)], [True, False])
        self.assertEqual([row["key"] for row in await kv.list_all("app", "user/", limit=1)], ["user/1", "user/2"])
        self.assertTrue(await kv.delete("app", "user/1"))
        self.assertEqual((await kv.get_many("app", ["user/1", "user/2"]))["missing"], ["user/1"])

    async def test_timers(self) -> None:
        timers = self.queen.timers
        for key in ("cart//1", "cart/2"):
            await timers.schedule("reminders", key, {"n": 0}, delay_ms=3_600_000)
        self.assertEqual(len(await timers.list_all("reminders", limit=1)), 2)
        self.assertTrue(await timers.peek("reminders", "cart//1"))
        self.assertEqual((await timers.cancel("reminders", "cart//1"))["status"], "cancelled")
        due = await timers.reschedule("reminders", "cart/2", {"n": 2}, delay_ms=1)
        [m] = await self.receive("reminders", 1)
        self.assertEqual((m["data"], m["id"], m["transactionId"]), ({"n": 2}, due["messageId"], due["txn"]))
        self.assertEqual(await timers.list_all("reminders"), [])

    async def test_transaction_with_keys_and_timers(self) -> None:
        results = []
        for n in (1, 2):
            await self.queen.queue("orders").push([{"data": {"n": n}}])
            tx = self.queen.transaction().ack(await self.queen.queue("orders").pop())
            tx.once("charged", "order-1", ttl_seconds=3600).queue("invoices").push([{"data": {"n": n}}])
            tx.timer("dunning").key(f"invoice-{n}").payload({}).after_ms(3_600_000).schedule()
            results.append(await tx.commit())
        self.assertEqual([r["type"] for r in results[0]["results"]], ["ack", "push", "kv", "timer"])
        self.assertEqual((results[1]["kvReason"], results[1]["failedIndex"]), ("exists", 2))
        self.assertEqual([m["data"] for m in await self.receive("invoices", 1)], [{"n": 1}])
        self.assertEqual([t["timerKey"] for t in await self.queen.timers.list_all("dunning")], ["invoice-1"])

    async def test_open_windows_survive_a_restart(self) -> None:
        stream = (
            Stream.from_(self.queen.queue("sales"))
            .window_tumbling(seconds=10, event_time=lambda m: 1_700_000_000_000 + m["data"]["second"] * 1000)
            .aggregate({"sum": lambda sale: sale["second"]})
            .to(self.queen.queue("totals"))
        )
        for seconds, total in ((range(15), sum(range(10))), (range(15, 25), sum(range(10, 20)))):
            for shop in "ab":
                await self.queen.queue("sales").partition(shop).push([{"data": {"second": s}} for s in seconds])
            runner = await self.start(stream, "revenue")
            windows = await self.receive("totals", 2)
            async with asyncio.timeout(90):
                while runner.metrics()["messagesTotal"] < 2 * len(seconds):
                    await asyncio.sleep(0.02)
            await runner.stop()
            self.assertCountEqual([(m["partition"], m["data"]["sum"]) for m in windows], [("a", total), ("b", total)])
            self.assertIsNone(runner.metrics()["lastError"])

    async def test_an_idle_window_is_flushed(self) -> None:
        await self.queen.queue("clicks").push([{"data": {"n": 1}}] * 3)
        windows = Stream.from_(self.queen.queue("clicks")).window_tumbling(seconds=1, idle_flush_ms=100)
        await self.start(windows.aggregate({"count": lambda _: 1}).to(self.queen.queue("counts")), "clicks")
        self.assertEqual([m["data"] for m in await self.receive("counts", 1)], [{"count": 3}])

    async def test_a_gate_acknowledges_part_of_a_batch(self) -> None:
        await self.queen.queue("calls").push([{"data": {"n": n}} for n in range(3)])
        gate = Stream.from_(self.queen.queue("calls")).gate(lambda call, _: call["n"] < 2)
        await self.start(gate.to(self.queen.queue("admitted")), "gate")
        self.assertEqual([m["data"]["n"] for m in await self.receive("admitted", 2)], [0, 1])


if __name__ == "__main__":
    unittest.main()
