#!/usr/bin/env bash
# Builds the manual and the API reference into artifacts/site. Every warning fails the build, such as a link to a missing file or heading.
# Usage: scripts/build-docs.sh [--serve]
#   --serve   Then serves the site at http://127.0.0.1:8080. Its navigation and search do not work when it is opened as a file.
set -euo pipefail
case "$*" in "" | --serve) ;; *) echo "Usage: scripts/build-docs.sh [--serve]" >&2; exit 64 ;; esac
cd "$(dirname "$0")/.."
docfx=artifacts/tools/docfx
# The input of DocFX: copies of the pages, at the paths that they have in the repository.
pages=artifacts/docs

# Lists the files that Git has or would add.
list_files() {
  local file
  git ls-files --cached --others --exclude-standard -- "$@" | sort -u | while read -r file; do [ ! -f "$file" ] || echo "$file"; done
}

print_code() {
  local language=${1##*.}
  case $language in
    cs) language=csharp ;;
    csproj | props | targets) language=xml ;;
    js | json | sql | sh | yaml | yml) ;;
    *) language=text ;;
  esac
  printf '\n``````%s\n%s\n``````\n' "$language" "$(<"$1")"
}

# Writes PATH.md, which shows a source file, or the files of a folder with links to the pages of its subfolders.
write_source_page() {
  local path=$1 parent entries entry
  parent=$(dirname "$path")
  [ ! -e "$pages/$path.md" ] || return 0
  entries=$(list_files "$path" | cut -c "$((${#path} + 2))-" | cut -d / -f 1 | sort -u)
  mkdir -p "$(dirname "$pages/$path")"
  {
    printf -- '---\n_noindex: true\n_disableNextArticle: true\n---\n# %s\n\n' "$path"
    if [ -f "$pages/$parent.md" ]; then printf 'In [%s](../%s.md).\n\n' "$parent" "${parent##*/}"; fi
    if [ -f "$path" ]; then print_code "$path"; fi
    while read -r entry; do
      [ -n "$entry" ] && [ -d "$path/$entry" ] || continue
      echo "- [$entry](${path##*/}/$entry.md)"
      write_source_page "$path/$entry"
    done <<<"$entries"
    while read -r entry; do
      # grep leaves out binary files.
      [ -f "$path/$entry" ] && [ "$entry" != package-lock.json ] && [ "$entry" != README.md ] && grep -qI . "$path/$entry" || continue
      printf '\n## %s\n' "$entry"
      print_code "$path/$entry"
    done <<<"$entries"
  } > "$pages/$path.md"
}

# A page may link to any file or folder of the repository, as on GitHub. In its copy, such a link leads to a page with that source code.
# A link to something that does not exist stays as it is, and DocFX reports it.
copy_page() {
  local page=$1 text target path
  text=$(<"$page")
  while read -r target; do
    path=$(realpath -m --relative-to=. "$(dirname "$page")/$target")
    case $path in *.md | docs/images/* | ../*) continue ;; esac
    [ -n "$(list_files "$path")" ] || continue
    write_source_page "$path"
    text=${text//"]($target)"/"](${target%/}.md)"}
  done < <(grep -oE '\]\([^):# ]+\)' "$page" | sed 's/^](//; s/)$//' | sort -u)
  mkdir -p "$(dirname "$pages/$page")"
  printf '%s\n' "$text" > "$pages/$page"
}

[ -x $docfx ] || dotnet tool install docfx --version 2.81.0 --tool-path artifacts/tools >/dev/null
dotnet build docs/site/Assemblies.csproj -c Debug --nologo -v quiet -clp:ErrorsOnly

rm -rf $pages artifacts/site
write_source_page samples
while read -r page; do copy_page "$page"; done < <(list_files '*.md' ':!docs/site' ':!src' ':!emulator/src' ':!templates' ':!.github')
cp -R docs/toc.yml docs/images $pages/docs
cp docs/site/toc.yml $pages

# Not the default command of DocFX, which also makes PDF files with a browser.
for step in metadata build; do
  $docfx $step docs/site/docfx.json --warningsAsErrors --logLevel warning || { echo "Fix the warnings and errors above." >&2; exit 1; }
done

# The search does not end a word at "<", so it would find no generic method or type by its name. DocFX has no setting for this.
worker=artifacts/site/public/search-worker.min.js
search=$(<$worker)
separator='separator=/[\s\-.()'
[[ $search == *"$separator"* ]] || { echo "$worker has changed. Adapt this script to it." >&2; exit 1; }
printf '%s\n' "${search/"$separator"/"$separator<>,"}" > $worker
echo "The site is in artifacts/site."
[ $# = 0 ] || exec $docfx serve artifacts/site --hostname 127.0.0.1 --port 8080
