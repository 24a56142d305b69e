#!/usr/bin/env bash
# Builds everything and runs all tests. Installs the Debian packages that the tests need when run as root, otherwise names them.
# Reruns each failed test alone, three times; up to three tests that then pass are reported as flaky and do not fail the run.
# Ends with the names of failed and flaky tests and one line: N passed, N failed, N skipped. With CI set, a skipped test is a failure.
# Usage: ./test.sh [--strict] [--matrix] [--quick | NAME | --changed [COMMIT]]
#   --strict             Does not rerun failed tests.
#   --matrix             Repeats tests for other versions, frameworks, images and seeds.
#   --quick              Builds and runs only the fast tests of the core, the kits, the sweeps and one adapter.
#   NAME                 Builds and runs only the test projects with NAME in their name.
#   --changed [COMMIT]   Builds and runs only those that a change since COMMIT (default: the last commit) can affect.
set -uo pipefail
cd "$(dirname "$0")"

fail() { echo "$1" >&2; echo "0 passed, 1 failed, 0 skipped"; exit 1; }

options=() selection=()
for argument; do
  case $argument in
    --strict) options+=(--strict) ;;
    --matrix) export TEST_MATRIX=1 TEST_RESET_ROUNDS=${TEST_RESET_ROUNDS:-20} ;;
    *) selection+=("$argument") ;;
  esac
done
set -- "${selection[@]}"

command -v dotnet >/dev/null || fail "dotnet was not found. Install the .NET SDK that global.json names and put it on PATH."

# Wide lines that are older than this commit may stay.
scripts/check-line-width.sh 28be43793502e3576276863f03003c4d0f030e3b || fail "Wrap these lines."

# program:package of every server and tool that tests start
needed="redis-server:redis-server etcd:etcd-server nginx:nginx-light pg_ctlcluster:postgresql pgbouncer:pgbouncer gdb:gdb g++:g++ eu-stack:elfutils valgrind:valgrind zstd:zstd xz:xz-utils tcpdump:tcpdump chromium:chromium setsid:util-linux ps:procps ip:iproute2 node:nodejs npm:npm python3:python3 javac:default-jdk-headless dockerd:docker.io docker-registry:docker-registry curl:curl ssh:openssh-client sshd:openssh-server mariadbd:mariadb-server rabbitmq-server:rabbitmq-server nats-server:nats-server /usr/lib/wine/wine64:wine64"
missing=""
for pair in $needed; do
  command -v "${pair%%:*}" >/dev/null || [ -x "/usr/sbin/${pair%%:*}" ] || missing="$missing ${pair##*:}"
done
if [ -n "$missing" ]; then
  if [ "$(id -u)" = 0 ] && command -v apt-get >/dev/null; then
    echo "Installing:$missing"
    export DEBIAN_FRONTEND=noninteractive
    # Keeps installed services from starting: Docker's would change the firewall.
    policy=/usr/sbin/policy-rc.d
    if [ -e $policy ]; then policy=; else printf '#!/bin/sh\nexit 101\n' > $policy && chmod +x $policy; fi
    apt-get update -qq && apt-get install -y -qq --no-install-recommends $missing >/dev/null
    installed=$?
    [ -z "$policy" ] || rm -f $policy
    [ $installed = 0 ] || fail "apt-get could not install:$missing"
  elif [ -n "${CI:-}" ]; then
    fail "Missing Debian packages:$missing. Install them, or run this as root."
  else
    echo "Missing Debian packages:$missing. Tests that need them are skipped. Install them with: apt-get install$missing" >&2
  fi
fi

# Shows the functions of .NET programs that hang.
[ -x artifacts/tools/dotnet-dump ] || dotnet tool install dotnet-dump --version 10.0.750501 --tool-path artifacts/tools >/dev/null &
tools=$!
export PATH="$PWD/artifacts/tools:$PATH"

