"""The tweets story (tests/lib/story.py) on the cluster of story_cluster.py.  BROKER=odradek (default) or apache.

No user of the story is a super user, and each has only the ACLs that it needs.  Nobody creates a topic: the brokers do, for the first
producer.  Beside the story a copier moves the tweets to a second topic in transactions, and aborts some of them.  In the middle a broker
and the active controller are killed.  Then a read_committed consumer must find each tweet once, in the order of its key.
"""
import collections
import concurrent.futures
import json
import os
import shutil
import socket
import ssl
import struct
import subprocess
import time
from typing import Any

import harness
import story
from story_cluster import AUTHORITY, BROKERS, CONTROLLERS, MECHANISM, SECONDS, SecureCluster, password

KIND = os.environ.get('BROKER', 'odradek')
HOME = os.path.join(harness.ROOT, 'build', 'compat', 'secure-story', KIND)
CLIENT = story.Client('confluent-kafka', '2.16.2', ['none', 'gzip', 'lz4', 'zstd'], True, 6000, None, None)
ROLES = [os.path.join(harness.ROOT, 'tests', 'system', 'security', 'client.sh'), 'story', CLIENT.version]
COPIES, COPIER = 'copies', 'copier'
# User, resource, its name, operations.
ACLS = [
    ('writer', 'topic', story.TOPIC, ('Create', 'Write')),
    ('reader', 'topic', story.TOPIC, ('Read',)), ('reader', 'topic', COPIES, ('Read',)), ('reader', 'group', story.GROUP, ('Read',)),
    ('copier', 'topic', story.TOPIC, ('Read',)), ('copier', 'topic', COPIES, ('Create', 'Write')),
    ('copier', 'group', COPIER, ('Read',)), ('copier', 'transactional-id', COPIER, ('Write',)),
]
# User, what it tries, its error.  The stranger has no ACL.
DENIED = [
    ('stranger', ('write', story.TOPIC), 'TOPIC_AUTHORIZATION_FAILED'), ('stranger', ('write', 'other'), 'TOPIC_AUTHORIZATION_FAILED'),
    ('stranger', ('begin', COPIER), 'TRANSACTIONAL_ID_AUTHORIZATION_FAILED'),
    ('reader', ('write', story.TOPIC), 'TOPIC_AUTHORIZATION_FAILED'), ('reader', ('join', COPIER), 'GROUP_AUTHORIZATION_FAILED'),
    ('writer', ('write', 'other'), 'TOPIC_AUTHORIZATION_FAILED'),
]
TOPICS = (story.TOPIC, COPIES, '__consumer_offsets', '__transaction_state')
DESCRIBE_CLUSTER = struct.pack('>hhihbbb', 60, 0, 1, -1, 0, 0, 0)  # every listener serves it


def login(user: str, secret: str | None = None, mechanism: str = MECHANISM) -> dict[str, str]:
    """The environment of a client."""
    return {'TWEETS_CLIENT_CONFIGS': json.dumps({'security.protocol': 'SASL_SSL', 'ssl.ca.location': AUTHORITY, 'sasl.mechanism': mechanism,
                                                 'sasl.username': user, 'sasl.password': secret or password(user)})}


def run_role(environment: dict[str, str], *arguments: str) -> Any:
    done = subprocess.run([*ROLES, *arguments], env={**os.environ, **environment}, capture_output=True, text=True, timeout=2 * SECONDS, check=False)
    story.expect(done.returncode == 0, '%s: %s', ' '.join(arguments), done.stderr[-2000:])
    return json.loads(done.stdout)


def add_acls(cluster: SecureCluster, told: Any) -> None:
    for user, resource, name, operations in ACLS:
        cluster.admin('kafka-acls', '--add', '--allow-principal', 'User:' + user, '--' + resource, name, *('--operation=' + each for each in operations))
    count = sum(len(operations) for *_, operations in ACLS)
    told.wait('the ACLs on every broker', lambda: all(cluster.admin('kafka-acls', '--list', through=number).count('principal=') == count for number in BROKERS),
              SECONDS)


