#!/usr/bin/env bash
# Runs the tests, and does all of their set-up. test/README.md explains the tiers and suites.
#
#   scripts/test.sh                   the default tier: about five minutes, as any user, without system packages
#   scripts/test.sh --ci              adds types, lint, real processes, the browser, the demo and the quickstart on Docker hosts:
#                                     about 30 minutes; needs root
#   scripts/test.sh --release         adds all files without Docker hosts, and test/docker/gate: about 100 minutes; needs root and
#                                     a clean working tree. scripts/release.sh requires a pass of this run for the same commit
#   scripts/test.sh --all             every file at full effort, including test/docker/long: many hours; needs root
#   scripts/test.sh --part N          one of nine parts of what --ci leaves out, as in the weekly workflow; needs root
#   scripts/test.sh --changed         the default tier, types, lint, and the tests that are likely to notice your changes
#                   --since COMMIT    what to compare with. Default: the upstream branch, or else the first commit checked out here
#   scripts/test.sh --suite NAME      one suite; repeat the option for several
#   scripts/test.sh --smoke           the default tier, types and lint
#   scripts/test.sh --quick           everything except the Docker tests
#   scripts/test.sh FILE... [--title TEXT]    only these files, and only the tests with that text in their title
#
#   --update-snapshots    rewrites the snapshots of messages: of FILE..., or else all
#   --cold                with --release or --all, starts over. Otherwise they skip the files that have passed at this commit
#   --full                uses all seeds, sizes and cases, as --all does
#   --list                prints the tier, the effort and the path of each file that would run, and runs nothing
#   --no-install          installs nothing: tests that lack a program are skipped
#   --engine NAME         runs all Docker hosts on that engine: system, newest (28.5) or newest-containerd (with containerd's image store)
#
# One test file runs on each core, or two files that mostly wait. Set ROLLCALL_TEST_SLOTS to run fewer files at a time.
# With --ci, --release, --all or --part, and where CI is set, a missing program is a failure. The run ends with the command that repeats
# each failed test, and one line: `N passed, N failed` (`, N skipped`).
set -uo pipefail
source "$(dirname "${BASH_SOURCE[0]}")/host/needs-linux.sh"
cd "$(dirname "${BASH_SOURCE[0]}")/.." || exit 1

default_tier_cpu_budget=400 ci_minutes_budget=30 release_minutes_budget=100
# Seconds after which a test counts as hung.
default_tier_test_seconds=100 other_test_seconds=1200

install=yes list='' cold='' selection='' selected_by=''
names=() title=() plan_options=()
passed=0 failed=0 skipped=0
plan='' plan_notes='' checks_source=''

refuse() {
  echo "scripts/test.sh: $*" >&2
  exit 2
}

select_tests() { # SELECTION ARGUMENT
  [[ -z $selection || $selection == "$1" ]] || refuse "$selected_by and $2 each select the tests; use only one of them"
  selection=$1 selected_by=$2
}

