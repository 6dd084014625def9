#!/usr/bin/env bash
# Replaces a directory with the Node of an image, its libraries, and files of /usr/local/lib/rollcall.
#
#   copy-node.sh IMAGE_ID DIRECTORY [EARLIER_COPY FILE...]    links to the Node of an earlier copy of the same image
set -euo pipefail
umask 022
new=$2.new copies_node=yes
trap 'rm -rf "$new"' EXIT
rm -rf "$new" && mkdir -p "$new"
if [[ $# -gt 2 && $(cat "$3/image" 2>/dev/null) == "$1" ]] && ln "$3"/* "$new" 2>/dev/null; then copies_node=no; fi
# shellcheck disable=SC2016
pack='node=$(command -v node); [ $0 = no ] || files="$node $(ldd "$node" | grep -o "/[^ ]*")"
  exec tar -ch ${1:+-C /usr/local/lib/rollcall} "$@" $(for file in $files; do echo "-C ${file%/*} ${file##*/}"; done)'
docker run --rm --network none --no-healthcheck --log-driver none --entrypoint sh "$1" -c "$pack" $copies_node "${@:4}" | tar -xoC "$new"
echo "$1" >"$new/image"
find "$new" -exec sync -- {} +
rm -rf "$2"
mv "$new" "$2"
