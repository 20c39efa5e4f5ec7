"""What the linters take for new, and where they place a finding."""
import subprocess
import sys
import tempfile
import unittest
from pathlib import Path

sys.path.insert(0, str(Path(__file__).resolve().parents[3] / '.ci/linters'))
import clang_tidy
from history import Since, tree_files


def numbered(name, count=20):
    return ''.join(f'int {name}_{line};\n' for line in range(count))


class InRepository(unittest.TestCase):
    def setUp(self):
        self.root = Path(self.enterContext(tempfile.TemporaryDirectory())).resolve()
        self.git('init')
        self.write('old.cc', numbered('old'))
        self.release = self.commit()

    def git(self, *arguments):
        settings = ['-c', 'user.name=test', '-c', 'user.email=test@example.org', '-c', 'commit.gpgSign=false']
        return subprocess.run(['git', *settings, *arguments], cwd=self.root, check=True, capture_output=True, text=True).stdout.strip()

    def write(self, path, text):
        (self.root / path).write_text(text)

    def commit(self):
        self.git('add', '--all')
        self.git('commit', '--message=change')
        return self.git('rev-parse', 'HEAD')

    def written(self):
        since = Since(self.root, self.release)
        return {path: sorted(since.written_lines(path)) for path in tree_files(self.root)}


class History(InRepository):
    def test_an_added_file_is_new_before_and_after_its_commit(self):
        self.write('new.cc', 'int a;\nint b;')
        self.assertEqual(self.written(), {'old.cc': [], 'new.cc': [1, 2]})
        self.commit()
        self.assertEqual(self.written(), {'old.cc': [], 'new.cc': [1, 2]})

    def test_of_a_moved_file_only_the_written_lines_are_new(self):
        self.git('mv', 'old.cc', 'moved.cc')
        self.write('moved.cc', 'int first;\n' + numbered('old'))
        self.commit()
        self.assertEqual(self.written(), {'moved.cc': [1]})

    def test_a_file_that_moved_and_then_changed_much_is_not_new(self):
        self.git('mv', 'old.cc', 'moved.cc')
        self.commit()
        self.write('moved.cc', numbered('old', 2) + numbered('other'))
        self.commit()
        self.assertEqual(self.written(), {'moved.cc': list(range(3, 23))})

    def test_a_new_file_with_the_name_of_a_moved_one_is_new(self):
        self.git('mv', 'old.cc', 'moved.cc')
        self.commit()
        self.write('old.cc', numbered('other'))
        self.commit()
        self.assertTrue(Since(self.root, self.release).is_new('old.cc'))


class Batches(InRepository):
    def test_a_finding_has_the_line_of_its_own_source(self):
        self.write('new.cc', 'int a;\nint b;\n')
        text, places = clang_tidy.join(self.root, ['old.cc', 'new.cc'])
        unit = self.root / 'batch.cc'
        output = f"{unit}:{text.splitlines().index('int b;') + 1}:5: warning: bad [check]\n{unit}:3:1: note: here\n"
        self.assertEqual(clang_tidy.parse(output, self.root, unit, places),
                         [clang_tidy.Finding('new.cc', 2, 'new.cc:2:5: warning: bad [check]\nold.cc:3:1: note: here')])

    def test_a_source_that_no_target_compiles_is_refused(self):
        with self.assertRaisesRegex(SystemExit, 'old.cc'):
            clang_tidy.plan(self.root, {}, ['old.cc'])
