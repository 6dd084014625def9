#!/usr/bin/env bash
# Prints the absolute path of an rclone that can serve S3, for the tests. Debian's rclone is too old, so micromamba fetches conda-forge's
# package into .peers/. Set RCLONE_PROGRAM to use another program.
set -euo pipefail

root=$(cd "$(dirname "${BASH_SOURCE[0]}")/../.." && pwd)
peers=${ROLLCALL_PEERS:-$root/.peers}
program=${RCLONE_PROGRAM:-$peers/rclone/rclone}

if [[ -z ${RCLONE_PROGRAM:-} && ! -x $program ]]; then
  if ! command -v micromamba >/dev/null; then
    echo 'scripts/tools/peer-s3.sh: install micromamba, or set RCLONE_PROGRAM to the path of rclone 1.65 or later' >&2
    exit 1
  fi
  mkdir -p "$peers"
  stage=$(mktemp -d "$peers/rclone.XXXXXX")
  trap 'rm -rf "$stage"' EXIT
  micromamba create --quiet --yes --root-prefix "$stage" --prefix "$stage/rclone" --override-channels --channel conda-forge 'rclone>=1.65' >&2
  install -D "$stage/rclone/bin/rclone" "$program.$$"
  mv "$program.$$" "$program"
fi
"$program" version >/dev/null
realpath "$program"
