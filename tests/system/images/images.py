#!/usr/bin/env python3
"""Starts each compose file with our image in place of its own, and makes a round trip from inside its network and from outside.

  images.py [FILE...]      names of compose/, without .yml; without names all with one broker, some with three, and the last three here
  images.py --three        all with three brokers
  images.py every-day      restart, down and up, and a second project (every_day.py)
  images.py deployments    volumes, mounted files and users (deployments.py)
  images.py manual         the manual's blocks with `docker` (manual.py)

No container may log a warning, except for those that its file names in lines `# warns: TEXT`.
A failure prints the containers' log.  The closing line is `N passed, N failed`.
"""
import json
import os
import shutil
import subprocess
import sys
import time
from concurrent.futures import ThreadPoolExecutor

import certificates
import clusters
import deployments
import every_day
import manual
import restarts
from containers import IS_DOCKER, Failure, engine, run
from project import FOLDER, HERE, IMAGE, ODRADEK, SECRETS, Project

# podman's name server often answers nobody while containers of other networks come and go.
AT_ONCE = 4 if IS_DOCKER else 1
# Where clients find the broker: in the network of the file, and on the host.
FILES = {
    'apache-quickstart': ('broker:9092', 'localhost:9092'),
    'apache-plaintext': ('broker:19092', 'localhost:9092'),
    'apache-mounted-file': ('broker:19092', 'localhost:9092'),
    'confluent-kraft': ('broker:29092', 'localhost:9092'),
    'confluent-zookeeper': ('broker:9092', 'localhost:29092'),
    'confluent-local': ('broker:29092', 'localhost:9092'),
    'bitnami-kraft': ('kafka:9092', None),
    'bitnami-external': ('kafka:9092', 'localhost:9094'),
    'bitnami-zookeeper': ('kafka:9092', 'localhost:9093'),
    'wurstmeister-single': ('kafka:9092', None),
    'wurstmeister-commands': ('kafka:9092', 'localhost:9094'),
    'redpanda': ('redpanda-0:9092', 'localhost:19092'),
    'redpanda-one-word': ('redpanda:29092', 'localhost:9092'),
    'kubernetes-variables': ('kafka:19092', 'localhost:9092'),
    'apache-sasl': ('broker:9092', 'localhost:9094'),
    'apache-ssl': ('broker:19093', 'localhost:9093'),
    'confluent-sasl-ssl': ('kafka:29092', 'localhost:9092'),
    'confluent-sasl-zookeeper': ('kafka:9092', 'localhost:29092'),
    'bitnami-sasl-pem': ('kafka:9092', 'localhost:9094'),
    'bitnami-sasl-ssl-zookeeper': ('kafka:9092', 'localhost:9093'),
    'wurstmeister-sasl-ssl': ('kafka:9092', 'localhost:9094'),
    'redpanda-sasl': ('redpanda-0:9092', 'localhost:19092'),
    'redpanda-files': ('redpanda:9092', 'localhost:19092'),
    # The image without a shell.
    'scratch': ('kafka:9092', 'localhost:9092'),
    # What `odradek compose` prints, and makes of another of these.
    'printed': ('kafka:9092', 'localhost:19092'),
    'confluent-sasl-zookeeper-converted': ('kafka:9092', 'localhost:29092'),
}
CONVERTED = '-converted'
OTHERS = {'every-day': every_day.check, 'deployments': deployments.check, 'manual': manual.check}
# Of those with three brokers, what CI runs.
THREE_FOR_CI = ('apache-three', 'wurstmeister-three')
# How clients of the secured files log in, in the network and on the host: protocol, mechanism, user; the password is USER-secret.
ADMIN, ANNA, SHA512 = ('PLAIN', 'admin'), ('PLAIN', 'anna'), 'SCRAM-SHA-512'
LOGINS = {
    'apache-sasl': (('SASL_PLAINTEXT', *ADMIN), ('SASL_PLAINTEXT', *ADMIN)),
    'apache-ssl': (('SSL',), ('SSL',)),
    'confluent-sasl-ssl': (('SASL_SSL', *ANNA), ('SASL_SSL', *ANNA)),
    'confluent-sasl-zookeeper': (('SASL_PLAINTEXT', *ANNA), ('SASL_PLAINTEXT', *ANNA)),
    'bitnami-sasl-pem': (('SASL_PLAINTEXT', *ANNA), ('SASL_SSL', 'SCRAM-SHA-256', 'ben')),
    'bitnami-sasl-ssl-zookeeper': (('SASL_SSL', SHA512, 'anna'), ('SASL_SSL', *ANNA)),
    'wurstmeister-sasl-ssl': (('SSL',), ('SASL_SSL', *ANNA)),
    'redpanda-sasl': (('SASL_PLAINTEXT', SHA512, 'admin'), ('SASL_PLAINTEXT', SHA512, 'admin')),
    'redpanda-files': (('SSL',), ('SASL_SSL', 'SCRAM-SHA-256', 'admin')),
}
# And what must be in the log, or among the topics, of some.
TOPICS = {'wurstmeister-single': 'counts tweets', 'wurstmeister-commands': 'counts tweets', 'wurstmeister-three': 'tweets'}
LINES = {
    'confluent-zookeeper': 'zookeeper.connect is of an earlier release',
    'redpanda': 'Successfully started Redpanda!',
    'redpanda-one-word': 'Started Kafka API server',
}