# Most tests wait for servers, so several projects share the processors. The longest ones start first, so that none runs alone at the end.
longest="emulator/tests/Armadillo.ArangodEmulator.Tests $(printf 'tests/Armadillo.Testing.%s.Tests ' Containers Packages Postgres Sweeps Applications SuiteSweeps Testcontainers RabbitMq MariaDb Kits Examples)"
longest="$longest tests/Armadillo.Testing.Tests samples/Chaos samples/Outbox/Outbox.Tests"
projects="$longest $(printf '%s\n' tests/*.Tests $(grep -rl --include='*.csproj' Microsoft.NET.Test.Sdk samples | xargs -n 1 dirname | sort) | grep -vxF "$(tr ' ' '\n' <<<"$longest")")"
case "${1:-}" in
  "") ;;
  --quick)
    projects=$(printf 'tests/Armadillo.Testing.%sTests ' Sweeps. "" Postgres. MariaDb. ArangoDb. NUnit. MongoDb. RabbitMq. Redis. Kits.)
    options+=(--filter "$(sed -n 's/^\([A-Za-z._]\)/FullyQualifiedName!~\1/p' tests/slow-tests.txt | paste -sd '&')") ;;
  --changed) projects=$(printf '%s\n' $projects | scripts/affected-tests.sh "${2:-HEAD}") ;;
  *) projects=$(for project in $projects; do case $(basename "$project") in *"$1"*) echo "$project" ;; esac; done) ;;
esac
[ -n "$projects" ] || fail "No test project $([ "$1" = --changed ] && echo "is affected by the changes" || echo "has '$1' in its name")."

