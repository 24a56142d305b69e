#!/usr/bin/env bash
# Builds and runs the basic tests, which need only the .NET SDK.
# Usage: ./test.sh [--strict] [--matrix] [--all | --quick | NAME | --changed [COMMIT]]
#   --all                Installs the servers and runs all tests, with the analyzers. Installing needs root.
#   --quick              Runs the tests of the core, the kits, the sweeps and one adapter, except for the slow ones.
#   NAME                 Runs the test projects with NAME in their name.
#   --changed [COMMIT]   Runs those that a change since COMMIT (default: the last commit) can affect.
#   --matrix             Repeats tests for other versions, frameworks, images and seeds. Without a selection, it implies --all,
#                        and then runs the examples and samples of earlier releases on today's packages.
#   --strict             Does not rerun failed tests. Otherwise up to three that then pass alone are reported as flaky.
# The three selections install servers as --all does. The last line is: N passed, N failed, N skipped. With CI set, a skip is a failure.
set -uo pipefail
cd "$(dirname "$0")"
source scripts/test-servers.sh
source scripts/test-engine.sh

main() {
  local argument selection=() is_all=false
  for argument; do
    case $argument in
      -h | --help) sed -n '2,/^set /s/^# //p' test.sh; exit ;;
      --all) is_all=true ;;
      --strict) runner_options+=(--strict) ;;
      --matrix) is_all=true; export TEST_MATRIX=1 TEST_RESET_ROUNDS=${TEST_RESET_ROUNDS:-20} ;;
      *) selection+=("$argument") ;;
    esac
  done

  prepare
  if [ ${#selection[@]} -gt 0 ]; then
    test_selection "${selection[@]}"
  elif $is_all; then
    test_all
    [ -z "${TEST_MATRIX:-}" ] || test_releases
  else
    test_basic_tier
  fi
  finish 0
}

prepare() {
  command -v dotnet >/dev/null || fail "dotnet was not found. Install the .NET SDK that global.json names and put it on PATH."
  results=$(mktemp -d)
  trap clean_up EXIT
  mkdir -p artifacts
  rm -f artifacts/flaky.txt artifacts/{test,project}-times.tsv
  all_projects=$(scripts/test-projects.sh)

  # Instrumentation for optimization costs more than it saves in processes that live for seconds.
  export DOTNET_TieredPGO=0
  # Mapping compiled code twice slows down every start, and idle threads that spin take the CPUs from those with work.
  export DOTNET_EnableWriteXorExecute=0 DOTNET_ThreadPool_UnfairSemaphoreSpinLimit=0
  # With all CPUs busy, collecting garbage in the background only adds work.
  export DOTNET_gcConcurrent=0

  # Wide lines that are older than this commit may stay.
  scripts/check-line-width.sh 28be43793502e3576276863f03003c4d0f030e3b || fail "Wrap these lines."
}

clean_up() {
  [ -z "$installation" ] || wait "$installation"
  stop_engine
  remove_temporary_downloads
  unmount_memory_directory
  rm -rf "$results"
}

# Style and analyzers are errors of the build, so only white space is left to check.
check_formatting() {
  say "Checking the formatting"
  dotnet format whitespace . --folder --verify-no-changes 2>&1 | head -20 || fail "Run: dotnet format whitespace . --folder"
}

# Compiles no native code and runs no analyzers, because both would take longer than these tests.
test_basic_tier() {
  local projects=$(grep -l '<TestTier>Basic<' $(printf '%s/*.csproj ' $all_projects) | xargs -n 1 dirname)
  left_out="Left to ./test.sh --all: the tests that need real servers, containers or other tools, the slow tests, and these projects:
$(grep -vxF "$projects" <<<"$all_projects" | sed -E 's/^.*[/](Armadillo[.](Testing[.])?)?//; s/[.]Tests$//' | xargs | fold -sw 120)"
  say "Building the basic tests"
  build "$(write_solution_filter $projects)"
  say "Running the basic tests"
  run_tests "$projects" --filter Tier=Basic
}

test_all() {
  local projects=$all_projects
  if [ -z "${TEST_MATRIX:-}" ]; then
    left_out="Each behaviour was tested once. --matrix adds other versions, frameworks, images and seeds."
    # These compile the tests of another project for another version or framework.
    projects=$(grep -vE '[.]EfCore9[.]|/FailoverTests[.]' <<<"$all_projects")
  fi

  check_formatting
  build_with_servers "$all_projects" Armadillo.Testing.sln true emulator/src/Armadillo.ArangodEmulator
  [ -n "${TEST_MATRIX:-}" ] || speed_up_tests
  say "Running all tests"
  local untracked=$(list_untracked_files)
  run_tests "$projects"
  list_untracked_files | grep -vxF "$untracked" | sed 's/^/The tests have left this file in the tree: /'
}

list_untracked_files() { git ls-files --others --exclude-standard 2>/dev/null; }

# The basic tier and --matrix still run the portable assemblies, with their files on the disk.
speed_up_tests() {
  say "Precompiling the assemblies that the tests share"
  scripts/precompile-tests.sh || fail "Precompiling failed."
  mount_memory_directory
}

# Keeps temporary files in memory, because the servers copy and delete thousands of them. /dev/shm will not do: a container has its own,
# which hides the files that are copied to that path.
mount_memory_directory() {
  local available_gib=$(awk '/^MemAvailable:/ { print int($2 / 1024 / 1024) }' /proc/meminfo)
  [ -z "${TMPDIR:-}" ] && [ "$(id -u)" = 0 ] && [ "$available_gib" -ge 16 ] || return 0

  # The name is short, because the path of a socket has 107 characters at most.
  local directory=$(mktemp -d /tmp/XXXX)
  if mount -t tmpfs -o size=75%,mode=1777 armadillo-tests "$directory" 2>/dev/null; then
    memory_directory=$directory
    export TMPDIR=$directory
  else
    rmdir "$directory"
  fi
}

unmount_memory_directory() {
  [ -z "$memory_directory" ] || { umount --lazy "$memory_directory" && rmdir "$memory_directory"; }
}

# The release without a tag, and the newest tag before this commit.
test_releases() {
  local release
  for release in 0ded86f4 $(git describe --tags --abbrev=0 --match 'v[0-9]*' HEAD^ 2>/dev/null); do
    say "Testing the examples and samples of $release"
    scripts/test-release.sh "${runner_options[@]}" "$release" "$TESTED_PACKAGES" | tee "$results/output" | sed -uE "/$counts/d"
    add_counts $? "artifacts/releases/$release/flaky.txt"
  done
}

test_selection() {
  local projects filter=() with_newest_postgres=true emulator=
  case $1 in
    --quick)
      projects=$(printf 'tests/Armadillo.Testing.%sTests\n' Sweeps. "" Postgres. MariaDb. ArangoDb. NUnit. MongoDb. RabbitMq. Redis. Kits.)
      filter=(--filter 'Speed!=Slow')
      with_newest_postgres=false ;;
    --changed)
      projects=$(scripts/affected-tests.sh "${2:-HEAD}" <<<"$all_projects")
      [ -n "$projects" ] || fail "No test project is affected by the changes." ;;
    *)
      projects=$(awk -F / -v name="$1" 'index($NF, name)' <<<"$all_projects")
      [ -n "$projects" ] || fail "No test project has '$1' in its name." ;;
  esac

  # The portable emulator will do until somebody has compiled the native one.
  [ ! -d emulator/artifacts/native ] || emulator=emulator/src/Armadillo.ArangodEmulator
  build_with_servers "$projects" "$(write_solution_filter $projects)" $with_newest_postgres "$emulator"
  say "Running the tests"
  run_tests "$projects" "${filter[@]}"
}

