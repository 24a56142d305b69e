#!/usr/bin/env bash
# Installs packages of conda-forge into artifacts/tools/NAME with micromamba, unless they are there already. Their programs are in bin.
# Usage: scripts/install-conda-package.sh NAME PACKAGE...
# CONDA_TOOLS_DIRECTORY can be an absolute path to use instead of artifacts/tools.
set -euo pipefail
cd "$(dirname "$0")/.."
[ $# -ge 2 ] && [[ $1 =~ ^[a-z0-9][a-z0-9.-]*$ ]] || { echo "Usage: $0 NAME PACKAGE..." >&2; exit 2; }
directory=${CONDA_TOOLS_DIRECTORY:-$PWD/artifacts/tools}/$1
shift

# Written last, so that an interrupted installation is repeated.
installed=$directory/installed-packages
[ "$(cat "$installed" 2>/dev/null)" != "$*" ] || exit 0
command -v micromamba >/dev/null || { echo "micromamba was not found, so $* cannot be installed." >&2; exit 1; }
rm -rf "$directory"
output=$(micromamba create --yes --quiet --prefix "$directory" --override-channels --channel conda-forge "$@" 2>&1) \
  || { printf '%s\nmicromamba could not install %s.\n' "$output" "$*" >&2; exit 1; }
echo "$*" > "$installed"
