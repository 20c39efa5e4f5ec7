"""What `./dev bench scale` reads of processes: processor time, memory, and how long a shard keeps a client waiting."""
import contextlib
import glob
import multiprocessing
import os
import time
from collections.abc import Callable, Iterable, Sequence
from multiprocessing.connection import Connection

import scale_requests

import harness  # rivals has added tests/lib to the path
from waiting import poll

PATIENCE_SECONDS = 600
IDLE_CORES = 0.1


def cpu_ms(pids: Iterable[int]) -> float:
    """Of all threads. The number of a process's clock is that of clock_getcpuclockid()."""
    return sum(time.clock_gettime(~pid << 3 | 2) for pid in pids) * 1000


def thread_ms(task: str) -> float:
    with open(task + '/schedstat') as file:
        return int(file.read().split()[0]) / 1e6


def threads_ms(pids: Iterable[int]) -> dict[str, float]:
    """By the folder of each thread in /proc."""
    times = {}
    for task in (task for pid in pids for task in glob.glob(f'/proc/{pid}/task/*')):
        with contextlib.suppress(OSError):  # it has ended
            times[task] = thread_ms(task)
    return times


def own_memory_mib(pid: int) -> float:
    """Resident, without mapped files."""
    with open(f'/proc/{pid}/status') as file:
        return next(int(line.split()[1]) for line in file if line.startswith('RssAnon')) / 1024


def until(what: str, condition: Callable[[], bool], pause_seconds: float = 0.2) -> None:
    if not poll(condition, PATIENCE_SECONDS, pause_seconds):
        raise harness.BrokerError(f'not within {PATIENCE_SECONDS} s: {what}')


def settle(pids: Sequence[int]) -> None:
    """Waits until the processes have finished what they do in the background."""
    def is_idle() -> bool:
        before = cpu_ms(pids)
        time.sleep(0.5)
        return cpu_ms(pids) - before < IDLE_CORES * 500 * len(pids)
    until('the brokers are idle', is_idle, 0)


def ask_all_the_time(port: int, pid: int, parent: Connection) -> None:
    # Or the broker's work would count while this process waits for a processor.
    with contextlib.suppress(PermissionError):
        os.sched_setscheduler(0, os.SCHED_FIFO, os.sched_param(1))
    client, longest = scale_requests.connect(port), 0.0
    parent.send(None)
    while not parent.poll(0.002):
        before = thread_ms(f'/proc/{pid}/task/{pid}')
        client.call(scale_requests.API_VERSIONS)
        longest = max(longest, thread_ms(f'/proc/{pid}/task/{pid}') - before)
    parent.send(longest)


def longest_turn_ms(nodes: Sequence[harness.Node], work: Callable[[], object]) -> float:
    """The most processor time that a first shard has used while a client waited for ApiVersions, until the nodes are idle again."""
    pipes = [multiprocessing.Pipe() for _ in nodes]
    askers = [multiprocessing.Process(target=ask_all_the_time, args=(node.port, node.launched.pid, theirs), daemon=True)
              for node, (_, theirs) in zip(nodes, pipes, strict=True)]
    for asker, (ours, theirs) in zip(askers, pipes, strict=True):
        asker.start()
        theirs.close()
        ours.recv()
    work()
    settle([node.launched.pid for node in nodes])
    for ours, _ in pipes:
        ours.send(None)
    return float(max(ours.recv() for ours, _ in pipes))
