#!/usr/bin/env bash
# Updates the lists of each package's public API after an intended change: adds new members to PublicAPI.Unshipped.txt, and drops removed
# ones from it and from PublicAPI.Shipped.txt.
# Usage: scripts/record-api.sh [PROJECT...]     Without projects: all of them.
set -euo pipefail
cd "$(dirname "$0")/.."
[ $# != 0 ] || set -- $(dirname src/*/PublicAPI.Unshipped.txt)
log=$(mktemp)
trap 'rm -f "$log" "$log.kept"' EXIT

# Prints the members that the log reports with a code, and a message that continues with these words.
list_members() { sed -n "s/.*$1: Symbol '\(.*\)' $2.*/\1/p" "$log" | LC_ALL=C sort -u; }

# Only a compilation reports the differences, so a project that is up to date must compile again. Those that it references need not.
for project in "$@"; do
    touch "$project/PublicAPI.Unshipped.txt"
    dotnet build "$project" --nologo -v quiet -p:RunAnalyzersDuringBuild=true -p:TreatWarningsAsErrors=false > "$log.kept" 2>&1 ||
        { grep -m 5 error "$log.kept" >&2; exit 1; }
    grep -F "/$(basename "$project").csproj" "$log.kept" > "$log" || true

    for list in "$project"/PublicAPI.{Shipped,Unshipped}.txt; do
        grep -vxFf <(list_members RS0017 'is part of the declared API') "$list" > "$log.kept"
        cp "$log.kept" "$list"
    done
    list_members RS0016 'is not part of the declared public API' >> "$project/PublicAPI.Unshipped.txt"
done
