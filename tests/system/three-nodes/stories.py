"""The command line of programs that run stories: functions by name, each of which raises a BrokerError if it fails."""
import argparse
from collections.abc import Callable

from cluster import harness

Stories = dict[str, Callable[[], None]]


def run_stories(description: str, quick: Stories, long: Stories, prepare: Callable[[], None]) -> int:
    """The quick ones, with --long the others, or those that are named; the program's exit code."""
    stories = {**quick, **long}
    parser = argparse.ArgumentParser(description=description)
    parser.add_argument('--long', action='store_true', help=', '.join(long))
    parser.add_argument('stories', nargs='*', metavar='STORY', help=', '.join(quick))
    options = parser.parse_args()
    for name in options.stories:
        if name not in stories:
            parser.error('no story %s' % name)
    harness.end_all_on_signals()
    prepare()
    tally = harness.Tally()
    try:
        for name in options.stories or (long if options.long else quick):
            print(name, flush=True)
            tally.run(stories[name], name=name)
            harness.end_all()
    finally:
        harness.end_all()
    return tally.close()
