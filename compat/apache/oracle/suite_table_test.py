"""The table of suites has a row for each suite of another project, and its sums hide no failure and count no run twice."""
import unittest
from pathlib import Path

import suite_table
from suite_table import suite_results


def row(name, *runs):
    """The cells of Odradek, of Apache Kafka and of the changes.  A run is (options, broker, passed, failed)."""
    results = {(f'compat/suites/{name}/run.sh {options}'.strip(), broker): suite_results.Result(passed, failed, 1, '1.0')
               for options, broker, passed, failed in runs}
    line, = (line for line in suite_table.lines(suite_results.suites(), results) if f'/{name})' in line)
    return line.split(' | ')[2:]


class SuiteTableTest(unittest.TestCase):
    def test_each_suite_of_another_project_has_a_row(self):
        self.assertEqual(set(suite_table.SUITES), {path.parent.name for path in Path(suite_table.FOLDER).glob('*/run.sh')})
        self.assertEqual(set(suite_table.SUITES), {check.suite for check in suite_results.suites() if check.command.startswith('compat/suites/')})

    def test_setups_are_added_with_their_failures(self):
        cells = row('kafka-python-suite', ('', 'odradek', 5, 1), ('--security', 'odradek', 2, 0), ('--releases --long', 'odradek', 3, 0), ('', 'apache', 4, 2))
        self.assertEqual(cells[:2], ['10 of 11', '4 of 6; not run in all setups'])

    def test_a_short_form_is_not_added_to_its_long_form(self):
        self.assertEqual(row('trivup-suite', ('', 'odradek', 2, 0), ('--long', 'odradek', 7, 0))[:2], ['7 of 7', 'not run'])

    def test_a_partial_run_counts_against_all_that_apache_passes(self):
        ours, theirs, _ = row('sarama-suite', ('', 'odradek', 1, 0))
        self.assertRegex(theirs, r'^(\d\d+) of \1$')
        self.assertEqual(ours, '1 of ' + theirs.split()[0])

    def test_a_suite_without_a_result_says_so(self):
        self.assertEqual(row('sarama-suite')[0], 'not run')

    def test_skipped_tests_are_linked(self):
        self.assertRegex(row('sarama-suite')[2], r'\[skip \d+ of the tests\]\(.*/sarama-suite/skip\)')
        self.assertNotIn('/skip', row('dump-log')[2])


if __name__ == '__main__':
    unittest.main()
