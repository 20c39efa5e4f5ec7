#!/usr/bin/env bash
# run.sh: what the README and the pages of docs/ tell to type works: ./dev run, and the examples, copied out of them, on a free port.
# The README's examples run in its order. $ODRADEK names a program that takes the place of the build.
# The blocks that need port 9092 are run by tests/system/commands/check_manual.py.
set -euo pipefail
cd "$(dirname "${BASH_SOURCE[0]}")/../../.."
source tests/lib/venv.sh

if [[ ${ODRADEK:-} ]]; then
  odradek=$(realpath "$ODRADEK") dev_run=("$ODRADEK" dev)
else
  ./dev setup build compat
  odradek=$PWD/build/release/odradek dev_run=(./dev run)
fi
work=$PWD/build/compat/readme
rm -rf "$work"; mkdir -p "$work"
port=$(PYTHONPATH=tests/lib python3 -m harness free-port)

# block LABEL [PAGE...]: the code of the blocks with this label, by default of all pages.
block() {
  (($# > 1)) || set -- "$1" README.md docs/*/*.md
  awk -v start="\`\`\`$1" '$0 == start { on = 1; next } /^```/ { on = 0 } on' "${@:2}" | sed "s/:9092/:$port/g" | grep '' ||
    { echo "there is no block '$1'" >&2; return 1; }
}

# save_files FOLDER PAGE...: saves each block whose label has a file's name, such as `python conftest.py`.
save_files() {
  local name
  mkdir -p "$1"
  sed -n 's/^```python \(.*\.py\)$/\1/p' "${@:2}" | while read -r name; do block "python $name" "${@:2}" >"$1/$name"; done
}

block python README.md >"$work/round_trip.py"
block scala docs/develop/clients.md >"$work/RoundTrip.scala"

"${dev_run[@]}" --port "$port" --data "$work/data" >"$work/broker.log" 2>&1 </dev/null &
broker=$!
# Only for a run that fails before the end, whose code must stay its own; how it ends on SIGTERM is checked below.
trap 'kill "$broker" 2>/dev/null; wait "$broker" || true' EXIT
for ((tries = 0; tries < 6000; tries++)); do
  (exec 3<>"/dev/tcp/127.0.0.1/$port") 2>/dev/null && break
  kill -0 "$broker" 2>/dev/null || { cat "$work/broker.log"; exit 1; }
  sleep 0.1
done

passed=0
same() {  # WHAT GOT WANTED
  [[ $2 == "$3" ]] || { echo "$1: got $2, wanted $3"; exit 1; }
  echo "$1: as the manual says"
  passed=$((passed + 1))
}

# expect CODE NAME COMMAND...: keeps the command's output in $work/NAME.out, and shows it if the exit code is another.
expect() {
  local code=0
  timeout 300 "${@:3}" >"$work/$2.out" 2>&1 </dev/null || code=$?
  ((code == $1)) || { cat "$work/$2.out"; echo "$2: exit code $code, wanted $1"; exit 1; }
}

unlisted=$(cd docs && for page in *.md {develop,operate,reference}/*.md; do [[ $page == README.md ]] || grep -qF "]($page)" README.md || echo "$page"; done)
same "pages that the index lacks" "$unlisted" ""

# The second terminal. All later examples use the package that it installs.
printf '%s\n' kafka-python==3.0.13 pytest==9.2.0 >"$work/constraints.txt"
block "sh setup" README.md | sed -e "s|build/venv|\"\$work/venv\"|g" -e "s|\$PWD/build/release/odradek|\$odradek|" >"$work/setup.sh"
expect 0 setup env PIP_CONSTRAINT="$work/constraints.txt" work="$work" odradek="$odradek" bash -e "$work/setup.sh"
export PATH=$work/venv/bin:$PATH PYTEST_ADDOPTS='-p no:cacheprovider'

expect 1 chaos bash -ec "$(block "sh chaos" README.md)"
block "text chaos" README.md >"$work/chaos.shown"
missing=$(python3 tests/lib/shown_output.py "$work/chaos.shown" "$work/chaos.out")
same "lines that the chaos run has not printed" "$missing" ""
for file in examples/billing/*.py; do
  [[ $(block "python ${file##*/}" docs/develop/chaos.md) == "$(<"$file")"* ]] || { echo "docs/develop/chaos.md does not show $file"; exit 1; }
done

# Twice: the second time only the ten new ones are printed.
for round in 1 2; do
  timeout 60 python "$work/round_trip.py" >"$work/python.$round"
  same "Python, round $round" "$(sort -k4n "$work/python.$round" | awk '{ print $3, $5 }' | sort | tr '\n' ,)" \
    "$(for n in 0 1 2 3 4 5 6 7 8 9; do echo "user-$((n % 3)) $n"; done | sort | tr '\n' ,)"
done

expect 0 run bash -ec "$(block "sh run" README.md)"
same "suites that odradek run has passed" "$(grep -c '1 passed' "$work/run.out")" 4
same "client reports" "$(grep -cE '^billing +kafka-python' "$work/run.out")" 2

block "python pytest" README.md >"$work/test_orders.py"
expect 0 fixture pytest -q "$work/test_orders.py"
same "the fixture" "$(tail -1 "$work/fixture.out" | cut -c1-8)" "1 passed"

# The guides for Python.
save_files "$work/guides" docs/develop/{kafka-python,testing,testing-failures,testing-pytest}.md
expect 0 send python "$work/guides/send_orders.py"
same "the orders" "$(timeout 60 python "$work/guides/read_orders.py" | tr '\n' ,)" "anna has ordered tea,ben has ordered soup,"
expect 0 read-again python "$work/guides/read_orders.py"
same "the orders of a second run" "$(<"$work/read-again.out")" ""
expect 0 guides pytest -q "$work/guides"
same "the tests of the guides" "$(tail -1 "$work/guides.out" | cut -c1-8)" "5 passed"

# The controls on the command line.
expect 0 faults odradek run -- bash -ec "$(block "sh faults")"
same "requests that the fault has failed" "$(awk '$3 == "spent" { print $2 }' "$work/faults.out")" 3
expect 0 report odradek run -- bash -ec "$(block "sh report")"
same "clients in the report" "$(grep -c '^greeter ' "$work/report.out")" 1
expect 0 controls odradek run --no-require-clients -- bash -ec "$(block "sh controls")"

libs=$(tests/lib/jars.sh scala-kafka-4.4.0 org.scala-lang:scala-library:2.13.18 org.apache.kafka:kafka-clients:4.4.0 \
  org.slf4j:slf4j-simple:1.7.36)
compiler=$(tests/lib/jars.sh scala-2.13.18 org.scala-lang:scala-compiler:2.13.18)
java -cp "$compiler/*" scala.tools.nsc.Main -cp "$(echo "$libs"/*.jar | tr ' ' :)" -d "$work" "$work/RoundTrip.scala"
timeout 60 java -cp "$libs/*:$work" RoundTrip >"$work/scala.out" 2>"$work/scala.log"
same Scala "$(awk '{ print $3, $5 }' "$work/scala.out" | sort | tr '\n' ,)" \
  "$(for n in 0 1 2 3 4 5 6 7 8 9; do echo "user-$((n % 3)) $n"; done | sort | tr '\n' ,)"

# The test in Scala, with the artifact for the JVM.
source tests/lib/jvm_packages.sh
jvm_packages
scalatest=$(tests/lib/jars.sh scalatest org.scalatest:scalatest-funsuite_2.13:3.2.19)
class_path=$odradek_jars$(printf '%s:' "$libs"/*.jar "$scalatest"/*.jar)$work
block "scala example" docs/develop/testing-scala.md | sed -n '/^import io.odradek.Broker$/,/^}$/p' >"$work/TweetsSuite.scala"
"${jvm[@]}" -cp "$compiler/*" scala.tools.nsc.Main -cp "$class_path" -d "$work" "$work/TweetsSuite.scala"
XDG_CACHE_HOME=$work timeout 120 "${jvm[@]}" -cp "$class_path" org.scalatest.tools.Runner -oW -s TweetsSuite >"$work/scalatest.out" 2>&1 ||
  { tail -50 "$work/scalatest.out"; exit 1; }
same ScalaTest "$(grep -o 'succeeded [0-9]*, failed [0-9]*' "$work/scalatest.out")" "succeeded 2, failed 0"

# The command line.
block "sh cli" | sed "s/localhost:/127.0.0.1:/g" >"$work/cli.sh"
(ODRADEK_BOOTSTRAP=127.0.0.1:$port timeout 60 bash -e "$work/cli.sh") >"$work/cli.out" 2>"$work/cli.log"
same "records of the command line" "$(grep says "$work/cli.out" | sort | tr '\n' ,)" "anna says hello,bert says hi,"
same "kafka-topics" "$(grep -c $'^\tTopic: letters\tPartition: ' "$work/cli.out")" 3
same "the doctor" "$(tail -1 "$work/cli.out")" "A client here can work with 127.0.0.1:$port."

kill "$broker"
code=0; wait "$broker" || code=$?
trap - EXIT
same "the broker's end on SIGTERM" "$code" 0

# The settings of a broker beside ZooKeeper.
block "sh serve" >"$work/serve.sh"
(cd "$work" && PATH=${odradek%/*}:$PATH exec timeout 60 bash -c 'source serve.sh; exit $?') >"$work/serve.log" 2>&1 </dev/null &
broker=$!
# Only for a run that fails before the end, whose code must stay its own.
trap 'kill "$broker" 2>/dev/null; wait "$broker" || true' EXIT
for ((tries = 0; tries < 200; tries++)); do
  "$odradek" topic list -b "127.0.0.1:$port" >"$work/topics" 2>&1 && break
  sleep 0.1
done
same "topics of a broker configured by its environment" "$(cat "$work/topics")" ""
same "what takes ZooKeeper's place" "$(grep -c 'zookeeper.connect is of an earlier release' "$work/serve.log")" 1
# The broker itself, below timeout and bash, so that its code comes back through them.
child_of() { cut -d' ' -f1 "/proc/$1/task/$1/children"; }
kill "$(child_of "$(child_of "$broker")")"
code=0; wait "$broker" || code=$?
trap - EXIT
same "its end on SIGTERM" "$code" 0
echo "$passed passed, 0 failed"
