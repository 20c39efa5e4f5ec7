"""A client that must be served whatever the others do."""
import multiprocessing
import time

from raw_client import RawClient

ROUND_TRIP_SECONDS_MAX = 5  # of the well-behaved client, while an attack goes on
ROUND_TRIPS_MIN = 3  # at the height of each attack
FORK = multiprocessing.get_context('fork')  # the other start methods would pickle a client with its own process


class Wellbehaved:
    """Produces and fetches in a process of its own: hostile sockets must not use up its descriptors, nor its interpreter's lock."""

    def __init__(self, port):
        self.count = FORK.Value('l', 0)
        self.slowest = FORK.Value('d', 0.0)
        self.failure = FORK.Array('c', 200)
        self.process = FORK.Process(target=self.run, args=(port,), daemon=True)
        self.process.start()

    def run(self, port):
        try:
            client = RawClient(port)
            while True:
                begun = time.monotonic()
                value = b'%d' % self.count.value
                offset = client.produce('good', value)
                if client.fetch('good', offset) != value:
                    raise ValueError('offset %d is not what was produced' % offset)
                with self.count.get_lock():
                    self.count.value += 1
                self.slowest.value = max(self.slowest.value, time.monotonic() - begun)
                time.sleep(0.005)
        except (OSError, EOFError, ValueError) as error:
            self.failure.value = str(error).encode()[:199]

    def expect_going(self):
        """Some more round trips, and since the last call none that failed or took long."""
        target = self.count.value + ROUND_TRIPS_MIN
        deadline = time.monotonic() + ROUND_TRIPS_MIN * ROUND_TRIP_SECONDS_MAX
        while self.count.value < target and not self.failure.value and time.monotonic() < deadline:
            time.sleep(0.01)
        if self.failure.value:
            return 'the well-behaved client failed: ' + self.failure.value.decode()
        if self.count.value < target:
            return 'the well-behaved client stands still'
        slowest, self.slowest.value = self.slowest.value, 0.0
        return 'a round trip took %.1f s' % slowest if slowest > ROUND_TRIP_SECONDS_MAX else None
