"""./dev release-check goes on where it stopped, and counts only what has run."""
import contextlib
import io
import sys
import tempfile
import unittest
from concurrent.futures import ThreadPoolExecutor
from pathlib import Path

sys.path.insert(0, str(Path(__file__).resolve().parents[2] / '.ci'))
from recorded import PAGES, stale  # noqa: E402
from release_check import PRODUCT, ROOT, Results, Step, all_steps, check  # noqa: E402


class ReleaseCheck(unittest.TestCase):
    def setUp(self):
        self.home = Path(self.enterContext(tempfile.TemporaryDirectory()))
        self.enterContext(contextlib.redirect_stdout(io.StringIO()))
        self.code = {}
        self.results = self.results_with_logs_in('logs')

    def results_with_logs_in(self, folder):
        return Results(self.home / 'results.tsv', self.home / folder, lambda step: self.code.get(step.name, 'first'))

    def write(self, files):
        for name, text in files.items():
            (self.home / name).parent.mkdir(parents=True, exist_ok=True)
            (self.home / name).write_text(text)

    def step(self, name, script='true'):
        return Step(name, ['sh', '-c', f'echo {name} >>{self.home}/ran; {script}'])

    def ran(self):
        return (self.home / 'ran').read_text().split()

    def test_runs_again_only_what_has_not_passed(self):
        self.assertFalse(check([self.step('a'), self.step('b:1', 'exit 3'), self.step('c')], self.results))
        self.assertEqual(self.results.of(self.step('b:1')), 'FAILED (3)')
        self.assertTrue(check([self.step('a'), self.step('b:1'), self.step('c')], self.results))
        self.assertEqual(self.ran(), ['a', 'b:1', 'c', 'b:1'])

    def test_runs_a_step_again_whose_code_has_changed(self):
        check([self.step('a'), self.step('b')], self.results)
        self.code['a'] = 'second'
        self.assertEqual(self.results.of(self.step('a')), 'not run; for other code: passed')
        check([self.step('a'), self.step('b')], self.results)
        self.assertEqual(self.ran(), ['a', 'b', 'a'])

    def test_another_clone_goes_on_by_the_table_alone(self):
        check([self.step('a')], self.results)
        self.assertTrue(check([self.step('a'), self.step('b')], self.results_with_logs_in('other')))
        self.assertEqual(self.ran(), ['a', 'b'])

    def test_checks_that_run_side_by_side_keep_all_results(self):
        steps = [self.step(f'a:{number}') for number in range(64)]
        with ThreadPoolExecutor(8) as pool:
            verdicts = list(pool.map(lambda step: check([step], self.results_with_logs_in('logs')), steps))
        self.assertEqual(verdicts, [True] * len(steps))
        self.assertEqual([self.results.of(step) for step in steps], ['passed'] * len(steps))

    def test_the_paths_that_decide_exist(self):
        paths = {*PRODUCT, *(path for step in all_steps() for path in step.tests)}
        self.assertEqual([path for path in paths if not (ROOT / path).exists()], [])
        self.assertEqual([step.name for step in all_steps() if '.' in step.tests], ['recorded'])

    def test_a_step_that_left_a_part_out_has_not_passed(self):
        step = self.step('a', 'echo "NOT RUN: no namespaces"')
        self.assertFalse(check([step], self.results))
        self.assertEqual(self.results.of(step), 'NOT RUN: no namespaces')

    def test_finds_the_platforms_and_the_suites(self):
        names = {step.name for step in all_steps()}
        self.assertLessEqual({'platforms:debian13', 'platforms:arm64', 'suites:streams', 'suites:readme', 'suites:upgrade'}, names)

    def test_figures_and_results_of_another_version_are_stale(self):
        files = {page: '<!-- figures: written by bench -->\nOdradek 1.2.0 and Apache Kafka 4.4.0\n<!-- end of figures -->' for page in PAGES}
        files['compat/results.tsv'] = '# header\na\todradek\t1\t0\t5\t1.2.0\na\tapache\t1\t0\t5\t4.4.0\n'
        for version, count in (('1.2.0', 0), ('1.3.0', 3)):
            self.write({**files, 'CMakeLists.txt': f'project(odradek VERSION {version} LANGUAGES CXX)'})
            self.assertEqual(len(list(stale(self.home))), count)

    def test_figures_that_were_copied_by_hand_are_checked_too(self):
        files = {page: '<!-- figures: copied from scale -->\nOdradek 1.2.0\n<!-- end of scale figures -->' for page in PAGES}
        self.write({**files, 'compat/results.tsv': '', 'CMakeLists.txt': 'project(odradek VERSION 1.3.0 LANGUAGES CXX)'})
        self.assertEqual(list(stale(self.home)), [f'{page} has figures of 1.2.0, not of 1.3.0. Run scale' for page in PAGES])
