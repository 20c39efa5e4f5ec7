"""What the scripts of the checks share: expectations, commands, and the count of results that ./dev check reads."""
import concurrent.futures
import os
import shutil
import subprocess
import sys
import time
import traceback
import unittest
from collections.abc import Callable, Iterable, Mapping, Sequence
from typing import TypeVar

from waiting import poll

from .nodes import KINDS, Node, Odradek
from .processes import BrokerError, claim, end_all_on_signals

Case = Callable[..., object]
Cases = Iterable[Case] | Mapping[str, Case]
Done = subprocess.CompletedProcess[str]
Found = TypeVar('Found')


def prepare_kind() -> type[Node]:
    """Returns the broker that $BROKER names, ready to start. From now on, a signal ends all that the check has started."""
    end_all_on_signals()
    kind = KINDS[os.environ.get('BROKER', 'odradek')]
    kind.prepare()
    return kind


def claim_empty(home: str) -> None:
    """Claims the folder, and deletes what an earlier run has left there."""
    claim(home)
    shutil.rmtree(home, ignore_errors=True)
    os.makedirs(home)


def expect(condition: object, otherwise: object, *values: object) -> None:
    if not condition:
        raise BrokerError(str(otherwise) % values if values else otherwise)


def expect_equal(what: str, seen: object, wanted: object) -> None:
    expect(seen == wanted, f'{what}: {seen}, and not {wanted}')


def wait_until(what: str, look: Callable[[], Found], seconds: float = 60, fits: Callable[[Found], object] = bool) -> Found:
    """Returns what look() finds as soon as that fits."""
    found = poll(look, seconds, 0.05, fits)
    expect(fits(found), f'not within {seconds} s: {what}; found {found!r:.2000}')
    return found


def run_program(*command: object, text: str = '', code: int | None = 0, seconds: float = 60, environment: Mapping[str, str] | None = None) -> Done:
    """Gives it the text as input. It must end with this exit code, unless that is None."""
    done = subprocess.run(list(map(str, command)), input=text, capture_output=True, text=True, timeout=seconds, check=False,
                          env={**os.environ, **(environment or {})})
    expect(code in (None, done.returncode), f'{" ".join(done.args)} ends with {done.returncode}: {done.stdout[-2000:]}{done.stderr[-2000:]}')
    return done


def odradek(*words: object, text: str = '', code: int | None = 0, seconds: float = 60) -> Done:
    return run_program(Odradek.program, *words, text=text, code=code, seconds=seconds)


class Tally:
    """Runs the cases of a check, prints a line for each, and counts them. Several threads may use it."""

    def __init__(self, logs: object = None) -> None:
        self.logs = logs
        self.results: list[bool] = []

    def run(self, case: Case, *arguments: object, name: str = '') -> bool:
        """The case fails by any exception but SkipTest, with which ./dev check reports that it was not run."""
        name, began = name or case.__name__, time.monotonic()
        try:
            case(*arguments)
        except unittest.SkipTest as reason:
            print(f'NOT RUN: {name}: {reason}', flush=True)
            return True
        except Exception:
            self.fail(f'{name}\n{traceback.format_exc()}')
            return False
        print(f'ok   {name} ({time.monotonic() - began:.1f} s)', flush=True)
        self.results.append(True)
        return True

    def run_all(self, cases: Cases, *arguments: object, names: Sequence[str] | None = None, at_once: int = 1) -> None:
        """Runs the cases with these names, by default those of the command line, or else all. A signal ends all that they have started."""
        by_name = cases if isinstance(cases, Mapping) else {case.__name__: case for case in cases}
        names = sys.argv[1:] if names is None else names
        expect(set(names) <= set(by_name), f'the cases are: {" ".join(by_name)}')
        end_all_on_signals()
        with concurrent.futures.ThreadPoolExecutor(at_once) as pool:
            list(pool.map(lambda name: self.run(by_name[name], *arguments, name=name), names or by_name))

    def fail(self, why: str) -> None:
        print(f'FAILED {why}', flush=True)
        self.results.append(False)

    def close(self) -> int:
        """Prints the closing line, and returns the exit code. A check without a case fails."""
        if self.logs and not all(self.results):
            print(f'the logs are in {self.logs}')
        print(f'{self.results.count(True)} passed, {self.results.count(False)} failed')
        return 0 if self.results and all(self.results) else 1


def run_cases(cases: Cases, *arguments: object, names: Sequence[str] | None = None, at_once: int = 1) -> int:
    """Tally.run_all() for a whole check. Returns the exit code."""
    tally = Tally()
    tally.run_all(cases, *arguments, names=names, at_once=at_once)
    return tally.close()
