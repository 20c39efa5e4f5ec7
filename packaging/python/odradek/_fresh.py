"""The broker behind the fixture `odradek_fresh_broker`.

A consumer that a test leaves open joins its group again after the reset, and takes the partitions of later tests.  The broker cannot tell it from a
new one, so the only way to shut it out is another port.
"""
from typing import List

from odradek._brokers import Broker
from odradek._program import Program
from odradek.controls import BrokerError

ISOLATIONS = ('failed', 'all', 'none')  # the tests whose open consumers are shut out


class FreshBroker:
    """Lends one broker to one test after the other."""

    def __init__(self, broker: Program, isolation: str) -> None:
        self.has_failed = False  # the current test
        self.note = ''  # for the reports of later tests that fail
        self._broker = broker
        self._isolation = isolation
        self._is_used = not isinstance(broker, Broker)

    def begin_test(self) -> Program:
        if self._is_used:
            self._broker.reset()
        else:
            self._broker._revive()
        self._broker._begin_test_log()
        self._is_used = True
        self.has_failed = False
        return self._broker

    def end_test(self, name: str) -> None:
        if self._isolation == 'none':
            return
        try:
            groups = self._groups_with_members()
        except BrokerError:
            return  # the test has ended the broker, or the settings turn its console off
        if not groups:
            return
        self.note = 'After %s, consumers of these groups were still open: %s. ' % (name, ', '.join(map(repr, groups)))
        if isinstance(self._broker, Broker) and not self._broker._attached_as and (self.has_failed or self._isolation == 'all'):
            self.note += 'The broker has moved to another port to shut them out. If tests share clients, set odradek_isolate_consumers = none.'
            self._broker.close()
            self._is_used = False
        else:
            self.note += 'They may have joined again and taken the records of this test. Close them, or set odradek_isolate_consumers = all.'

    def _groups_with_members(self) -> List[str]:
        ports = self._broker._http()
        return [group['id'] for group in ports.call(ports.nodes()[0], 'GET', 'groups')['groups'] if group['members']]
