#!/usr/bin/env bash
# Prepares a release: packs all packages with the version and the commit they were built from, moves the new public API to the lists
# PublicAPI.Shipped.txt, and gives the changelog's section Unreleased the version. Review the changes, commit and tag them. Pushing the tag
# makes the workflow publish the packages.
# Usage: scripts/release.sh VERSION [FOLDER]     VERSION is 0.2.0 or later. The packages are added to FOLDER; default: artifacts/release.
set -euo pipefail
[ $# = 1 ] || [ $# = 2 ] || { echo "Usage: scripts/release.sh VERSION [FOLDER]" >&2; exit 64; }
version=$1
folder=$(realpath -m "${2:-$(dirname "$0")/../artifacts/release}")
cd "$(dirname "$0")/.."

fail() { echo "$1" >&2; exit 1; }
[[ $version =~ ^[0-9]+\.[0-9]+\.[0-9]+(-[0-9A-Za-z.-]+)?$ ]] || fail "'$version' is not a version such as 1.2.0 or 1.2.0-beta.1."
[[ ! $version =~ ^0+\.0*[01]\. ]] || fail "Local builds have the version 0.1.TIME, so a release must be 0.2.0 or later."
! compgen -G "$folder/Armadillo.*.$version.nupkg" >/dev/null || fail "$folder has packages of $version already. Remove them first."
[ -z "$(git status --porcelain)" ] || fail "Commit or stash your changes first: the packages name the commit that they were built from."
! grep -qF "## [$version]" CHANGELOG.md || fail "CHANGELOG.md has a section for $version already."
awk '/^## \[Unreleased\]/ { inside = 1; next } /^## / { inside = 0 } inside && /^- / { found = 1 } END { exit !found }' CHANGELOG.md ||
    fail "The section Unreleased of CHANGELOG.md is empty. Say there what is new."

# The build fails when the lists do not match the public API. scripts/record-api.sh updates them.
export RunAnalyzersDuringBuild=true
echo "Checking the lists of the public API"
for project in $(dirname src/*/PublicAPI.Unshipped.txt); do
    dotnet build "$project" -c Release --nologo -v quiet -clp:ErrorsOnly
done

scripts/pack.sh "$folder" "$version"

for unshipped in src/*/PublicAPI.Unshipped.txt; do
    grep -v '^#nullable' "$unshipped" >> "${unshipped/Unshipped/Shipped}" || true
    echo '#nullable enable' > "$unshipped"
done
sed -i "s/^## \[Unreleased\]$/## [Unreleased]\n\n## [$version] - $(date +%F)/" CHANGELOG.md
sed -i "s|<Version>.*</Version>|<Version>$version</Version>|" build.props
echo "The packages are in $folder. Next: review and commit the changes, then: git tag v$version"
