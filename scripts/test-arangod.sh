#!/usr/bin/env bash
# Runs every test of the ArangoDB kit and of its samples that does not need the emulator against the arangod that ARMADILLO_ARANGOD names.
# Ends with one line: N passed, N failed, N skipped. Needs Linux, the .NET SDK and, for an image, Docker or Podman.
# Usage: ARMADILLO_ARANGOD=docker:arangodb:3.12 scripts/test-arangod.sh [--community] [NAME]
#   --community   Leaves out the tests of enterprise features, which the Community Edition lacks before 3.12.5.
#   NAME          Runs only the projects with NAME in their path.
# JOBS is the number of test classes that run at once (default: 2). The results and logs are in artifacts/arangod.
set -uo pipefail
fail() { echo "$1" >&2; echo "0 passed, 1 failed, 0 skipped"; exit 1; }

arangod=${ARMADILLO_ARANGOD:-}
filter='Needs!=Emulator'
case $arangod in
  "") fail "Set ARMADILLO_ARANGOD to the path of an arangod, or to an image such as docker:arangodb:3.12." ;;
  *://*) fail "These tests start and kill their own servers. Set ARMADILLO_ARANGOD to an executable or an image, not to an address." ;;
  docker:*) filter+='&Needs!=Process' ;;
  emulator) ;;
  *) [ -f "$arangod" ] || fail "There is no file '$arangod'."; arangod=$(realpath -s "$arangod") ;;
esac
name=
for argument; do
  case $argument in
    --community) filter+='&Needs!=Enterprise' ;;
    -*) fail "$(sed -n 's/^# Usage: /Usage: /p' "$0")" ;;
    *) name=$argument ;;
  esac
done

cd "$(dirname "$0")/.." || exit
results=$PWD/artifacts/arangod
rm -rf "$results"
mkdir -p "$results"
passed=0 failed=0 skipped=0

count() { grep -c "<UnitTestResult .* outcome=\"$1\"" "$2"; }

# Usage: run PROJECT FILTER VARIABLE
run() {
  [[ $1 == *"$name"* ]] || return 0
  local report status=0 failures=0 successes=0
  report=$results/$(basename "$1").trx
  echo "$1"
  env -u ARMADILLO_ARANGOD "$3=$arangod" dotnet test "$1" --nologo -v quiet --filter "$2" --logger "trx;LogFileName=$report" \
    -- "xUnit.MaxParallelThreads=${JOBS:-2}" xUnit.ParallelAlgorithm=conservative > "${report%.trx}.log" 2>&1 || status=$?
  if [ -f "$report" ]; then
    successes=$(count Passed "$report")
    failures=$(count Failed "$report")
    skipped=$((skipped + $(count NotExecuted "$report")))
    sed -n 's/.*<UnitTestResult .* testName="\([^"]*\)".* outcome="Failed".*/FAILED \1/p' "$report"
  fi
  # A failed build, a crashed test host or a filter that selects nothing.
  if [ "$failures" = 0 ] && { [ $status != 0 ] || [ "$successes" = 0 ]; }; then
    echo "ABORTED $1: see ${report%.trx}.log"
    failures=1
  fi
  passed=$((passed + successes)) failed=$((failed + failures))
}

# The kit's tests get another variable, because some of them check how ARMADILLO_ARANGOD is read.
run tests/Armadillo.Testing.ArangoDb.Tests "$filter" TESTED_ARANGOD
for sample in FailoverTests FailoverTests.XunitV3 FailoverTests.NUnit ClusterOperations; do
  run "samples/$sample" 'FullyQualifiedName~.' ARMADILLO_ARANGOD
done
run samples/Chaos 'FullyQualifiedName~ChaosRuns.AgencyTests|FullyQualifiedName~ChaosRuns.ClusterTests' ARMADILLO_ARANGOD

[ $((passed + failed)) -gt 0 ] || fail "No project has '$name' in its path."
echo "$passed passed, $failed failed, $skipped skipped"
[ $failed = 0 ]
