"""Runs the stories of the files beside this one, each in a folder of its own."""
import os
import sys
import tempfile

import any_producer
import backups
import copies
import foreign_files
import harness
import mixtures
import ordinary_input
import other_clusters
import placement
import seeds
import team


def main() -> int:
    harness.Odradek.prepare()
    harness.end_all_on_signals()
    stories = [*seeds.STORIES, *copies.STORIES, *foreign_files.STORIES, *other_clusters.STORIES, *team.STORIES,
               *backups.STORIES, *placement.STORIES, *mixtures.STORIES, *any_producer.STORIES, *ordinary_input.STORIES]
    if sys.argv[1:] == ['--apache']:
        stories = [copies.from_apache_and_back]
    elif sys.argv[1:]:
        by_name = {story.__name__: story for story in stories}
        stories = [by_name[name] for name in sys.argv[1:]]
    tally = harness.Tally()
    for story in stories:
        with tempfile.TemporaryDirectory(prefix='odradek-') as home:
            os.chdir(home)
            tally.run(story)
            harness.end_all()
            os.chdir(harness.ROOT)
    return tally.close()


if __name__ == '__main__':
    harness.run(main)
