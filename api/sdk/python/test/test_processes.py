"""The Python client in several processes. Runs against the server at REGENT_URL."""

import multiprocessing
import os
import pickle
import unittest

import httpx

from regent import Batcher, Item, Regent, RegentError, RolledBack

URL = os.environ["REGENT_URL"]
fork = multiprocessing.get_context("fork")


def push_invalid() -> None:
    Regent(URL).push("\x01", Item(1))


class Processes(unittest.TestCase):
    def test_a_child_has_its_own_connections_and_a_working_batcher(self) -> None:
        regent = Regent(URL, timeout=20)
        http = regent.rest.get_httpx_client()
        batcher = Batcher(regent, self.id())
        batcher.push(Item("parent"))

        def address() -> object:
            return http.get("/livez").extensions["network_stream"].get_extra_info("client_addr")

        def child() -> None:
            self.assertNotEqual(address(), parents)
            batcher.push(Item("child"))
            batcher.close()

        parents = address()
        process = fork.Process(target=child, daemon=True)
        process.start()
        process.join(30)
        self.assertEqual(process.exitcode, 0)
        self.assertEqual(address(), parents)
        batcher.close()
        popped = http.get(f"/api/v1/pop/queue/{self.id()}", params={"batch": 9}).json()
        self.assertEqual([m["data"] for m in popped["messages"]], ["parent", "child"])

    def test_errors_can_be_pickled(self) -> None:
        with self.assertRaises(httpx.UnsupportedProtocol) as caught:
            Regent("").push("q", Item(1))
        for error in (RegentError("text", 503, "QN503", True, 2), RolledBack("text", "duplicate")):
            copy = pickle.loads(pickle.dumps(error))
            self.assertEqual((type(copy), str(copy), vars(copy)), (type(error), str(error), vars(error)))
        self.assertEqual(str(pickle.loads(pickle.dumps(caught.exception))), str(caught.exception))
        with fork.Pool(1) as pool, self.assertRaisesRegex(RegentError, "queue"):
            pool.apply_async(push_invalid).get(30)
