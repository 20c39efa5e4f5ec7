"""What the scripts of the checks share: expectations, and the count of results that ./dev check reads."""
import os
import shutil
import time
import traceback
from collections.abc import Callable

from .nodes import KINDS, Node
from .processes import BrokerError, claim, end_all_on_signals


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


class Tally:
    """Runs the cases of a check, prints a line for each, and counts them. Several threads may use it."""

    def __init__(self, logs: object = None) -> None:
        self.logs = logs
        self.results: list[bool] = []

    def run(self, case: Callable[..., object], *arguments: object, name: str = '') -> bool:
        """The case fails by any exception."""
        name, began = name or case.__name__, time.monotonic()
        try:
            case(*arguments)
        except Exception:
            self.fail(f'{name}\n{traceback.format_exc()}')
            return False
        print(f'ok   {name} ({time.monotonic() - began:.1f} s)', flush=True)
        self.results.append(True)
        return True

    def fail(self, why: str) -> None:
        print(f'FAILED {why}', flush=True)
        self.results.append(False)

    def close(self) -> int:
        """Prints the closing line, and returns the exit code. A check without a case fails."""
        if self.logs and not all(self.results):
            print(f'the logs are in {self.logs}')
        print(f'{self.results.count(True)} passed, {self.results.count(False)} failed')
        return 0 if self.results and all(self.results) else 1
