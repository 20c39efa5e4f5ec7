"""Runs the tasks with the clients on a cluster of three brokers."""
import concurrent.futures
import contextlib
import os
import time
from collections.abc import Iterator, Sequence
from typing import NamedTuple

import harness
from client_process import ClientProcess
from observer import Observer
from tables import Cell, Outcomes
from task import DELETING, Context, outcome

from compat.apache.releases.real_release import RealCluster

# They register their tasks. The first ones may wait long, so they start first.
import record_tasks  # noqa: F401
import coordinator_tasks  # noqa: F401
import admin_tasks  # noqa: F401

HOME = os.path.join(harness.ROOT, 'build', 'compat', 'release-outcomes')
RELEASES = {'1.1': '1.1.1', '2.8': '2.8.2', '3.9': '3.9.2', '4.4': '4.4.0'}
ROLES = {1: harness.BOTH, 2: 'broker', 3: 'broker'}
# The periodic cleanup of unused groups must not happen during a task.
PROPERTIES = {'num.partitions': 2, 'offsets.topic.num.partitions': 1, 'transaction.state.log.num.partitions': 1, 'offsets.retention.check.interval.ms': 86_400_000}
# A busy machine must not cost a JVM its place in the cluster. The cleaner's default buffer would take a quarter of the heap.
JVM_PROPERTIES = {'zookeeper.session.timeout.ms': 60_000, 'zookeeper.connection.timeout.ms': 60_000, 'broker.session.timeout.ms': 60_000,
                  'initial.broker.registration.timeout.ms': 300_000, 'log.cleaner.dedupe.buffer.size': 2 << 20}
START_SECONDS = 300
TASKS_AT_ONCE = 4  # for each client


class Run(NamedTuple):
    outcomes: Outcomes
    failures: Outcomes  # why a cell has no outcome


@contextlib.contextmanager
def started(release: str, is_real: bool) -> Iterator[harness.Cluster]:
    home = os.path.join(HOME, ('apache-' if is_real else 'odradek-') + release)
    if is_real:
        cluster: harness.Cluster = RealCluster(RELEASES[release], home, {**PROPERTIES, **JVM_PROPERTIES}, ROLES)
    else:
        cluster = harness.Cluster(harness.Odradek, home, {**PROPERTIES, 'odradek.as.version': release, 'odradek.durability': 'relaxed'}, ROLES)
    try:
        for node in cluster.nodes.values():
            node.start_timeout_seconds = START_SECONDS
        cluster.start()
        yield cluster
        cluster.check_alive()
    finally:
        for node in cluster.nodes.values():
            node.kill()


def run_client(release: str, client: ClientProcess, observer: Observer, tasks: Sequence[str], round_number: int, run: Run) -> None:
    def run_task(name: str) -> None:
        cell = Cell(release, client.name, name)
        try:
            if text := outcome(name, Context(f'{name}-{client.name.replace(".", "-")}-{round_number}', client, observer)):
                run.outcomes[cell] = text
        except harness.BrokerError as error:
            run.failures[cell] = str(error)

    with concurrent.futures.ThreadPoolExecutor(TASKS_AT_ONCE) as pool:
        list(pool.map(run_task, tasks))


def run_release(release: str, is_real: bool, clients: Sequence[str], tasks: Sequence[str], rounds: int) -> list[Run]:
    """The rounds share the cluster and the clients' processes."""
    runs, start = [], time.monotonic()
    with started(release, is_real) as cluster:
        observer = Observer(cluster)
        observer.warm_up()
        processes = [ClientProcess(client, cluster.bootstrap, cluster.home) for client in clients]
        try:
            for number in range(1, rounds + 1):
                run = Run({}, {})
                for phase in ([name for name in tasks if name not in DELETING], [name for name in tasks if name in DELETING]):
                    with concurrent.futures.ThreadPoolExecutor(len(processes)) as pool:
                        for future in [pool.submit(run_client, release, process, observer, phase, number, run) for process in processes]:
                            future.result()
                runs.append(run)
                print(f'{cluster.name} {release}, round {number} of {rounds}: {len(run.outcomes)} outcomes after {time.monotonic() - start:.0f} s', flush=True)
        finally:
            for process in processes:
                harness.end_program(process.process)
    return runs
