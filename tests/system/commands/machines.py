"""Throwaway machines, on which commands run exactly as the manual and --help print them.

A machine has its own network, processes and files (Linux namespaces). So port 9092, 10.0.0.1 and /var/lib/odradek are the test's own, and nothing
that a command does reaches the host. Its root is in memory, with the host's /usr and the program, both read-only. Needs root and iproute2.
"""
import os
import shutil
import subprocess
import tempfile
from collections.abc import Callable, Sequence
from typing import IO

import harness
from waiting import poll

SECONDS = 60
ENVIRONMENT = {'PATH': '/machine/bin:/usr/sbin:/usr/bin:/sbin:/bin', 'HOME': '/user', 'LANG': 'C.UTF-8'}
MOUNT_POINT = os.path.join(harness.ROOT, 'build', 'compat', 'commands', 'machine')
# The last shell is process 1. When its input closes, which the end of the test does too, the kernel ends all processes of the machine.
BOOT = r'''
mount -t tmpfs -o mode=755 root "$1"; cd "$1"
mkdir -p usr dev proc etc/alternatives etc/bash_completion.d machine/bin machine/program opt run user var/lib
mkdir -m 1777 tmp
for name in bin sbin lib lib64; do
  if [[ -L /$name ]]; then cp -P "/$name" .; elif [[ -d /$name ]]; then mkdir "$name"; mount --bind -o ro "/$name" "$name"; fi
done
mount --bind -o ro /usr usr
mount --bind -o ro /etc/alternatives etc/alternatives
mount --bind -o ro "${2%/*}" machine/program
mount --rbind /dev dev
mount -t proc proc proc
cp /etc/passwd /etc/group /etc/ld.so.cache etc
printf '127.0.0.1 localhost kafka\n' >etc/hosts
printf '10.0.0.%s node%s\n' 1 1 2 2 3 3 4 4 >>etc/hosts
ln -s "/machine/program/${2##*/}" machine/bin/odradek
echo "$3" >proc/sys/kernel/hostname
ip link set lo up
exec chroot . bash -c 'cd /user; echo up; read'
'''


class Failed(Exception):
    """A command did not do what its page says."""


def are_possible() -> bool:
    """Says so in the output if they are not."""
    tried = subprocess.run(['unshare', '--net', '--mount', '--uts', '--pid', '--fork', '--mount-proc', 'true'], capture_output=True, text=True, check=False)
    if tried.returncode:
        print(f'NOT RUN: this machine gives no namespaces ({tried.stderr.strip()})\n0 passed, 0 failed')
    return tried.returncode == 0


def wait_until(condition: Callable[[], object], failure: Callable[[], str]) -> None:
    if not poll(condition, SECONDS, 0.03):
        raise Failed(f'after {SECONDS} s: {failure()}')


def hold(command: Sequence[str]) -> subprocess.Popen[bytes]:
    """Starts a program that prints a line when its namespaces are ready, and keeps them until its input closes."""
    process = subprocess.Popen(command, stdin=subprocess.PIPE, stdout=subprocess.PIPE, env=ENVIRONMENT)
    assert process.stdout
    if not process.stdout.readline():
        raise Failed(f'no namespaces: {command[0]} ended with {process.wait()}')
    return process


