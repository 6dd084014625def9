#!/usr/bin/env bash
# Runs a demo cluster on this machine: three hosts, with an application on two hosts and a client on the third.
#
# Usage:
#   scripts/demo.sh [--docker | --book | --loopback] [--once] [--no-install]
#   scripts/demo.sh --power-cut | --power-on | --down
#
# Modes (by default, the script chooses a mode and explains its choice):
#   --docker       Start three Docker daemons and set them up with scripts/join.sh, like three real hosts, and
#                  deploy with `docker rollcall compose`. Requires root. Installs Debian's docker.io package if it is missing.
#   --book         Start the same daemons, and follow the service discovery chapter of The Docker Book.
#   --loopback     Run three agents, the application and the client without Docker, on 127.0.77.22, .16 and .17.
#
# Options:
#   --once         Stop and remove the demo when it has finished.
#   --no-install   Do not install anything on this machine. If a requirement is missing, report it and exit.
#   --power-cut    Cut the power of host1 in the running demo, and show with requests how the application recovers.
#                  With Docker, first enable the private network and give the application's visit counter a Redis
#                  with failover on host1, which takes a few minutes. Then also show that the count continues on host2.
#   --power-on     Start host1 again, and wait until host1 answers requests.
#   --down         Stop and remove a demo that an earlier run left running.
#
# Environment:
#   ROLLCALL_DEMO_PREFIX   Address prefix for --loopback, for example 127.0.78 (default: 127.0.77).
#
# The script verifies each step. It exits with status 0 if all steps succeeded, and prints the reason otherwise.
set -euo pipefail
source "$(dirname "${BASH_SOURCE[0]}")/host/needs-linux.sh"

root=$(cd "$(dirname "${BASH_SOURCE[0]}")/.." && pwd)
cd "$root"
mode='' story=join once=no install=yes down=no power=''

if [[ -t 1 ]]; then bold=$'\e[1m' dim=$'\e[2m' plain=$'\e[0m'; else bold='' dim='' plain=''; fi
title() { printf '\n%s== %s%s\n' "$bold" "$*" "$plain"; }
steps=0
step() { title "$((++steps)). $*"; }
say() { printf '%s\n' "$*"; }
note() { printf '%s%s%s\n' "$dim" "$*" "$plain"; }
# Conditions run with their output discarded. The descriptor `told` still prints the reason for giving up.
exec {told}>&2
fail() {
  printf '\nscripts/demo.sh: %s\n' "$*" >&$told
  exit 1
}

for argument in "$@"; do
  case $argument in
    --docker | --loopback)
      [[ -z $mode || $mode == "${argument#--}" ]] || fail '--docker cannot be combined with --loopback'
      mode=${argument#--}
      ;;
    --book) story=book ;;
    --once) once=yes ;;
    --no-install) install=no ;;
    --down) down=yes ;;
    --power-cut | --power-on)
      [[ -z $power || $power == "${argument#--power-}" ]] || fail '--power-cut cannot be combined with --power-on'
      power=${argument#--power-}
      ;;
    -h | --help)
      sed -n '2,/^set -euo/{/^set -euo/d;s/^# \{0,1\}//;p}' "${BASH_SOURCE[0]}"
      exit 0
      ;;
    *) fail "unknown option \"$argument\"; see scripts/demo.sh --help" ;;
  esac
done
[[ -z $power || ($story != book && $once == no && $down == no) ]] || fail "--power-$power acts on a running demo, and cannot be combined with --book, --once or --down"
if [[ $story == book ]]; then
  [[ $mode != loopback ]] || fail '--book cannot be combined with --loopback, because the chapter requires Docker'
  mode=docker
fi

# until_so SECONDS WHAT COMMAND...: waits until the command succeeds; after the timeout fails with the message WHAT.
until_so() {
  local deadline=$((SECONDS + $1)) what=$2
  shift 2
  until "$@" >/dev/null 2>&1; do
    ((SECONDS < deadline)) || fail "timed out waiting for $what"
    sleep 0.2
  done
}

