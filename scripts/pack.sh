#!/usr/bin/env bash
# Packs all packages into a folder. Each run has a new version, so that no cache supplies an older build.
# Without a version it does not wait for the native emulator to be compiled, which takes longer than everything else, but packs one that exists.
# Usage: scripts/pack.sh FOLDER [VERSION]
set -euo pipefail
[ $# = 1 ] || [ $# = 2 ] || { echo "Usage: scripts/pack.sh FOLDER [VERSION]" >&2; exit 64; }
mkdir -p "$1"
folder=$(cd "$1" && pwd)
cd "$(dirname "$0")/.."
version=${2:-0.1.$(date +%s)}
[ $# = 2 ] && options=("-p:Version=$version" -p:EmbedSources=true) || options=(-p:ArangodEmulatorPackNative=false)

# The compilers live for a minute. By default, .NET spends a third of it on profiling them and compiling their methods again.
export DOTNET_TieredPGO=0 DOTNET_TC_CallCountThreshold=1000

# All projects at once, so that each is restored and built once. What is packed has been checked before.
mkdir -p artifacts
projects=$(ls src/*/*.csproj emulator/src/*/*.csproj templates/*.csproj | sed 's/.*/"&"/' | paste -sd,)
echo "{ \"solution\": { \"path\": \"../Armadillo.Testing.sln\", \"projects\": [$projects] } }" > artifacts/packages.slnf
dotnet pack artifacts/packages.slnf -c Release -o "$folder" -p:PackageVersion="$version" "${options[@]}" -p:RunAnalyzersDuringBuild=false --nologo -v quiet -clp:ErrorsOnly
ls emulator/artifacts/native/*/arangod-emulator >/dev/null 2>&1 ||
    echo "The emulator is packed without native code, with which it starts several times faster. To have it, run this first: dotnet msbuild emulator/src/Armadillo.ArangodEmulator -t:BuildNative"
echo "Packed version $version. To use it in your projects: dotnet nuget add source $folder"
