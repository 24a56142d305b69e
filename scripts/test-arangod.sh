#!/usr/bin/env bash
# Runs every test of the ArangoDB kit and of its samples that does not need the emulator against the arangod that ARMADILLO_ARANGOD names.
# Also runs the emulator's tests of documents and AQL against it, and lists the answers that differ.
# docs/design/arangod-assumptions.md says which of the kit's assumptions each test checks, including the undocumented routes of
# the reset and the memory of a single server and of a cluster.
# Ends with one line: N passed, N failed, N skipped. Needs Linux, the .NET SDK and, for an image, Docker or Podman.
# Usage: ARMADILLO_ARANGOD=docker:arangodb:3.12 scripts/test-arangod.sh [--community] [NAME]
#   --community   Leaves out the tests of enterprise features, which the Community Edition lacks before 3.12.5.
#   NAME          Runs only the projects with NAME in their path.
# JOBS is the number of test classes that run at once (default: 2). TIMEOUT limits each project (default: 60m).
# PORT is where an executable listens for the emulator's tests (default: 18529).
# The results and logs are in artifacts/arangod.
set -uo pipefail
fail() { echo "$1" >&2; echo "0 passed, 1 failed, 0 skipped"; exit 1; }

check_image() {
  engine=$(command -v docker || command -v podman) || fail "Neither docker nor podman was found. An image needs one of them."
  timeout 60 "$engine" info >/dev/null 2>&1 || fail "The container engine does not respond. Check it with: $engine info"
  if ! timeout 60 "$engine" image inspect "$1" >/dev/null 2>&1; then
    echo "Pulling $1"
    timeout 20m "$engine" pull "$1" || fail "The image $1 could not be pulled."
  fi
  timeout 120 "$engine" run --rm --network none --entrypoint arangod "$1" --version | sed -n 1p || fail "arangod does not run in the image $1."
}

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
    -*) fail "$(sed -n 's/^# Usage: ARM/Usage: ARM/p' "$0")" ;;
    *) name=$argument ;;
  esac
done

command -v dotnet >/dev/null || fail "dotnet was not found. Install the .NET SDK."
[[ $arangod != docker:* ]] || check_image "${arangod#docker:}"

cd "$(dirname "$0")/.." || exit
results=$PWD/artifacts/arangod
mkdir -p "$results"
passed=0 failed=0 skipped=0

count() { grep -c "<UnitTestResult .* outcome=\"$1\"" "$2"; }

# Usage: run PROJECT FILTER VARIABLE [VALUE]
run() {
  [[ $1 == *"$name"* ]] || return 0
  local report status=0 failures=0 successes=0
  report=$results/$(basename "$1").trx
  rm -f "$report"
  echo "$1"
  env -u ARMADILLO_ARANGOD "$3=${4-$arangod}" DOTNET_CLI_UI_LANGUAGE=en timeout --signal=INT --kill-after=60 "${TIMEOUT:-60m}" \
    dotnet test "$1" --nologo -v quiet --filter "$2" --logger "trx;LogFileName=$report" --logger "console;verbosity=normal" \
    -- "xUnit.MaxParallelThreads=${JOBS:-2}" xUnit.ParallelAlgorithm=conservative 2>&1 </dev/null |
    tee "${report%.trx}.log" | grep --line-buffered -E '^  (Passed|Failed|Skipped) '
  status=${PIPESTATUS[0]}
  if [ -f "$report" ]; then
    successes=$(count Passed "$report")
    failures=$(count Failed "$report")
    skipped=$((skipped + $(count NotExecuted "$report")))
    sed -n 's/.*<UnitTestResult .* testName="\([^"]*\)".* outcome="Failed".*/FAILED \1/p' "$report"
  fi
  # A timeout, a failed build, a crashed test host or a filter that selects nothing.
  if [ $status = 124 ] || [ $status = 137 ]; then
    echo "ABORTED $1: it took longer than ${TIMEOUT:-60m} (TIMEOUT); see ${report%.trx}.log"
    failures=$((failures + 1))
  elif [ "$failures" = 0 ] && { [ $status != 0 ] || [ "$successes" = 0 ]; }; then
    echo "ABORTED $1: see ${report%.trx}.log"
    failures=1
  fi
  passed=$((passed + successes)) failed=$((failed + failures))
}

stop_server() {
  [ -z "${container:-}" ] || timeout 60 "$engine" rm --force --volumes "$container" >/dev/null
  [ -z "${server:-}" ] || { kill -KILL "$server"; wait "$server"; rm -rf "$data"; } 2>/dev/null
  container='' server=''
}

# Starts a single server without authentication on loopback, and sets port.
start_server() {
  local log=$results/server.log options=(--server.authentication false --default-language en_US_POSIX)
  trap stop_server EXIT
  : > "$log"
  if [[ $arangod == docker:* ]]; then
    container=$(timeout 120 "$engine" run --detach --publish 127.0.0.1::8529 --env ARANGO_NO_AUTH=1 "${arangod#docker:}" \
      arangod "${options[@]}") || return
    port=$("$engine" port "$container" 8529/tcp | sed -n '1s/.*://p')
  else
    data=$(mktemp -d) port=${PORT:-18529}
    "$arangod" "${options[@]}" --configuration none --javascript.enabled false --database.directory "$data/data" \
      --server.endpoint "tcp://127.0.0.1:$port" >> "$log" 2>&1 &
    server=$!
  fi
  for _ in {1..120}; do
    [ -z "${container:-}" ] || "$engine" logs "$container" > "$log" 2>&1
    grep -q 'is ready for business' "$log" && return
    [ -z "${server:-}" ] || kill -0 "$server" 2>/dev/null || break
    sleep 1
  done
  return 1
}

# These tests pass on the emulator, so each failure is an answer that differs.
compare_answers() {
  local project=emulator/tests/Armadillo.ArangodEmulator.Tests port=
  [[ $project == *"$name"* ]] || return 0
  if [ "$arangod" = emulator ] || start_server; then
    run $project 'Server=Any&Server!=Emulator' TESTED_ARANGOD_PORT "$port"
    sed -n '/^  Failed /,/^  Stack Trace:/{s/^  Failed /DIFFERS /; /^  Stack Trace:\|^  Error Message:/!p}' \
      "$results/${project##*/}.log" | tee "$results/differences.txt"
  else
    echo "ABORTED $project: the server did not start; see $results/server.log"
    failed=$((failed + 1))
  fi
  stop_server
}

compare_answers

# The kit's tests get another variable, because some of them check how ARMADILLO_ARANGOD is read.
run tests/Armadillo.Testing.ArangoDb.Tests "$filter" TESTED_ARANGOD
for sample in Library/Library.Tests FailoverTests FailoverTests.XunitV3 FailoverTests.NUnit ClusterOperations; do
  run "samples/$sample" 'FullyQualifiedName~.' ARMADILLO_ARANGOD
done
run samples/Chaos 'FullyQualifiedName~ChaosRuns.AgencyTests|FullyQualifiedName~ChaosRuns.ClusterTests' ARMADILLO_ARANGOD

[ $((passed + failed)) -gt 0 ] || fail "No project has '$name' in its path."
echo "$passed passed, $failed failed, $skipped skipped"
[ $failed = 0 ]
