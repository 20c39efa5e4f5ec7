"""Answers as lines of text, compared with those that Apache Kafka once gave."""
import difflib
import os
import sys

import harness


class Transcript:
    """Called with a question and its answer, it adds a line and returns the answer."""

    def __init__(self):
        self.lines = []

    def __call__(self, what, answer):
        self.lines.append('%s: %s' % (what, self.plain(answer)))
        return answer

    def plain(self, answer):
        """A subclass replaces here what differs from run to run."""
        return answer

    def part(self, steps, *arguments):
        """Calls steps(self, *arguments), under their name as a heading."""
        self.lines.append('# ' + steps.__name__.replace('_', ' '))
        return steps(self, *arguments)


def check(expected, release, home, properties, walk, note=None):
    """Calls walk(note, broker), with BROKER=odradek or apache, and compares the lines with the file `expected`, which --rewrite makes
    anew.  Prints what differs and `N passed, N failed`, and ends the program."""
    kind, note = harness.prepare_kind(), note or Transcript()
    broker = kind(os.path.join(home, kind.name), properties)
    with broker.started():
        walk(note, broker)
    lines = note.lines
    if sys.argv[1:] == ['--rewrite']:
        with open(expected, 'w') as file:
            file.writelines(line + '\n' for line in lines)
    with open(expected) as file:
        wanted = file.read().splitlines()
    differences = list(difflib.unified_diff(wanted, lines, 'Apache Kafka ' + release, kind.name, n=0, lineterm=''))
    for line in differences:
        print(line)
    failed = sum(line.startswith('+') for line in differences[2:])
    print('%d passed, %d failed' % (len(lines) - failed, failed))
    sys.exit(1 if differences else 0)
