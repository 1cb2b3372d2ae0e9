"""How the result of a task reaches its job. Runs against the server at REGENT_URL and its database."""

import time

import httpx
from patience import PATIENCE, SLOWDOWN
from test_tasks import Case

from regent import Message, NoOutput, Transaction, current_job, within
from regent.testing import drain


class Outputs(Case):
    def test_an_output_outlasts_the_timeout_and_a_refused_route(self) -> None:
        paths: list[str] = []

        def respond(request: httpx.Request) -> httpx.Response | None:
            if (path := request.url.path.removeprefix("/api/v1/")).startswith(("ack", "outputs")):
                paths.append(path)
                if len(paths) == 1:
                    time.sleep(SLOWDOWN)
                    return httpx.Response(404)
            return None

        self.intercept(respond)
        task = self.regent.task(self.name, timeout=SLOWDOWN, retry_limit=0)(lambda number: number)
        with self.working():
            self.assertEqual([task.enqueue(number).wait(PATIENCE) for number in (0, 1)], [0, 1])
        self.assertEqual(paths, ["ack/outputs", "outputs", "ack/batch", "ack/outputs"])

    def test_outputs_precede_the_failure_that_ends_their_lease(self) -> None:
        paths: list[str] = []
        self.intercept(lambda request: paths.append(request.url.path))
        task = self.regent.task(self.name, order_by=lambda _: "key", retry_limit=0)(lambda number: 6 // number)
        jobs = task.enqueue_many([1, 2, 3, 0, 6])
        with self.assertLogs("regent", "ERROR"), self.working():
            self.assertEqual([job.wait(PATIENCE) for job in (*jobs[:3], jobs[4])], [6, 3, 2, 1])
        self.assertNotIn("/api/v1/outputs", paths)

    def test_a_proxy_refuses_the_output(self) -> None:
        self.intercept(lambda request: httpx.Response(413) if len(request.content) > 9000 else None)
        task = self.regent.task(self.name)(lambda size: "x" * size)
        large, small = task.enqueue(10_000), task.enqueue(1)
        with self.assertLogs("regent", "WARNING"):
            self.assertEqual(drain(self.regent, task), 2)
        self.assertRaises(NoOutput, large.wait, 0)
        self.assertEqual(small.wait(0), "x")

    def test_the_log_does_not_quote_a_value_that_cannot_be_stored(self) -> None:
        @self.regent.task(self.name)
        def spoil(text: str) -> str:
            current_job().set_progress(text + "\ud800")
            return text + "\ud800"

        spoil.enqueue("secret")
        with self.assertLogs("regent", "WARNING") as logs:
            drain(self.regent, spoil)
        self.assertEqual(sum("cannot be stored" in line for line in logs.output), 2)
        self.assertNotIn("secret", str(logs.output))

    def test_a_result_follows_the_functions_own_ack(self) -> None:
        @self.regent.task(self.name, order_by=lambda _: "key")  # so each ack would also complete the job before it
        def book(how: str, message: Message) -> str | None:
            if how == "HTTP":
                self.regent.commit(Transaction().ack(message))
            elif "by hand" in how:
                place = message.info.partition_id, message.info.offset, message.info.lease_id
                self.database.execute("SELECT queen.ack_offset_v1(%s, %s, %s)", place)
            elif how != "plain":
                with self.database.transaction(force_rollback=how == "rollback"):
                    within(self.database).ack(message)
                    self.assertTrue(within(self.database).job_status(message.reference).output_pending)
            self.assertRaises(TimeoutError, book.job(message.reference).wait, 0)
            return None if "nothing" in how else how

        ways = ["plain", "plain", "SQL", "plain", "HTTP", "rollback", "by hand"]
        jobs = [book.enqueue(how) for how in (*ways, "nothing", "nothing by hand")]
        with self.assertNoLogs("regent", "WARNING"):
            drain(self.regent, book)
        self.assertEqual([job.wait(0) for job in jobs], [*ways, None, None])

    def test_the_worker_says_how_to_keep_a_result_whose_reservation_is_refused(self) -> None:
        self.intercept(lambda request: httpx.Response(404) if request.url.path.endswith("/reserve") else None)

        @self.regent.task(self.name)
        def task(_: int, message: Message) -> int:
            return len(self.regent.commit(Transaction().ack(message)))

        task.enqueue(1)
        with self.assertLogs("regent", "WARNING") as logs:
            drain(self.regent, task)
        self.assertIn("call set_output in the transaction", logs.output[0])
