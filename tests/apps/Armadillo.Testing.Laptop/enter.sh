#!/usr/bin/env bash
# Sets up the laptop, and runs a command there. Program.cs starts it in new namespaces, so no other process sees these changes.
# Usage: enter.sh DIRECTORY ENGINE_DIRECTORY COMMAND [ARGUMENT...]
set -euo pipefail
[ $$ = 1 ] || { echo "Only laptop starts this script." >&2; exit 64; }
home=$1 engine=$2
shift 2

PATH=$PATH:/usr/sbin ip link set lo up
# Below the ports that the library leases, and those that the engine publishes.
echo 10000 19999 > /proc/sys/net/ipv4/ip_local_port_range

# Under one name, this laptop and other test hosts would take each other's containers for those of a dead process.
hostname "${home##*/}"

mkdir "$home/own"
mount -t tmpfs laptop "$home/own"
mkdir -p "$home"/own/{tmp,cache,hidden/{bin,sbin,lib}}
[[ $engine != /tmp/engine-* ]] || mount -t tmpfs laptop "$engine"

# In an overlay, the device 0:0 hides the file of a lower layer.
for name in lib/{postgresql,rabbitmq} bin/{redis-server,mongod,mariadbd-safe} sbin/{mariadbd,mysqld,pgbouncer,rabbitmq-server}; do
  mknod "$home/own/hidden/$name" c 0 0
done
mount -t overlay laptop -o "lowerdir=$home/own/hidden:/usr" /usr

export PATH=$(dirname "$(realpath "$(command -v dotnet)")"):/usr/local/bin:/usr/bin:/bin
export TMPDIR=$home/own/tmp XDG_CACHE_HOME=$home/own/cache DOCKER_HOST=unix://$home/docker.sock
export TEST_ARMADILLO_AS_ON_OTHER_SYSTEMS=yes ARMADILLO_CONTAINERS__PULL=Never
unset MYSQL_SERVER_DIRECTORY

# The first user of macOS. This shell stays, because the first process of the namespace has to collect orphans.
unshare --user --map-user=501 --map-group=20 "$@" && exit 0
