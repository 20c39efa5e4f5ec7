"""What a client of ./dev cluster does.  confluent.py and kafka_python.py say how their library does it, JavaClient.java does the same.

  CLIENT BOOTSTRAP TOPIC PARTITIONS RATE

Threads: a producer, which numbers the records of each partition; a consumer group of TOPIC; a copier, which reads TOPIC and writes
TOPIC-copies in transactions, offsets included; a consumer group of TOPIC-copies.  The last two are left out for some.  They tell on stdout, a line each:

  acked PARTITION                       the brokers have acknowledged a record
  read TOPIC PARTITION OFFSET NUMBER    a group has got a record
  sent COUNT                            the producer has ended, and that many records are acknowledged
  failed TEXT                           what no client should see

A line on stdin ends the producer, the end of stdin all of them.
"""
import itertools
import sys
import threading
import time


class Work:
    def __init__(self):
        self.bootstrap, self.topic, partitions, rate = sys.argv[1:]
        self.partitions, self.rate = int(partitions), int(rate)
        self.copies = self.topic + '-copies'
        self.lock, self.acknowledged = threading.Lock(), 0
        self.is_producing, self.is_over = True, False

    def tell(self, text):
        with self.lock:
            sys.stdout.write(text + '\n')
            sys.stdout.flush()

    def records(self):
        """(partition, value) of the next record, no faster than the rate."""
        begun = time.monotonic()
        for count in itertools.count():
            if not self.is_producing:
                return
            time.sleep(max(0, begun + count / self.rate - time.monotonic()))
            yield count % self.partitions, b'%d' % (count // self.partitions)

    def acked(self, partition):
        self.acknowledged += 1
        self.tell('acked %d' % partition)

    def read(self, topic, partition, offset, value):
        self.tell('read %s %d %d %s' % (topic, partition, offset, value.decode()))

    def failed(self, error):
        self.tell('failed %s: %s' % (type(error).__name__, str(error).replace('\n', ' ')))

    def run(self, produce, consume, copy=None):
        """produce(work), consume(work, topic), copy(work): each returns when its part is over."""
        def thread(function, *arguments):
            def guarded():
                try:
                    function(self, *arguments)
                except Exception as error:  # pylint: disable=broad-except
                    self.failed(error)
            begun = threading.Thread(target=guarded)
            begun.start()
            return begun
        producer = thread(produce)
        others = [thread(consume, self.topic)]
        if copy:
            others += [thread(copy), thread(consume, self.copies)]
        sys.stdin.readline()
        self.is_producing = False
        producer.join()
        self.tell('sent %d' % self.acknowledged)
        sys.stdin.read()
        self.is_over = True
        for other in others:
            other.join()
