"""What --as-version draws, and what its exceptions let pass."""
import os
import sys
import unittest
from typing import Any

import records
import schema

sys.path.append(os.path.join(schema.ROOT, 'compat', 'apache', 'releases'))
import release_draws
import release_exceptions
from canonical import differences
from generate import Generator
from generate_test import Nobody, SERVED
from steps import Step


def unexplained(release: str, api: str, apache: Any, ours: Any, version: int = 4, **request: Any) -> list[str]:
    step, fields = Step(1, schema.APIS[api], version, request), []
    for difference in differences(apache, ours):
        difference.answers = apache, ours
        if not release_exceptions.explain(release, step, difference):
            fields.append(difference.name())
    return fields


class ReleaseTest(unittest.TestCase):
    def test_only_what_the_release_knows_is_drawn_and_now_and_then_what_it_must_refuse(self) -> None:
        served = {**SERVED, 'Fetch': (0, 12)}
        del served['DescribeTransactions']
        unknown = [('Fetch', 13), ('DescribeTransactions', 0), ('ShareFetch', 1)]
        generator, beyond = Generator(1, served, Nobody, unknown=unknown, release='2.8'), set()
        for _ in range(1000):
            step = generator.next()
            for each in getattr(step, 'steps', [step]):
                first, last = served.get(each.api.name, (0, -1))
                if first <= each.version <= last:
                    self.assertFalse(release_draws.is_left_out('2.8', each.api.name, each.version, each.value), str(each))
                else:
                    beyond.add((each.api.name, each.version))
        self.assertEqual(beyond, set(unknown))

    def test_a_pair_of_codes_excuses_only_that_pair_its_entry_and_its_releases(self) -> None:
        def topics(code: int, partitions: int = 1) -> Any:
            return {'topics': [{'name': 'a', 'error_code': code}, {'name': 'b', 'error_code': 0, 'num_partitions': partitions}]}
        self.assertEqual(unexplained('2.8', 'CreateTopics', topics(37), topics(38)), [])
        self.assertEqual(unexplained('3.9', 'CreateTopics', topics(37), topics(38)), ['error_code'])
        self.assertEqual(unexplained('2.8', 'CreateTopics', topics(37), topics(0)), ['error_code'])
        self.assertEqual(unexplained('2.8', 'CreateTopics', topics(37), topics(38, 2)), ['num_partitions'])

    def test_a_default_that_clients_notice_and_a_served_request_are_never_excused(self) -> None:
        def config(name: str, value: str) -> Any:
            return {'results': [{'error_code': 0, 'resource_type': 4, 'configs': [{'name': name, 'value': value}]}]}
        for name, expected in (('message.max.bytes', ['value']), ('num.recovery.threads.per.data.dir', [])):
            self.assertEqual(unexplained('2.8', 'DescribeConfigs', config(name, '1'), config(name, '2'), resources=[]), expected)
        self.assertEqual(unexplained('2.8', 'DescribeTransactions', 'closed', {'transaction_states': []}), [''])

    def test_a_message_for_success_is_not_excused_where_the_release_has_null(self) -> None:
        def found(code: int, message: str | None) -> Any:
            return {'error_code': code, 'error_message': message}
        self.assertEqual(unexplained('1.1', 'FindCoordinator', found(0, None), found(0, 'NONE'), key_type=0), ['error_message'])
        self.assertEqual(unexplained('1.1', 'FindCoordinator', found(15, None), found(15, 'not yet'), key_type=0), [])

    def test_only_markers_excuse_the_records_of_an_old_fetch(self) -> None:
        def fetched(*found: Any) -> Any:
            return {'responses': [{'partitions': [{'records': list(found)}]}]}
        self.assertEqual(unexplained('1.1', 'Fetch', fetched({'attributes': records.CONTROL}), fetched(), version=3, session_epoch=-1), [])
        self.assertEqual(unexplained('1.1', 'Fetch', fetched(), fetched({'part': 12}), version=3, session_epoch=-1), ['records'])

    def test_an_aborted_transaction_with_records_is_not_excused(self) -> None:
        def fetched(*first_offsets: int) -> Any:
            batches = [{'base_offset': 0, 'last_offset_delta': 0, 'attributes': records.TRANSACTIONAL},
                       {'base_offset': 1, 'last_offset_delta': 0, 'attributes': records.CONTROL}]
            return {'responses': [{'partitions': [{'records': batches, 'aborted_transactions': [{'first_offset': each} for each in first_offsets]}]}]}
        self.assertEqual(unexplained('2.4', 'Fetch', fetched(1), fetched(), session_epoch=-1), [])
        self.assertEqual(unexplained('2.4', 'Fetch', fetched(0), fetched(), session_epoch=-1), ['aborted_transactions'])


if __name__ == '__main__':
    unittest.main()
