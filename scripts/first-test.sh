#!/usr/bin/env bash
# Does what a new user does: packs the packages, creates a test project for each framework from the template, and runs its tests.
# They must pass, and without a server fail and say why. With servers: the template's other servers in one run. With xunit4: the
# latest xUnit v3, on the Microsoft testing platform. With postgres and efcore8: the first test of docs/servers/postgres.md. With submodule: project references
# instead of packages, and the first test of the README. Then it makes the mistakes that new users make,
# those in first-test-mistakes.cs in one run, and checks what they are told.
# Usage: scripts/first-test.sh [xunit|xunit3|xunit4|nunit|mstest|tunit|servers|postgres|efcore8|submodule ...]     Default: all.
# TESTED_PACKAGES can be the absolute path of a folder with the packages of one version, which are then used instead.
set -euo pipefail
cd "$(dirname "$0")/.."
documentation=$PWD
work=$(mktemp -d)
trap 'rm -rf "$work"' EXIT
unset ARMADILLO_ARANGOD

mkdir "$work/feed"
if [ -n "${TESTED_PACKAGES:-}" ]; then
    cp "$TESTED_PACKAGES"/*.nupkg "$work/feed"
elif [ "$*" != submodule ]; then
    scripts/pack.sh "$work/feed"
fi
cat > "$work/nuget.config" <<EOF
<configuration>
  <packageSources>
    <add key="armadillo" value="$work/feed" />
  </packageSources>
</configuration>
EOF

# The templates of the user stay as they are.
new() { dotnet new "$@" --debug:custom-hive "$work/templates" >/dev/null; }
[ "$*" = submodule ] || new install "$work"/feed/Armadillo.Testing.Templates.*.nupkg

# Prints the first C# block that contains a text, of the README or another file.
first_test() {
    awk -v text="$1" '
        /^```csharp/ { inside = 1; block = ""; next }
        /^```/ && inside { inside = 0; if (index(block, text)) { printf "%s", block; exit } next }
        inside { block = block $0 "\n" }' "$documentation/${2:-README.md}"
}

# Writes the mistakes in the words of a test framework.
write_mistakes() {
    cp "$documentation/scripts/first-test-mistakes.cs" Mistakes.cs
    [ "$1" != nunit ] || sed -i -E '
        s/using Xunit;/using NUnit.Framework;/
        s/\[Fact\(Timeout = ([0-9]+)\)\]/[Test, CancelAfter(\1)]/
        s/\[Fact\]/[Test]/
        s/^public sealed class [A-Za-z]+Tests\(/[TopologyTests]\n&/
        s/Never_ends\(\)/Never_ends(CancellationToken cancellationToken)/
        s/Timeout.Infinite\)/Timeout.Infinite, cancellationToken)/' Mistakes.cs
}

# Checks that the output of a run matches each expected text.
check_messages() {
    local expected missing=0
    while read -r expected; do
        grep -qE -- "$expected" mistakes.log || { echo "No message matches: $expected" >&2; missing=1; }
    done < <(sed -n 's|^ *// Says: ||p' Mistakes.cs)
    ! grep -E "OwnTests\." mistakes.log || { echo "A correct test failed." >&2; missing=1; }
    [ $missing = 0 ] || { cat mistakes.log; exit 1; }
    echo "$(grep -c '// Says: ' Mistakes.cs) messages about mistakes are as expected."
}

# Runs the tests of the project, as its framework wants it.
run_tests() { if [ "$1" = tunit ]; then dotnet run --no-build; else dotnet test --no-build; fi; }

add() { for package in "$@"; do dotnet add package "$package" >/dev/null; done; }

