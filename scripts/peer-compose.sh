#!/usr/bin/env bash
# Prints the absolute path of a Docker Compose, for the tests.
#
#   scripts/peer-compose.sh newest    5.5, of conda-forge, where micromamba exists. Otherwise the same as 2
#   scripts/peer-compose.sh 2     2.26, of Debian 13. It is `docker compose` where DOCKER_CONFIG names the folder above its own
#   scripts/peer-compose.sh 1     1.29, of Debian 12, with the Python and the libraries of that release
#
# apt downloads Debian's packages from the mirror that this machine already uses. They are unpacked into .peers/, which git ignores;
# nothing is installed. ROLLCALL_PEERS names another folder to keep them in.
set -euo pipefail

root=$(cd "$(dirname "${BASH_SOURCE[0]}")/.." && pwd)
source "$root/scripts/tools/debian.sh"
peers=${ROLLCALL_PEERS:-$root/.peers}

unpack_one() { # FOLDER
  local mirror archive
  mirror=$(debian_mirror)
  stage=$(mktemp -d "$1.XXXXXX")
  trap 'rm -rf "$stage"' EXIT
  echo "fetching Debian's package docker-compose (bookworm) and all that it needs through apt"
  debian_state "$stage/apt" "deb $mirror bookworm main"
  debian_apt "$stage/apt" update
  debian_apt "$stage/apt" -y --download-only install docker-compose
  for archive in "$stage"/apt/archives/*.deb; do dpkg-deb -x "$archive" "$stage/root"; done
  cat >"$stage/root/python" <<'EOF'
#!/bin/bash
folder=${0%/*}
libraries=("$folder"{,/usr}/lib/*-linux-gnu)
IFS=:
exec "$folder"/lib/*/ld-linux-*.so.* --library-path "${libraries[*]}" "$folder/usr/bin/python3" "$@"
EOF
  cat >"$stage/root/docker-compose" <<'EOF'
#!/bin/bash
exec "${0%/*}/python" "${0%/*}/usr/bin/docker-compose" "$@"
EOF
  chmod +x "$stage"/root/{python,docker-compose}
  # As its installation does. Otherwise each start may compile all modules anew.
  "$stage/root/python" -m compileall -q "$stage/root/usr/lib" || true
  mv -T "$stage/root" "$1"
}

fetch_from_conda_forge() { # PROGRAM
  stage=$(mktemp -d "$peers/compose.XXXXXX")
  trap 'rm -rf "$stage"' EXIT
  echo "fetching conda-forge's package docker-compose through micromamba"
  micromamba create --quiet --yes --root-prefix "$stage" --prefix "$stage/compose" --override-channels --channel conda-forge docker-compose=5.5
  # The program is linked statically.
  install -D "$stage/compose/bin/docker-compose" "$1.new"
  mv "$1.new" "$1"
}

if [[ ${1:-} == newest ]] && ! command -v micromamba >/dev/null; then set -- 2; fi
case ${1:-} in
  newest) program=$peers/compose-5.5/cli-plugins/docker-compose ;;
  1) program=$peers/compose-1/docker-compose ;;
  2) program=$peers/compose-2/usr/libexec/docker/cli-plugins/docker-compose ;;
  *)
    echo "scripts/peer-compose.sh: expected 1, 2 or newest, received \"${1:-}\"" >&2
    exit 2
    ;;
esac
mkdir -p "$peers"
# Tests that run side by side ask for it at the same time.
exec {lock}>"$peers/compose.lock"
flock "$lock"
if [[ ! -x $program ]]; then
  case $1 in
    1) unpack_one "$peers/compose-1" ;;
    2) debian_unpack docker-compose trixie "$peers/compose-2" ;;
    newest) fetch_from_conda_forge "$program" ;;
  esac >&2
fi
"$program" version >/dev/null
printf '%s\n' "$program"
