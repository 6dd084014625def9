#!/usr/bin/env bash
# Every test, with all of its own set-up.
#
#   scripts/test.sh                 installs what is missing (Node, npm packages, and as root Debian packages), then tests
#   scripts/test.sh --no-install    leaves the system alone: tests that lack a program are skipped, and say so
#   scripts/test.sh --smoke         an answer in two minutes: types, lint, the tests beside the sources, the API, one cluster
#   scripts/test.sh --quick         without the Docker tests
#   scripts/test.sh --engine NAME   all Docker hosts run that engine: system, newest (28.5) or newest-containerd (the same with containerd's
#                                   image store). Otherwise tests of joining, upgrades, the network and the registrator have the newest
#   scripts/test.sh FILE... [--title TEXT]    only the tests of these files, and of them those with that text in their title
#
# Files run side by side, but for FILE..., whose output comes as they run. Where CI is set, a missing part is a failure. Ends with what
# each folder took, the command that runs each failed test alone, and one line: `N passed, N failed` (`, N skipped`).
set -uo pipefail
source "$(dirname "${BASH_SOURCE[0]}")/host/needs-linux.sh"
cd "$(dirname "${BASH_SOURCE[0]}")/.." || exit 1

install=yes
selection=all
files=()
title=()
while (($# > 0)); do
  case $1 in
    --no-install) install=no ;;
    --update-snapshots) export ROLLCALL_UPDATE_SNAPSHOTS=1 ;;
    --quick) selection=quick ;;
    --smoke) selection=smoke ;;
    --engine)
      if [[ ! ${2:-} =~ ^(system|newest|newest-containerd)$ ]]; then
        echo "scripts/test.sh: --engine: expected system, newest or newest-containerd, received \"${2:-}\"" >&2
        exit 2
      fi
      export ROLLCALL_ENGINE=$2
      shift
      ;;
    --title)
      if (($# < 2)); then
        echo 'scripts/test.sh: --title needs a text' >&2
        exit 2
      fi
      title=(--fgrep "$2")
      shift
      ;;
    *.test.ts)
      if [[ ! -f $1 ]]; then
        echo "scripts/test.sh: there is no file $1; expected a path from the top of the repository" >&2
        exit 2
      fi
      files+=("$1")
      ;;
    *)
      echo "scripts/test.sh: unknown option $1; expected --no-install, --smoke, --quick, --engine NAME, --title TEXT or files that end in .test.ts" >&2
      exit 2
      ;;
  esac
  shift
