#!/usr/bin/env bash
# Prints the path of the dockerd for the container tests: $DOCKERD if set, otherwise the installed one, unless that is older than 20.10.27.
# Those versions can lock up for good when two containers leave a network at the same moment (moby/moby#46661). Debian 12 has such a one, so
# the package of Debian 13 is unpacked to artifacts/tools there. Nothing is installed, and the settings of apt stay as they are.
set -euo pipefail
PATH=$PATH:/usr/sbin:/sbin
unpacked=$(cd "$(dirname "$0")/.." && pwd)/artifacts/tools/docker.io

# Asks the Debian mirror that this machine uses. apt checks the signatures as always.
unpack() (
  mirror=$(apt-get indextargets --format '$(REPO_URI)' 'Origin: Debian' 'Label: Debian' | sed -n 1p)
  [ -n "$mirror" ] || { echo "apt knows no mirror of Debian"; exit 1; }

  # Beside its target, so that it arrives there whole or not at all.
  mkdir -p "$(dirname "$unpacked")" && work=$(mktemp -d "$unpacked.XXXXXX") || exit 1
  trap 'rm -rf "$work"' EXIT
  cd "$work" && mkdir -p lists/partial cache none || exit 1
  echo "deb [target=Packages signed-by=/usr/share/keyrings/debian-archive-keyring.gpg] $mirror trixie main" > sources.list
  apt=(apt-get -qq -o "Dir::Etc::SourceList=$work/sources.list" -o "Dir::Etc::SourceParts=$work/none" -o "Dir::State::Lists=$work/lists"
    -o "Dir::Cache=$work/cache")
  "${apt[@]}" update && "${apt[@]}" download docker.io/trixie && dpkg-deb -x docker.io_*.deb files \
    && files/usr/sbin/dockerd --version && { mv -T files "$unpacked" || [ -d "$unpacked" ]; }
)

dockerd=$(command -v "${DOCKERD:-dockerd}") || { echo "${DOCKERD:-dockerd} is not installed" >&2; exit 1; }
version=$("$dockerd" --version | sed 's/^[^0-9]*\([0-9.]*\).*/\1/')
if [ -z "${DOCKERD:-}" ] && ! printf '20.10.27\n%s\n' "$version" | sort -CV; then
  if [ -x "$unpacked/usr/sbin/dockerd" ] || output=$(unpack 2>&1); then
    dockerd=$unpacked/usr/sbin/dockerd
  else
    echo "Docker $version can lock up during the tests, and a newer one could not be fetched: $(tail -1 <<<"$output")" >&2
  fi
fi
echo "$dockerd"
