#!/usr/bin/env bash
# posix.sh [tests | crash | kafka-python]...: the build with plain POSIX, under the limits of a Mac.  Alone it runs all three.
set -euo pipefail
cd "$(dirname "${BASH_SOURCE[0]}")/../../.."
without_proc=$PWD/tests/system/platforms/without_proc.sh

# These ask for the boot id or the facts of a process, which Linux has only in /proc.  macOS has calls for them.
need_proc='BootMark.ACopyOfAFolderInUse*:Deletion.NoSyncLeaves*:Processes.*:ProcessWatch.*:Program.FindsItsOther*'

(($#)) || set -- tests crash kafka-python
./dev build --posix odradek unit_tests
for part; do
  case $part in
    tests)
      "$without_proc" python3 tests/run_tests.py build/posix "*-$need_proc"
      # HostileTest runs again, because only /proc tells it how much memory the broker has.
      python3 tests/run_tests.py build/posix "$need_proc:HostileTest.*" ;;
    crash) "$without_proc" python3 tests/sim/node/crash/run.py build/posix/node_tests ;;
    kafka-python)
      program=$PWD/build/posix/odradek-without-proc
      printf '#!/usr/bin/env bash\nexec %q %q "$@"\n' "$without_proc" "$PWD/build/posix/odradek" >"$program"
      chmod +x "$program"
      ODRADEK=$program compat/suites/kafka-python-suite/run.sh ;;
    *) echo "there is no part '$part': the parts are tests, crash and kafka-python" >&2; exit 2 ;;
  esac
done
