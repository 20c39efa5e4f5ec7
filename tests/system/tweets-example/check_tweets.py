"""check_tweets.py [one | three]: runs the compose files of examples/tweets as they are, and disturbs them.  run.sh prepares it."""
import collections
import json
import random
import re
import sys
import time
from typing import Callable

import harness
from compose_project import ComposeProject, demand_no_warnings
from containers import Failure, engine, run
from waiting import poll

SETUPS = {'one': ('docker-compose.yml', ['broker']), 'three': ('docker-compose.three.yml', ['broker-1', 'broker-2', 'broker-3'])}
PRODUCERS = ['producer-2.11', 'producer-3']
RELEASES = ['1.4.7', '2.0.2', '3.0.13']  # of kafka-python
CONSUMERS = [*(f'store-{release}' for release in RELEASES), 'shout', 'balance']
ROUND = 3000  # What a producer sends at a start.
SECONDS = 120
BUILD_SECONDS = 1800
STALL_SECONDS = 2.5  # Each store sends a heartbeat within this time.


class Example(ComposeProject):
    def __init__(self, file: str, brokers: list[str]) -> None:
        super().__init__('tweets', f'{harness.ROOT}/examples/tweets/{file}')
        self.brokers = brokers

    def running(self, services: list[str], may_finish: bool = False) -> list[str]:
        """The balance does not show a store that has crashed, because the others take over its partitions."""
        states = engine('inspect', '--format', '{{.State.Running}} {{.State.ExitCode}}', *map(self.container, services)).splitlines()
        for service, state in zip(services, states, strict=True):
            if state.startswith('false') and not (may_finish and state == 'false 0'):
                raise Failure(f'{service} has ended with exit code {state.split()[1]}')
        return [service for service, state in zip(services, states, strict=True) if state.startswith('true')]

    def wait_until(self, what: str, condition: Callable[[], object]) -> None:
        if not poll(lambda: self.running(self.brokers + CONSUMERS) and condition(), SECONDS, 1):
            raise Failure(f'waited {SECONDS} s until {what}')

    def query(self, sql: str) -> list[list[str]]:
        script = 'import json, sqlite3, sys; print(json.dumps(sqlite3.connect("/data/tweets.sqlite", timeout=30).execute(sys.argv[1]).fetchall()))'
        return json.loads(engine('exec', self.container('balance'), 'python3', '-c', script, sql))

    def shares(self) -> collections.Counter[str]:
        return collections.Counter({release: int(count) for release, count in self.query('SELECT stored_by, COUNT(*) FROM tweets GROUP BY 1')})

    def demand_flow(self) -> None:
        """Each store must store further tweets.  Producers that have finished start another round."""
        def has_each_stored() -> bool:
            if not self.running(PRODUCERS, may_finish=True) and self.has_balance():
                engine('start', *map(self.container, PRODUCERS))
            return sorted(self.shares() - before) == RELEASES

        self.wait_until('the first tweets flow', lambda: 'so far' in self.log('balance'))
        before = self.shares()
        self.wait_until(f'each store has more than {dict(before)}', has_each_stored)

    def has_balance(self) -> bool:
        return re.search(r'(?s)so far(?!.*so far).*\| records ', self.log('balance')) is not None

    def demand_balance(self) -> int:
        """Compares the printed balance with the producers' logs, the database, and the topics as a client on the host reads them."""
        self.wait_until('the producers have finished', lambda: not self.running(PRODUCERS, may_finish=True))
        totals = {name.replace('producer', 'scala'): int(re.findall(r'of (\d+) tweets are', self.log(name))[-1]) for name in PRODUCERS}
        sent = sorted(f'{name}/{number + 1}' for name, total in totals.items() for number in range(total))
        self.wait_until(f'the balance has {len(sent)} tweets', lambda: f'produced {len(sent)},' in self.log('balance') and self.has_balance())
        tweets, shouted = read_from_host('tweets'), read_from_host('tweets-shouted')
        expected = [f'produced {len(sent)}, stored {len(sent)}, duplicates 0, lost 0',
                    f'records {len(tweets)}, shouted {len(tweets)}, duplicates 0, lost 0']
        printed = re.findall(r'\| ((?:produced|records) .*)', self.log('balance'))[-2:]
        print('   ', '; '.join(printed), flush=True)
        if printed != expected:
            raise Failure(f'expected the balance {expected}')
        if sorted(tweet for (tweet,) in self.query('SELECT id FROM tweets')) != sent or sorted(set(tweets)) != sent or shouted != tweets:
            raise Failure('the database or the topics have other tweets than the producers have sent')
        return len(sent)

    def kill_and_start(self, *services: str) -> None:
        for verb in 'kill', 'wait', 'start':
            engine(verb, *map(self.container, services))


def read_from_host(topic: str) -> list[str]:
    lines = run('kcat', '-b', '127.0.0.1:9092', '-C', '-t', topic, '-e', '-q', '-X', 'isolation.level=read_committed').splitlines()
    return sorted(json.loads(line)['id'] for line in lines)


def tell_story(example: Example) -> None:
    started = time.monotonic()

    def step(text: str) -> None:
        print(f'{time.monotonic() - started:3.0f} s  {text}', flush=True)

    step('up')
    example.compose('up', '-d')
    if (first := example.demand_balance()) != 2 * ROUND:
        raise Failure(f'the first start has sent {first} tweets')
    demand_no_warnings(example.log(*example.brokers))

    step('down and up')
    example.compose('down')
    example.reserve_lowest_addresses(len(example.brokers))
    example.compose('up', '-d')
    example.demand_flow()
    demand_no_warnings(example.log(*example.brokers))

    step('restart of the brokers, under the running clients')
    example.restart_elsewhere(*example.brokers)
    example.demand_flow()

    step(f'kill -9 of {(broker := random.choice(example.brokers))}, with requests that wait for it')
    engine('pause', example.container(broker))
    time.sleep(STALL_SECONDS)
    example.kill_and_start(broker)
    example.demand_flow()

    step('kill -9 of store-1.4.7 and shout')
    example.kill_and_start('store-1.4.7', 'shout')
    example.demand_flow()

    step('restart of all')
    example.compose('restart')
    example.demand_flow()
    if example.demand_balance() < first + 2 * ROUND:
        raise Failure('the tweets from before `down` are not in the balance')


def passes(name: str) -> bool:
    print(f'{name}: building', flush=True)
    try:
        with Example(*SETUPS[name]) as example:
            example.compose('build', *PRODUCERS, *CONSUMERS, seconds=BUILD_SECONDS)
            tell_story(example)
    except Failure as failure:
        print(f'FAILED: {failure}')
        return False
    return True


if __name__ == '__main__':
    results = [passes(name) for name in sys.argv[1:] or SETUPS]
    print(f'{results.count(True)} passed, {results.count(False)} failed')
    sys.exit(0 if all(results) else 1)
