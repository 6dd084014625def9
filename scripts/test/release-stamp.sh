# shellcheck shell=bash
# Sourced by scripts/test.sh and scripts/release.sh, in the root of the repository. The stamp records on which files all tests passed.
# It depends on their content alone, so it stays valid when they are committed.

release_stamp=.cache/all-tests-passed

# Prints a hash of all files that git tracks or would add. Fails outside a clone.
working_tree_hash() (
  set -o pipefail
  git ls-files -z --cached --others --exclude-standard 2>/dev/null | LC_ALL=C sort -zu |
    while IFS= read -rd '' path; do [[ ! -f $path ]] || printf '%s\0' "$path"; done |
    xargs -0r sha256sum -- | sha256sum | cut -d ' ' -f 1
)

has_release_stamp() {
  local hash
  hash=$(working_tree_hash) && [[ -f $release_stamp && $(<"$release_stamp") == "$hash" ]]
}
