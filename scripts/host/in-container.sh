#!/usr/bin/env bash
# Rollcall's command of a Docker host, written by scripts/join.sh and removed by scripts/leave.sh.
#
# As `registry` or `registrator`, it runs that program in its container of this host. The program sees no file of the host: one file
# that is named as @FILE, or to `snapshot`, `services register|deregister`, `config write` or `network add-device`, goes through
# standard input or output.
set -uo pipefail
project=rollcall
agent=127.0.0.1:8400
program=${0##*/}

fail() {
  echo "$program: $*" >&2
  exit 1
}

# scripts/installer/host/host-commands.ts replaces the next lines with the texts of these files.
source write-file.sh
source local-engine.sh

# --- variables go by name, so that no list of processes has their values. The registrator keeps its own way to the agent.

options=() variables=(NO_COLOR FORCE_COLOR)
if [[ $program == registry ]]; then
  variables+=(CONSUL_HTTP_{ADDR,TOKEN,TOKEN_FILE,AUTH,SSL,SSL_VERIFY} CONSUL_TLS_SERVER_NAME)
  if [[ -f ${CONSUL_HTTP_TOKEN_FILE:-} ]]; then
    CONSUL_HTTP_TOKEN=$(<"$CONSUL_HTTP_TOKEN_FILE") || exit 1
    export CONSUL_HTTP_TOKEN
    unset CONSUL_HTTP_TOKEN_FILE
  fi
fi
for each in "${variables[@]}"; do [[ -z ${!each:-} ]] || options+=(-e "$each"); done

# The wait has to outlast the registry's container, so it gets one of its own.
if [[ "$program ${1:-}" == 'registry wait' ]]; then
  export CONSUL_HTTP_ADDR=${CONSUL_HTTP_ADDR:-$agent}
  exec docker run --rm --pull never --network host --userns host --cap-drop ALL --no-healthcheck -e CONSUL_HTTP_ADDR "${options[@]}" \
    --entrypoint registry rollcall/registry "$@"
fi

container=$(docker ps -q --filter "label=com.docker.compose.project=$project" --filter "label=com.docker.compose.service=$program" \
  --filter label=com.docker.compose.oneoff=False) || fail 'this command runs in a container, but cannot use Docker (see above); run it as root or as a member of the docker group'
container=${container%%$'\n'*}
[[ -n $container ]] || fail "the $program container is not running on this host; check it with \"docker ps -a\", or start it with scripts/join.sh"

# --- standard input, and a file

# Docker reads all input, needed or not, which would end a loop such as `while read key; do registry kv get "$key"; done`.
words=("$@") last=$(($# - 1)) reads='' input='' output=''
for each; do [[ $each != - && $each != *[=@]- && $each != */dev/stdin ]] || reads=yes; done
[[ ${1:-} != lock && "${1:-} ${2:-} $#" != 'kv put 3' ]] || reads=yes
if [[ -z $reads ]] && (($# > 2)); then
  case "$1 $2" in
    # The container has /data.
    'snapshot save') [[ ${words[last]} == -* || ${words[last]} == /data/* ]] || output=${words[last]} words[last]=- ;;
    'snapshot '* | 'services register' | 'services deregister' | 'config write')
      [[ ! -f ${words[last]} ]] || input=${words[last]} words[last]=-
      ;;
    'network add-device')
      for index in "${!words[@]}"; do
        if [[ ${words[index]} =~ ^--?output=(.+)$ ]]; then output=${BASH_REMATCH[1]} words[index]=-output=-; fi
        if [[ ${words[index]} =~ ^--?output$ ]] && ((index < last)); then output=${words[index + 1]} words[index + 1]=-; fi
      done
      [[ $output != \~/* ]] || output=$HOME/${output:2}
      [[ ! -e $output ]] || fail "$output already exists and may contain another key; remove the file, or choose another name"
      ;;
    'kv '* | 'acl '*)
      for index in "${!words[@]}"; do
        [[ -z $input && ${words[index]} =~ ^(-[a-z-]+=)?@(.+)$ && -f ${BASH_REMATCH[2]} ]] || continue
        input=${BASH_REMATCH[2]} words[index]=${BASH_REMATCH[1]}@-
      done
      ;;
  esac
fi
# The program cannot ask: its input is the file.
if [[ -n $input && "$1 $2" == 'snapshot restore' && -t 0 && -t 2 && ! " $* " =~ \ --?yes(=true)?\  ]]; then
  read -rt 60 -p "This replaces all cluster state with the contents of $input. Type \"yes\" to continue: " reply && [[ $reply == yes ]] || fail 'cancelled; nothing was changed'
fi
if [[ -n $input ]]; then exec <"$input" || exit 1; fi

# A terminal would mix standard error into a pipe, and change the ends of lines there.
if [[ -t 0 && -t 1 && -t 2 && -z $output ]]; then
  exec docker exec -it -e TERM "${options[@]}" "$container" "$program" "${words[@]}"
fi
[[ -z $reads$input ]] || options+=(-i)

# --- without a terminal Docker passes no signal on, and the program would stay, perhaps with a lock

mark=ROLLCALL_CALLER=$$.$RANDOM$RANDOM
end_program() { # SIGNAL
  docker exec -u 10001:10001 "$container" sh -c 'for each in $(grep -lsxzF "$1" /proc/[0-9]*/environ); do each=${each%/*}; kill "${each##*/}"; done' \
    _ "$mark" >/dev/null 2>&1
  kill "$client" 2>/dev/null
  exit $((128 + $1))
}
run_in_container() {
  docker exec -e "$mark" "${options[@]}" "$container" "$program" "${words[@]}" <&0 &
  client=$!
  trap 'end_program 1' HUP && trap 'end_program 2' INT && trap 'end_program 15' TERM
  wait "$client"
}
if [[ -z $output ]]; then run_in_container; else
  [[ ! -e $output || -f $output ]] || fail "$output is a directory, a device or a pipe; pass a file name, or \"-\" for standard output"
  unfinished_file=''
  trap 'rm -f -- "$unfinished_file"' EXIT
  write_file "$output" 600 run_in_container
fi
