#!/usr/bin/env bash
# Fails if a line of C# that was added or changed since COMMIT is wider than 140 columns. Lines that were only moved do not count.
# Usage: scripts/check-line-width.sh COMMIT     Checks the working tree of the repository in the current directory.
set -euo pipefail
[ $# = 1 ] || { echo "Usage: scripts/check-line-width.sh COMMIT" >&2; exit 64; }
if ! git cat-file -e "$1^{commit}" 2>/dev/null; then
  echo "Line widths are not checked: this copy of the repository does not have commit $1 in its history." >&2
  exit 0
fi

# Counts characters, not bytes. A byte order mark and a carriage return take no column.
export LC_ALL=C.UTF-8
too_wide='^\x{FEFF}?+.{140}[^\r]'
old=$(git grep -hP '^.{141}' "$1" -- '*.cs' | tr -d '\r' || true)
wide=$(git ls-files -z --cached --others --exclude-standard -- '*.cs' | xargs -0r grep -sHnaP "$too_wide" | tr -d '\r' \
  | awk 'NR == FNR { old[$0]; next } { line = $0; sub(/^[^:]*:[0-9]+:/, "", line) } !(line in old)' <(echo "$old") - | cut -d: -f1,2 || true)
[ -z "$wide" ] || { printf 'New or changed lines that are wider than 140 columns:\n%s\n' "$wide" >&2; exit 1; }
