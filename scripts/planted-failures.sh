#!/usr/bin/env bash
# Plants thirty failures, one after another, and makes a numbered folder for each: message.txt, as the test result shows it, and bundle.zip. Give the folders to somebody who has not
# seen this script, and ask for the causes.
# Usage: scripts/planted-failures.sh FOLDER [NUMBER...]     Needs redis-server, node, g++ and PostgreSQL; test.sh --all installs them.
set -euo pipefail
[ $# -ge 1 ] || { echo "Usage: scripts/planted-failures.sh FOLDER [NUMBER...]" >&2; exit 64; }
mkdir -p "$1"
folder=$(cd "$1" && pwd)
shift
cd "$(dirname "$0")/.."
crashers=$(mktemp -d)
trap 'rm -rf "$crashers"' EXIT
for sanitizer in plain address thread undefined; do
    option=-fsanitize=$sanitizer
    [ "$sanitizer" != plain ] || option=
    g++ -std=c++17 -g -O0 -pthread $option tests/apps/crasher/crasher.cpp -o "$crashers/server-$sanitizer"
done
dotnet run --project tests/apps/Armadillo.Testing.PlantedFailures -- "$folder" "$crashers" "$@"
