# shellcheck shell=bash
# Sourced by scripts/test.sh: records the attempts of `--all`, so that the next run on the same files continues where this run ended.
#
# The record has the lines `passed PATH` and `failed PATH`, and `run SECONDS` for each run. An interrupted file has no line.

source scripts/test/release-stamp.sh
attempts='' tested_hash=''

# Outside a clone, nothing is recorded.
open_attempts() {
  rm -f "$release_stamp"
  tested_hash=$(working_tree_hash) || return 0
  attempts=.cache/test-attempts/$tested_hash${ROLLCALL_ENGINE:+-$ROLLCALL_ENGINE}
  mkdir -p "${attempts%/*}" && touch "$attempts"
}

is_recording() { [[ -n $attempts && $(working_tree_hash) == "$tested_hash" ]]; }

record_attempts() { # LINE...
  if (($# > 0)) && is_recording; then printf '%s\n' "$@" >>"$attempts"; fi
}

# Filters the lines of a plan, which end with a path.
without_passed_files() {
  awk 'FILENAME != "-" { if ($1 == "passed") passed[$2]; next } !($NF in passed)' "${attempts:-/dev/null}" -
}

# Prints the notes for the end of a run, and allows a release if every file has passed.
close_attempts() { # FAILURE_COUNT WHOLE_PLAN
  if ! is_recording; then
    echo 'NOTE: this run does not count for a release; expected a clone whose files do not change during the run'
    return
  fi
  awk -v seconds="$SECONDS" -v record="$attempts" '
    $1 == "run" { runs++; seconds += $2 }
    $1 == "failed" { failures[$2]++ }
    $1 == "passed" { passed++ }
    $1 == "passed" && failures[$2] { print "NOTE: " $2 " needed " failures[$2] + 1 " attempts. That is a bug; find its cause" }
    END { printf "NOTE: %d files have passed on this tree, after %d s in all, with run %d. To start again, delete %s\n", passed, seconds, runs + 1, record }
  ' "$attempts"
  if [[ $1 == 0 && -z $(without_passed_files <<<"$2") ]]; then echo "$tested_hash" >"$release_stamp"; fi
}
