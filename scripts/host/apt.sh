# shellcheck shell=bash
# Runs apt for prepare-host.sh and scripts/tools/debian.sh.
#
#   apt_get LOG MINUTES ARGUMENT...    runs apt-get, and appends its output to LOG. While another program holds a lock, tries again for
#                                      MINUTES, and prints one line that starts with "waiting: "
#   apt_update LOG MINUTES             fails only because of a lock: the sources that work may have all packages
#   explain_apt_failure LOG PACKAGE... prints the first errors and a remedy

# apt itself can wait for the locks of dpkg, but not for the lock of the package lists, and says nothing to the user meanwhile.
apt_get() {
  local log=$1 minutes=$2 waited=0 status output lock
  while
    status=0
    output=$(DEBIAN_FRONTEND=noninteractive LC_ALL=C.UTF-8 LANGUAGE='' apt-get -qy "${@:3}" </dev/null 2>&1) || status=$?
    ((status != 0 && waited < 60 * minutes)) && lock=$(grep -m 1 '^E: Could not get lock' <<<"$output")
  do
    ((waited > 0)) || echo "waiting: another program uses apt; trying again for up to $minutes minutes (${lock#E: })"
    sleep 2
    waited=$((waited + 2))
  done
  echo "$output" >>"$log"
  return "$status"
}

apt_update() { apt_get "$1" "$2" update || ! grep -q '^E: Could not get lock' "$1"; }

explain_apt_failure() {
  local log=$1 errors
  # apt repeats an error for each source and each package, so only the first line of each kind remains.
  errors=$(awk '
    /^E: Couldn.t find any package by/ { next }
    /^dpkg(-deb)?: error/ { getline reason; $0 = $0 reason }
    /^(E: |W: (Failed to fetch|GPG error)|dpkg(-deb)?: error)/ && !seen[$1, $2, $3]++ { print }
    /^ [^ ]+ : (PreDepends|Depends|Conflicts|Breaks): / && !conflicts++ { print }' "$log" | sed 5q)
  echo "${errors:-$(tail -n 5 "$log")}"
  case $errors in
    *'Could not get lock'*) echo 'Wait until that process has ended, then try again. Do not delete the lock file.' ;;
    *'No space left'* | *'enough free space'*) echo 'Free some disk space, then try again.' ;;
    *'dpkg: error'* | *'dpkg was interrupted'* | *--fix-broken*)
      echo 'As root, make "dpkg --configure -a" and "apt-get --fix-broken install" succeed, then try again.'
      ;;
    *'Unable to locate'* | *'no installation candidate'* | *'E: Failed to fetch'*.deb*)
      echo 'Check the network, DNS and the sources in /etc/apt. As root, make "apt-get update" run without warnings, then try again.'
      ;;
    *) echo "As root, make \"apt-get install --no-install-recommends ${*:2}\" succeed, then try again." ;;
  esac
}
