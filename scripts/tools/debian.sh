# Sourced by the scripts that need Debian packages: installed, or only their files.
#
#   debian_need INSTALL COMMAND:PACKAGE...  with "yes", installs as root the packages of commands that are absent; fails with
#                                           a line for people if some are absent then
#   debian_need_for_node INSTALL            does the same for what scripts/node.sh and `npm ci` need
#   debian_install PACKAGE...               installs packages, as root; their services are neither started nor enabled
#
# PACKAGE may be `docker-cli|docker.io`: the first of them that this release has.
#
#   debian_mirror                           prints the base address of this machine's own Debian mirror
#   debian_unpack PACKAGE SUITE FOLDER      unpacks one package of that release, and only it, into FOLDER
#   debian_unpack_pinned PATH SHA256 STAGE  unpacks the amd64 package at that path of the pool into STAGE/root, and writes STAGE/log
#   debian_rootfs FOLDER CACHE PACKAGE...   unpacks packages of this release with all they depend on into FOLDER
#
# apt does the downloading, so its configuration (mirror, proxy) and its signature checks hold.

source "$(dirname "${BASH_SOURCE[0]}")/../host/progress.sh"
source "$(dirname "${BASH_SOURCE[0]}")/../host/apt.sh"

debian_need() {
  local install=$1 missing
  shift
  missing=$(debian_missing "$@")
  if [[ -n $missing && $install == yes && $EUID == 0 ]] && command -v apt-get >/dev/null; then
    debian_install $missing || true
    missing=$(debian_missing "$@")
  fi
  [[ -z $missing ]] || {
    echo "packages are missing; on Debian, run as root: apt-get update && apt-get install -y --no-install-recommends" $(debian_choices $missing) >&2
    return 1
  }
}

debian_need_for_node() {
  [[ -d node_modules ]] || debian_need "$1" npm:'nodejs npm libatomic1' || return 1
  # If the library stays missing, scripts/node.sh says so.
  if [[ $1 == yes && $EUID == 0 ]] && command -v apt-get >/dev/null && [[ $(/sbin/ldconfig -p) != *libatomic.so.1* ]]; then
    debian_install libatomic1 || true
  fi
}

# Ordinary users of Debian have no folder of system programs on their PATH.
debian_missing() {
  local entry PATH=$PATH:/usr/sbin:/sbin
  for entry in "$@"; do
    command -v "${entry%%:*}" >/dev/null || echo "${entry#*:}"
  done
}

