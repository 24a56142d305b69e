#!/usr/bin/env bash
# Packs all packages into a folder; see Pack.proj.
# Usage: scripts/pack.sh FOLDER [VERSION]
set -euo pipefail
[ $# = 1 ] || [ $# = 2 ] || { echo "Usage: scripts/pack.sh FOLDER [VERSION]" >&2; exit 64; }
mkdir -p "$1"
folder=$(cd "$1" && pwd)
cd "$(dirname "$0")/.."
exec dotnet msbuild scripts/Pack.proj -nologo -tl:off -v:minimal "-p:PackageDirectory=\"$folder\"" "-p:ReleaseVersion=${2:-}"
