"""A compose file with Odradek's image in place of its own, and on free host ports."""
import json
import os
import re
import sys

import harness
from compose_project import ComposeProject, demand_no_warnings
from containers import PREFIX, Failure

HERE = os.path.dirname(os.path.abspath(__file__))
WORK = os.path.join(harness.ROOT, 'build', 'compat', 'images')
ODRADEK = os.path.join(harness.ROOT, 'build', 'release', 'odradek-static')  # of which the image was made
FOLDER = os.path.join(WORK, 'compose')  # compose/, and the certificates that its files mount
SECRETS = os.path.join(FOLDER, 'secrets')
CLIENT = os.path.join(WORK, 'client')  # kafka-python 2, and kafka-python 3 in cluster/
IMAGE = os.environ['ODRADEK_IMAGE']
PUBLISHED_PORT = re.compile(r'(?m)(^ +- ["\']?|ports: \[")(127\.0\.0\.1:|\[::1\]:)?(\d+)(?=:\d+\b)')


class Project(ComposeProject):
    def __init__(self, name: str, text: str, keep_ports: bool = False) -> None:
        super().__init__(name, os.path.join(FOLDER, f'.{name}.yml'))  # beside what it mounts
        self.expected_warnings = tuple(re.findall(r'(?m)^# warns: (.*)', text))
        if len(PUBLISHED_PORT.findall(text)) < text.count('ports:'):
            raise Failure('the file publishes a port in a form that PUBLISHED_PORT does not know')
        asked = {match[3] for match in PUBLISHED_PORT.finditer(text)}
        self.ports = dict(zip(asked, map(int, asked) if keep_ports else harness.free_ports(len(asked)), strict=True))
        text = PUBLISHED_PORT.sub(lambda match: f'{match[1]}{match[2] or "127.0.0.1:"}{self.ports[match[3]]}', text)
        text = re.sub(r'image: (?!localhost/)\S*(kafka|confluent-local|redpanda|zookeeper):?\S*', 'image: ' + IMAGE, text)
        text = text.replace('image: localhost/odradek-scratch', f'image: localhost/{PREFIX}-scratch')
        with open(self.file, 'w') as file:
            # A container's name counts for the whole engine.  In these files it only repeats the service's name.
            file.write(re.sub(r'(?m)^ +container_name: .*\n', '', text))

    def demand_no_warnings(self, *provoked: str) -> None:
        demand_no_warnings(self.log(), (*self.expected_warnings, *provoked))

    def inside(self, *command: str, detach: bool = False) -> str:
        """Runs a client in the project's network.  It has this machine's Python and kcat, so that no image needs to be built for it."""
        return self.guest('-d' if detach else '--rm', '-v', '/usr:/usr:ro', '-v', CLIENT + ':/client:ro', '-v', SECRETS + ':/secrets:ro',
                          '--entrypoint', command[0], IMAGE, *command[1:])

    def outside(self, script: str, *arguments: str) -> list[str]:
        """Returns the command that runs one of the clients' scripts on the host."""
        path = os.path.join(CLIENT, script)
        return ['env', 'PYTHONPATH=' + os.path.dirname(path), sys.executable, os.path.join(HERE, 'published_ports.py'), json.dumps(self.ports), path,
                *arguments]
