"""A compose file at work, with the engine that containers.sh has chosen."""
import os
import re
from typing import Self

from containers import COMPOSE, IS_DOCKER, PREFIX, Failure, address_of, engine, run
from waiting import poll

SECONDS = 300
WARNING = re.compile(r'(?i)[]|] +(warn|warning|error|critical|fatal)\b|\b(warning|error):')


def demand_no_warnings(log: str, expected: tuple[str, ...] = ()) -> None:
    """Each text in `expected` must be part of a warning, and there must be no other warning."""
    warnings = [line for line in log.splitlines() if WARNING.search(line)]
    if others := [line for line in warnings if not any(text in line for text in expected)]:
        raise Failure('the log has warnings:\n' + '\n'.join(others))
    if missing := [text for text in expected if not any(text in line for line in warnings)]:
        raise Failure(f'the log lacks the warnings {missing}')


class ComposeProject:
    """As a context manager it removes all that it has made, and adds the log to a failure."""

    def __init__(self, name: str, file: str) -> None:
        self.name, self.file = name, file
        self.id = f'{PREFIX}-{name[:26]}'  # A container's name must fit into a label of DNS.
        self.placeholders: list[str] = []

    def __enter__(self) -> Self:
        if self.containers() or engine('volume', 'ls', '-q', '--filter', f'label=com.docker.compose.project={self.id}'):
            self.remove()  # A run that was killed has left them.
        return self

    def __exit__(self, kind: object, failure: BaseException | None, trace: object) -> None:
        log = self.log() if failure else ''
        self.remove()
        if isinstance(failure, Failure):
            raise Failure(f'{failure}\n--- the log of {self.name}\n{log}')

    def remove_guests(self) -> None:
        if guests := engine('ps', '-aq', '--filter', f'label=io.odradek.guest={self.id}').split():
            engine('rm', '-f', '-v', *guests)

    def remove(self) -> None:
        self.remove_guests()
        self.compose('down', '-v', '-t', '0', *['--remove-orphans'] if IS_DOCKER else [])  # podman-compose 1.0 refuses that option.

    def compose(self, *words: str, seconds: float = SECONDS, check: bool = IS_DOCKER) -> str:
        """podman-compose also reports what is no failure, such as a network that exists already."""
        return run(*COMPOSE, '-p', self.id, '-f', self.file, *words, seconds=seconds, check=check)

    def container(self, service: str, replica: int = 1) -> str:
        return ('-' if IS_DOCKER else '_').join([self.id, service, str(replica)])

    def containers(self) -> list[str]:
        return engine('ps', '-a', '--filter', f'label=com.docker.compose.project={self.id}', '--format', '{{.Names}}').split()

    def log(self, *services: str) -> str:
        """Each line begins with the name of its container.  The default is all services."""
        names = list(map(self.container, services)) or self.containers()
        return ''.join(f'{name.removeprefix(self.id)[1:]} | {line}\n' for name in names for line in engine('logs', name).splitlines())

    def up(self, *words: str) -> None:
        """Returns when the image's health check has passed in each container."""
        if IS_DOCKER:
            self.compose('up', '--wait', '--wait-timeout', '180', *words)
            return
        # podman-compose has no --wait, and without systemd podman runs no health check by itself.
        printed = self.compose('up', '-d', *words)
        names = self.containers()
        if not names or not poll(lambda: not any(engine('healthcheck', 'run', name, check=False) for name in names), 60, 0.5):
            raise Failure('not healthy after 60 s: ' + printed)

    def guest(self, *words: str) -> str:
        """Runs a container in the project's network that is none of its services."""
        return engine('run', '--network', self.id + '_default', '--label', f'io.odradek.guest={self.id}', '--no-healthcheck', *words, seconds=SECONDS)

    def reserve_lowest_addresses(self, count: int) -> None:
        """Docker gives a starting container the lowest free address, and podman the next one.  Placeholders keep the lowest for restart_elsewhere()."""
        if IS_DOCKER:
            self.compose('create')
            self.placeholders = [self.guest('-d', '--entrypoint', 'sleep', os.environ['ODRADEK_IMAGE'], '1800').strip() for _ in range(count)]

    def restart_elsewhere(self, *services: str) -> None:
        if self.placeholders:
            engine('rm', '-f', '-v', *self.placeholders)
        before = {address_of(self.container(service)) for service in services}
        for verb in ['restart'] if IS_DOCKER else ['stop', 'start']:  # Podman's `restart` keeps the address.
            self.compose(verb, *services)
        if kept := before & {address_of(self.container(service)) for service in services}:
            raise Failure(f'the old addresses {kept} are in use again, so the restart shows nothing')
