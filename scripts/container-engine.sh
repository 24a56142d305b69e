#!/usr/bin/env bash
# A private Docker engine for the container tests: its own socket, no default bridge, no firewall rule, nothing pulled.
# Usage: eval "$(scripts/container-engine.sh start)"     Starts it, creates the test images and sets DOCKER_HOST. Needs root and dockerd.
#        scripts/container-engine.sh stop                Stops the engine at DOCKER_HOST and deletes everything that it has.
set -euo pipefail
PATH=$PATH:/usr/sbin:/sbin

start() {
  [ "$(id -u)" = 0 ] || { echo "only root can start a private engine" >&2; exit 1; }
  local dockerd home
  dockerd=$("$(dirname "$0")/find-dockerd.sh")

  # The path of a socket has 107 characters at most. The engine needs the docker-proxy of its own version, which lies beside it.
  home=$(mktemp -d /tmp/engine-XXXXXX)
  PATH=$(dirname "$dockerd"):$PATH setsid "$dockerd" --data-root "$home/data" --exec-root "$home/exec" --pidfile "$home/dockerd.pid" \
    -H "unix://$home/docker.sock" --bridge=none --iptables=false --ip-forward=false </dev/null >"$home/dockerd.log" 2>&1 &
  local left=400
  until curl -sf -o /dev/null --unix-socket "$home/docker.sock" http://engine/_ping; do
    if [ $((left -= 1)) -eq 0 ] || ! kill -0 $! 2>/dev/null; then
      echo "the engine did not start: $(tail -3 "$home/dockerd.log")" >&2
      DOCKER_HOST="unix://$home/docker.sock" stop
      exit 1
    fi
    sleep 0.05
  done
  export DOCKER_HOST="unix://$home/docker.sock"
  images >&2
  echo "export DOCKER_HOST=$DOCKER_HOST CONTAINER_TESTS=ready"
}

# Creates an image from programs of this machine and their libraries.
import() {
  local name=$1 root=$2
  shift 2
  local program files
  files=$(for program in "$@"; do
    [ -f "$program" ] && [[ $program == /* ]] || program=$(command -v "$program")
    echo "$program"
    ldd "$program" 2>/dev/null | grep -o '/[^ ]*' || true
  done | sort -u)
  tar -ch --absolute-names --transform 's,^/*,,' --exclude=proc -C "$root" . $files 2>/dev/null | docker import "${changes[@]}" - "$name" >/dev/null
}

# Debian's PostgreSQL under the name that samples/ExternalServers uses. Like the official image, it fills an empty data directory.
postgres_image() {
  local root bin
  root=$(mktemp -d)
  bin=$(ls -d /usr/lib/postgresql/*/bin | tail -1)
  mkdir -p "$root"/{tmp,data,etc,var/run/postgresql,usr/share}
  chmod 755 "$root"
  chmod 1777 "$root/tmp" "$root/data" "$root/var/run/postgresql"
  echo 'postgres:x:999:999::/data:/bin/sh' > "$root/etc/passwd"
  cp -rL /usr/share/postgresql /usr/share/zoneinfo "$root/usr/share"
  cat > "$root/entrypoint.sh" <<'END'
#!/bin/sh
set -e
export PGDATA=/data/files
if [ ! -s $PGDATA/PG_VERSION ]; then
  echo "$POSTGRES_PASSWORD" > /tmp/password
  initdb --no-sync --username="$POSTGRES_USER" --pwfile=/tmp/password
  echo 'host all all all scram-sha-256' >> $PGDATA/pg_hba.conf
fi
exec postgres -c 'listen_addresses=*' "$@"
END
  chmod +x "$root/entrypoint.sh"
  changes=(-c 'ENTRYPOINT ["/entrypoint.sh"]' -c 'USER postgres' -c 'STOPSIGNAL SIGINT' -c "ENV PATH=$bin:/usr/bin:/bin")
  import postgres:17 "$root" "$bin"/{postgres,initdb,pg_isready,psql} /bin/sh "${bin%bin}"lib/{plpgsql,dict_snowball}.so
  rm -rf "$root"
}

images() {
  local root
  root=$(mktemp -d)
  mkdir -p "$root/tmp" "$root/data" "$root/etc"
  chmod 1777 "$root/tmp" "$root/data"
  echo 'root:x:0:0::/:/bin/sh' > "$root/etc/passwd"

  # Like the official image: options go to redis-server, other words are a command.
  printf '#!/bin/sh\ncase "$1" in -*) set -- redis-server --protected-mode no "$@" ;; redis-server) shift; set -- redis-server --protected-mode no "$@" ;; esac\nexec "$@"\n' > "$root/entrypoint.sh"
  chmod +x "$root/entrypoint.sh"
  changes=(-c 'ENTRYPOINT ["/entrypoint.sh"]' -c 'CMD ["redis-server"]' -c 'EXPOSE 6379' -c 'WORKDIR /data' -c 'ENV PATH=/usr/local/sbin:/usr/local/bin:/usr/sbin:/usr/bin:/sbin:/bin')
  import armadillo-tests/redis:7 "$root" redis-server redis-cli /bin/sh sh sleep seq cat env id touch tail head dd rm ls
  docker tag armadillo-tests/redis:7 redis:7
  changes=()
  if command -v node >/dev/null; then import node:20 "$root" node; fi
  import armadillo-tests/no-entry-point:1 "$root" /bin/sh
  rm -rf "$root"

  if command -v pg_ctlcluster >/dev/null; then postgres_image; fi

  # Has only the usual top-level links: with /usr of this machine mounted, it runs every program that is installed here.
  root=$(mktemp -d)
  mkdir "$root/tmp"
  for name in bin sbin lib lib64; do ln -s "usr/$name" "$root/$name"; done
  tar -c -C "$root" . | docker import - armadillo-tests/empty:1 >/dev/null
  rm -rf "$root"
}

stop() {
  local home=${DOCKER_HOST#unix://}
  home=${home%/docker.sock}
  case $home in /tmp/engine-*) ;; *) echo "DOCKER_HOST is not an engine of this script: ${DOCKER_HOST:-}" >&2; exit 1 ;; esac
  if [ -f "$home/dockerd.pid" ]; then
    # An engine that hangs ends itself after 15 s.
    local pid left=400
    pid=$(cat "$home/dockerd.pid")
    kill "$pid" 2>/dev/null || true
    while kill -0 "$pid" 2>/dev/null && [ $((left -= 1)) -gt 0 ]; do sleep 0.05; done
  fi

  # It leaves the bridges of networks that nobody has deleted, and their addresses would be missing in the next engine.
  # Those of this engine are named after the beginning of an id in its database.
  local id
  for id in $(ls /sys/class/net | sed -n 's/^br-\([0-9a-f]\{12\}\)$/\1/p'); do
    if grep -qsF "\"id\":\"$id" "$home/data/network/files/local-kv.db"; then ip link delete "br-$id" || true; fi
  done

  # The engine leaves the name of a network namespace mounted.
  awk -v home="$home/" 'index($2, home) == 1 { print $2 }' /proc/mounts | sort -r | xargs -r umount
  rm -rf --one-file-system "$home"
}

case ${1:-} in start | stop) "$1" ;; *) sed -n '2,5s/^# //p' "$0"; exit 2 ;; esac