def check_copies(cluster: SecureCluster, tweets: list[tuple[str, str]]) -> None:
    committed = run_role(login('reader'), 'read', cluster.bootstrap, COPIES, 'read_committed')
    wanted, got = collections.Counter(value for _, value in tweets), collections.Counter(committed)
    story.expect(got == wanted, 'the copy lacks %d tweets and has %d too many', sum((wanted - got).values()), sum((got - wanted).values()))
    last: dict[str, int] = {}
    for tweet in map(json.loads, committed):
        story.expect(last.get(tweet['user'], -1) < tweet['id'], 'the copy has tweet %d out of order', tweet['id'])
        last[tweet['user']] = tweet['id']
    uncommitted = run_role(login('reader'), 'read', cluster.bootstrap, COPIES, 'read_uncommitted')
    story.expect(len(uncommitted) > len(committed), 'no aborted record is in the log, so read_committed was not tested')


def responds_without_login(port: int) -> bool:
    context = ssl.create_default_context(cafile=AUTHORITY)
    with context.wrap_socket(socket.create_connection(('127.0.0.1', port), SECONDS), server_hostname='localhost') as connection:
        connection.sendall(struct.pack('>i', len(DESCRIBE_CLUSTER)) + DESCRIBE_CLUSTER)
        try:
            return bool(connection.recv(1))
        except (ConnectionError, ssl.SSLError):
            return False


def check_refusals(cluster: SecureCluster) -> None:
    write = ('write', story.TOPIC)
    cases = [(user, login(user), cluster.bootstrap, action, error) for user, action, error in DENIED]
    cases.append(('a wrong password', login('writer', 'wrong'), cluster.bootstrap, write, '_AUTHENTICATION'))
    cases.append(('a wrong password at a controller', login('node', 'wrong', cluster.controller_mechanism), cluster.address(CONTROLLERS[0]), write, '_AUTHENTICATION'))
    with concurrent.futures.ThreadPoolExecutor(4) as pool:
        outcomes = list(pool.map(lambda case: run_role(case[1], 'try', case[2], *case[3]), cases))
    for number, (who, _, _, action, error) in enumerate(cases):
        story.expect(outcomes[number] == error, '%s, %s: %s, not %s', who, ' '.join(action), outcomes[number], error)
    for number, listeners in cluster.listeners.items():
        for name, address in listeners.items():
            story.expect(not responds_without_login(int(address.rpartition(':')[2])), 'listener %s of node %d responds without a login', name, number)
    topics = cluster.admin('kafka-topics', '--list').split()
    story.expect(sorted(topics) == sorted(TOPICS), 'the topics are %s', topics)


def tell(cluster: SecureCluster) -> None:
    told = story.Story(CLIENT, cluster, HOME, {'create': login('writer'), 'produce': login('writer'), 'consume': login('reader')})
    cluster.start()
    add_acls(cluster, told)
    replicas = run_role(login('writer'), 'create', cluster.bootstrap, story.TOPIC)
    story.expect([len(each) for each in replicas] == [len(BROKERS)] * story.PARTITIONS, 'the automatic topic has the replicas %s', replicas)
    copier = harness.start_program([*ROLES, 'copy', cluster.bootstrap, story.TOPIC, COPIES, COPIER, str(len(told.tweets))],
                                   os.path.join(HOME, 'copier.log'), harness.ROOT, login('copier'))
    told.first_day()
    told.next_day()
    told.wait('the copier', lambda: copier.poll() is not None, SECONDS)
    story.expect(copier.returncode == 0, 'the copier ended with %d', copier.returncode)
    check_refusals(cluster)
    check_copies(cluster, told.tweets)
    for topic in TOPICS:
        told.wait('three in-sync replicas of ' + topic, lambda topic=topic: {len(each) for _, each in cluster.partitions(topic)} == {len(BROKERS)}, SECONDS)
    story.expect(cluster.stop(), 'a node did not end cleanly on SIGTERM')


def main() -> int:
    harness.KINDS[KIND].prepare()
    harness.end_all_on_signals()
    subprocess.run([*ROLES, 'setup'], check=True, timeout=900)
    begun = time.monotonic()
    harness.claim(HOME)
    shutil.rmtree(HOME, ignore_errors=True)
    outcome = 'passed'
    try:
        tell(SecureCluster(KIND, HOME, ['writer', 'reader', 'copier', 'stranger'], story.TOPIC))
    except (story.StoryError, harness.BrokerError) as error:
        print('    %s; see %s' % (error, os.path.relpath(HOME, harness.ROOT)))
        outcome = 'FAILED'
    print('%-24s %s  %4.1f s' % ('tweets, all secured', outcome, time.monotonic() - begun))
    return 0 if outcome == 'passed' else 1


if __name__ == '__main__':
    harness.run(main)
