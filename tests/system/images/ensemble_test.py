"""How the containers of several ZooKeepers agree on a cluster id, in the shell that they run in, with a clock that the test turns."""
import os
import subprocess
import unittest

SCRIPTS = os.path.join(os.path.dirname(__file__), '..', '..', '..', 'docker', 'root', 'usr', 'lib', 'odradek')
# `there` are the addresses that answer as a ZooKeeper does, `known` is the id that a controller among them has, from second `since` on.
OTHERS = '''
. ./ensemble.sh
now=0 there= known= since=0
date() { echo $now; }
sleep() { now=$((now + 1)); }
odradek() { echo AAAAAAAAbbbbbbbbbbbbbA; }
image_is_well() { [ $now -ge $since ] && case " $there " in *" $1 "*) ;; *) return 1 ;; esac; }
image_cluster_at() { if image_is_well "$1"; then echo "$known"; fi; }
image_cluster=
members='1:zoo1:2888
2:zoo2:2888
3:zoo3:2888'
'''
MADE = 'EnsemblebbbbbbbbbbbbbA'


def run(script: str) -> list[str]:
    done = subprocess.run(['sh', '-eu', '-c', OTHERS + script], cwd=SCRIPTS, env={'PATH': os.environ['PATH']},
                          stdout=subprocess.PIPE, text=True, check=True, timeout=60)
    return done.stdout.split()


class ClusterId(unittest.TestCase):
    def agree(self, number: int, others: str) -> list[str]:
        return run('%s; image_agree_on_cluster "$members" %d; echo "$image_cluster" "$now"' % (others, number))

    def test_the_first_makes_it_when_most_are_there(self) -> None:
        self.assertEqual(self.agree(1, 'there=zoo3:2888 since=5'), [MADE, '5'])

    def test_another_makes_it_if_the_first_does_not_come(self) -> None:
        self.assertEqual(self.agree(2, 'there=zoo3:2888'), [MADE, '8'])

    def test_who_has_lost_its_volume_waits_for_the_others(self) -> None:
        self.assertEqual(self.agree(1, 'there=zoo2:2888 known=theirs since=100'), ['theirs', '100'])


if __name__ == '__main__':
    unittest.main()
