#!/usr/bin/env bash
# Moves the files in DIRECTORY/.new to their places in DIRECTORY. An existing file keeps its mode, owner and links.
set -euo pipefail
umask 022
folder=$(cd "$1" && pwd) writer=scripts/host/write-file.sh
trap 'rm -rf "$folder/.new"' EXIT
cd "$folder/.new"
# shellcheck source=scripts/host/write-file.sh
if [[ -e $writer ]]; then source $writer; else source ../$writer; fi
find . -type f \( \( -name '*.sh' -exec chmod 755 {} + \) -o -exec chmod 644 {} + \) -exec sync -- {} +
find . -type f | sort | while read -r name; do
  [[ -d ../${name%/*} ]] || mkdir -p "../${name%/*}"
  if [[ ! -e ../$name ]]; then mv "$name" "../$name"; elif [[ $(<"$name") != "$(<"../$name")" ]]; then write_file "../$name" 644 cat "$name"; fi
done
find . -type d | (cd .. && xargs sync --)
