#!/usr/bin/env bash
# Runs the manual's examples and the samples of a release on today's packages, changed only by the steps of CHANGELOG.md.
# Usage: scripts/test-release.sh [--strict] COMMIT [PACKAGES]
#   PACKAGES   A folder with the packages of one version. Without it, they are packed first.
#   --strict   Does not rerun failed tests.
# ./test.sh --all installs the servers. The last line is: N passed, N failed, N skipped. With CI set, a skip is a failure.
set -euo pipefail

main() {
  [ "${1:-}" != --strict ] || { runner_options=(--strict); shift; }
  [ $# = 1 ] || [ $# = 2 ] || { echo "Usage: scripts/test-release.sh [--strict] COMMIT [PACKAGES]" >&2; exit 64; }
  commit=$1 packages=${2:+$(realpath -m "$2")}
  cd "$(dirname "$0")/.."
  checkout=$PWD
  git cat-file -e "$commit^{commit}" 2>/dev/null || fail "$commit is not a commit here. A shallow clone needs: git fetch --unshallow"

  source scripts/test-engine.sh
  results=$(mktemp -d)
  trap 'cd "$checkout"; stop_engine || true; rm -rf "$results"' EXIT
  export PATH=$checkout/artifacts/tools:$PATH DOTNET_TieredPGO=0
  [ -n "$packages" ] || { packages=$results/packages; scripts/pack.sh "$packages"; }
  find_version

  mkdir "$results/release"
  git archive "$commit" | tar -x -C "$results/release"
  # test.sh has started an engine already.
  [ -n "${CONTAINER_TESTS:-}" ] || begin_engine "$results/release/samples"
  cd "$results/release"
  use_packages
  apply_upgrade_steps
  select_projects
  echo "Building the examples and samples of $commit on the packages $version"
  build
  await_engine
  run_crash_report
  run_tests
}

find_version() {
  local core=("$packages"/Armadillo.Testing.[0-9]*.nupkg)
  [ ${#core[@]} = 1 ] && [ -f "${core[0]}" ] || fail "$packages must have the packages of exactly one version."
  version=$(basename "${core[0]}" .nupkg | cut -d . -f 3-)
}

# Of the release's library, only empty build files remain for the imports to find. The packages bring their own.
use_packages() {
  local file exact="VersionOverride=\"[$version]\""
  find src emulator -type f ! -name '*.props' ! -name '*.targets' -delete
  for file in $(find src emulator -type f); do echo '<Project />' > "$file"; done
  echo "<Project><ItemGroup><PackageReference Include=\"Armadillo.ArangodEmulator\" $exact /></ItemGroup></Project>" \
    > emulator/InRepository.targets
  find samples tests -name '*.csproj' -exec \
    sed -i -E "s|<ProjectReference Include=\"[^\"]*/src/[^/\"]+/([^/\"]+)\.csproj\"|<PackageReference Include=\"\1\" $exact|" {} +
}

# The steps of CHANGELOG.md that the examples and samples need.
apply_upgrade_steps() {
  local file
  # No package of ours brings this driver, so a user can keep its version. Version 3 refuses a command of the examples.
  local redis_driver=$(grep -F '"StackExchange.Redis"' Directory.Packages.props)
  cp "$checkout/global.json" "$checkout/Directory.Packages.props" .
  sed -i "s|.*\"StackExchange[.]Redis\".*|$redis_driver|" Directory.Packages.props
  grep -rlF net10.0 . | xargs sed -i 's/net10[.]0/net11.0/g'
  for file in $(grep -rlE '\bMigration[.]From' --include='*.cs' tests); do
    sed -i -E 's/\bMigration[.]From/SqlMigration.From/g' "$file"
    echo "Replaced Migration with SqlMigration in $file."
  done
  for file in $(grep -rlF '{cache:address}' --include='*.cs' samples tests); do
    sed -i 's/{cache:address}/{cache:connectionString}/g' "$file"
    echo "Passed the connection string of Redis in $file."
  done
  accept_blind_spot
  add_using Events 'EventLog|ConditionObserved|InstanceStateChanged'
  add_using Diagnostics 'TopologyPage|ProcessIdentity'
  add_using Kits LoopbackHttp
}

# A sweep with a blind spot needs an invariant. Its summary then has other words than the page of the release.
accept_blind_spot() {
  local file invariant='new RaceOptions { Invariant = _ => Task.CompletedTask }'
  for file in $(grep -rlF 'serial order, apart' --include='*.cs' tests); do
    sed -i -E "/Task The_page_shows_the_blind_spot/,/^    [}]/ { s/^( {8}[}])[)];/\1, $invariant);/; /Manual[.]AssertShows/d }" "$file"
    echo "Gave the sweep with a blind spot an invariant in $file."
  done
}

# Imports a namespace in each file that names one of the types that have moved there.
add_using() {
  local file
  for file in $(grep -rlwE "$2" --include='*.cs' samples tests | xargs grep -LF "using Armadillo.Testing.$1;"); do
    sed -i "1i using Armadillo.Testing.$1;" "$file"
  done
}

# A sample that is a program runs through the tests that refer to it, which are in another sample or in tests/NAME.Tests.
select_projects() {
  local sample name
  projects=(tests/Armadillo.Testing.Examples*.Tests/*.csproj $(grep -rl --include='*.csproj' Microsoft.NET.Test.Sdk samples | sort))
  for sample in $(grep -rL --include='*.csproj' Microsoft.NET.Test.Sdk samples); do
    name=$(basename "$sample" .csproj)
    [ ! -d "tests/$name.Tests" ] || projects+=("tests/$name.Tests/$name.Tests.csproj")
    [ "$name" = CrashReport ] || grep -qF "/$name.csproj" "${projects[@]}" || fail "Nothing runs $sample. Add it to this script."
  done
  echo "Left out: the recipes of samples/ServerRecipes whose servers only scripts/test-recipes.sh installs."
}

# The analyzers of the packages run, because a new warning can break a user's build. Those of the SDK would only cost time.
build() {
  echo "<Solution>$(printf '<Project Path="%s" />' "${projects[@]}" {samples/CrashReport,tests/shared/TestRunner}/*.csproj)</Solution>" \
    > release.slnx
  RestoreAdditionalProjectSources=$packages dotnet build release.slnx -c Debug --nologo -tl:off -v quiet -p:NuGetAudit=false \
    -p:RunAnalyzersDuringBuild=true -p:EnableNETAnalyzers=false -p:EnforceCodeStyleInBuild=false || fail "The build of $commit failed."
}

run_crash_report() {
  local report status=0
  report=$(dotnet samples/CrashReport/$output/CrashReport.dll sh -c 'kill -SEGV $$' 2>&1) || status=$?
  [[ $status = 1 && $report == *SIGSEGV* ]] || fail "samples/CrashReport ended with code $status and did not report the crash: $report"
}

# The runner fails for a project without tests. test.sh explains the settings of .NET.
run_tests() {
  local project assemblies=() kept=$checkout/artifacts/releases/$commit
  for project in "${projects[@]}"; do assemblies+=("${project%/*}/$output/$(basename "$project" .csproj).dll"); done
  export DOTNET_EnableWriteXorExecute=0 DOTNET_ThreadPool_UnfairSemaphoreSpinLimit=0 DOTNET_TC_CallCountingDelayMs=EA60
  echo "Running ${#assemblies[@]} test projects. Failure bundles will be in artifacts/releases/$commit."
  if ! dotnet tests/shared/TestRunner/$output/TestRunner.dll "${assemblies[@]}" "${runner_options[@]}" --jobs "${JOBS:-3}" \
    --flaky-file "$kept/flaky.txt"; then
    find . -type d -name TestFailures -prune -exec cp -r --parents {} "$kept" \;
    exit 1
  fi
}

fail() { echo "$1" >&2; exit 1; }

output=bin/Debug/net11.0 runner_options=()
main "$@"