# Some projects are built without the others.
solution=Armadillo.Testing.sln
if [ -n "${1:-}" ]; then
  mkdir -p artifacts
  solution=artifacts/selection.slnf
  printf '{ "solution": { "path": "../Armadillo.Testing.sln", "projects": [%s] } }\n' \
    "$(for project in $projects tests/shared/TestRunner; do printf '"%s", ' "$(ls "$project"/*.csproj)"; done | sed 's/, $//')" > $solution
fi

results=$(mktemp -d)

# Servers that Debian lacks, and the other ends of the ranges in docs/versions.md. Except for the newest mongod they stay off PATH, where they
# would hide the servers that most tests use.
servers=()
if [ -z "${MYSQL_SERVER_DIRECTORY:-}" ] && [[ $projects == *.MariaDb.Tests* || $projects == *.Sweeps.Tests* || $projects == *.Containers.Tests* ]]; then
  export MYSQL_SERVER_DIRECTORY=$PWD/artifacts/tools/mysql/bin
  servers+=("mysql mysql-server=9.6.0 mysql-client=9.6.0")
fi
if ! command -v mongod >/dev/null && { [[ $projects == *.Packages.Tests* ]] || grep -qs MongoDB.Driver $(printf '%s/*.csproj ' $projects); }; then
  servers+=("mongodb mongodb=8.3.7")
fi
postgres_tools=
if [ "${1:-}" != --quick ]; then
  if [[ $projects == *.MariaDb.Tests* ]]; then
    export OLDEST_MYSQL_DIRECTORY=$PWD/artifacts/tools/oldest-mysql/bin
    servers+=("oldest-mysql mysql-server=8.4.2 mysql-client=8.4.2")
  fi
  if [[ $projects == *.MongoDb.Tests* ]]; then
    export OLDEST_MONGODB_DIRECTORY=$PWD/artifacts/tools/oldest-mongodb/bin
    servers+=("oldest-mongodb mongodb=5.0.3")
  fi
  if [[ $projects == *.Postgres.Tests* ]]; then
    # Under root, PostgreSQL runs as another user, who may have no access to the checkout.
    postgres_tools=$(mktemp -d) && chmod 755 "$postgres_tools"
    export NEWEST_POSTGRES_DIRECTORY=$postgres_tools/newest-postgres/bin
  fi
fi
# One at a time, because they share the package cache.
install_servers() {
  local server failed=0
  umask 022
  for server in "${servers[@]}"; do scripts/install-conda-package.sh $server || failed=1; done
  command -v mongod >/dev/null || [ ! -x artifacts/tools/mongodb/bin/mongod ] || ln -sf mongodb/bin/mongod artifacts/tools/mongod
  [ -z "$postgres_tools" ] || CONDA_TOOLS_DIRECTORY=$postgres_tools scripts/install-conda-package.sh newest-postgres postgresql=18.6 || failed=1
  return $failed
}
install_servers &
installation=$!

# Container tests have their own engine, which starts while everything is built. If it cannot start, they are skipped, and its error is the reason.
engine=
if grep -rqs --include='*.cs' --include='*.csproj' container-engine $projects; then
  scripts/container-engine.sh start > "$results/engine" 2> "$results/engine.log" &
  engine=$!
fi
finish() {
  [ -z "$engine" ] || wait "$engine" 2>/dev/null
  [ ! -s "$results/engine" ] || (eval "$(<"$results/engine")" && scripts/container-engine.sh stop)
  [ -z "$postgres_tools" ] || { wait "$installation" 2>/dev/null; rm -rf "$postgres_tools"; }
  rm -rf "$results"
}
trap finish EXIT

configuration="${CONFIGURATION:-Debug}"
# Instrumentation for optimization costs more than it saves in processes that live for seconds.
export DOTNET_TieredPGO=0
# Mapping compiled code twice slows down every start, and idle threads that spin take the CPUs from those with work.
export DOTNET_EnableWriteXorExecute=0 DOTNET_ThreadPool_UnfairSemaphoreSpinLimit=0
export RunAnalyzersDuringBuild=true
# Compiles native code after a change of these programs, otherwise does nothing. The guardian becomes a part of the library; the emulator takes a
# minute, during which everything else is built.
build_native() { dotnet msbuild "$1" -t:BuildNative -nologo -v:quiet || { echo "The native code of $1 could not be built." >&2; return 1; }; }
# For a selection, the portable emulator will do until somebody has compiled the native one.
if [ -z "${1:-}" ] || [ -d emulator/artifacts/native ]; then build_native emulator/src/Armadillo.ArangodEmulator & else true & fi
emulator=$!
# Style and analyzers are errors of the build; only white space is left to check.
if [ -z "${1:-}" ]; then dotnet format whitespace . --folder --verify-no-changes > "$results/format" 2>&1 & else true & fi
format=$!
build_native src/Armadillo.Testing.Guardian || fail "The build failed."
dotnet build "$solution" -c "$configuration" --nologo -v quiet -clp:ErrorsOnly || fail "The build failed."
wait $emulator || fail "The build failed."
wait $format || { head -20 "$results/format"; fail "Run: dotnet format whitespace . --folder"; }
wait $tools
wait $installation || echo "Tests that need these servers are skipped." >&2
if [ -d emulator/artifacts/native ]; then
  find tests samples emulator/tests -path "*/bin/$configuration/*/arangod-emulator" -type d -exec cp -au emulator/artifacts/native/. {} \;
fi

# Before the tests start, because a compiler beside them would make servers miss their deadlines.
if [[ $projects == *.Packages.Tests* ]]; then
  export TESTED_PACKAGES=$results/packages
  scripts/pack.sh "$TESTED_PACKAGES" > "$results/pack" 2>&1 || { cat "$results/pack"; fail "Packing failed."; }
fi

# Most test processes live for seconds: compiling their busy methods a second time costs more than it saves.
export DOTNET_TC_CallCountingDelayMs=EA60

[ -z "$engine" ] || if wait "$engine"; then eval "$(<"$results/engine")"; cat "$results/engine.log" >&2; else export CONTAINER_TESTS="$(tail -1 "$results/engine.log")"; fi

[ -n "${TEST_MATRIX:-}" ] || echo "Each behaviour is tested once. --matrix adds other versions, frameworks, images and seeds."
assemblies=()
for project in $projects; do assemblies+=("$project/bin/$configuration/net10.0/${project##*/}.dll"); done
dotnet "tests/shared/TestRunner/bin/$configuration/net10.0/TestRunner.dll" "${assemblies[@]}" "${options[@]}" \
  --jobs "${JOBS:-3}" --flaky-file artifacts/flaky.txt --times-file artifacts/test-times.tsv
