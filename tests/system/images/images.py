#!/usr/bin/env python3
"""Starts each compose file with our image in place of its own, and makes a round trip from inside its network and from outside.

  images.py [FILE...]      names of compose/, without .yml; without names all with one broker, and some with three
  images.py --three        all with three brokers
  images.py manual         the manual's blocks with `docker` (manual.py); a run without names has them, too
  images.py deployments    volumes, mounted files and users (deployments.py); likewise

A failure prints the containers' log.  The closing line is `N passed, N failed`.
"""
import json
import os
import re
import shutil
import subprocess
import sys
import threading
import time

import certificates
import clusters
import deployments
import manual
import restarts

HERE = os.path.dirname(os.path.abspath(__file__))
ROOT = os.path.abspath(os.path.join(HERE, '..', '..', '..'))
WORK = os.path.join(ROOT, 'build', 'compat', 'images')
ODRADEK = os.path.join(ROOT, 'build', 'release', 'odradek-static')  # of which the image was made
FOLDER = os.path.join(WORK, 'compose')  # compose/, and the certificates that its files mount
SECRETS = os.path.join(FOLDER, 'secrets')
IMAGE = os.environ.get('ODRADEK_IMAGE', 'localhost/odradek')
CLIENT_IMAGE = IMAGE + '-client'
READY_SECONDS = 20
COMPOSE_SECONDS = 240  # one container after the other
AT_ONCE = 2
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
MANUAL = 'manual'  # it builds and runs the image `odradek`, whatever $ODRADEK_IMAGE says
DEPLOYMENTS = 'deployments'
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
# The container of the broker, where the image's HEALTHCHECK is run once.
HEALTH_CHECKED = {
    'apache-quickstart': 'broker', 'confluent-kraft': 'broker', 'redpanda': 'redpanda-0',
    'apache-ssl': 'broker', 'confluent-sasl-ssl': 'kafka', 'redpanda-sasl': 'redpanda-0',
}
LINES = {
    'confluent-zookeeper': 'zookeeper.connect is of an earlier release',
    'redpanda': 'Successfully started Redpanda!',
    'redpanda-one-word': 'Started Kafka API server',
}


class Failure(Exception):
    pass


def run(*command, seconds=60, check=True):
    """What it printed; a failure tells it."""
    try:
        done = subprocess.run(command, stdout=subprocess.PIPE, stderr=subprocess.STDOUT, stdin=subprocess.DEVNULL, timeout=seconds,
                              text=True, errors='replace')
    except subprocess.TimeoutExpired as error:
        raise Failure('%s: still running after %d s' % (' '.join(command), seconds)) from error
    if check and done.returncode != 0:
        raise Failure('%s: %d\n%s' % (' '.join(command), done.returncode, done.stdout))
    return done.stdout


def with_our_image(text):
    """The one line that changes, ZooKeeper's too."""
    return re.sub(r'image: (?!localhost/)\S*(kafka|confluent-local|redpanda|zookeeper):?\S*', 'image: ' + IMAGE, text)


def compose_text(name):
    if name.startswith('printed'):
        return run(ODRADEK, 'compose', 'print', '--image', IMAGE, '--port', '19092', '--brokers', '3' if name.endswith('three') else '1')
    path = os.path.join(FOLDER, name.removesuffix(CONVERTED) + '.yml')
    if name.endswith(CONVERTED):
        done = subprocess.run([ODRADEK, 'compose', 'convert', '--image', IMAGE, path], stdout=subprocess.PIPE, text=True, check=True)
        return done.stdout
    with open(path) as file:
        return file.read()


class Project:
    def __init__(self, name):
        self.name = name
        self.base = name.removesuffix(CONVERTED)
        self.network = name + '_default'
        self.file = os.path.join(FOLDER, '.%s.yml' % name)  # beside what it mounts
        text = compose_text(name)
        # What only one of them can have: ports of the host, names of containers.
        self.claims = set(re.findall(r'\b(\d{4,5}):\d{4,5}\b', text) + re.findall(r'container_name: (\S+)', text))
        with open(self.file, 'w') as file:
            file.write(with_our_image(text))

    def compose(self, *arguments):
        return run('podman-compose', '-p', self.name, '-f', self.file, *arguments, seconds=COMPOSE_SECONDS, check=False)

    def brokers_log(self):
        names = run('podman', 'ps', '-a', '--filter', 'label=io.podman.compose.project=' + self.name, '--format', '{{.Names}}').split()
        return '\n'.join(run('podman', 'logs', name, check=False) for name in names if not re.search('(^|_)zookeeper(_|$)', name))

    def up(self):
        printed = self.compose('up', '-d')
        give_up = time.monotonic() + READY_SECONDS
        while 'Kafka Server started' not in self.brokers_log():
            if time.monotonic() > give_up:
                raise Failure('not ready after %d s: %s' % (READY_SECONDS, printed))
            time.sleep(0.2)

    def down(self):
        self.compose('down', '-v', '-t', '5')
        os.unlink(self.file)


