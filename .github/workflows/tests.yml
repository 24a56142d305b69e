name: Tests

on:
  push:
    branches: [main]
    tags: ["v*"]
  pull_request:
  # On a tag, this publishes too.
  workflow_dispatch:

permissions:
  contents: read

concurrency:
  group: ${{ github.workflow }}-${{ github.ref }}
  cancel-in-progress: ${{ github.event_name == 'pull_request' }}

env:
  DOTNET_NOLOGO: true
  DOTNET_CLI_TELEMETRY_OPTOUT: true

jobs:
  # The other test jobs wait for this one, so that a simple mistake fails a pull request within minutes.
  basic:
    name: Basic tests and their coverage
    runs-on: ubuntu-24.04
    timeout-minutes: 45
    steps:
      - uses: actions/checkout@v7
        with:
          # The check of line width compares with an earlier commit.
          fetch-depth: 0
      - uses: actions/setup-dotnet@v6
        with:
          dotnet-version: 11.0.x
      - uses: actions/cache@v6
        with:
          path: ~/.nuget/packages
          key: nuget-basic-${{ hashFiles('Directory.Packages.props') }}
      - run: ./test.sh --strict
      - if: failure()
        uses: actions/upload-artifact@v7
        with:
          name: basic-failure-bundles
          path: "**/TestFailures"
          if-no-files-found: ignore
      # Instrumentation fails tests that inspect an assembly, and can make a server miss a deadline. So only the run above decides.
      - name: Measure the coverage
        continue-on-error: true
        run: >-
          dotnet test tests/Basic.slnf --no-build --collect "Code Coverage;Format=Cobertura"
          --results-directory "$PWD/artifacts/coverage/results"
      - name: Write the coverage report
        run: |
          dotnet tool install dotnet-reportgenerator-globaltool --version 5.6.0 --tool-path artifacts/tools
          artifacts/tools/reportgenerator "-reports:artifacts/coverage/results/*/*.cobertura.xml" -targetdir:artifacts/coverage/report \
            "-reporttypes:Html;Cobertura;MarkdownAssembliesSummary" "-filefilters:+$PWD/src/*;-*/obj/*"
          cat artifacts/coverage/report/Summary.md >> "$GITHUB_STEP_SUMMARY"
      - uses: actions/upload-artifact@v7
        with:
          name: coverage
          path: artifacts/coverage/report

  linux:
    name: All tests on Linux
    needs: [basic]
    runs-on: ubuntu-24.04
    timeout-minutes: 150
    # test.sh installs Debian's packages and starts a container engine of its own, whose data cannot be on an overlay file system.
    container:
      image: debian:12
      options: --privileged --init
      volumes:
        - /tmp
    steps:
      - name: Install what the checkout and .NET need
        run: apt-get update && apt-get install -y --no-install-recommends ca-certificates curl git libicu72
      - uses: actions/checkout@v7
        with:
          # The check of line width compares with an earlier commit, and --matrix builds the examples of releases.
          fetch-depth: 0
      - run: git config --global --add safe.directory "$GITHUB_WORKSPACE"
      - uses: actions/setup-dotnet@v6
        with:
          dotnet-version: 11.0.x
      - uses: actions/setup-node@v6
        with:
          node-version: 26
      - name: Install micromamba, with which test.sh installs the servers that Debian lacks
        uses: mamba-org/setup-micromamba@v3
        with:
          micromamba-binary-path: /usr/local/bin/micromamba
          init-shell: none
      - uses: actions/cache@v6
        with:
          path: ~/.nuget/packages
          key: nuget-${{ hashFiles('Directory.Packages.props') }}
      - name: Write core files where the container can read them, not to systemd-coredump on the host
        run: echo core > /proc/sys/kernel/core_pattern
      # As in https://github.com/moby/moby/blob/master/hack/dind. A group that has processes cannot pass its controllers on.
      - name: Let the nested container engine limit memory and CPU
        run: |
          mkdir -p /sys/fs/cgroup/init
          for attempt in 1 2 3 4 5; do
            xargs -rn1 < /sys/fs/cgroup/cgroup.procs > /sys/fs/cgroup/init/cgroup.procs || true
            sed 's/[^ ][^ ]*/+&/g' /sys/fs/cgroup/cgroup.controllers > /sys/fs/cgroup/cgroup.subtree_control && exit 0
            echo "Attempt $attempt failed."
          done
          exit 1
      # Before a release, --matrix adds the repetitions and scripts/test-release.sh.
      - run: ./test.sh --all --strict ${{ startsWith(github.ref, 'refs/tags/v') && '--matrix' || '' }}
      - if: failure()
        uses: actions/upload-artifact@v7
        with:
          name: failure-bundles
          path: "**/TestFailures"
          if-no-files-found: ignore

  first-test:
    name: Tour and template on ${{ matrix.os }}
    needs: [basic]
    strategy:
      fail-fast: false
      matrix:
        os: [windows-latest, macos-latest]
    runs-on: ${{ matrix.os }}
    timeout-minutes: 30
    # One command for each step, because PowerShell reports only the exit code of the last. The shell is that of the system.
    steps:
      - uses: actions/checkout@v7
        with:
          path: armadillo
      - uses: actions/setup-dotnet@v6
        with:
          dotnet-version: 11.0.x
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

  arangod:
    name: ArangoDB kit on ${{ matrix.image }}
    needs: [basic]
    strategy:
      fail-fast: false
      matrix:
        include:
          - image: arangodb:3.11
            options: --community
          - image: arangodb:3.12
    runs-on: ubuntu-24.04
    timeout-minutes: 120
    steps:
      - uses: actions/checkout@v7
      - uses: actions/setup-dotnet@v6
        with:
          dotnet-version: 11.0.x
      - run: docker pull ${{ matrix.image }}
      - run: scripts/test-arangod.sh ${{ matrix.options }}
        env:
          ARMADILLO_ARANGOD: docker:${{ matrix.image }}
      - if: failure()
        uses: actions/upload-artifact@v7
        with:
          name: arangod-${{ strategy.job-index }}
          path: artifacts/arangod

  conformance:
    name: Reset conformance on ${{ matrix.image }}
    needs: [basic]
    strategy:
      fail-fast: false
      matrix:
        include:
          - { image: "postgres:18", kit: POSTGRES, project: Postgres, tests: PostgresConformanceTests.Every_kind_of_change }
          - { image: "mariadb:11.8", kit: MARIADB, project: MariaDb, tests: MariaDbConformanceTests.Every_kind_of_change }
          - { image: "mysql:8.4", kit: MARIADB, project: MariaDb, tests: MySqlTests.Changes_are_reset }
          - { image: "mongo:8.3", kit: MONGODB, project: MongoDb, tests: ResetTests.Every_kind_of_change }
          - { image: "redis:7.4", kit: REDIS, project: Redis, tests: RedisResetTests.Every_kind_of_change }
          - { image: "rabbitmq:4.3", kit: RABBITMQ, project: RabbitMq, tests: RabbitMqConformanceTests.Every_kind_of_change }
    runs-on: ubuntu-24.04
    timeout-minutes: 45
    env:
      PROJECT: tests/Armadillo.Testing.${{ matrix.project }}.Tests
      # Where the image of MySQL has mysqld.
      MYSQL_SERVER_DIRECTORY: /usr/sbin
      TEST_MATRIX: 1
      TEST_RESET_ROUNDS: 4
    steps:
      - uses: actions/checkout@v7
      - uses: actions/setup-dotnet@v6
        with:
          dotnet-version: 11.0.x
      - run: docker pull ${{ matrix.image }}
      - run: echo "ARMADILLO_${{ matrix.kit }}__IMAGE=${{ matrix.image }}" >> "$GITHUB_ENV"
      - run: dotnet test "$PROJECT" --filter "FullyQualifiedName~${{ matrix.tests }}" --logger "trx;LogFileName=$PWD/conformance.trx"
      - name: Fail if the suite was skipped or not found
        run: grep -q '<UnitTestResult .* outcome="Passed"' conformance.trx

  sql-server:
    name: SQL Server recipe
    needs: [basic]
    runs-on: ubuntu-24.04
    timeout-minutes: 30
    steps:
      - uses: actions/checkout@v7
      - uses: actions/setup-dotnet@v6
        with:
          dotnet-version: 11.0.x
      - run: >-
          dotnet test tests/Armadillo.Testing.Testcontainers.Tests -p:TestsSqlServer=true --filter SqlServerRecipeTests
          --logger "trx;LogFileName=$PWD/recipe.trx"
      - name: Fail if the test was skipped or not found
        run: grep -q '<UnitTestResult .* outcome="Passed"' recipe.trx

  site:
    name: Build the site
    runs-on: ubuntu-24.04
    timeout-minutes: 20
    steps:
      - uses: actions/checkout@v7
      - uses: actions/setup-dotnet@v6
        with:
          dotnet-version: 11.0.x
      - run: scripts/build-docs.sh
      - uses: actions/upload-pages-artifact@v5
        with:
          path: artifacts/site

  publish-site:
    name: Publish the site
    if: github.ref == 'refs/heads/main'
    needs: [site]
    permissions:
      pages: write
      id-token: write
    environment:
      name: github-pages
      url: ${{ steps.deployment.outputs.page_url }}
    runs-on: ubuntu-24.04
    timeout-minutes: 15
    steps:
      - id: deployment
        uses: actions/deploy-pages@v5

  publish:
    name: Publish the packages
    if: startsWith(github.ref, 'refs/tags/v')
    # A release promises what docs/reference/platforms.md calls tested, which is Linux. The other jobs only report.
    needs: [linux]
    permissions:
      contents: read
      id-token: write
    runs-on: ubuntu-24.04
    timeout-minutes: 45
    # The native executables need the C library of the system that builds them, so that must not be too new.
    container:
      image: debian:12
    steps:
      - name: Install what the checkout, .NET and the native compiler need
        run: apt-get update && apt-get install -y --no-install-recommends ca-certificates curl git libicu72 g++ zlib1g-dev
      - uses: actions/checkout@v7
      - run: git config --global --add safe.directory "$GITHUB_WORKSPACE"
      - uses: actions/setup-dotnet@v6
        with:
          dotnet-version: 11.0.x
      - name: Check that scripts/release.sh has prepared this version
        run: |
          grep -F "<Version>${GITHUB_REF_NAME#v}</Version>" build.props
          grep -F "## [${GITHUB_REF_NAME#v}] - " CHANGELOG.md
      - run: scripts/pack.sh artifacts/release "${GITHUB_REF_NAME#v}"
      # The key lasts for an hour, so it is requested after the packages are built.
      - id: login
        uses: NuGet/login@v1
        with:
          user: ${{ vars.NUGET_USER }}
      - run: scripts/publish.sh artifacts/release "${GITHUB_REF_NAME#v}" "$NUGET_SOURCE"
        env:
          NUGET_SOURCE: ${{ vars.NUGET_SOURCE }}
          NUGET_API_KEY: ${{ steps.login.outputs.NUGET_API_KEY }}