# Builds Release, so that one compilation serves the tests and the packages.
build_with_servers() {
  local projects=$1 solution=$2 with_newest_postgres=$3 native_emulator=$4
  configuration=Release
  # Source Link would put the commit into each assembly, so every commit would compile all projects again.
  export RunAnalyzersDuringBuild=true EnableSourceControlManagerQueries=false EnableSourceLink=false

  say "Installing the servers, and building the tests that use them"
  begin_installation
  begin_downloads "$projects" "$with_newest_postgres"
  # The native compiler needs the linker and the C library that the package g++ brings.
  command -v g++ >/dev/null || await_installation
  build_native src/Armadillo.Testing.Guardian $native_emulator || fail "The build failed."
  await_installation
  begin_engine $projects
  build "$solution"

  # Before the tests start, because a compiler beside them would make servers miss their deadlines.
  if [[ $projects == *.Packages.Tests* ]]; then pack "$solution"; fi
  await_downloads
  await_engine
}

pack() {
  say "Packing"
  export TESTED_PACKAGES=$results/packages
  # A selection has not built all packages.
  local is_built=false
  [ "$1" != Armadillo.Testing.sln ] || is_built=true
  IsBuilt=$is_built scripts/pack.sh "$TESTED_PACKAGES" > "$results/pack" 2>&1 || { cat "$results/pack"; fail "Packing failed."; }
}

