"""The benchmarks of jobs with steps, which cmd/peers/steps.go controls.

The program prints "ready" after its warm-up, and again when the measured work is done. It then checks that work, and
prints its report when standard input is closed.
"""

import json
import logging
import os
import resource
import statistics
import sys
import threading
import time
from collections.abc import Callable, Iterator
from concurrent.futures import ThreadPoolExecutor
from pathlib import Path
from typing import Any

import psycopg
import sqlalchemy
from sqlalchemy.orm import Session, sessionmaker

import regent

STEPS_OF_A_JOB = 10
INSERT = sqlalchemy.text("INSERT INTO effects VALUES (:job, :step)")

Config = dict[str, Any]
Counts = dict[str, float]


def query(config: Config, text: Any) -> Any:
    """Return the first value of a statement, on a connection of its own."""
    with psycopg.connect(config["dsn"], autocommit=True) as connection:
        cursor = connection.execute(text)
        return cursor.fetchall()[0][0] if cursor.description else None


def wait_until(condition: Callable[[], object], pause: float) -> None:
    while not condition():
        time.sleep(pause)


def measure(work: Callable[[], object]) -> None:
    """Run the measured part when the controller asks for it."""
    print("ready", flush=True)
    sys.stdin.readline()
    work()
    print("ready", flush=True)


def start_worker(client: regent.Regent) -> None:
    threading.Thread(target=client.work, kwargs={"no_signals": True}, daemon=True).start()


def engine_of(config: Config) -> sqlalchemy.Engine:
    return sqlalchemy.create_engine(
        "postgresql+psycopg://", creator=lambda: psycopg.connect(config["dsn"]), pool_size=config["connections"]
    )


def regent_steps(config: Config) -> Callable[[range], None]:
    """Return a function that enqueues jobs, and returns when they have completed."""
    client, sessions, ended = regent.Regent(config["url"]), sessionmaker(engine_of(config)), threading.Semaphore(0)

    def insert(job: int, step: int) -> Callable[[Session], int]:
        def run(session: Session) -> int:
            session.execute(INSERT, {"job": job, "step": step})
            return step

        return run

    @client.task("bench", steps=True, concurrency=config["handlers"])
    def task(job: int) -> None:
        for step in range(STEPS_OF_A_JOB):
            if config["via"] == "transaction":
                regent.step(f"step-{step}", insert(job, step), transaction=sessions.begin)
            else:
                regent.step(f"step-{step}", step.__int__)
        ended.release()

    def run_jobs(jobs: range) -> None:
        handles = task.enqueue_many(jobs)
        for _ in jobs:
            ended.acquire()
        for handle in handles[-config["handlers"] :]:
            wait_until(lambda: handle.status().state == "completed", 0.005)  # noqa: B023

    start_worker(client)
    return run_jobs


def dbos_steps(config: Config) -> Callable[[range], None]:
    """Like regent_steps. Threads call the workflows directly, which saves DBOS the work and the polling of a queue."""
    from dbos import DBOS, SQLAlchemyDatasource

    DBOS(config={"name": "bench", "system_database_url": config["dsn"], "log_level": "ERROR"})
    source = SQLAlchemyDatasource.create(config["dsn"], engine=engine_of(config))

    @source.transaction(isolation_level="READ COMMITTED")
    def insert(job: int, step: int) -> int:
        source.sql_session().execute(INSERT, {"job": job, "step": step})
        return step

    @DBOS.step()
    def plain(_job: int, step: int) -> int:
        return step

    @DBOS.workflow()
    def workflow(job: int) -> None:
        for step in range(STEPS_OF_A_JOB):
            (insert if config["via"] == "transaction" else plain)(job, step)

    def run_jobs(jobs: range) -> None:
        with ThreadPoolExecutor(config["handlers"]) as threads:
            list(threads.map(workflow, jobs))

    DBOS.launch()
    return run_jobs


