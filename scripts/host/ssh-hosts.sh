# shellcheck shell=bash disable=SC2016,SC2034,SC2154
# Sourced by scripts/join.sh and scripts/leave.sh: runs commands on other hosts over SSH, with one login for each host.
#
#   add_further_host USER@HOST    or ssh://[USER@]HOST[:PORT]
#   prepare_connections
#   log_in NUMBER ROOT_OPTION     connects, and decides whether commands need sudo. ROOT_OPTION is an option that requires root, or empty.
#                                 Sets `obstacle` if it fails
#   on_host, on_terminal          run a command there
#   disconnect
#
# Keys, passwords and host keys are left to ssh and its configuration. Tokens go over standard input, so that no list of processes shows
# them. Commands go there too, so that the user's login shell does not matter.

# These arrays are indexed by the number of a host; 0 is this one. `facts` has the keys "NUMBER KEY".
further_hosts=() sudo_on=() connections=''
declare -A facts=()
with_local_engine=(sh -c "$(<"$root/scripts/host/local-engine.sh")" with-local-engine)

add_further_host() {
  [[ $1 =~ ^(ssh://)?[A-Za-z0-9_][][A-Za-z0-9_.@:%-]*$ && $1 != *@ ]] ||
    fail "expected a host as USER@HOST or ssh://[USER@]HOST[:PORT], received \"$1\""
  [[ " ${further_hosts[*]} " == *" $1 "* ]] || further_hosts[${#further_hosts[@]} + 1]=$1
}

# Runs a command on that host, with this shell's standard input. The arguments precede that input, so that no shell parses them.
on_host() { # NUMBER COMMAND...
  local reader='PATH=$PATH:/usr/sbin:/sbin; read -r count; while ((count-- > 0)) && IFS= read -rd "" word; do set -- "$@" "$word"; done; exec "$@"'
  if (($1 == 0)); then "${@:2}"; else
    set -- "$1" "${with_local_engine[@]}" "${@:2}"
    { echo $(($# - 1)) && printf '%s\0' "${@:2}" && { cat || true; }; } |
      ssh -T -S "$connections/$1" -o ControlMaster=no -o BatchMode=yes -o RemoteCommand=none -- "${further_hosts[$1]}" "${sudo_on[$1]:-}bash -c '$reader'"
  fi
}

examine_host() { on_host "$1" bash -c "$(<"$root/scripts/host/further-host.sh")" bash "${@:2}" 2>&1; } # NUMBER COMMAND ARGUMENT...

# Runs a command that may ask the user. Standard input is the terminal, so the arguments are encoded instead, and must not be secret.
on_terminal() { # NUMBER COMMAND...
  local decoder='PATH=$PATH:/usr/sbin:/sbin; mapfile -td "" words < <(base64 -d <<<"$0"); exec "${words[@]}"'
  ssh -t -S "$connections/$1" -o ControlMaster=no -o BatchMode=yes -o RemoteCommand=none -o LogLevel=error -- "${further_hosts[$1]}" \
    "${sudo_on[$1]:-}bash -c '$decoder' $(printf '%s\0' "${with_local_engine[@]}" "${@:2}" | base64 | tr -d '\n')"
}

prepare_connections() {
  command -v ssh >/dev/null || fail 'the ssh command is not installed; on Debian, run: apt-get install -y openssh-client'
  # The folder is not in TMPDIR: the path of a socket has to be short.
  connections=$(mktemp -d /tmp/rollcall-ssh.XXXXXX)
}

log_in() {
  local target=${further_hosts[$1]} output
  obstacle=''
  if ! ssh -nT -S "$connections/$1" -o ControlMaster=yes -o ControlPersist=1h -o ServerAliveInterval=30 -o RemoteCommand=none \
    -- "$target" true >/dev/null 2>"$connections/errors"; then
    obstacle="$(tail -n 1 "$connections/errors" | tr -d '\r') (\"ssh $target\" must work for $(id -un) on this host)"
    return 1
  fi
  output=$(examine_host "$1" privileges "$2" </dev/null) || output="cannot run bash on the host (on Alpine, run: apk add bash): ${output##*$'\n'}"
  case ${output##*$'\n'} in
    fit) ;;
    sudo) sudo_on[$1]='sudo -n ' ;;
    *) obstacle=${output##*$'\n'} && return 1 ;;
  esac
}

disconnect() {
  local number
  [[ -n $connections ]] || return 0
  for number in "${!further_hosts[@]}"; do ssh -S "$connections/$number" -O exit -- "${further_hosts[number]}" 2>/dev/null || true; done
  rm -rf "$connections"
}

store_facts() { # NUMBER OUTPUT
  local word key value
  while read -r word key value; do [[ $word != fact ]] || facts[$1 $key]=$value; done <<<"$2"
}
