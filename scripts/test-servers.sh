# Installs the servers and tools of the extended tests. test.sh sources this file, and provides `fail`.

# Begins to install the missing Debian packages as root, and names them otherwise.
begin_installation() {
  # executable:package
  local needed=(
    redis-server:redis-server etcd:etcd-server nginx:nginx-light pg_ctlcluster:postgresql pgbouncer:pgbouncer gdb:gdb g++:g++
    eu-stack:elfutils valgrind:valgrind zstd:zstd xz:xz-utils tcpdump:tcpdump chromium:chromium setsid:util-linux ps:procps
    ip:iproute2 node:nodejs npm:npm python3:python3 javac:default-jdk-headless dockerd:docker.io docker-registry:docker-registry
    curl:curl ssh:openssh-client sshd:openssh-server mariadbd:mariadb-server rabbitmq-server:rabbitmq-server
    nats-server:nats-server /usr/lib/wine/wine64:wine64
  )
  local pair missing=
  for pair in "${needed[@]}"; do
    command -v "${pair%%:*}" >/dev/null || [ -x "/usr/sbin/${pair%%:*}" ] || missing="$missing ${pair##*:}"
  done
  [ -n "$missing" ] || return 0

  if [ "$(id -u)" != 0 ] || ! command -v apt-get >/dev/null; then
    [ -z "${CI:-}" ] || fail "Missing Debian packages:$missing. Install them, or run this as root."
    echo "Missing Debian packages:$missing. Tests that need them are skipped. Install them with: apt-get install$missing" >&2
    return 0
  fi

  echo "Installing:$missing"
  install_debian_packages $missing &
  installation=$!
}

await_installation() {
  local pending=$installation
  installation=
  [ -z "$pending" ] || wait "$pending" || fail "apt-get could not install these packages."
}

install_debian_packages() {
  # Keeps installed services from starting: Docker's would change the firewall.
  local policy=/usr/sbin/policy-rc.d
  if [ -e $policy ]; then policy=; else printf '#!/bin/sh\nexit 101\n' > $policy && chmod +x $policy; fi
  apt-get update -qq && DEBIAN_FRONTEND=noninteractive apt-get install -y -qq --no-install-recommends "$@" >/dev/null
  local status=$?
  [ -z "$policy" ] || rm -f $policy
  return $status
}

# Begins to install what Debian lacks, and exports the variables with which the tests find it. Except for the newest mongod, these servers
# stay off PATH, where they would hide those that most tests use.
# Usage: begin_downloads PROJECTS WITH_NEWEST_POSTGRES     Only --matrix gets the oldest MySQL and MongoDB.
begin_downloads() {
  local projects=$1 with_newest_postgres=$2 servers=()
  export PATH="$PWD/artifacts/tools:$PATH"
  if [ -z "${MYSQL_SERVER_DIRECTORY:-}" ] && [[ $projects =~ \.(MariaDb|Sweeps|Containers|Applications)\.Tests ]]; then
    export MYSQL_SERVER_DIRECTORY=$PWD/artifacts/tools/mysql/bin
    servers+=("mysql mysql-server=9.6.0 mysql-client=9.6.0")
  fi
  if [[ $projects == *.Packages.Tests* ]] || grep -qs MongoDB.Driver $(printf '%s/*.csproj ' $projects); then
    command -v mongod >/dev/null || servers+=("mongodb mongodb=8.3.7")
  fi
  if [[ $projects =~ \.(MongoDb|Containers)\.Tests ]]; then
    export PATH="$PATH:$PWD/artifacts/tools/mongo-tools/bin"
    command -v mongorestore >/dev/null || servers+=("mongo-tools mongo-tools=100.13.0")
    command -v mongosh >/dev/null || needs_mongosh=true
  fi
  if [ -n "${TEST_MATRIX:-}" ] && [[ $projects == *.MariaDb.Tests* ]]; then
    export OLDEST_MYSQL_DIRECTORY=$PWD/artifacts/tools/oldest-mysql/bin
    servers+=("oldest-mysql mysql-server=8.4.2 mysql-client=8.4.2")
  fi
  if [ -n "${TEST_MATRIX:-}" ] && [[ $projects == *.MongoDb.Tests* ]]; then
    export OLDEST_MONGODB_DIRECTORY=$PWD/artifacts/tools/oldest-mongodb/bin
    servers+=("oldest-mongodb mongodb=5.0.3")
  fi
  if $with_newest_postgres && [[ $projects == *.Postgres.Tests* ]]; then
    # Under root, PostgreSQL runs as another user, who may have no access to the checkout.
    postgres_tools=$(mktemp -d) && chmod 755 "$postgres_tools"
    export NEWEST_POSTGRES_DIRECTORY=$postgres_tools/newest-postgres/bin
  fi

  download "${servers[@]}" &
  downloads=$!
}

# One at a time, because the servers share a package cache.
download() {
  local server status=0
  umask 022
  # Shows the functions of .NET programs that hang.
  if [ ! -x artifacts/tools/dotnet-dump ]; then
    dotnet tool install dotnet-dump --version 10.0.750501 --tool-path artifacts/tools >/dev/null || status=1
  fi
  { ! $needs_mongosh || install_mongosh; } &
  local shell=$!
  for server; do scripts/install-conda-package.sh $server || status=1; done
  command -v mongod >/dev/null || [ ! -x artifacts/tools/mongodb/bin/mongod ] || ln -sf mongodb/bin/mongod artifacts/tools/mongod
  if [ -n "$postgres_tools" ]; then
    CONDA_TOOLS_DIRECTORY=$postgres_tools scripts/install-conda-package.sh newest-postgres postgresql=18.6 pgvector=0.8.1 || status=1
  fi
  wait $shell || status=1
  return $status
}

# From MongoDB's own npm package, because neither Debian nor conda-forge has the shell.
install_mongosh() {
  npm install --silent --ignore-scripts --no-audit --no-fund --prefix artifacts/tools/mongodb-shell mongosh@2.14.4 \
    && ln -sf mongodb-shell/node_modules/.bin/mongosh artifacts/tools/mongosh
}

await_downloads() { wait "$downloads" || echo "Tests that need these servers are skipped." >&2; }

remove_temporary_downloads() {
  [ -n "$postgres_tools" ] || return 0
  wait "$downloads" 2>/dev/null
  rm -rf "$postgres_tools"
}

installation= downloads= postgres_tools= needs_mongosh=false
