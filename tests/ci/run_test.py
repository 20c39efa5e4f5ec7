"""The last lines of .ci/run name what did not run, and what passed only at its second try."""
import os
import shutil
import subprocess
import tempfile
import unittest
from pathlib import Path

RUN = Path(__file__).resolve().parents[2] / '.ci/run'
STAGES = '''
FIRST="flaky" SIDE_BY_SIDE="partial" LAST="plain last" PLACES=1 TRIED_TWICE="flaky"
limit() { echo 60; }
stage_flaky() { [[ -e tried ]] || { touch tried; echo "no broker"; false; }; }
stage_partial() { echo "NOT RUN: no namespaces"; }
stage_plain() { [[ -z ${BROKEN:-} ]]; }
stage_last() { true; }
'''


class LastLines(unittest.TestCase):
    def run_script(self, **variables):
        folder = Path(self.enterContext(tempfile.TemporaryDirectory())) / '.ci'
        folder.mkdir()
        shutil.copy(RUN, folder)
        (folder / 'stages').write_text(STAGES)
        return subprocess.run(['bash', folder / 'run'], env={'PATH': os.environ['PATH'], **variables}, capture_output=True, text=True, check=False)

    def run_ci(self, **variables):
        """The exit code, and the lines below the table."""
        run = self.run_script(**variables)
        return run.returncode, run.stdout.rpartition('\nall ')[2].splitlines()[1:] or run.stderr

    def test_a_green_run_names_its_gaps(self):
        self.assertEqual(self.run_ci(), (0, ['not run in partial: no namespaces', 'passed only at the second try: flaky', '4 passed, 0 failed']))

    def test_a_failure_names_what_it_kept_from_running(self):
        self.assertEqual(self.run_ci(BROKEN='yes'), (1, [
            'not run in partial: no namespaces', 'not run: last', 'failed, and not tried again: flaky', '1 passed, 1 failed']))

    def test_the_end_of_a_failed_try_stands_above_the_table(self):
        self.assertIn('--- flaky has failed with these last lines:\nno broker\n\nstage ', self.run_script().stdout)

    def test_stages_that_were_not_chosen_are_named(self):
        self.assertEqual(self.run_ci(CI_STAGES='plain'), (0, ['not run: flaky partial last', '1 passed, 0 failed']))

    def test_an_unknown_stage_is_refused(self):
        code, message = self.run_ci(CI_STAGES='plain plane')
        self.assertEqual(code, 2)
        self.assertIn("'plane'", message)
