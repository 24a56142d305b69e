name: Tests

on:
  push:
    branches: [main]
  pull_request:

permissions:
  contents: read

env:
  DOTNET_NOLOGO: true
  DOTNET_CLI_TELEMETRY_OPTOUT: true

jobs:
  linux:
    name: All tests on Linux
    runs-on: ubuntu-latest
    timeout-minutes: 90
    # test.sh installs Debian's packages and starts a container engine of its own, whose data cannot be on an overlay file system.
    container:
      image: debian:12
      options: --privileged --init
      volumes:
        - /tmp
    steps:
      - name: Install what the checkout and .NET need
        run: apt-get update && apt-get install -y --no-install-recommends ca-certificates curl git libicu72
      - uses: actions/checkout@v4
        with:
          # The checks of line width and released API compare with earlier commits.
          fetch-depth: 0
      - run: git config --global --add safe.directory "$GITHUB_WORKSPACE"
      - uses: actions/setup-dotnet@v4
        with:
          dotnet-version: 10.0.x
      - run: ./test.sh

  first-test:
    name: Tour and template on ${{ matrix.os }}
    strategy:
      fail-fast: false
      matrix:
        os: [windows-latest, macos-latest]
    runs-on: ${{ matrix.os }}
    timeout-minutes: 30
    # One command for each step, because PowerShell reports only the exit code of the last. The shell is that of the system.
    steps:
      - uses: actions/checkout@v4
        with:
          path: armadillo
      - uses: actions/setup-dotnet@v4
        with:
          dotnet-version: 10.0.x
      - run: dotnet run --project samples/ClusterTour
        working-directory: armadillo
      - run: dotnet msbuild scripts/Pack.proj
        working-directory: armadillo
      - run: dotnet nuget add source "$PWD/armadillo/packages" --name armadillo
      - run: dotnet new install Armadillo.Testing.Templates
      - run: dotnet new armadillo-tests -o FailoverTests
      - run: dotnet test FailoverTests
      - run: dotnet new armadillo-tests -o PageTests --server program
      - run: dotnet test PageTests
