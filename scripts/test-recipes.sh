#!/usr/bin/env bash
# Runs all recipes of docs/servers/any-server.md with their usual .NET clients. Installs their servers into artifacts/tools, except for Debian's
# nats-server. Needs micromamba and npm.
set -euo pipefail
cd "$(dirname "$0")/.."
tools=$PWD/artifacts/tools

scripts/install-conda-package.sh seaweedfs seaweedfs
[ -x "$tools/azurite/node_modules/.bin/azurite-blob" ] || npm install --ignore-scripts --no-audit --no-fund --prefix "$tools/azurite" azurite
[ -x "$tools/smtp4dev" ] || dotnet tool install Rnwood.Smtp4dev --tool-path "$tools"

export PATH=$PATH:/usr/sbin:$tools:$tools/seaweedfs/bin:$tools/azurite/node_modules/.bin
exec dotnet test samples/ServerRecipes -p:AllRecipes=true "$@"
