"""Where the brokers of fixtures come from: the program, a container, or a broker that already runs."""
import os
from typing import List, Tuple

from odradek import has_program
from odradek.controls import BrokerError

VARIABLE = 'ODRADEK_FIXTURES'


def choose() -> str:
    """'program', 'container' or 'attach'."""
    mode = os.environ.get(VARIABLE) or 'auto'
    if mode == 'auto':
        return 'program' if has_program() else 'container'
    if mode not in ('program', 'container', 'attach'):
        raise BrokerError('%s is %r; it takes auto, program, container or attach' % (VARIABLE, mode))
    if mode == 'program' and not has_program():
        raise BrokerError('this package has no program for this machine. Unset %s, so that the fixtures start a container' % VARIABLE)
    return mode


def running_broker(chosen_by: str, secure: bool, schema_registry: bool, rest_proxy: bool = False) -> Tuple[str, List[str]]:
    """The bootstrap servers and the HTTP URLs that the variables of `odradek run` name."""
    bootstrap, urls = os.environ.get('ODRADEK_BOOTSTRAP'), os.environ.get('ODRADEK_HTTP_URLS') or os.environ.get('ODRADEK_HTTP')
    if not bootstrap or not urls:
        raise BrokerError('%s needs variables such as ODRADEK_BOOTSTRAP=localhost:9092 and ODRADEK_HTTP=http://localhost:9644' % chosen_by)
    for is_wanted, option, variable in ((secure, '--secure', 'ODRADEK_CA'), (schema_registry, '--schema-registry', 'ODRADEK_SCHEMA_REGISTRY'),
                                        (rest_proxy, '--rest-proxy', 'ODRADEK_REST_PROXY')):
        if is_wanted and not os.environ.get(variable):
            raise BrokerError('%s needs a broker with %s for this test, and %s is not set' % (chosen_by, option, variable))
    if os.environ.get('ODRADEK_CA') and not {'ODRADEK_USER', 'ODRADEK_PASSWORD'} <= set(os.environ):
        raise BrokerError('%s needs ODRADEK_USER and ODRADEK_PASSWORD beside ODRADEK_CA' % chosen_by)
    return bootstrap, urls.split(',')


def refuse_workers(chosen_by: str) -> None:
    if int(os.environ.get('PYTEST_XDIST_WORKER_COUNT', '1')) > 1:
        raise BrokerError('with %s, the workers of pytest-xdist would reset the broker under each other: leave -n out' % chosen_by)
