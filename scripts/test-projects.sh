#!/usr/bin/env bash
# Prints the directories of all test projects. The longest come first, so that none runs alone at the end.
set -euo pipefail
cd "$(dirname "$0")/.."
{
  echo emulator/tests/Armadillo.ArangodEmulator.Tests
  printf 'tests/Armadillo.Testing.%s.Tests\n' \
    Containers Packages Desktop Postgres Sweeps Applications SuiteSweeps Testcontainers RabbitMq MariaDb Kits Examples
  printf '%s\n' tests/Armadillo.Testing.{,ArangoDb.,Xunit.,NUnit.}Tests samples/Chaos samples/Outbox/Outbox.Tests tests/*.Tests
  grep -rl --include='*.csproj' Microsoft.NET.Test.Sdk samples | xargs -n 1 dirname | sort
} | awk '!seen[$0]++'
