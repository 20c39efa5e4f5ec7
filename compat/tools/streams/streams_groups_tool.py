"""What Apache's kafka-streams-groups says of the word count's group, which has two threads and two subtopologies of three tasks each."""
import re
from collections.abc import Callable

import apache_tools

from waiting import poll

# Longer than the session of a member that has stopped without leaving.
PATIENCE_SECONDS = 120


def run(libs: str, bootstrap: str, *arguments: str) -> str:
    out: str = apache_tools.tool(libs, 'org.apache.kafka.tools.streams.StreamsGroupCommand', '--bootstrap-server', bootstrap, *arguments)
    print('$ kafka-streams-groups %s\n%s' % (' '.join(arguments), out.strip()), flush=True)
    return out


def eventually(holds: Callable[[], bool]) -> bool:
    return poll(holds, PATIENCE_SECONDS, 10)


def has_state(libs: str, bootstrap: str, group: str, state: str) -> bool:
    return eventually(lambda: [group, state] in [line.split() for line in run(libs, bootstrap, '--list', '--state').splitlines()])


def last_column(out: str, topic: str) -> list[str]:
    return [line.split()[-1] for line in out.splitlines() if topic in line.split()]


def check_running_group(libs: str, bootstrap: str, group: str, topic: str) -> dict[str, bool]:
    is_stable = has_state(libs, bootstrap, group, 'Stable')
    members = run(libs, bootstrap, '--describe', '--group', group, '--members')
    task_counts = [sum(len(partitions.split(',')) for partitions in re.findall(r'\d:\[([\d,]+)\]', line))
                   for line in members.splitlines() if 'ACTIVE' in line]
    return {
        'lists the group as stable': is_stable,
        'shows two members with three tasks each': task_counts == [3, 3],
        'shows no lag': last_column(run(libs, bootstrap, '--describe', '--group', group), topic) == ['0'] * 3,
    }


def check_idle_group(libs: str, bootstrap: str, group: str, topic: str) -> dict[str, bool]:
    is_empty = has_state(libs, bootstrap, group, 'Empty')
    reset = run(libs, bootstrap, '--reset-offsets', '--group', group, '--input-topic', topic, '--to-earliest', '--execute')
    deleted = run(libs, bootstrap, '--delete', '--group', group, '--delete-all-internal-topics')
    topics = apache_tools.tool(libs, 'org.apache.kafka.tools.TopicCommand', '--bootstrap-server', bootstrap, '--list')
    return {
        'lists the group as empty': is_empty,
        'resets its offsets': last_column(reset, topic) == ['0'] * 3,
        'deletes it': 'successful' in deleted and group not in run(libs, bootstrap, '--list'),
        'deletes its internal topics': topic in topics and group not in topics,
    }
