"""A controller and three brokers with one partition of several segments, whose files a story damages."""
from pathlib import Path

from cluster import Cluster
from harness import expect_equal

BROKERS = (1, 2, 3)
TOPIC = 'orders'
SEGMENTS = 4
VALUE_BYTES = 600_000  # a segment has room for one record


def without_padding(log: bytes) -> bytes:
    """Drops the zeros with which a running broker may fill up the page of the last batch."""
    end = 0
    while length := int.from_bytes(log[end + 8:end + 12], 'big'):
        end += 12 + length
    return log if any(log[end:]) else log[:end]


class Orders(Cluster):
    """The value of each record is its number, which is also the offset of its segment."""

    def __init__(self, name: str) -> None:
        super().__init__(name, ('broker', 'broker', 'broker', 'controller'), properties={'odradek.durability': 'fsync'})
        self.written: list[int] = []

    def fill(self) -> None:
        """Starts the nodes, and writes the segments. Broker 1 leads."""
        self.bring_up()
        self.command('kafka-topics', '--create', '--topic', TOPIC, '--replica-assignment', '1:2:3', '--config', 'min.insync.replicas=2',
                     '--config', 'segment.bytes=1048576')
        for _ in range(SEGMENTS):
            self.produce()

    def produce(self) -> None:
        number = max(self.written, default=-1) + 1
        self.command('produce', TOPIC, '--wait', '30s', text=str(number).zfill(VALUE_BYTES))
        self.written.append(number)

    def consume(self) -> list[int]:
        return [int(value[-9:]) for value in self.command('consume', TOPIC, '-o', 'start', '-e').split()]

    def state(self, field: str) -> list[int]:
        """The brokers that kafka-topics shows as Leader, Isr or Elr."""
        line = self.command('kafka-topics', '--describe', '--topic', TOPIC).splitlines()[1]
        numbers = line.partition(f'\t{field}:')[2].partition('\t')[0].strip().split(',')
        return sorted(int(number) for number in numbers if number.isdigit())

    def folder(self, broker: int) -> Path:
        return Path(self.nodes[broker].data, f'{TOPIC}-0')

    def segment(self, broker: int, offset: int) -> Path:
        return self.folder(broker) / f'{offset:020}.log'

    def files(self, broker: int, *patterns: str) -> list[str]:
        return sorted(path.name for pattern in patterns for path in self.folder(broker).glob(pattern))

    def batches(self, broker: int) -> bytes:
        return b''.join((self.folder(broker) / name).read_bytes() for name in self.files(broker, '*.log'))

    def until_logged(self, broker: int, words: str) -> None:
        self.until(f'broker {broker} logs "{words}"', lambda: words in Path(self.nodes[broker].log).read_text())

    def until_whole(self) -> None:
        """All replicas are in sync and equal, none has a mark or kept files, and clients write and read."""
        self.until_all_see(self.brokers)
        self.until_healthy()
        self.until('marks and kept files are gone',
                   lambda: not any(self.files(broker, '*.suspect', '*.kept', 'incomplete', '*.untrusted') for broker in BROKERS))
        self.produce()
        expect_equal('records', self.consume(), self.written)
        logs = {broker: without_padding(self.batches(broker)) for broker in BROKERS}
        expect_equal('brokers whose segments differ from those of broker 1', [broker for broker in BROKERS if logs[broker] != logs[1]], [])
