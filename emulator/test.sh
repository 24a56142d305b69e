#!/usr/bin/env bash
# Tests the emulator alone, its native program where the compiler is to be had. Arguments go to `dotnet test`, for example
# --filter FullyQualifiedName~Agency. With ARANGOD_EMULATOR_BUILD=portable the portable program is tested.
# With CONFORMANCE_DATA set to a folder of recordings the conformance checks run, too; see README.md.
set -euo pipefail
cd "$(dirname "$0")"
[ "${ARANGOD_EMULATOR_BUILD:-}" = portable ] || dotnet msbuild src/Armadillo.ArangodEmulator -t:BuildNative -nologo
exec dotnet test Armadillo.ArangodEmulator.sln --nologo "$@"
