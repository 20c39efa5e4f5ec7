"""The harness for shell scripts: PYTHONPATH=tests/lib python3 -m harness COMMAND."""
import argparse
import os
import subprocess

from .nodes import KINDS
from .processes import BrokerError, end_all_on_signals, free_ports, run


def with_node(kind: str, home: str, config: str | None, command: list[str]) -> int:
    end_all_on_signals()
    KINDS[kind].prepare()
    node = KINDS[kind](os.path.abspath(home))
    if config:
        with open(config) as file:
            given = [line.strip().partition('=')[::2] for line in file if line.strip() and not line.startswith('#')]
        node.configure({**dict.fromkeys(node.properties), **dict(given), 'log.dirs': node.data})
    node.start()
    code = subprocess.run(command, env=dict(os.environ, BOOTSTRAP=node.bootstrap)).returncode
    node.check_alive()
    if not node.stop():
        raise BrokerError(f'the node did not stop cleanly; see {node.log}')
    return code


def main() -> int:
    parser = argparse.ArgumentParser(prog='python3 -m harness', description=__doc__)
    verbs = parser.add_subparsers(dest='verb', required=True)
    verbs.add_parser('free-port', help='print a free loopback port')
    node = verbs.add_parser('with-node', help='start a node, run a command with $BOOTSTRAP set, and stop the node')
    node.add_argument('--kind', choices=KINDS, default='odradek')
    node.add_argument('--config', metavar='FILE', help='NAME=VALUE lines that replace all default properties except log.dirs')
    node.add_argument('home', help='the folder for the data and the log; it is emptied first')
    node.add_argument('command', nargs='+', help='after --')
    options = parser.parse_args()
    if options.verb == 'free-port':
        print(*free_ports(1))
        return 0
    return with_node(options.kind, options.home, options.config, options.command)


run(main)
