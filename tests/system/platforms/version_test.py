"""cmake/Version.cmake finds the commit in each form in which sources arrive."""
import re
import shutil
import subprocess
import tempfile
import unittest
from pathlib import Path

SCRIPT = Path(__file__).resolve().parents[3] / 'cmake/Version.cmake'


class Commit(unittest.TestCase):
    def setUp(self):
        self.home = Path(self.enterContext(tempfile.TemporaryDirectory()))
        self.root = self.home / 'sources'
        (self.root / 'cmake').mkdir(parents=True)
        shutil.copy(SCRIPT.parents[1] / '.gitattributes', self.root)
        (self.root / 'cmake/commit.txt').write_text('$Format:%H$\n')
        self.git('init', '-q')
        self.git('add', '.')
        self.git('commit', '-qm', 'first')
        self.git('tag', '-a', 'v1', '-m', 'a tag is not the name of a commit')
        self.head = self.git('rev-parse', 'HEAD')[:8]

    def git(self, *arguments):
        identity = ['-c', 'user.name=test', '-c', 'user.email=test@example.com', '-c', 'commit.gpgsign=false', '-c', 'tag.gpgsign=false']
        return subprocess.run(['git', '-C', self.root, *identity, *arguments], check=True, capture_output=True, text=True).stdout

    def commit(self, root=None):
        output = self.home / 'version.cc'
        subprocess.run(['cmake', f'-DROOT={root or self.root}', '-DNUMBER=1.2.3', f'-DOUTPUT={output}', '-P', SCRIPT], check=True)
        number, commit = re.findall(r'return "(.*)"', output.read_text())
        self.assertEqual(number, '1.2.3')
        return commit

    def test_of_a_clone(self):
        self.assertEqual(self.commit(), self.head)

    def test_of_a_changed_clone(self):
        (self.root / 'cmake/commit.txt').write_text('changed')
        self.assertEqual(self.commit(), self.head + '-dirty')

    def test_of_a_clone_in_which_checks_record_their_results(self):
        for name in ('.ci/release-check.tsv', 'compat/results.tsv', 'docs/reference/compatibility.md'):
            (self.root / name).parent.mkdir(parents=True)
            (self.root / name).write_text('passed')
        self.git('add', '.')
        self.assertEqual(self.commit(), self.head)

    def test_of_the_part_of_a_clone_that_docker_gets(self):
        shutil.rmtree(self.root / '.git/objects')
        self.assertEqual(self.commit(), self.head)

    def test_of_such_a_part_with_packed_refs(self):
        self.git('pack-refs', '--all')
        shutil.rmtree(self.root / '.git/objects')
        self.assertEqual(self.commit(), self.head)

    def test_of_an_archive_that_is_unpacked_in_another_clone(self):
        self.git('archive', '-o', self.home / 'sources.tar', 'HEAD')
        self.git('commit', '-qm', 'second', '--allow-empty')
        shutil.unpack_archive(self.home / 'sources.tar', self.root / 'unpacked')
        self.assertEqual(self.commit(self.root / 'unpacked'), self.head)

    def test_of_a_copy_without_git(self):
        shutil.rmtree(self.root / '.git')
        self.assertEqual(self.commit(), 'unknown')
