#!/usr/bin/env bash
# Records the public API that is new since the last release in the PublicAPI.Unshipped.txt of each package, after an intended change,
# and without arguments also new settings, commands and flags. What was released is in the lists *.Shipped.txt and stays: the script fails when
# a part of it is gone.
# Usage: scripts/record-api.sh [PROJECT...]     Without projects: all of them.
set -euo pipefail
cd "$(dirname "$0")/.."
if [ $# = 0 ]; then
    RECORD_API=1 dotnet test tests/Armadillo.Testing.Tool.Tests --filter ReleasedNamesTests --nologo -v quiet
    set -- $(dirname src/*/PublicAPI.Unshipped.txt)
fi
export RunAnalyzersDuringBuild=true
log=$(mktemp)
trap 'rm -f "$log"' EXIT
failed=0
for project in "$@"; do
    cp "$project/PublicAPI.Unshipped.txt" "$log.old"
    printf '#nullable enable\n' > "$project/PublicAPI.Unshipped.txt"
    if ! dotnet build "$project" --nologo -v quiet -p:TreatWarningsAsErrors=false -p:WarningsNotAsErrors=RS0016 --no-incremental > "$log" 2>&1; then
        mv "$log.old" "$project/PublicAPI.Unshipped.txt"
        grep -m 5 'error' "$log" >&2
        exit 1
    fi
    rm "$log.old"
    sed -n "s/.*RS0016: Symbol '\(.*\)' is not part of the declared public API.*/\1/p" "$log" | LC_ALL=C sort -u >> "$project/PublicAPI.Unshipped.txt"
    gone=$(sed -n "s/.*RS0017: Symbol '\(.*\)' is part of the declared API, but.*/  \1/p" "$log" | LC_ALL=C sort -u)
    if [ -n "$gone" ]; then
        printf '%s: this was released and is gone. Keep it, as a hidden forward if it has a new name:\n%s\n' "$(basename "$project")" "$gone" >&2
        failed=1
    fi
done
exit $failed