add_defaults() { sed -i 's|</TargetFramework>|&<ArmadilloDefaults>2</ArmadilloDefaults>|' ./*.csproj; }

create_project() {
    case $1 in
        xunit | xunit3 | nunit | mstest | tunit)
            new armadillo-tests -o . --framework "$1" ;;
        xunit4)
            new armadillo-tests -o . --framework xunit3
            for package in xunit.runner.visualstudio Microsoft.NET.Test.Sdk; do dotnet remove package "$package" >/dev/null; done
            add xunit.v3
            echo '{ "test": { "runner": "Microsoft.Testing.Platform" } }' > global.json ;;
        servers)
            new armadillo-tests -o . --framework nunit --server postgres --server redis --server program ;;
        postgres | efcore8)
            # The package must leave the version of Npgsql to the project.
            dotnet new xunit -o . >/dev/null
            add Armadillo.Testing.Xunit Armadillo.Testing.Postgres
            dotnet add package Npgsql.EntityFrameworkCore.PostgreSQL --version "$([ "$1" = efcore8 ] && echo 8.0.11 || echo 10.0.3)" >/dev/null
            add_defaults
            first_test "using Xunit;" docs/servers/postgres.md > UnitTest1.cs ;;
        submodule)
            dotnet new xunit -o . >/dev/null
            git -C .. init -q
            git -C .. -c protocol.file.allow=always submodule --quiet add "$documentation" armadillo
            dotnet add reference ../armadillo/src/Armadillo.Testing.Xunit ../armadillo/src/Armadillo.Testing.ArangoDb >/dev/null
            sed -i 's|</Project>|  <Import Project="../armadillo/src/InRepository.targets" />\n</Project>|' ./*.csproj
            sed -i 's|</Project>|  <Import Project="../armadillo/emulator/InRepository.targets" />\n</Project>|' ./*.csproj
            add_defaults
            first_test "IClassFixture<ClusterFixture>" > UnitTest1.cs ;;
        *) echo "Unknown framework '$1'. Use xunit, xunit3, xunit4, nunit, mstest, tunit, servers, postgres, efcore8 or submodule." >&2; exit 64 ;;
    esac
}

[ $# -gt 0 ] || set -- xunit xunit3 xunit4 nunit mstest tunit servers postgres efcore8 submodule
echo "{}" > "$work/no-server.json"
for framework in "$@"; do
    echo "== $framework"
    # The folder has the name of the test class.
    mkdir -p "$work/$framework/FailoverTests"
    cd "$work/$framework/FailoverTests"
    create_project "$framework"
    dotnet build --nologo -v quiet -clp:ErrorsOnly
    case $framework in
        servers | postgres | efcore8) ;;
        *)
            if ARMADILLO_CONFIG=$work/no-server.json run_tests "$framework" > without.log 2>&1; then
                cat without.log; echo "The test passed without a server." >&2; exit 1
            fi
            grep -m1 ARMADILLO_ARANGOD without.log || { cat without.log; echo "The failure does not say how to choose a server." >&2; exit 1; } ;;
    esac
    # Through a pipe: the test program and its runner both write, and on some systems would overwrite each other in a file.
    if [ "$framework" = submodule ]; then export ARMADILLO_ARANGOD=emulator; fi
    run_tests "$framework" 2>&1 | cat > with.log || { cat with.log; exit 1; }
    unset ARMADILLO_ARANGOD
    grep "was ready after" with.log || { cat with.log; echo "The run does not say which server ran." >&2; exit 1; }
    tail -n 3 with.log
    [ "$(wc -l < with.log)" -le 14 ] || { cat with.log; echo "The run of one test shows more than a few lines." >&2; exit 1; }

    case $framework in
        xunit | xunit4 | nunit)
            write_mistakes "$framework"
            dotnet build --nologo -v quiet -clp:ErrorsOnly
            # What failed servers leave behind goes with this run.
            mkdir -p "$work/servers"
            if ARMADILLO_ROOT_DIRECTORY=$work/servers ARMADILLO_ARANGOD=emulator dotnet test --no-build 2>&1 | cat > mistakes.log; then
                cat mistakes.log; echo "Tests with mistakes passed." >&2; exit 1
            fi
            check_messages
            rm Mistakes.cs ;;
    esac

    case $framework in
        submodule | mstest) ;;
        tunit) ;; # does not compile without the line
        *)
            grep -h '^global using' obj/Debug/*/ArmadilloDefaults.g.cs > Usings.cs
            dotnet build --nologo -v quiet -p:ArmadilloDefaults=1 > build.log
            grep -m1 -o "Add the assembly attribute \[assembly: [A-Za-z]*\]" build.log || { cat build.log; echo "The build does not name the missing assembly attribute." >&2; exit 1; } ;;
    esac
done
