#!/usr/bin/env bash
# Replaces the assemblies that many test projects share with ReadyToRun images. Each of the hundreds of test processes would otherwise
# compile the same methods again. The library's own images are those of its packages, so pack first. The next build restores the portable
# assemblies. Does nothing where the compiler is not available.
# Usage: scripts/precompile-tests.sh
set -euo pipefail
cd "$(dirname "$0")/.."
images=artifacts/precompiled

# With fewer copies, compiling all methods costs more than it saves, unless the tests start those copies many times.
min_copies=9
often_started='/(armadillo|System[.]CommandLine|xunit[.]v3[.](common|core|runner.*)|nunit[.]framework)[.]dll$'

compiler=$(dotnet msbuild src/Armadillo.Testing -t:_FindReadyToRunCompiler -getProperty:_ReadyToRunCompiler | tail -1)
[ -x "$compiler" ] || exit 0
mapfile -t frameworks < <(dotnet --list-runtimes | sed -nE 's|^(\S+) (11\.\S+) \[(.*)\]$|-r:\3/\2/*.dll|p' | tac)

# Prints the checksum, size and path of each assembly. Wine runs the excluded projects, and cannot load code for Linux.
# The excluded assemblies are large dependencies of which the tests run almost nothing.
list_assemblies() {
  find tests samples emulator/tests -regex '.*/bin/Release/net11\.0/[^/]*\.dll' -links 1 \
    ! -path '*.Windows.*' ! -path 'samples/ClusterTour/*' \
    ! -name SharpCompress.dll ! -name Docker.DotNet.dll ! -name 'Armadillo.Private.*' \
    ! -name Microsoft.ApplicationInsights.dll -exec cksum {} +
}

# Succeeds if packing has compiled exactly this assembly, and prints the path of its image.
find_packed_image() {
  local name=${1##*/}
  local compiled=src/${name%.dll}/obj/Release/net11.0
  [ "$compiled/ready-to-run/$name" -nt "$compiled/$name" ] && cmp -s "$1" "$compiled/$name" && echo "$compiled/ready-to-run/$name"
}

rm -rf $images
mkdir -p $images
list_assemblies | awk '{ key = $1 "-" $2; paths[key] = paths[key] " " $3 } END { for (key in paths) print key paths[key] }' > $images/list

while read -r key paths; do
  read -ra copies <<<"$paths"
  image=$images/$key/${copies[0]##*/}
  if [[ $image == */Armadillo.* ]] && packed=$(find_packed_image "${copies[0]}"); then
    install -D -m 644 "$packed" "$image"
  elif [ ${#copies[@]} -lt $min_copies ] && ! [[ $image =~ $often_started && ${#copies[@]} -gt 1 ]]; then
    continue
  elif ! { mkdir "$images/$key" && "$compiler" "${copies[0]}" -o "$image" "${frameworks[@]}" "-r:${copies[0]%/*}/*.dll"; } \
    > "$images/$key.log" 2>&1; then
    echo "${image##*/} stays portable; see $images/$key.log."
    continue
  fi
  for copy in "${copies[@]}"; do ln -f "$image" "$copy"; done
done < $images/list