def inside(network, *command, seconds=60):
    return run('podman', 'run', '--rm', '--network', network, '-v', SECRETS + ':/secrets:ro', CLIENT_IMAGE, *command, seconds=seconds)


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
    def container_of(service):
        return run('podman', 'ps', '--filter', 'label=io.podman.compose.project=' + project.name,
                   '--filter', 'label=com.docker.compose.service=' + service, '--format', '{{.Names}}').strip()

    def inside_for_long(*command):
        return inside(project.network, *command, seconds=300)

    if project.name in restarts.ZOOKEEPERS:
        restarts.check(restarts.Project(project.name, clusters.FILES[project.name][0], IMAGE, project.network, run, inside_for_long,
                                        project.compose, container_of))
    passed, printed = clusters.check(project.name, run, inside_for_long, container_of)
    if not passed:
        raise Failure('a client outside, while one broker was killed: ' + printed)
    check_topics(project, inside(project.network, 'kcat', '-L', '-m', '20', '-b', clusters.FILES[project.name][0]))


def check(project):
    if project.name in clusters.FILES:
        return check_cluster(project)
    address_inside, address_outside = FILES[project.name]
    logins = LOGINS.get(project.base, ())
    arguments = [[login_settings(folder, *login)] for folder, login in zip(('/secrets', SECRETS), logins)] or [[], []]
    inside(project.network, 'python3', '/client/round_trip.py', address_inside, 'inside', *arguments[0])
    if address_outside:
        run(sys.executable, os.path.join(HERE, 'round_trip.py'), address_outside, 'outside', *arguments[1])
    if not logins:
        check_topics(project, inside(project.network, 'kcat', '-L', '-m', '20', '-b', address_inside))
    if project.name in HEALTH_CHECKED:  # Debian's podman has no systemd here that would run it now and then
        run('podman', 'healthcheck', 'run', HEALTH_CHECKED[project.name])
    if project.name == 'redpanda-sasl':  # whoever is in the container needs no login for this
        run('podman', 'exec', 'redpanda-0', 'rpk', 'security', 'user', 'create', 'ben', '-p', 'ben-secret')
    if project.name == 'redpanda':
        host = address_inside.partition(':')[0]
        run('podman', 'run', '--rm', '--network', project.network, IMAGE, 'rpk', 'cluster', 'health', '--api-urls', host + ':9644')
    lines = [LINES[project.name]] if project.name in LINES else []
    lines += ['its login by %s failed' % login[1] for login in logins if len(login) > 1]  # the wrong password
    for line in lines:
        if line not in project.brokers_log():
            raise Failure('no line "%s" in the log' % line)


def check_topics(project, listed):
    for topic in TOPICS.get(project.name, '').split():
        if 'topic "%s"' % topic not in listed:
            raise Failure('no topic %s: %s' % (topic, listed))


def passes(project):
    start = time.monotonic()
    try:
        project.up()
        check(project)
        print('%-34s passed  %5.1f s' % (project.name, time.monotonic() - start), flush=True)
        return True
    except Failure as failure:
        print('%-34s FAILED  %s\n%s' % (project.name, failure, project.brokers_log()), flush=True)
        return False
    finally:
        project.down()


def run_side_by_side(projects):
    """How many fail."""
    waiting, taken, failed = list(projects), set(), []
    change = threading.Condition()

    def next_project():
        with change:
            while waiting:
                for project in waiting:
                    if not project.claims & taken:
                        waiting.remove(project)
                        taken.update(project.claims)
                        return project
                change.wait()
        return None

    def work():
        while project := next_project():
            if not passes(project):
                failed.append(project.name)
            with change:
                taken.difference_update(project.claims)
                change.notify_all()

    threads = [threading.Thread(target=work) for _ in range(AT_ONCE)]
    for thread in threads:
        thread.start()
    for thread in threads:
        thread.join()
    return len(failed)


def main():
    shutil.rmtree(FOLDER, ignore_errors=True)
    shutil.copytree(os.path.join(HERE, 'compose'), FOLDER)
    certificates.make(SECRETS)
    names = sys.argv[1:] or [*FILES, *THREE_FOR_CI, DEPLOYMENTS, *([] if 'ODRADEK_IMAGE' in os.environ else [MANUAL])]
    if names == ['--three']:
        names = list(clusters.FILES)
    unknown = [name for name in names if name not in (*FILES, *clusters.FILES, DEPLOYMENTS, MANUAL)]
    if unknown:
        sys.exit('no such file: %s; there are %s' % (' '.join(unknown), ' '.join([*FILES, *clusters.FILES])))
    failed = run_side_by_side([Project(name) for name in names if name in FILES])
    # One after the other: podman's name server often answers nobody while containers of other networks come and go.
    failed += sum(not passes(Project(name)) for name in names if name in clusters.FILES)
    if DEPLOYMENTS in names:
        failed += not deployments.passes(IMAGE, os.path.join(WORK, DEPLOYMENTS))
    if MANUAL in names:
        failed += not manual.passes(ODRADEK, os.path.join(WORK, MANUAL))
    print('%d passed, %d failed' % (len(names) - failed, failed))
    sys.exit(1 if failed else 0)


if __name__ == '__main__':
    main()