# Prints of each PACKAGE the name that this release has, or else the last.
debian_choices() {
  local choice name
  for choice in "$@"; do
    for name in ${choice//|/ }; do
      if [[ $name == "${choice##*|}" ]] || apt-cache show "$name" >/dev/null 2>&1; then break; fi
    done
    echo "$name"
  done | sort -u
}

debian_install() {
  local log wait_minutes=15
  log=$(mktemp --tmpdir rollcall-install.XXXXXX) || return 1
  echo "installing $* (Debian packages; their services will not be started)" >&2
  if ! patiently 'installing them' debian_install_updated "$@" >&2; then
    explain_apt_failure "$log" $(debian_choices "$@") >&2
    echo "could not install $*; the output of apt is in $log" >&2
    return 1
  fi
  rm -f "$log"
}

# Images of systems come without package lists, and old lists name versions that the mirror has no more.
debian_install_updated() {
  if compgen -G '/var/lib/apt/lists/*_Packages*' >/dev/null && debian_install_listed "$@"; then return 0; fi
  ! grep -q '^E: Could not get lock' "$log" || return 1
  : >"$log"
  apt_update "$log" $wait_minutes && debian_install_listed "$@"
}

debian_install_listed() {
  # apt runs these two while it has the lock, so that they concern nobody else's packages. systemd enables what its presets say, and
  # starts what is enabled; the policy is for systems that run without it.
  local preset=/run/systemd/system-preset/00-rollcall.preset policy=/usr/sbin/policy-rc.d
  apt_get "$log" $wait_minutes install --no-install-recommends \
    -o "DPkg::Pre-Invoke::=mkdir -p ${preset%/*}; echo 'disable *' >$preset
      [ -e $policy ] || install -m 755 /dev/stdin $policy <<'END'
#!/bin/sh
# Rollcall installs packages.
exit 101
END" \
    -o "DPkg::Post-Invoke::=rm -f $preset; ! grep -qs Rollcall $policy || rm $policy" $(debian_choices "$@")
}

debian_mirror() {
  local mirror
  # Any source that carries a "main" component of a Debian release, security updates left out.
  mirror=$(apt-get indextargets --format '$(SITE) $(REPO_URI) $(COMPONENT)' 'Created-By: Packages' 2>/dev/null |
    awk '$3 == "main" && $2 ~ /\/debian\/?$/ { print $2; exit }')
  if [[ -z $mirror ]]; then
    echo "found no Debian mirror in apt's sources (apt-get indextargets); this needs a Debian machine" >&2
    return 1
  fi
  printf '%s\n' "$mirror"
}

# apt with only these sources and its own package lists, independent of the system's state.
debian_apt() {
  local state=$1
  shift
  apt-get -qq -o Dir::Etc::SourceList="$state/sources.list" -o Dir::Etc::SourceParts=/dev/null \
    -o Dir::State::Lists="$state/lists" -o Dir::State::status="$state/status" -o Dir::Cache::pkgcache= \
    -o Dir::Cache::srcpkgcache= -o Dir::Cache::archives="$state/archives" -o Debug::NoLocking=1 \
    -o APT::Sandbox::User=root -o APT::Install-Recommends=false "$@"
}

debian_state() {
  local state=$1
  shift
  mkdir -p "$state/lists/partial" "$state/archives/partial"
  : >"$state/status"
  printf '%s\n' "$@" >"$state/sources.list"
}

debian_unpack() {
  local package=$1 suite=$2 folder=$3 mirror stage keyring=/usr/share/keyrings/debian-archive-keyring.gpg
  mirror=$(debian_mirror) || return 1
  mkdir -p "$(dirname "$folder")"
  stage=$(mktemp -d "$folder.XXXXXX")
  echo "fetching Debian's package $package ($suite) through apt"
  debian_state "$stage/apt" "deb $([[ -r $keyring ]] && echo "[signed-by=$keyring] ")$mirror $suite main"
  debian_apt "$stage/apt" update &&
    (cd "$stage" && debian_apt "$stage/apt" download "$package") &&
    dpkg-deb -x "$stage/$package"_*.deb "$stage/root" || {
    rm -rf "$stage"
    echo "could not fetch $package of Debian $suite" >&2
    return 1
  }
  rm -rf "$folder"
  mv -T "$stage/root" "$folder"
  rm -rf "$stage"
}

# A mirror drops a version when the next version comes. Debian's archive of snapshots keeps all versions.
debian_unpack_pinned() {
  local path=$1 hash=$2 stage=$3 archive
  for archive in $(debian_mirror) http://snapshot.debian.org/archive/debian/20261225T000000Z/; do
    /usr/lib/apt/apt-helper -qq -o APT::Sandbox::User=root -o Acquire::http::Timeout=30 \
      download-file "${archive%/}/pool/main/${path}_amd64.deb" "$stage/${path##*/}.deb" "SHA256:$hash" >>"$stage/log" 2>&1 || continue
    dpkg-deb -x "$stage/${path##*/}.deb" "$stage/root"
    return
  done
  return 1
}

# debian_rootfs only unpacks files, without running the packages' scripts. That is enough for programs, not for a bootable system.
debian_rootfs() {
  local folder=$1 cache=$2 state=$2/apt archive name
  shift 2
  mkdir -p "$state/lists/partial" "$state/archives/partial" "$folder"
  : >"$state/status"
  # Try the system's package lists first; if they are missing, download our own.
  local apt=(apt-get -qq -y -o Dir::State::status="$state/status" -o Dir::Cache::pkgcache= -o Dir::Cache::srcpkgcache=
    -o Dir::Cache::archives="$state/archives" -o Debug::NoLocking=1 -o APT::Sandbox::User=root
    -o APT::Install-Recommends=false)
  if ! "${apt[@]}" --download-only install "$@" >/dev/null 2>"$state/errors"; then
    apt+=(-o Dir::State::Lists="$state/lists")
    "${apt[@]}" update >/dev/null 2>>"$state/errors" || true
    "${apt[@]}" --download-only install "$@" >/dev/null 2>>"$state/errors" || {
      cat "$state/errors" >&2
      echo "could not download $* with apt" >&2
      return 1
    }
  fi
  # The packages that apt would install on an empty system, as names of the downloaded archives (epoch colons are escaped).
  "${apt[@]}" --simulate install "$@" | awk -v folder="$state/archives" '
    $1 == "Inst" { name = $2; version = $3; sub(/:.*/, "", name); sub(/^\(/, "", version); gsub(/:/, "%3a", version)
      for (i = 4; i <= NF; i++) if ($i ~ /^\[[a-z0-9]+\]\)/) { architecture = $i; gsub(/[][)]/, "", architecture) }
      print folder "/" name "_" version "_" architecture ".deb" }' >"$state/closure"
  [[ -s $state/closure ]] || { echo "apt named no package for $*" >&2; return 1; }
  # Merged /usr, like in every current Debian: create the links first, so that /bin/x is unpacked to /usr/bin.
  for name in bin sbin lib lib64; do
    mkdir -p "$folder/usr/$name"
    [[ -e $folder/$name ]] || ln -s "usr/$name" "$folder/$name"
  done
  while read -r archive; do
    dpkg-deb --fsys-tarfile "$archive" | tar -x -C "$folder" --keep-directory-symlink \
      --exclude './usr/share/doc/*' --exclude './usr/share/man/*' --exclude './usr/share/locale/*' \
      --exclude './usr/share/info/*' --exclude './usr/share/lintian/*' ||
      { echo "could not unpack $archive" >&2; return 1; }
  done <"$state/closure"
}

