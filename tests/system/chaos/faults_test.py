"""The patches of ./dev chaos --prove and ./dev sim --prove still apply. Those runs take minutes, and are not in CI."""
import glob
import os
import subprocess
import unittest

HERE = os.path.dirname(os.path.abspath(__file__))


class FaultsTest(unittest.TestCase):
    def test_each_of_the_chaos_run_fits_and_says_what_finds_it(self):
        self.check_patches(os.path.join(HERE, 'faults'))

    def test_each_of_the_simulation_fits_and_says_what_finds_it(self):
        self.check_patches(os.path.join(HERE, '..', '..', 'sim', 'faults'))

    def check_patches(self, folder):
        faults = glob.glob(os.path.join(folder, '*.patch'))
        self.assertTrue(faults)
        for fault in faults:
            with self.subTest(os.path.basename(fault)), open(fault) as file:
                self.assertRegex(file.read(), r'(?m)^Found by: \S+')
                done = subprocess.run(['git', 'apply', '--check', fault], cwd=os.path.abspath(os.path.join(HERE, '..', '..', '..')), text=True,
                                      stdout=subprocess.PIPE, stderr=subprocess.STDOUT)
                self.assertEqual(done.returncode, 0, done.stdout)


if __name__ == '__main__':
    unittest.main()
