#!/usr/bin/env bash
# Pushes the packages of a version to a feed, and fails if the feed refuses one. It can be repeated after a partial push.
# Usage: NUGET_API_KEY=KEY scripts/publish.sh FOLDER VERSION SOURCE
set -euo pipefail
[ $# = 3 ] && [ -n "$3" ] && [ -n "${NUGET_API_KEY:-}" ] ||
    { echo "Usage: NUGET_API_KEY=KEY scripts/publish.sh FOLDER VERSION SOURCE" >&2; exit 64; }
folder=$1 version=$2 source=$3

fail() { echo "$1" >&2; exit 1; }
push() { dotnet nuget push "$@" --source "$source" --api-key "$NUGET_API_KEY"; }
is_listed() { [[ $(dotnet package search "$1" --exact-match --prerelease --source "$source" --format json) == *"\"$version\""* ]]; }

shopt -s nullglob
packages=("$folder"/*."$version".nupkg)
[ ${#packages[@]} -gt 0 ] || fail "$folder has no packages of $version."
for package in "${packages[@]}"; do
    push "$package" && continue

    # A feed responds with the same status to a duplicate and to a reserved name, so --skip-duplicate alone would hide a refusal.
    id=$(basename "$package" ".$version.nupkg")
    is_listed "$id" || fail "The feed has refused $id $version, and does not list it. If an earlier run has pushed it, try again later."
    push "$package" --skip-duplicate
done
