"""What the programs of the clients in Python share: the cases that check_security.py wrote, tried side by side, and a line for each."""
import base64
import concurrent.futures
import functools
import json
import multiprocessing
import sys
import time
import traceback
from typing import Callable, NamedTuple

TOPIC = 'records'
AT_ONCE = 12  # most of them wait
SECONDS = 20  # for one step of a client
PATIENCE = 8  # of clients that go on trying, whatever the error is
# OpenSSL's words. librdkafka calls this an SSL error, but a transport failure if the certificate arrives during its first SSL_connect().
UNTRUSTED = 'certificate verify failed'


class Case(NamedTuple):
    """Fields that a case does not have are empty."""
    name: str
    bootstrap: str
    protocol: str
    mechanism: str
    user: str
    password: str  # of OAUTHBEARER: the scope; of GSSAPI: the keytab
    authority: str  # a file with certificates, as the next
    certificate: str


def unsecured_token(case: Case) -> tuple[str, int]:
    """A token without a signature, and when it expires."""
    now = int(time.time())
    claims = {'sub': case.user, 'scope': case.password, 'iat': now, 'exp': now + 600}
    parts = [base64.urlsafe_b64encode(json.dumps(part).encode()).rstrip(b'=').decode() for part in ({'alg': 'none'}, claims)]
    return '.'.join(parts) + '.', now + 600


def outcome(attempt: Callable[[Case], str | None], case: Case) -> str:
    """What it returns; `ok` for None, and the name of what it raises."""
    try:
        return attempt(case) or 'ok'
    except Exception as error:
        print('--- ' + case.name, file=sys.stderr)
        traceback.print_exc()
        return type(error).__name__


def main(attempt: Callable[[Case], str | None]) -> None:
    with open(sys.argv[1]) as file:
        cases = [Case(*line.rstrip('\n').split('\t')) for line in file]
    # The other start methods would run the client's program again in each worker.
    with concurrent.futures.ProcessPoolExecutor(AT_ONCE, multiprocessing.get_context('fork')) as pool:
        for case, result in zip(cases, pool.map(functools.partial(outcome, attempt), cases), strict=True):
            print('%s\t%s' % (case.name, result), flush=True)
