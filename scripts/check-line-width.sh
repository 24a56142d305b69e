#!/usr/bin/env bash
# Fails if a C# file that was added since COMMIT has a line wider than 140 columns. Older files are not reformatted.
# Usage: scripts/check-line-width.sh COMMIT     Checks the working tree of the repository in the current directory.
set -euo pipefail
[ $# = 1 ] || { echo "Usage: scripts/check-line-width.sh COMMIT" >&2; exit 64; }
if ! git cat-file -e "$1^{commit}" 2>/dev/null; then
  echo "Line widths are not checked: this copy of the repository does not have commit $1 in its history." >&2
  exit 0
fi

list_new_files() {
  git diff -z --name-only --find-renames --diff-filter=A "$1" -- '*.cs'
  git ls-files -z --others --exclude-standard -- '*.cs'
}

# Counts characters, not bytes. A byte order mark and a carriage return take no column.
wide=$(list_new_files "$1" | LC_ALL=C.UTF-8 xargs -0r grep -HnaoP '^\x{FEFF}?+.{140}\K[^\r]' | cut -d: -f1,2 || true)
[ -z "$wide" ] || { printf 'Lines wider than 140 columns in new files:\n%s\n' "$wide" >&2; exit 1; }
