# shellcheck shell=bash source-path=SCRIPTDIR disable=SC2034
# Sourced by scripts/join.sh, scripts/upgrade.sh and scripts/leave.sh: prints their messages and runs their TypeScript programs.

root=$(cd "$(dirname "${BASH_SOURCE[0]}")/../.." && pwd)
env_file=$root/compose/.env script_name=${0##*/} has_failed='' operator_token='' registry=''
source "$root/scripts/host/write-file.sh"
source "$root/scripts/host/local-engine.sh"

say() { echo "${script_name%.sh}: $*"; }
fail() {
  has_failed=yes
  echo "scripts/$script_name: $*" >&2
  exit 1
}
show_help() { sed -n '2,/^set -euo/{/^set -euo/d;s/^# \{0,1\}//;p}' "$0"; exit 0; }
without_errors() { "$@" 2>/dev/null; }

# A program exits with 0 for yes, 20 for no, and 21 if the agent does not answer. A container that stops kills the program (137).
# Any other status becomes 22, for a crash: Node's status 1 is also what Docker returns if the container is not running.
status_no=20 status_no_answer=21 status_crashed=22
# shellcheck disable=SC2016
run_node=(-c 'node --no-warnings --input-type=module-typescript - "$@" 2>&1 || exit $(($? == 20 || $? == 21 || $? == 137 ? $? : 22))' sh)

# Pipes a file of this folder into a command that starts `sh` with `run_node`. Sets `answer` to the output, and returns the program's
# status. A failure of Docker counts as no answer. A crash ends the script, so do not call this function in a subshell.
run_program() { # FILE COMMAND...
  local status=0
  answer=$("${@:2}" <"$root/scripts/host/$1") || status=$?
  ((status != 0 && status != status_no)) || return "$status"
  if ((status == status_crashed)); then
    printf '%s\n' "$answer" >&2
    fail "scripts/host/$1 crashed (see above); this is a bug, so please report it and include the output"
  fi
  answer=''
  return "$status_no_answer"
}

# Runs a command of cluster.ts in the container `registry`, with `operator_token` if that is set.
cluster() { # COMMAND ARGUMENT...
  CONSUL_HTTP_TOKEN=$operator_token run_program cluster.ts without_errors \
    docker exec -i -u 10001 -e CONSUL_HTTP_TOKEN "$registry" sh "${run_node[@]}" "$@"
}

# Runs a command of probes.ts in a new container.
probe() { # IMAGE NETWORK COMMAND ARGUMENT...
  run_program probes.ts without_errors \
    docker run --rm -i --network "$2" --userns=host --no-healthcheck --entrypoint sh "rollcall/$1" "${run_node[@]}" "${@:3}"
}
