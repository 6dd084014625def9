# shellcheck shell=bash
# Sourced by scripts/test.sh: runs groups of test files with mocha, and reports on them.
#
# The workers append to two files. `counts` gets a line `PASSED FAILED SKIPPED` for each run of mocha. `journal` gets the failures, and
# the lines that test/file-hooks.ts and scripts/hosts.sh describe.

counts=$(mktemp) && journal=$(mktemp) || exit 1
export ROLLCALL_TEST_FILES=$journal
# What begin-run.ts has printed. Without it, no result is recorded.
tree_state=''
# Which results are recorded: `all` or `failures`.
recorded_results=failures

# run_mocha EFFORT TEST_SECONDS RUN_LIMIT OPTION_OR_FILE...    a test fails after TEST_SECONDS, and the whole run after RUN_LIMIT
run_mocha() {
  local effort=$1 test_seconds=$2 limit=$3 own open file files=() code=0 tunables=''
  shift 3
  own=$(mktemp) && touch "$own.failed" || return 1
  # The plugin's tests start many programs, and each fork copies the page tables of all buffers. Huge pages keep these tables small,
  # but slow other tests down.
  [[ $1 != compose/test/* ]] || tunables=glibc.malloc.hugetlb=1
  GLIBC_TUNABLES=$tunables ROLLCALL_TEST_EFFORT=$effort ROLLCALL_TEST_SECONDS=$test_seconds ROLLCALL_COUNTS=$own ROLLCALL_FAILED_FILES=$own.failed \
    timeout --foreground -k 10 "$limit" node_modules/.bin/mocha --no-config --require ./test/setup.ts --require ./test/file-hooks.ts \
    --timeout $((test_seconds * 1000)) --reporter scripts/test/counting-reporter.cjs "$@" || code=$?
  # The reporter adds `complete` at the end. An error may also come after the last test.
  if ! grep -q complete "$own" || { ((code > 0)) && grep -q '^[0-9]* 0 ' "$own"; }; then
    open=$(awk '$1 == "began" { open[$2] } $1 == "took" { delete open[$2] } END { for (file in open) print file }' "$journal" |
      grep -Fxf <(printf '%s\n' "$@"))
    (($# > 1)) || open=$1
    if ((code == 124)); then code="124, at its limit of $limit"; fi
    echo "FAILED: mocha exited with status $code. Files that had not ended: $(xargs <<<"${open:-none}")" >>"$journal"
    echo '0 1 0' >>"$counts"
    printf '%s\n\n' "$open" >>"$own.failed"
  fi
  sed 's/ complete//' "$own" >>"$counts"
  for file; do [[ $file != *.test.ts ]] || files+=("$file"); done
  record_results "$effort" "$own.failed" "${files[@]}"
  rm -f "$own" "$own.failed"
}

record_results() { # EFFORT FAILED_LIST PATH...
  [[ -z $tree_state ]] || node scripts/test/record-results.ts "$tree_state" "$recorded_results" "$@" >>"$journal"
}

# Prints the CPU seconds so far: of all commands that this script has waited for, and of the Docker hosts that have ended.
cpu_seconds() {
  awk 'NR == 1 { sub(/.*\) /, ""); seconds = ($14 + $15) / 100 } $1 == "host" { seconds += $3 } END { printf "%d\n", seconds }' \
    "/proc/$$/stat" "$journal"
}

print_costs() {
  echo '== the longest files: seconds on the clock, and CPU seconds without Docker engines. .cache/test-times has all files'
  mkdir -p .cache
  awk '$1 == "took" { printf "%6.1f s %6.1f s  %s\n", $3, $4, $2 }' "$journal" | sort -rn >.cache/test-times
  head -n 10 .cache/test-times
  grep -q '^host ' "$journal" || return 0
  echo '== CPU seconds of the engines and containers of each set of Docker hosts'
  awk '$1 == "host" { used[$2] += $3 } END { for (each in used) printf "%6d s  %s\n", used[each], each }' "$journal" | sort -rn
}
