"""What follows the first `up` of the file that `odradek compose print` writes: `restart`, `down` and `up`, and a second project."""
import re
import subprocess

import harness
from containers import IS_DOCKER, Failure, engine, run
from project import IMAGE, ODRADEK, Project
from waiting import poll

SECONDS = 90


def odradek(port: int, *words: str, stdin: str = '') -> str:
    return run(ODRADEK, *words, '-b', f'127.0.0.1:{port}', stdin=stdin)


def cluster_id(project: Project) -> str:
    """The command runs in the container, where it cannot be sent to another project."""
    return re.findall(r'(?m)^cluster (\S+),', engine('exec', project.container('kafka'), 'odradek', 'cluster', 'info'))[0]


def ask_neighbor(port: int, question: str) -> None:
    odradek(port, 'produce', 'questions', stdin=question + '\n')
    if not poll(lambda: question in odradek(port, 'consume', 'answers', '-o', 'start', '-e'), SECONDS, 0.5):
        raise Failure(f'the neighbor has not answered "{question}" in {SECONDS} s')


def restart_at_another_address(project: Project, port: int) -> None:
    project.reserve_lowest_addresses(1)
    project.up()
    for topic in 'questions', 'answers':
        odradek(port, 'topic', 'create', topic)
    project.inside('python3', '/client/neighbor.py', 'kafka:9092', detach=True)
    ask_neighbor(port, 'before the restart')
    project.restart_elsewhere('kafka')
    if IS_DOCKER:
        project.up()
    else:
        odradek(port, 'topic', 'list', '--wait', f'{SECONDS}s')
    ask_neighbor(port, 'after the restart')
    project.demand_no_warnings()


def down_and_up(project: Project, port: int) -> None:
    def state() -> tuple[str, str]:
        return cluster_id(project), odradek(port, 'consume', 'questions', '-o', 'start', '-e')

    before = state()
    project.remove_guests()
    project.compose('down')
    project.up()
    if (after := state()) != before:
        raise Failure(f'before `down` the broker had {before}, and after `up` it has {after}')
    project.demand_no_warnings()


def second_project(first: Project, text: str, port: int) -> None:
    """A copy of the file in which only `ports:` has changed, so that its broker sends the host's clients to the first project."""
    with Project('every-day-copy', text) as copy:
        copy.up()
        (copy_port,) = copy.ports.values()
        ids = cluster_id(first), cluster_id(copy)
        if ids[0] == ids[1]:
            raise Failure(f'both projects have the cluster id {ids[0]}')
        odradek(port, 'doctor')
        doctor = subprocess.run([ODRADEK, 'doctor', '-b', f'127.0.0.1:{copy_port}'], capture_output=True, text=True, timeout=SECONDS, check=False)
        if doctor.returncode != 1 or not all(each in doctor.stdout for each in ids):
            raise Failure(f'doctor must fail and name the clusters {ids}: exit code {doctor.returncode}\n{doctor.stdout}{doctor.stderr}')


def check() -> None:
    (port,) = harness.free_ports(1)
    text = run(ODRADEK, 'compose', 'print', '--image', IMAGE, '--port', str(port))
    with Project('every-day', text, keep_ports=True) as project:
        restart_at_another_address(project, port)
        down_and_up(project, port)
        second_project(project, text, port)