class Terminal:
    """A script that runs in bash. It ends at the first command that fails, also within a pipe."""

    def __init__(self, enter: Sequence[str], script: str) -> None:
        self.script = script
        self._output: IO[bytes] = tempfile.TemporaryFile('a+b')  # not a pipe, which a server in the background would keep open
        self.process = subprocess.Popen([*enter, 'bash', '-e', '-o', 'pipefail', '-c', script], stdin=subprocess.DEVNULL, stdout=self._output,
                                        stderr=subprocess.STDOUT, env=ENVIRONMENT)

    def output(self) -> str:
        return os.pread(self._output.fileno(), 1 << 24, 0).decode(errors='replace')

    def report(self) -> str:
        state = 'still runs' if self.process.poll() is None else f'ended with {self.process.returncode}'
        return f'{self.script.strip()}\n--- {state}, and printed:\n{self.output()[-2500:]}'

    def finish(self) -> str:
        try:
            code = self.process.wait(SECONDS)
        except subprocess.TimeoutExpired:
            raise Failed(self.report()) from None
        if code:
            raise Failed(self.report())
        return self.output()

    def wait_for(self, text: str) -> None:
        """For a command that keeps running."""
        wait_until(lambda: text in self.output() or self.process.poll() is not None, self.report)
        if self.process.poll() is not None:
            raise Failed(self.report())


class Machine:
    """Its name is nodeN. `kafka` is another name of its loopback address."""

    def __init__(self, number: int = 1) -> None:
        os.makedirs(MOUNT_POINT, exist_ok=True)
        self.number = number
        self._holder = hold(['unshare', '--net', '--mount', '--uts', '--pid', '--fork', '--kill-child', 'bash', '-e', '-c', BOOT, 'boot', MOUNT_POINT,
                             os.path.realpath(harness.Odradek.program), f'node{number}'])
        with open(f'/proc/{self._holder.pid}/task/{self._holder.pid}/children') as children:
            self.pid = int(children.read())
        self._terminals: list[Terminal] = []

    def __enter__(self) -> 'Machine':
        return self

    def __exit__(self, *_: object) -> None:
        self.power_off()

    def power_off(self) -> None:
        if self._holder.returncode is None:
            self._holder.communicate()
        for terminal in self._terminals:
            terminal.process.wait()

    def path(self, name: str) -> str:
        """Where the host sees a file of the machine. Relative names begin in the working directory of its commands."""
        return f'/proc/{self.pid}/root{os.path.join("/user", name)}'

    def read(self, name: str) -> bytes:
        with open(self.path(name), 'rb') as file:
            return file.read()

    def write(self, name: str, content: str | bytes) -> None:
        os.makedirs(os.path.dirname(self.path(name)), exist_ok=True)
        with open(self.path(name), 'wb') as file:
            file.write(content.encode() if isinstance(content, str) else content)

    def install(self, source: str, name: str) -> None:
        """Copies a file of the repository."""
        os.makedirs(os.path.dirname(self.path(name)), exist_ok=True)
        shutil.copy(os.path.join(harness.ROOT, source), self.path(name))

    def start(self, script: str) -> Terminal:
        self._terminals.append(Terminal(['nsenter', '--target', str(self.pid), '--net', '--mount', '--uts', '--pid', '--root', '--wd'], script))
        return self._terminals[-1]

    def run(self, script: str) -> str:
        return self.start(script).finish()


class Network:
    """Machines that reach each other: machine N has the address 10.0.0.N."""

    def __init__(self) -> None:
        self._switch = hold(['unshare', '--net', 'bash', '-e', '-c', 'ip link add switch up type bridge; echo up; read'])
        self._machines: list[Machine] = []

    def __enter__(self) -> 'Network':
        return self

    def __exit__(self, *_: object) -> None:
        for machine in self._machines:
            machine.power_off()
        self._switch.communicate()

    def add(self, number: int) -> Machine:
        """A machine that replaces another one has its hardware address, too, so that nobody waits for ARP."""
        machine = Machine(number)
        self._machines.append(machine)
        subprocess.run(['nsenter', '--target', str(self._switch.pid), '--net', 'ip', 'link', 'add', f'port{len(self._machines)}', 'up', 'master', 'switch',
                        'type', 'veth', 'peer', 'name', 'eth0', 'address', f'02:00:00:00:00:{number:02x}', 'netns', str(machine.pid)], check=True, env=ENVIRONMENT)
        machine.run(f'ip address add 10.0.0.{number}/24 dev eth0; ip link set eth0 up')
        return machine
