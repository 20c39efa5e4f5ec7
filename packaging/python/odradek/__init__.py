"""Odradek, a native broker that speaks Apache Kafka's protocol: the program itself, and brokers for tests in odradek.testing."""
import os
import sys

PROGRAM = os.path.join(os.path.dirname(os.path.abspath(__file__)), 'bin', 'odradek')


def program() -> str:
    """PROGRAM, if this system can run it."""
    if sys.platform != 'linux' or not os.path.exists(PROGRAM):
        raise OSError('Odradek runs on Linux for x86-64 and arm64, and this package has no program for this machine. Start its container image, '
                      'and call odradek.testing.attach() with the mapped ports')
    return PROGRAM


def main() -> None:
    """The command line: becomes the program."""
    os.execv(program(), ['odradek', *sys.argv[1:]])
