#!/bin/sh
# Kills, suspends, isolates and delays agent processes while clients count and append. Then the answers that the clients got are
# compared with the data of the agents. Prints the faults, the outcomes and, last, each violated guarantee.
# Usage: scripts/raft-under-fire.sh [seconds, default 60] [agents, default 3] [seed, default a new one]
set -eu
cd "$(dirname "$0")/.."
log=$(mktemp)
trap 'rm -f "$log"' EXIT
result=0
ARMADILLO_FIRE_SECONDS=${1:-60} ARMADILLO_FIRE_MEMBERS=${2:-3} ARMADILLO_FIRE_SEED=${3:-$(od -An -N4 -tu4 /dev/urandom | awk '{ print $1 % 2147483647 }')} \
    ARMADILLO_FIRE_LOG=$log dotnet test emulator/tests/Armadillo.ArangodEmulator.Tests --nologo ${NO_BUILD:+--no-build} \
    --filter 'FullyQualifiedName~under_a_new_fire' || result=$?
cat "$log"
if [ "$result" = 0 ]; then rm -f "$log".member*; else echo "The logs of the agents are in $log.member*" >&2; fi
exit "$result"
