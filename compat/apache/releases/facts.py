"""What the published jars of each minor release of Apache Kafka say about its APIs, features and configs."""
import dataclasses
import os
import subprocess
import sys

HERE = os.path.dirname(os.path.abspath(__file__))
ROOT = os.path.abspath(os.path.join(HERE, '..', '..', '..'))
sys.path[:0] = [os.path.join(ROOT, 'tests', 'lib'), os.path.join(ROOT, 'compat', 'apache', 'oracle')]
from harness.nodes import QUICK_JVM  # noqa: E402

# A minor release is represented by its last bugfix release.
VERSIONS = ('0.10.0.1 0.10.1.1 0.10.2.2 0.11.0.3 1.0.2 1.1.1 2.0.1 2.1.1 2.2.2 2.3.1 2.4.1 2.5.1 2.6.3 2.7.2 2.8.2 '
            '3.0.2 3.1.2 3.2.3 3.3.2 3.4.1 3.5.2 3.6.2 3.7.2 3.8.1 3.9.2 4.0.2 4.1.2 4.2.2 4.3.2 4.4.0').split()
HOME = os.path.join(ROOT, 'build', 'releases')


@dataclasses.dataclass
class Facts:
    apis: dict[int, tuple[int, int]] = dataclasses.field(default_factory=dict)  # key: lowest and highest version
    features: dict[str, tuple[int, int, int]] = dataclasses.field(default_factory=dict)  # lowest, highest, and the level of a new cluster
    defaults: dict[str, str] = dataclasses.field(default_factory=dict)
    validators: dict[tuple[str, str], tuple[str, str]] = dataclasses.field(default_factory=dict)  # scope and name: type and validator
    internal: set[tuple[str, str]] = dataclasses.field(default_factory=set)  # scope and name of the configs that DescribeConfigs leaves out
    dynamic: set[str] = dataclasses.field(default_factory=set)  # broker configs


def numbers(version: str) -> tuple[int, ...]:
    return tuple(map(int, version.split('.')))


def minor_of(version: str) -> str:
    return version.rpartition('.')[0]


BY_MINOR = {minor_of(version): version for version in VERSIONS}


def has_zookeeper(version: str) -> bool:
    """KRaft is ready for production from 3.3 on (KIP-833)."""
    return numbers(version) < (3, 3)


def artifact(version: str) -> str:
    return 'kafka_2.13' if numbers(version) >= (2, 4) else 'kafka_2.12' if numbers(version) >= (0, 10, 2) else 'kafka_2.11'


def write_pom(folder: str, name: str, content: str) -> None:
    os.makedirs(folder, exist_ok=True)
    with open(os.path.join(folder, 'pom.xml'), 'w') as file:
        file.write("<project xmlns='http://maven.apache.org/POM/4.0.0'><modelVersion>4.0.0</modelVersion><groupId>odradek.releases</groupId>"
                   f'<artifactId>{name}</artifactId><version>1</version><packaging>pom</packaging>{content}</project>\n')


def class_paths() -> dict[str, str]:
    """The broker's jars of each release, from Maven Central. One run of Maven fetches all that are missing."""
    files = {version: os.path.join(HOME, version, 'classpath') for version in VERSIONS}
    if missing := [version for version in VERSIONS if not os.path.exists(files[version])]:
        for version in missing:
            write_pom(os.path.join(HOME, version), 'kafka-' + version, '<dependencies><dependency><groupId>org.apache.kafka</groupId>'
                      f'<artifactId>{artifact(version)}</artifactId><version>{version}</version></dependency></dependencies>')
        write_pom(HOME, 'all', '<modules>' + ''.join(f'<module>{version}</module>' for version in missing) + '</modules>')
        subprocess.run(['mvn', '-q', '-B', 'dependency:build-classpath', '-Dmdep.outputFile=classpath'], cwd=HOME, check=True, timeout=1800,
                       env=dict(os.environ, MAVEN_OPTS=' '.join(QUICK_JVM[1:])))
    paths = {}
    for version, name in files.items():
        with open(name) as file:
            paths[version] = file.read().strip()
    return paths


def read_facts() -> dict[str, Facts]:
    arguments = [part for version, path in class_paths().items() for part in (version, 'ZK_BROKER' if has_zookeeper(version) else 'BROKER', path)]
    done = subprocess.run([*QUICK_JVM, os.path.join(HERE, 'ReleaseFacts.java'), *arguments], capture_output=True, text=True, timeout=600)
    if done.returncode:  # otherwise its errors are those of loggers that nobody has configured
        sys.exit(done.stderr[-4000:])
    facts = {version: Facts() for version in VERSIONS}
    for line in done.stdout.splitlines():
        version, kind, name, *values = line.split('\t')
        if kind == 'default':
            facts[version].defaults[name] = values[0]
        elif kind in ('broker', 'topic'):
            facts[version].validators[kind, name] = values[0], values[1]
            if values[2] == 'true':
                facts[version].internal.add((kind, name))
        elif kind == 'dynamic':
            facts[version].dynamic.add(name)
        elif kind == 'feature':
            facts[version].features[name] = int(values[0]), int(values[1]), int(values[2])
        elif 0 <= int(values[0]) <= int(values[1]):  # else it was removed, or is not stable yet
            facts[version].apis[int(name)] = int(values[0]), int(values[1])
    return facts
