#!/usr/bin/env bash
# Prints the absolute path of a directory in .peers/ with these packages of conda-forge, for the tests:
#
#   scripts/tools/peer-conda.sh PACKAGE[=VERSION]...
set -euo pipefail
umask 022

root=$(cd "$(dirname "${BASH_SOURCE[0]}")/../.." && pwd)
peers=${ROLLCALL_PEERS:-$root/.peers}
prefix=$peers/conda-$(echo "$*" | tr ' =' '+-')

mkdir -p "$peers"
exec {lock}>"$peers/conda.lock"
flock "$lock"
if [[ ! -e $prefix/complete ]]; then
  if ! command -v micromamba >/dev/null; then
    echo "scripts/tools/peer-conda.sh: install micromamba, which fetches $*" >&2
    exit 1
  fi
  stage=$(mktemp -d "$peers/conda.XXXXXX")
  trap 'rm -rf "$stage"' EXIT
  # The programs contain their own path, so they are installed in place.
  rm -rf "$prefix"
  micromamba create --quiet --yes --root-prefix "$stage" --prefix "$prefix" --override-channels --channel conda-forge "$@" >&2
  touch "$prefix/complete"
fi
realpath "$prefix"
