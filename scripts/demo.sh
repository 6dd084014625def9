#!/usr/bin/env bash
# Shows the whole thing on this one machine: three hosts, an application on two of them, a client on the third.
#
#   scripts/demo.sh [--docker | --book | --loopback] [--once] [--no-install]
#
#   --docker       three real Docker engines, set up with scripts/join.sh as three real hosts are (root; Debian's
#                  docker.io is installed when it is missing)
#   --book         the same engines, with the commands and logs of The Docker Book's chapter on service discovery
#   --loopback     three agents, the application and the client as plain processes on 127.0.77.22, .16 and .17
#                  (none given: it chooses, and says why)
#   --once         tear everything down again at the end
#   --no-install   install nothing on this machine; fail and name what is missing
#
#   scripts/demo.sh --down        tear down what an earlier run left running
#
#   ROLLCALL_DEMO_PREFIX=127.0.78   environment: other addresses for --loopback, in place of 127.0.77
#
# It checks what it shows: exit 0 means that every step did what it should, anything else comes with the reason.
set -euo pipefail
source "$(dirname "${BASH_SOURCE[0]}")/host/needs-linux.sh"

root=$(cd "$(dirname "${BASH_SOURCE[0]}")/.." && pwd)
cd "$root"
mode='' story=join once=no install=yes down=no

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
      [[ -z $mode || $mode == "${argument#--}" ]] || fail '--docker or --loopback, not both'
      mode=${argument#--}
      ;;
    --book) story=book ;;
    --once) once=yes ;;
    --no-install) install=no ;;
    --down) down=yes ;;
    -h | --help)
      sed -n '2,/^set -euo/{/^set -euo/d;s/^# \{0,1\}//;p}' "${BASH_SOURCE[0]}"
      exit 0
      ;;
    *) fail "unknown option \"$argument\"; see scripts/demo.sh --help" ;;
  esac
done
if [[ $story == book ]]; then
  [[ $mode != loopback ]] || fail '--book or --loopback, not both: the chapter needs Docker'
  mode=docker
fi

# until_so SECONDS WHAT COMMAND...: waits until the command succeeds; after the timeout fails with the message WHAT.
until_so() {
  local deadline=$((SECONDS + $1)) what=$2
  shift 2
  until "$@" >/dev/null 2>&1; do
    ((SECONDS < deadline)) || fail "$what: not so in time"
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
      fail "$what: expected, in order, a line like /$missing_pattern/; what it said is above"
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

# page_shows_four URL: the page of the application has both of its ports on both hosts.
page_shows_four() {
  node -e 'fetch(process.argv[1]).then((answer) => answer.text()).then((page) => {
    const found = new Set(page.match(/(?:10\.0\.77|127\.\d+\.\d+)\.(?:22|16):200[12]/g))
    process.exitCode = found.size === 4 ? 0 : 1
  })' "$1"
}

explain_report() { note 'An "element" is one instance of the application; each of its hosts runs two.'; }

# last_step ADDRESS: checks the web page there, and says how to open it. Ends the script with --once; otherwise commands to try follow.
last_step() {
  local server
  step 'The web page'
  until_so 20 'the four instances on the web page' page_shows_four "http://$1/ui/services/distributed_app"
  if [[ $once == yes ]]; then
    say 'It shows the four instances. Done; without --once it stays, for your browser.'
    exit 0
  fi
  read -r _ _ server _ <<<"${SSH_CONNECTION:-}"
  say "http://$1/ui/"
  note "From another computer: ssh -L 8500:$1 ${SUDO_USER:-$(id -un)}@${server:-$HOSTNAME}, and open localhost:8500/ui/ there."
  title 'It goes on running. Try:'
}

source "$root/scripts/tools/debian.sh"
source "$root/scripts/demo/loopback.sh"
source "$root/scripts/demo/docker.sh"
source "$root/scripts/demo/docker-$story.sh"

if [[ $down == yes ]]; then
  loopback_down
  docker_down
  exit 0
fi

if [[ -z $mode ]]; then
  if ((EUID != 0)); then
    mode=loopback
    say 'Choosing --loopback: three Docker engines on one machine need root.'
  elif ! PATH=$PATH:/usr/sbin:/sbin command -v dockerd >/dev/null; then
    mode=loopback
    say 'Choosing --loopback: no Docker engine is installed here (--docker would install one).'
  else
    mode=docker
    say 'Choosing --docker: you are root and a Docker engine is installed.'
  fi
fi

# Installs Node and the npm packages, which both modes need. Leaves the system's own Node unchanged.
[[ -d node_modules ]] || debian_need "$install" npm:'nodejs npm' || fail 'the demo needs npm'
source "$root/scripts/node.sh" || fail 'there is no Node to run this with, see above'
if [[ ! -e node_modules/.package-lock.json || ($install == yes && package-lock.json -nt node_modules/.package-lock.json) ]]; then
  say 'Installing the npm packages (npm ci) …'
  patiently 'installing them' scripts/node.sh npm ci --silent || fail 'npm ci failed; the packages come from the npm registry that npm is configured with'
  touch node_modules/.package-lock.json
fi

"demo_$mode"
