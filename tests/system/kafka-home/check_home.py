"""check_home.py [STORY...]: runs each story of stories.sh on a machine of its own, because Kafka's files have fixed ports and paths."""
import functools
import re
from pathlib import Path

import harness
import machines

STORIES = Path(__file__).with_name('stories.sh').read_text(encoding='utf-8')


def run(machine: machines.Machine, script: str) -> None:
    machine.write('stories.sh', STORIES)
    machine.run(f'source stories.sh; {script}')


def story(name: str) -> None:
    with machines.Network() as network:  # brokers advertise the machine's name
        run(network.add(1), f'story_{name}')


def manual() -> None:
    page = Path(harness.ROOT, 'docs/reference/kafka-home.md').read_text(encoding='utf-8')
    with machines.Machine() as machine:
        run(machine, '\n'.join(re.findall(r'(?ms)^```sh\n(.*?)^```$', page)) + 'says orders odradek topic list --wait 30s')


def two_machines() -> None:
    with machines.Network() as network:
        first, second = network.add(1), network.add(2)
        run(first, 'home 2.8; zookeeper 2181; zookeeper 2182 clientPortAddress=10.0.0.1; zookeeper 2183 clientPortAddress=localhost')
        run(first, 'says "INFO binding to port /10.0.0.1:2182" cat 2182.log; says "binding to port localhost/127.0.0.1:2183" cat 2183.log')
        run(second, 'home 2.8; refuses clientPortAddress=10.0.0.1 kafka-server-start.sh "$(properties 1 node1:2181)"; broker 1 node1:2182')
        run(first, 'says "^.1.$" zookeeper-shell.sh node1:2182 ls /brokers/ids')


def main() -> int:
    harness.Odradek.prepare()
    if not machines.are_possible():
        return 0
    checks = {name: functools.partial(story, name) for name in re.findall(r'(?m)^story_(\w+)', STORIES)} | {'manual': manual, 'two_machines': two_machines}
    return harness.run_cases(checks, at_once=3)


if __name__ == '__main__':
    harness.run(main)
