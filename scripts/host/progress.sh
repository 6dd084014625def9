# Sourced by scripts that run long commands without output.
#
#   patiently WORDS COMMAND...    runs the command, and says on standard error that it is still WORDS: every ten seconds, later every minute.
#                                 After the first minute it also prints `awaited`, if the caller has set that
#   logged WORDS COMMAND...       the same, with the command's output in a file. After a failure `log` is that file; otherwise it is removed
#   show_log                      prints the end of that file, and its name

progress_seconds=10 log=''

patiently() {
  local words=$1 began=$SECONDS code=0 running start='' end='\n'
  shift
  # On a terminal, progress is one line that disappears when its command ends.
  [[ -z ${is_logged:-} || ! -t 2 || ${TERM:-dumb} == dumb ]] || start='\033[K' end='\r'
  # The background printer reads from a pipe without data. It exits when the pipe closes: below, or when this shell is killed.
  exec {running}> >(
    exec >/dev/null
    round=0
    while read -rt "$progress_seconds"; (($? > 128)); do
      ((++round != 6)) || [[ -z ${awaited:-} ]] || printf "$start  … %s\n" "$awaited${is_logged:+. The output is in $log}" >&2
      ((round > 6 && round % 6 > 0)) && [[ -z $start ]] || printf "$start  … still %s (%d s)$end" "$words" $((SECONDS - began)) >&2
    done
  )
  "$@" {running}>&- || code=$?
  exec {running}>&-
  ((SECONDS - began < 9)) || printf "$start" >&2
  return "$code"
}

into_log() { "$@" >"$log" 2>&1; }
logged() {
  local is_logged=yes
  log=$(mktemp "${TMPDIR:-/tmp}/rollcall-log.XXXXXX") || return
  patiently "$1" into_log "${@:2}" || return
  rm -f "$log"
}

show_log() {
  [[ -n $log ]] || return 0
  # Leaves out Compose's lines about steps that went well.
  sed -E '/^ *(Container|Network|Volume) .* (Creat|Recreat|Start|Stopp|Runn|Wait)(ing|ed) *$/d' "$log" | tail -n 20 >&2
  echo "  (the full output is in $log)" >&2
}
