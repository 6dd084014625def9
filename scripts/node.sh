#!/usr/bin/env bash
# Provides Node 26 or later, and puts it first on PATH.
#
#   source scripts/node.sh     Add that Node to the PATH of the current shell.
#   scripts/node.sh CMD ARGS   Run CMD with that Node.
#   scripts/node.sh            Print the directory of that Node.
#
# If the system's Node is recent enough, the script uses it. Otherwise, it unpacks a pinned version from npm into
# .node/ in this repository, which git ignores. It runs no install scripts and does not change the system.
# If npm is not installed, the script lists the Debian packages to install.

rollcall_node_version=26.15.1

rollcall_node_is_new_enough() {
  [[ $("$1" --version 2>/dev/null) =~ ^v([0-9]+)\. ]] && ((BASH_REMATCH[1] >= 26))
}

rollcall_node() {
  local root architecture package folder system stage
  root=$(cd "$(dirname "${BASH_SOURCE[0]}")/.." && pwd) || return 1
  if [[ -z ${ROLLCALL_NODE_IGNORE_SYSTEM:-} ]]; then
    system=$(command -v node || true)
    if [[ -n $system ]] && rollcall_node_is_new_enough "$system"; then
      dirname "$system"
      return 0
    fi
  fi
  case $(uname -m) in
    x86_64) architecture=x64 ;;
    aarch64 | arm64) architecture=arm64 ;;
    *)
      echo "scripts/node.sh: no Node package is available for $(uname -m); install Node 26 or later, then try again" >&2
      return 1
      ;;
  esac
  package=node-linux-$architecture
  folder=$root/.node/$rollcall_node_version-$architecture
  if [[ ! -x $folder/bin/node ]]; then
    if ! command -v npm >/dev/null; then
      echo "scripts/node.sh: requires Node 26 or later, or npm to download it; on Debian, run as root: apt-get update && apt-get install -y --no-install-recommends nodejs npm libatomic1" >&2
      return 1
    fi
    echo "scripts/node.sh: downloading Node $rollcall_node_version into .node/, because the system's Node is missing or too old" >&2
    mkdir -p "$root/.node" || return 1
    stage=$(mktemp -d "$root/.node/stage.XXXXXX") || return 1
    (cd "$stage" && npm pack --silent "$package@$rollcall_node_version" >/dev/null && tar -xzf "$package-$rollcall_node_version.tgz") || {
      rm -rf "$stage"
      echo "scripts/node.sh: could not download $package@$rollcall_node_version with npm; install Node 26 or later, then try again" >&2
      return 1
    }
    # A parallel run may have created the folder first; use that one.
    mv -T "$stage/package" "$folder" 2>/dev/null || true
    rm -rf "$stage"
  fi
  rollcall_node_is_new_enough "$folder/bin/node" || {
    if [[ $("$folder/bin/node" --version 2>&1) == *libatomic* ]]; then
      echo "scripts/node.sh: Node $rollcall_node_version needs the library libatomic.so.1; on Debian, run as root: apt-get update && apt-get install -y libatomic1" >&2
      return 1
    fi
    echo "scripts/node.sh: $folder/bin/node does not run on this machine; delete $folder, then install Node 26 or later" >&2
    return 1
  }
  echo "$folder/bin"
}

if rollcall_node_bin=$(rollcall_node); then
  if [[ $(command -v node || true) != "$rollcall_node_bin/node" ]]; then
    export PATH="$rollcall_node_bin:$PATH"
  fi
  if [[ ${BASH_SOURCE[0]} == "$0" ]]; then
    (($# > 0)) || { echo "$rollcall_node_bin" && exit; }
    # The npm 9 of Debian uses a function that newer versions of Node warn of.
    [[ $1 != npm ]] || export NODE_OPTIONS="${NODE_OPTIONS:-} --disable-warning=DEP0169"
    exec "$@"
  fi
elif [[ ${BASH_SOURCE[0]} == "$0" ]]; then
  exit 1
else
  return 1
fi