# in_order FILE PATTERN...: every extended pattern matches, each on a later line than the one before. On failure
# names the first that does not, in $missing_pattern.
in_order() {
  local file=$1 line=0 found pattern
  shift
  for pattern in "$@"; do
    found=$(tail -n "+$((line + 1))" "$file" | grep -nE -m1 -e "$pattern" | head -n1) || true
    if [[ -z $found ]]; then
      missing_pattern=$pattern
      return 1
    fi
    line=$((line + ${found%%:*}))
  done
}

# shows WHAT FILE PATTERN...: waits until the file shows the patterns in that order.
shows() {
  local what=$1 file=$2 deadline=$((SECONDS + 40))
  shift 2
  until in_order "$file" "$@"; do
    if ((SECONDS >= deadline)); then
      sed 's/^/  | /' "$file" >&$told
      fail "$what: the output above has no line that matches /$missing_pattern/ in the expected order"
    fi
    sleep 0.2
  done
}

# report_of FILE: the newest report of the client: four instances, two lines each.
report_of() { tail -n 200 "$1" | awk '/^Application /{ held = $0; next } /^We can also/ && held { print held; print; held = "" }' | tail -n 8; }

# report_is_complete FILE ADDRESS1 ADDRESS2: both hosts, both ports, and DNS with both addresses on every line.
report_is_complete() {
  report_of "$1" | awk -v one="$2" -v two="$3" '
    /^Application distributed_app with element server[12] on port 200[12] found on node host[12] \(/ {
      if (!seen[$0]++) instances++
      ports[$8] = 1; nodes[$12 $13] = 1 }
    /^We can also resolve DNS - distributed_app resolves to / && index($0, one) && index($0, two) { resolved++ }
    END { exit !(instances == 4 && resolved == 4 && ports["2001"] && ports["2002"] &&
      nodes["host1(" one ")."] && nodes["host2(" two ")."]) }'
}

explain_report() { note 'An "element" is one instance of the application. Each application host runs two instances.'; }

# last_step ADDRESS [TOKEN]: checks the web page there, and says how to open it. Ends the script with --once; otherwise commands to try follow.
last_step() {
  local server
  step 'The web UI'
  SIGN_IN_TOKEN=${2:-} until_so 20 'the four instances in the web UI' node "$root/scripts/demo/page-check.ts" "http://$1"
  if [[ $once == yes ]]; then
    say 'The web UI shows all four instances. To keep the demo running and open it in your browser, omit --once.'
    exit 0
  fi
  read -r _ _ server _ <<<"${SSH_CONNECTION:-}"
  say "http://$1/ui/${2:+   (sign in with the management token of the demo: $2)}"
  note "From another computer, run ssh -L 8500:$1 ${SUDO_USER:-$(id -un)}@${server:-$HOSTNAME} and open localhost:8500/ui/ there."
  title 'The demo is still running. Try these commands:'
}

source "$root/scripts/tools/debian.sh"
source "$root/scripts/demo/loopback.sh"
source "$root/scripts/demo/docker.sh"
source "$root/scripts/demo/docker-$story.sh"
source "$root/scripts/demo/counter.sh"
source "$root/scripts/demo/power.sh"

if [[ $down == yes ]]; then
  loopback_down
  docker_down
  exit 0
fi

if [[ -n $power ]]; then
  switch_power
  exit 0
fi

if [[ -z $mode ]]; then
  if ((EUID != 0)); then
    mode=loopback
    say 'Using --loopback, because running three Docker daemons on one machine requires root.'
  elif ! PATH=$PATH:/usr/sbin:/sbin command -v dockerd >/dev/null; then
    mode=loopback
    say 'Using --loopback, because Docker is not installed (--docker would install it).'
  else
    mode=docker
    say 'Using --docker, because you are root and Docker is installed.'
  fi
fi

# Installs Node and the npm packages, which both modes need. Leaves the system's own Node unchanged.
debian_need_for_node "$install" || fail 'the demo requires npm'
source "$root/scripts/node.sh" || fail 'no suitable version of Node is available; see the error above'
if [[ ! -e node_modules/.package-lock.json || ($install == yes && package-lock.json -nt node_modules/.package-lock.json) ]]; then
  say 'Installing the npm packages (npm ci) …'
  patiently 'installing the npm packages' scripts/node.sh npm ci --silent || fail 'npm ci failed; check that npm can reach its configured package registry'
  touch node_modules/.package-lock.json
fi

"demo_$mode"
