#!/usr/bin/env bash
# Reads test projects (directories) from standard input and prints those that a change can affect: their own files, those of the projects that they refer to, and
# files that they include from elsewhere. A change of a file that belongs to no project, such as build.props, affects all of them.
# A project whose tests read a file of the checkout, such as a page of the manual, names it in a <None> item.
# Usage: … | scripts/affected-tests.sh [COMMIT]          Compares the working tree with COMMIT. Default: the last commit.
#        … | scripts/affected-tests.sh --files FILE...   Takes these files for the changed ones.
set -euo pipefail
cd "$(dirname "$0")/.."
if [ "${1:-}" = --files ]; then
  changed=("${@:2}")
else
  mapfile -t changed < <(git diff --name-only --no-renames "${1:-HEAD}" --; git ls-files --others --exclude-standard)
fi
declare -A inputs_of references_of
# One search for all projects: FILE:Include="../…"
while IFS=: read -r project reference; do
  reference=${reference#*\"}
  reference=${reference//'$(MSBuildThisFileDirectory)'/}
  reference=${reference//;/$'\n'}
  references_of[$project]+=${reference%\"}$'\n'
done < <(grep -rohHE --include='*.csproj' --include='*.targets' --exclude-dir={bin,obj} '(Include|Project)="([$][(]MSBuildThisFileDirectory[)])?([^"]*;)?\.\./[^"]*"' src tests samples emulator)

# Sets `path` to a path without "..", relative to the repository, up to its first wildcard.
normalize() {
  path=$1/${2//\\//}
  path=${path%%[\*\$]*}
  while [[ $path =~ ^(.*/)?[^/]*[^/.][^/]*/\.\./(.*)$ ]]; do path=${BASH_REMATCH[1]}${BASH_REMATCH[2]}; done
}

# Sets inputs_of[PROJECT] to the directories and files on which a project file depends, its own directory first.
find_inputs() {
  local project=$1 directory=${1%/*} reference path
  [ -z "${inputs_of[$project]:-}" ] || return 0
  inputs_of[$project]=$directory/
  while read -r reference; do
    [ -n "$reference" ] || continue
    normalize "$directory" "$reference"
    inputs_of[$project]+=$'\n'$path
    if [[ $path == *.csproj || $path == *.targets ]]; then
      local dependency=$path
      find_inputs "$dependency"
      inputs_of[$project]+=$'\n'${inputs_of[$dependency]}
    fi
  done <<<"${references_of[$project]:-}"
}

is_affected() {
  local file input
  for file in "${changed[@]}"; do
    # The packages are tested as a whole, so only changes to how they are put together count.
    case $1:$file in *.Packages.Tests:*src/*.csproj | *.Packages.Tests:*src/*.targets) return 0 ;; esac
    case $file in
      # The tests of the documentation are in this project.
      *.md) [ "$1" != tests/Armadillo.Testing.Documentation.Tests ] || return 0 ;;
      # These reach the projects through Directory.Build.targets.
      */Directory.Build.* | */buildTransitive/* | src/*.Analyzers/* | tests/shared/TestSupport/*) return 0 ;;
      src/*/* | tests/*/* | samples/*/* | benchmarks/*/* | emulator/*/*) ;;
      *) return 0 ;;
    esac
    while read -r input; do [[ $file != "$input"* ]] || return 0; done <<<"$2"
  done
  return 1
}

while read -r directory; do
  projects=("$directory"/*.csproj)
  find_inputs "${projects[0]}"
  ! is_affected "$directory" "${inputs_of[${projects[0]}]}" || echo "$directory"
done