def compose_text(name):
    if name.startswith('printed'):
        return run(ODRADEK, 'compose', 'print', '--image', IMAGE, '--port', '19092', '--brokers', '3' if name.endswith('three') else '1')
    path = os.path.join(FOLDER, name.removesuffix(CONVERTED) + '.yml')
    if name.endswith(CONVERTED):
        done = subprocess.run([ODRADEK, 'compose', 'convert', '--image', IMAGE, path], stdout=subprocess.PIPE, text=True, check=True)
        return done.stdout
    with open(path) as file:
        return file.read()


def login_settings(folder, protocol, mechanism=None, user=None):
    """For kafka-python, as an argument of round_trip.py; `folder`: where the client has the certificates."""
    settings = {'security_protocol': protocol}
    if protocol.endswith('SSL'):
        settings['ssl_cafile'] = folder + '/ca.crt'
    if protocol == 'SSL':
        settings.update(ssl_certfile=folder + '/client.crt', ssl_keyfile=folder + '/client.key')
    if mechanism:
        settings.update(sasl_mechanism=mechanism, sasl_plain_username=user, sasl_plain_password=user + '-secret')
    return json.dumps(settings)


def check_cluster(project):
    clusters.check_inside(project)
    check_topics(project, project.inside('kcat', '-L', '-m', '20', '-b', clusters.FILES[project.name][0]))
    if project.name in restarts.ZOOKEEPERS:
        project.demand_no_warnings()
        restarts.check(project, clusters.FILES[project.name][0])
    clusters.check_outside(project, is_undisturbed=project.name not in restarts.ZOOKEEPERS)


def check_broker(project):
    address_inside, address_outside = FILES[project.name]
    logins = LOGINS.get(project.name.removesuffix(CONVERTED), ())
    arguments = [[login_settings(folder, *login)] for folder, login in zip(('/secrets', SECRETS), logins)] or [[], []]
    project.inside('python3', '/client/round_trip.py', address_inside, 'inside', *arguments[0])
    if address_outside:
        run(*project.outside('round_trip.py', address_outside, 'outside', *arguments[1]))
    if not logins:
        check_topics(project, project.inside('kcat', '-L', '-m', '20', '-b', address_inside))
    if project.name == 'redpanda-sasl':  # whoever is in the container needs no login for this
        engine('exec', project.container('redpanda-0'), 'rpk', 'security', 'user', 'create', 'ben', '-p', 'ben-secret')
    if project.name == 'redpanda':
        project.guest('--rm', IMAGE, 'rpk', 'cluster', 'health', '--api-urls', 'redpanda-0:9644')
    # round_trip.py also tries a wrong password, or no certificate.
    project.demand_no_warnings(*('its login by %s failed' % login[1] if len(login) > 1 else 'peer did not return a certificate' for login in logins))
    if LINES.get(project.name, '') not in project.log():
        raise Failure('no line "%s" in the log' % LINES[project.name])


def check_topics(project, listed):
    for topic in TOPICS.get(project.name, '').split():
        if 'topic "%s"' % topic not in listed:
            raise Failure('no topic %s: %s' % (topic, listed))


def check_file(name):
    with Project(name, compose_text(name)) as project:
        project.up()
        (check_cluster if name in clusters.FILES else check_broker)(project)


def passes(name):
    start = time.monotonic()
    try:
        OTHERS[name]() if name in OTHERS else check_file(name)
    except (Failure, subprocess.SubprocessError) as failure:
        print('%-34s FAILED  %s' % (name, failure), flush=True)
        return False
    print('%-34s passed  %5.1f s' % (name, time.monotonic() - start), flush=True)
    return True


def main():
    shutil.rmtree(FOLDER, ignore_errors=True)
    shutil.copytree(os.path.join(HERE, 'compose'), FOLDER)
    certificates.make(SECRETS)
    names = sys.argv[1:] or [*OTHERS, *THREE_FOR_CI, *FILES]
    if names == ['--three']:
        names = list(clusters.FILES)
    known = [*FILES, *clusters.FILES, *OTHERS]
    if unknown := [name for name in names if name not in known]:
        sys.exit('no such file: %s; there are %s' % (' '.join(unknown), ' '.join(known)))
    with ThreadPoolExecutor(AT_ONCE) as pool:
        failed = list(pool.map(passes, names)).count(False)
    print('%d passed, %d failed' % (len(names) - failed, failed))
    sys.exit(1 if failed else 0)


if __name__ == '__main__':
    main()