done
if ((${#files[@]} > 0)); then
  selection=files
elif ((${#title[@]} > 0)); then
  echo 'scripts/test.sh: --title needs the file of the test, too' >&2
  exit 2
fi

passed=0 failed=0 skipped=0
counts=$(mktemp) && journal=$(mktemp) || exit 1
export ROLLCALL_TEST_FILES=$journal ROLLCALL_HOSTS_DIR=${ROLLCALL_HOSTS_DIR:-/var/tmp}/rollcall-tests-$$
# Docker hosts of tests that were interrupted run on otherwise.
end_hosts() {
  local set
  for set in "$ROLLCALL_HOSTS_DIR"/*/; do
    [[ ! -d $set ]] || ROLLCALL_HOSTS=$(basename "$set") scripts/hosts.sh down
  done
}
pools=()
trap '((${#pools[@]} == 0)) || kill -- "${pools[@]/#/-}" 2>/dev/null; end_hosts; rm -f "$counts" "$journal"' EXIT

finish() {
  while read -r p f s; do
    passed=$((passed + p)) failed=$((failed + f)) skipped=$((skipped + s))
  done <"$counts"
  # Together, as files that ran side by side may have ended long after a failure.
  grep -E '^(FAILED|NOTE|  because)' "$journal"
  local line="$passed passed, $failed failed"
  if ((skipped > 0)); then line="$line, $skipped skipped"; fi
  echo "$line"
  if ((failed > 0)); then exit 1; else exit 0; fi
}

# Runs a command that counts as one test.
step() {
  local name=$1
  shift
  echo "== $name"
  if "$@"; then passed=$((passed + 1)); else
    echo "FAILED: $name" | tee -a "$journal" >&2
    failed=$((failed + 1))
    return 1
  fi
}

# CI ends a run after 90 minutes without a result.
if [[ -n ${CI:-} ]]; then limit=80m; else limit=0; fi

# Writes the counts while it runs, and `complete` at its end.
mocha() {
  local own open code=0
  own=$(mktemp) || return 1
  ROLLCALL_COUNTS=$own timeout --foreground -k 10 "$limit" node_modules/.bin/mocha --no-config --require ./test/setup.ts \
    --require ./test/file-hooks.ts --timeout 1800000 --reporter scripts/test/counting-reporter.cjs "$@" || code=$?
  # An error may also come after the last test.
  if ! grep -q complete "$own" || { ((code > 0)) && grep -q '^[0-9]* 0 ' "$own"; }; then
    open=$(unfinished)
    echo "FAILED: mocha ended with exit code $code${CI:+, or took longer than $limit}. Files that had not ended: ${open:-none}" >>"$journal"
    echo '0 1 0' >>"$counts"
  fi
  sed 's/ complete//' "$own" >>"$counts"
  rm -f "$own"
}
folder_costs() {
  echo '== seconds on the clock, and of processor time without Docker engines, of each folder'
  awk '$1 == "took" {
      folder = $2
      if (!sub(/\/src\/.*/, "/src", folder)) sub(/\/[^\/]*$/, "", folder)
      clock[folder] += $3; processor[folder] += $4; files[folder]++
    }
    END { for (each in clock) printf "%6d s %6d s  %3d files  %s\n", clock[each], processor[each], files[each], each }' "$journal" | sort -rn
  [[ ${files[*]} == *test/docker/* ]] || return 0
  echo '== seconds of processor time of the engines and containers of each set of hosts'
  awk '$1 == "host" { used[$2] += $3 } END { for (each in used) printf "%6d s  %s\n", used[each], each }' "$journal" | sort -rn
}
unfinished() { awk '$1 == "began" { open[$2] } $1 == "took" { delete open[$2] } END { for (file in open) printf "%s ", file }' "$journal"; }

# A long file that begins last would run alone at the end.
longest=(
  test/docker/{manual,network,network-life,projects,join,join-compose-1,manual-docker,manual-consul,upgrade,join-line,demo,secure,restarts,registrator}.test.ts
  registry/test/web/web.test.ts
  registry/test/conformance/conformance.test.ts
  registry/test/doctor/doctor.test.ts
  registry/test/seeded/seeded.test.ts
  registry/test/doctor/doctor-cluster.test.ts
  registry/test/sim/{agents,sim}.test.ts
  registry/test/processes/{cluster,coming-and-going,leaving,founding,operator}.test.ts
)
test_files() {
  local folders=(registry registrator distributed_app distributed_client test)
  {
    printf '%s\n' "${longest[@]}"
    find "${folders[@]}" -name node_modules -prune -o -name '*.test.ts' -print | sort
  } | awk '!seen[$0]++'
}

case $selection in
  files) ;;
  smoke) mapfile -t files < <(test_files | grep -E '/src/|^registry/test/(api|scenarios)/|^test/house/|/processes/stop') ;;
  quick) mapfile -t files < <(test_files | grep -v ^test/docker/) ;;
  all) mapfile -t files < <(test_files) ;;
esac

source scripts/test/requirements.sh
test_requirements "$install" "${files[@]}" || failed=$((failed + 1))
type -P mocha >/dev/null || finish
# Compiled TypeScript is cached, so that no worker compiles it again.
export NODE_COMPILE_CACHE=$PWD/.cache/compiled

if [[ ${files[*]} == *test/docker/* ]]; then
  lacking=''
  if ((EUID != 0)); then
    lacking='the Docker tests make network namespaces and engines, and need root'
  elif [[ $install == yes ]]; then
    scripts/hosts.sh install || lacking='what the Docker tests need could not be installed'
  elif ! command -v dockerd >/dev/null; then
    lacking='no dockerd, and --no-install was given'
  fi
  if [[ -z $lacking && ${ROLLCALL_ENGINE:-} != system ]] && ! scripts/tools/peer-docker.sh >/dev/null; then
    if [[ -n ${ROLLCALL_ENGINE:-} ]]; then
      lacking="there is no engine $ROLLCALL_ENGINE"
    else
      # No failure: an upload to Debian must not stop a change of ours.
      echo 'NOTE: Docker 28.5 could not be fetched; all tests ran on the engine of this system' | tee -a "$journal" >&2
      export ROLLCALL_ENGINE=system
    fi
  fi
  if [[ -n $lacking ]]; then
    echo "skipped: $lacking" >&2
    if [[ -n ${CI:-} ]]; then failed=$((failed + 1)); else skipped=$((skipped + 1)); fi
    mapfile -t files < <(printf '%s\n' "${files[@]}" | grep -v ^test/docker/)
  fi
fi

if [[ $selection == files ]]; then
  ((${#files[@]} == 0)) || mocha "${title[@]}" "${files[@]}"
  if ((${#title[@]} > 0)) && grep -q '^0 0 0$' "$counts"; then
    echo "FAILED: no test there has \"${title[1]}\" in its title" >>"$journal"
    failed=1
  fi
  finish
fi

# The Docker tests need the processor in bursts, the others mostly wait. So each kind has workers of its own as long as there is any.
# More workers do not end sooner, and let agents wait so long for a processor that they hold elections.
jobs=$(($(nproc) > 2 ? $(nproc) : 2))
pool() { # JOBS FILE...
  set -m
  mocha --parallel --jobs "$@" </dev/null &
  pools+=($!)
  set +m
}
mapfile -t docker_files < <(printf '%s\n' "${files[@]}" | grep ^test/docker/)
mapfile -t other_files < <(printf '%s\n' "${files[@]}" | grep -v ^test/docker/)
((${#docker_files[@]} == 0)) || pool $jobs "${docker_files[@]}"
pool $jobs "${other_files[@]}"
step 'types' sh -c 'tsc && tsc -p registry/src/web/browser'
step 'lint and format' biome check --error-on-warnings .
echo '== tests; each file prints its results when it has ended'
wait "${pools[@]}"
pools=()
folder_costs
finish