parse_options() {
  while (($# > 0)); do
    case $1 in
      --engine | --title | --suite | --part | --since) [[ -n ${2:-} ]] || refuse "$1 needs a value; see scripts/test.sh --help" ;;&
      --ci | --release | --all | --changed | --smoke | --quick) select_tests "${1#--}" "$1" ;;
      --suite) select_tests suites "$1" && names+=("$2") && shift ;;
      --title) title=(--fgrep "$2") && shift ;;
      --since) plan_options+=("--since=$2") && shift ;;
      --part) select_tests part "$1" && plan_options+=("--part=$2") && shift ;;
      --engine)
        [[ $2 =~ ^(system|newest|newest-containerd)$ ]] || refuse "--engine: expected system, newest or newest-containerd, received \"$2\""
        export ROLLCALL_ENGINE=$2 && shift
        ;;
      --update-snapshots) export ROLLCALL_UPDATE_SNAPSHOTS=1 ;;
      --full) plan_options+=("$1") ;;
      --cold) cold=$1 && plan_options+=("$1") ;;
      --list) list=yes ;;
      --no-install) install=no ;;
      -h | --help) sed -n '2,/^set -uo/{/^set -uo/d;s/^# \{0,1\}//;p}' scripts/test.sh && exit ;;
      *.test.ts)
        [[ -f $1 ]] || refuse "there is no file $1; expected a path from the top of the repository"
        select_tests files "$1" && names+=("$(realpath --no-symlinks --relative-base=. -- "$1")")
        ;;
      *) refuse "unknown option $1; expected an option of scripts/test.sh --help, or files that end in .test.ts" ;;
    esac
    shift
  done
  [[ ${ROLLCALL_TEST_SLOTS:-1} =~ ^[1-9][0-9]{0,2}$ ]] || refuse "ROLLCALL_TEST_SLOTS: expected a number from 1 to 999, received \"$ROLLCALL_TEST_SLOTS\""
  [[ ${#title[@]} == 0 || $selection == files ]] || refuse '--title requires a test file'
  [[ ${plan_options[*]} != *--since=* || $selection == changed ]] || refuse '--since requires --changed'
  [[ -z $cold || $selection =~ ^(release|all)$ ]] ||
    refuse '--cold requires --release or --all; other selections always run all of their files'
  [[ $install == yes || $selection != release || -n $list ]] ||
    refuse '--no-install skips the tests that lack a program, so --release would prove nothing; leave out --no-install'
  if [[ -n ${ROLLCALL_UPDATE_SNAPSHOTS:-} ]]; then
    [[ ! $selection =~ ^(ci|release|all|part)$ ]] || refuse "--update-snapshots accepts any message, so $selected_by would prove nothing; run it alone"
    selection=${selection:-snapshots}
  fi
  if [[ $selection =~ ^(ci|release|all|part)$ ]]; then
    [[ $EUID == 0 || -n $list ]] || refuse "$selected_by starts Docker hosts and needs root; use sudo, or --quick for all other tests"
    export CI=${CI:-1}
  fi
}

# Prints the planned files whose line, `TIER EFFORT shared|waiting|alone PATH`, matches a pattern.
planned() { grep -E "$1" <<<"$plan" | cut -d ' ' -f 4-; }

# Runs a command that counts as one test.
step() { # NAME COMMAND...
  echo "== $1"
  if "${@:2}"; then echo '1 0 0' >>"$counts"; else
    echo "FAILED: $1" | tee -a "$journal" >&2
    echo '0 1 0' >>"$counts"
    return 1
  fi
}

# These files share mocha's workers, because most of them take less time than loading their modules.
run_default_tier() {
  local began=$SECONDS cpu files
  mapfile -t files < <(planned '^default quick ')
  ((${#files[@]} > 0)) || return 0
  echo '== the default tier; each file prints its results when it has ended'
  cpu=$(cpu_seconds)
  enqueue "$slot_count" run_mocha quick $default_tier_test_seconds 30m --parallel --jobs $((slot_count > 2 ? slot_count : 2)) "${files[@]}"
  wait_for_slots "$slot_count"
  cpu=$(($(cpu_seconds) - cpu))
  echo "NOTE: the default tier took $((SECONDS - began)) s, and $cpu of its $default_tier_cpu_budget CPU seconds" >>"$journal"
  plan=$(grep -v '^default quick ' <<<"$plan")
}

run_other_tiers() {
  [[ -z $checks_source ]] || enqueue 1 check_source
  enqueue_files shared 1
  [[ -n ${ROLLCALL_TEST_SLOTS:-} ]] || split_slots
  enqueue_files waiting 1
  enqueue_files alone "$slot_count"
  wait_for_slots "$slot_count"
}

enqueue_files() { # SHARING SLOTS
  local effort sharing path
  while read -r _ effort sharing path; do
    [[ $sharing != "$1" ]] || enqueue "$2" run_file "$effort" "$path"
  done <<<"$plan"
}

# Prints the results when the file has ended, so that they do not mix with the results of other files.
run_file() { # EFFORT PATH
  local log=.cache/test-logs/${2//\//_}.log limit=0
  # CI ends a run after 90 minutes without a result.
  [[ $selection != ci ]] || limit=35m
  mkdir -p "${log%/*}"
  [[ ! -e $log ]] || mv "$log" "$log.previous"
  echo "== $2; its progress is in $log"
  run_mocha "$1" "$other_test_seconds" "$limit" "$2" >"$log" 2>&1
  cat "$log"
}

check_source() {
  local name=types-and-lint failed_list files
  failed_list=$(mktemp) || return 1
  step 'types' sh -c 'tsc && tsc -p registry/src/web/browser' || echo "$name" >>"$failed_list"
  step 'lint and format' biome check --error-on-warnings . || echo "$name" >>"$failed_list"
  # The older shell files have the attribute `-shellcheck` in .gitattributes.
  mapfile -t files < <(git ls-files --cached --others --exclude-standard '*.sh' ':(exclude,attr:-shellcheck)')
  if [[ -n ${CI:-} ]] || command -v shellcheck >/dev/null; then
    step 'ShellCheck' shellcheck --external-sources "${files[@]}" || echo "$name" >>"$failed_list"
  else
    echo 'NOTE: skipped ShellCheck; on Debian: apt-get install -y shellcheck' >>"$journal"
    echo '0 0 1' >>"$counts"
  fi
  record_results quick "$failed_list" "$name"
  rm -f "$failed_list"
}

# Runs one file after the other, and prints the results as they come. In a shared process, a failed hook could hide another file's tests.
run_named_files() {
  local effort path files test_seconds=$default_tier_test_seconds
  [[ -z $(planned '^(ci|release|long|default full) ') ]] || test_seconds=$other_test_seconds
  for effort in quick full; do
    mapfile -t files < <(planned "^\w+ $effort ")
    for path in "${files[@]}"; do run_mocha $effort "$test_seconds" 0 "${title[@]}" "$path"; done
  done
  if ((${#title[@]} > 0)) && [[ -s $counts ]] && ! grep -qv '^0 0 0$' "$counts"; then
    echo "FAILED: no test there has \"${title[1]}\" in its title. Some tests exist only with --full" >>"$journal"
    failed=$((failed + 1))
  fi
}

make_plan() {
  plan=$(node scripts/test/print-plan.ts "${plan_options[@]}" -- "${selection:-default}" "${names[@]}") || exit
  if [[ -n $list ]]; then sed -E 's/^(\w+ \w+) (shared|waiting|alone) /\1 /' <<<"$plan" && exit; fi
  plan_notes=$(grep ^NOTE <<<"$plan")
  checks_source=$(grep ^CHECK <<<"$plan")
  plan=$(grep -Ev '^(NOTE|CHECK)' <<<"$plan")
}

prepare_programs() {
  local files
  # The default tier uses the programs that are there, unless it runs as part of a larger selection.
  if [[ -n $(planned '^(ci|release|long) ') || $selection =~ ^(suites|release|all|part)$ ]]; then mapfile -t files < <(planned .); else return 0; fi
  if ! program_requirements "$install" "${files[@]}"; then
    failed=$((failed + 1))
  elif [[ $selection =~ ^(release|all)$ && $install == yes ]]; then
    # These runs have root, whole files and all programs, so a test that they skip does not apply to this machine.
    recorded_results=all
  fi
  if [[ ${files[*]} == *test/docker/* ]] && ! docker_requirements "$install" "$journal"; then
    if [[ -n ${CI:-} ]]; then failed=$((failed + 1)); else skipped=$((skipped + 1)); fi
    plan=$(grep -v ' test/docker/' <<<"$plan")
  elif [[ ${files[*]} =~ $deployment_tests ]]; then
    deployment_requirements "$journal"
  fi
}

clean_up() {
  local set
  end_all_jobs
  # Docker hosts of interrupted tests would keep running.
  for set in "$ROLLCALL_HOSTS_DIR"/*/; do
    [[ ! -d $set ]] || ROLLCALL_HOSTS=$(basename "$set") scripts/hosts.sh down
  done
  rm -f "$counts" "$journal"
}

finish() {
  local p f s line budget=''
  while read -r p f s; do
    passed=$((passed + p)) failed=$((failed + f)) skipped=$((skipped + s))
  done <"$counts"
  # A change during the run is noted after each file.
  grep -h ^NOTE - "$journal" <<<"$plan_notes" | awk '!seen[$0]++'
  if [[ $selection =~ ^(release|all)$ && -n $tree_state ]] && ! node scripts/test/check-release.ts && [[ $selection == release && $failed == 0 ]]; then
    echo 'FAILED: the run does not allow a release; see the notes above' >>"$journal"
    failed=1
  fi
  [[ $selection != ci ]] || budget="; its budget is about $((60 * ci_minutes_budget)) s on two cores"
  [[ $selection != release ]] || budget="; its budget is about $((60 * release_minutes_budget)) s on two cores"
  echo "NOTE: the whole run took $SECONDS s, and $(cpu_seconds) CPU seconds$budget"
  # Repeated here, because files that run in parallel may end long after a failure.
  grep -E '^(FAILED|  because)' "$journal"
  line="$passed passed, $failed failed"
  if ((skipped > 0)); then line+=", $skipped skipped"; fi
  echo "$line"
  exit $((failed > 0))
}

main() {
  parse_options "$@"
  source scripts/test/requirements.sh
  source scripts/test/mocha.sh
  source scripts/test/queue.sh
  export ROLLCALL_HOSTS_DIR=${ROLLCALL_HOSTS_DIR:-/var/tmp}/rollcall-tests-$$
  trap clean_up EXIT
  # Otherwise, a file that Ctrl-C has ended could be recorded as failed.
  trap 'exit 130' INT
  node_requirements "$install" || { failed=1 && finish; }
  # Compiled TypeScript is cached, so that no worker compiles it again.
  export NODE_COMPILE_CACHE=$PWD/.cache/compiled

  # A run that accepts any message proves nothing.
  if [[ -z $list${ROLLCALL_UPDATE_SNAPSHOTS:-} ]]; then
    tree_state=$(node scripts/test/begin-run.ts "${selection:-default}" ${cold:+"$cold"}) || exit
  fi
  make_plan
  prepare_programs
  if [[ $selection == files ]]; then
    run_named_files
  else
    run_default_tier
    run_other_tiers
    print_costs
  fi
  finish
}

main "$@"
