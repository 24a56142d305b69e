#!/usr/bin/env bash
# Creates the images for the simulated laptop in the private engine: one with all servers of this machine, under the names that the
# kits use by default. Usage: scripts/laptop-images.sh EMULATOR_DIRECTORY     The directory has the native arangod-emulator.
set -euo pipefail
PATH=$PATH:/usr/sbin
emulator=$1
root=$(mktemp -d)
trap 'rm -rf "$root"' EXIT
chmod 755 "$root"

mkdir -p "$root"/{usr/{bin,sbin,lib,lib64,share/arangodb3},etc,tmp,var/run/postgresql}
for name in bin sbin lib lib64; do ln -s "usr/$name" "$root/$name"; done
chmod 1777 "$root/tmp" "$root/var/run/postgresql"
cp /etc/passwd /etc/group "$root/etc"

postgres=$(ls -d /usr/lib/postgresql/*/bin | sort -V | tail -1)
mongod=$(realpath "$(command -v mongod)")
programs=(
  $(dpkg -L coreutils sed grep mawk hostname dash bash | grep -E '^(/usr)?/bin/.') "$mongod" "$postgres"/*
  $(ls "${postgres%bin}"lib/*.so | grep -v llvmjit)
  $(command -v pgbouncer redis-server redis-cli erl mariadbd mariadb mariadb-dump mariadb-install-db my_print_defaults resolveip)
)
directories=(/usr/lib/{erlang,rabbitmq,mysql/plugin,locale/C.utf8} /usr/share/{postgresql,mysql,zoneinfo})
loaded=$(find "${directories[@]::3}" -type f \( -name '*.so' -o -perm -u+x \))
libraries=$(ldd "${programs[@]}" $loaded "$emulator/arangod-emulator" 2>/dev/null | grep -oP '\s\K/\S+(?= \(0x)' || true)

# To the real paths, because directories such as /lib are links.
printf '%s\n' "${programs[@]}" $libraries | xargs realpath -s | sed -E 's,^/(bin|sbin|lib|lib64)/,/usr&,' | sort -u \
  | xargs cp -L --parents -t "$root"
ln -sf mawk "$root/usr/bin/awk"
[ -e "$root/usr/bin/mongod" ] || ln -s "$mongod" "$root/usr/bin/mongod"
cp "$emulator/arangod-emulator" "$root/usr/sbin/arangod"
cp -r "$emulator/js" "$root/usr/share/arangodb3/js"

# Only the PostgreSQL kit uses the entry point of its image. As the official one does, it lends a name to an unknown user.
cat > "$root/entrypoint.sh" <<'END'
#!/bin/bash
set -e
case "$1" in -*) set -- postgres "$@" ;; esac
if [ "$1" = postgres ] && [ ! -s "$PGDATA/PG_VERSION" ]; then
  id -un > /dev/null 2>&1 || echo "laptop:x:$(id -u):$(id -g)::/tmp:/bin/sh" >> /etc/passwd
  initdb --username="${POSTGRES_USER:-postgres}" --pwfile=<(echo "$POSTGRES_PASSWORD") $POSTGRES_INITDB_ARGS
fi
exec "$@"
END
chmod +x "$root/entrypoint.sh"
chmod 666 "$root/etc/passwd"

image=armadillo-tests/servers:1
tar -c -C "$root" . -C / "${directories[@]#/}" \
  | docker import -c 'ENTRYPOINT ["/entrypoint.sh"]' -c "ENV PATH=$postgres:/usr/lib/rabbitmq/bin:/usr/sbin:/usr/bin" - $image >/dev/null
for name in arangodb:3.12 postgres:18 edoburu/pgbouncer:v1.25.2-p0 mariadb:11.8 mongo:8.3 redis:7.4 rabbitmq:4.3; do
  docker tag $image $name
done