# Compiles executables that start several times faster. It does nothing when they are up to date, or without a C compiler.
build_native() {
  local project
  for project; do
    dotnet msbuild "$project" -t:BuildNative -nologo -v:quiet || { echo "The native code of $project could not be built." >&2; return 1; }
  done
}

# Prints the path of a solution filter with these projects and the runner.
write_solution_filter() {
  local files=$(printf '"%s",' $(printf '%s/*.csproj ' "$@" tests/shared/TestRunner))
  echo "{ \"solution\": { \"path\": \"../Armadillo.Testing.sln\", \"projects\": [${files%,}] } }" > artifacts/selection.slnf
  echo artifacts/selection.slnf
}

build() {
  dotnet build "$1" -c "$configuration" --nologo -tl:off -v minimal \
    | sed -uE '/^ *(Restored .*)?$/d; s/^  ([^ ]+) -> .*/  built \1/' || fail "The build failed."
  if [ -d emulator/artifacts/native ]; then
    find tests samples emulator/tests -path "*/bin/$configuration/*/arangod-emulator" -type d -exec cp -au emulator/artifacts/native/. {} \;
  fi
}

# Runs the tests of some projects, and adds their counts to the totals. The remaining arguments are for the runner.
run_tests() {
  local project assemblies=()
  for project in $1; do assemblies+=("$project/bin/$configuration/net11.0/${project##*/}.dll"); done

  # Most test processes live for seconds: compiling their busy methods a second time costs more than it saves.
  DOTNET_TC_CallCountingDelayMs=EA60 dotnet "tests/shared/TestRunner/bin/$configuration/net11.0/TestRunner.dll" "${assemblies[@]}" \
    "${@:2}" "${runner_options[@]}" --jobs "${JOBS:-3}" --flaky-file "$results/flaky" --times-directory artifacts \
    | tee "$results/output" | sed -uE "/$counts/d"
  add_counts $? "$results/flaky"
}

# Adds the counts in the last run's output to the totals, and ends the script if that run has failed.
add_counts() {
  local status=$1 flaky_file=$2
  [ ! -e "$flaky_file" ] || cat "$flaky_file" >> artifacts/flaky.txt
  [[ $(tail -1 "$results/output") =~ $counts ]] || fail "The test runner has ended without a result."
  passed=$((passed + BASH_REMATCH[1])) failed=$((failed + BASH_REMATCH[2])) skipped=$((skipped + BASH_REMATCH[3]))
  [ $status = 0 ] || finish 1
  flaky=$((flaky + $(grep -c '^FLAKY ' "$results/output")))
  [ $flaky -le 3 ] || fail "More than 3 tests of this run are flaky; see artifacts/flaky.txt."
}

say() { printf '[%d:%02d] %s\n' $((SECONDS / 60)) $((SECONDS % 60)) "$1"; }

fail() {
  echo "$1" >&2
  failed=$((failed + 1)) left_out=
  finish 1
}

finish() {
  [ -z "$left_out" ] || say "$left_out"
  echo "$passed passed, $failed failed, $skipped skipped"
  exit "$1"
}

configuration=Debug
counts='^([0-9]+) passed, ([0-9]+) failed, ([0-9]+) skipped$'
runner_options=() passed=0 failed=0 skipped=0 flaky=0 left_out= memory_directory=
main "$@"
