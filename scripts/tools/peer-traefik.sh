#!/usr/bin/env bash
# Prints the absolute path of Traefik 3, for the tests. Debian has no Traefik, so micromamba fetches conda-forge's package into .peers/.
# Set TRAEFIK_PROGRAM to use another program.
set -euo pipefail

root=$(cd "$(dirname "${BASH_SOURCE[0]}")/../.." && pwd)
peers=${ROLLCALL_PEERS:-$root/.peers}
program=${TRAEFIK_PROGRAM:-$peers/traefik-3/traefik}

if [[ -z ${TRAEFIK_PROGRAM:-} && ! -x $program ]]; then
  if ! command -v micromamba >/dev/null; then
    echo 'scripts/tools/peer-traefik.sh: install micromamba, or set TRAEFIK_PROGRAM to the path of a program of Traefik 3' >&2
    exit 1
  fi
  mkdir -p "$peers"
  stage=$(mktemp -d "$peers/traefik.XXXXXX")
  trap 'rm -rf "$stage"' EXIT
  micromamba create --quiet --yes --root-prefix "$stage" --prefix "$stage/traefik" --override-channels --channel conda-forge traefik=3 >&2
  install -D "$stage/traefik/bin/traefik" "$program.$$"
  mv "$program.$$" "$program"
fi
"$program" version >/dev/null
realpath "$program"
