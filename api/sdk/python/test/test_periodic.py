"""Periodic schedules. Runs against the server at REGENT_URL."""

import os
import unittest

from regent import AsyncRegent, Regent, RegentError

URL = os.environ["REGENT_URL"]


class Periodic(unittest.IsolatedAsyncioTestCase):
    def test_schedules(self) -> None:
        regent = Regent(URL)
        schedules = regent.schedules("reports")
        created = schedules.set("a/1", "@yearly", None, timezone="Asia/Tokyo", headers={"h": "v"}, catch_up="all")
        self.assertEqual((created.catch_up, created.next_[0].strftime("%m-%d %H")), ("all", "12-31 15"))
        self.assertTrue(schedules.pause("a/1").paused)
        self.assertEqual(schedules.resume("a/1").next_, created.next_)
        stored = schedules.get("a/1")
        assert stored
        self.assertEqual((stored.payload, stored.to_dict()["headers"]), (None, {"h": "v"}))
        sent = schedules.fire("a/1")
        cycle = regent.stream("reported", "reports").next(wait=60)
        assert cycle
        self.assertEqual([m.info.transaction_id for m in cycle.messages], [sent.transaction_id])

        for n in range(100):
            schedules.set(f"b{n}", "@yearly", n)
        self.assertEqual(len({s.name for s in schedules.list()}), 101)
        self.assertEqual([schedules.delete("a/1"), schedules.delete("a/1"), schedules.get("a/1")], [True, False, None])
        self.assertRaisesRegex(RegentError, "never fires", schedules.set, "never", "0 0 30 2 *", 1)
        self.assertRaisesRegex(RegentError, "crontab", schedules.set, "odd", "0 0 */2 * 1-5", 1)

    async def test_asyncio(self) -> None:
        schedules = AsyncRegent(URL).schedules("async-reports")
        self.assertIsNone(await schedules.get("a"))
        statuses = [(await schedules.set("a", "@every 1d", 1)).status for _ in range(2)]
        self.assertEqual(statuses, ["created", "unchanged"])