def steps(config: Config) -> Counts:
    query(config, "CREATE TABLE effects (job integer, step integer, PRIMARY KEY (job, step))")
    run_jobs = (dbos_steps if config["system"] == "dbos" else regent_steps)(config)
    run_jobs(range(-100, 0))
    measure(lambda: run_jobs(range(config["backlog"] // STEPS_OF_A_JOB)))
    if config["via"] == "transaction":
        assert query(config, "SELECT count(*) FROM effects WHERE job >= 0") == config["backlog"]
    return {}


def buffers(config: Config) -> int:
    time.sleep(11)  # an idle session reports its counts within ten seconds
    return int(query(config, "SELECT blks_hit + blks_read FROM pg_stat_database WHERE datname = current_database()"))


def children(config: Config) -> Counts:
    client, ended, woke = regent.Regent(config["url"]), threading.Event(), threading.Event()
    delays: list[float] = []

    @client.task("child")
    def child(_document: int) -> None:
        pass

    def items(count: int, fails: bool) -> Iterator[int]:
        for item in range(count):
            if fails and item > count // 2:
                raise OSError("interrupted")
            yield item

    @client.task("parent", steps=True, backoff=0)
    def parent(count: int) -> None:
        child.spawn_many("parts", items(count, regent.current_job().attempt == 1)).wait()
        ended.set()

    @client.task("other", steps=True)
    def other(_number: int) -> None:
        regent.wait_for_signal("go")
        woke.set()

    def run_parent(count: int) -> None:
        ended.clear()
        parent.enqueue(count)
        while not ended.wait(count / 10_000):
            job = other.enqueue(0)
            wait_until(lambda: job.status().run_at, 0.1)  # noqa: B023
            woke.clear()
            began = time.monotonic()
            job.send_signal("go")
            woke.wait()
            delays.append(1000 * (time.monotonic() - began))

    start_worker(client)
    run_parent(2000)
    delays.clear()
    buffers_before, memory_before = buffers(config), resource.getrusage(resource.RUSAGE_SELF).ru_maxrss
    measure(lambda: run_parent(config["backlog"]))
    counts = {
        "buffers/child": (buffers(config) - buffers_before) / config["backlog"],
        "MB more in the worker": (resource.getrusage(resource.RUSAGE_SELF).ru_maxrss - memory_before) / 1024,
        "median ms of a signal": statistics.median(delays),
    }
    assert query(config, "SELECT count(*) FROM queen.jobs WHERE task = 'child'") == config["backlog"] + 2000
    return counts


def postgres_seconds(config: Config) -> float:
    """Return the CPU time of PostgreSQL's processes, including those that have ended."""
    postmaster = Path(query(config, "SHOW data_directory"), "postmaster.pid").read_text().split()[0]
    ticks = 0
    for path in Path("/proc").glob("[0-9]*/stat"):
        try:
            fields = path.read_text().rsplit(")", 1)[1].split()  # see proc_pid_stat(5)
        except OSError:
            continue
        if postmaster in (path.parent.name, fields[1]):
            ticks += sum(map(int, fields[11:15]))
    return ticks / os.sysconf("SC_CLK_TCK")


def sleepers(config: Config) -> Counts:
    client, asleep = regent.Regent(config["url"]), threading.Semaphore(0)

    @client.task("bench", steps=True, concurrency=config["handlers"], max_concurrency=config["handlers"])
    def task(days: int) -> None:
        try:
            regent.sleep("month", days * 86400)
        finally:
            asleep.release()

    def put_to_sleep() -> None:
        for first in range(0, config["backlog"], 1000):
            task.enqueue_many([30] * min(1000, config["backlog"] - first))
        for _ in range(config["backlog"]):
            asleep.acquire()

    start_worker(client)
    measure(put_to_sleep)
    task.enqueue(0).wait(10)  # they hold no slot
    time.sleep(40)
    before = postgres_seconds(config)
    time.sleep(60)
    used = postgres_seconds(config) - before
    status = query(config, "SELECT to_json(s) FROM queen.task_status s")
    assert status["health"] in ("idle", "active") and status["postponed"] == config["backlog"], status
    return {"% of a core while they sleep": 100 * used / 60}


def main() -> None:
    config = json.loads(sys.stdin.readline())
    logging.disable()  # the interruption of a spawn is intended
    counts = {"children": children, "sleepers": sleepers}.get(config["via"], steps)(config)
    sys.stdin.read()
    print(json.dumps({"handled": config["backlog"], "counts": counts}), flush=True)
    os._exit(0)


if __name__ == "__main__":
    main()
