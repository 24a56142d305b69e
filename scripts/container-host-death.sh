#!/usr/bin/env bash
# Repeatedly kills a test host with five containers, some just being created, and reports what is left and how soon the rest was gone.
# Usage: scripts/container-host-death.sh [rounds, default 50]     Needs root and dockerd, like scripts/container-engine.sh.
set -euo pipefail
cd "$(dirname "$0")/.."
log=$(mktemp)
engine=$(scripts/container-engine.sh start)
eval "$engine"
trap 'scripts/container-engine.sh stop; rm -f "$log"' EXIT
result=0
HOST_DEATH_ROUNDS=${1:-50} HOST_DEATH_LOG=$log \
    dotnet test tests/Armadillo.Testing.Containers.Tests --nologo --filter 'FullyQualifiedName~HostDeathTests' || result=$?
# Lines look like: doomed-3f2a: 0 left after 603 ms
sed 's/.*: //' "$log" | sort -n -k4 | awk '{ left += $1; all[NR] = $4 } END { printf "%d deaths, %d containers left, median %d ms, max %d ms\n", NR, left, all[int((NR + 1) / 2)], all[NR] }'
exit "$result"
