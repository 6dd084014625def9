#!/usr/bin/env bash
# Builds all packages for a release, and a SHA256SUMS file to verify them with `sha256sum -c SHA256SUMS`.
#
# Usage:
#   scripts/release.sh [--images] [--untested] [DIRECTORY]
#
#   DIRECTORY    Output directory (default: dist/release).
#   --images     Build only the last two packages below. Requires only Docker, and does not require a test run. To
#                choose the base image, see scripts/images.sh --help.
#   --untested   Build packages for your own use. Without this option, the working tree must be clean,
#                scripts/test.sh --release must have passed for its commit, and test/known-failures.txt must have no entry.
#
# Packages:
#   rollcall-VERSION.tgz                    npm package
#   registry-linux-x64, -arm64              standalone executables that do not require Node
#   rollcall_VERSION_amd64.deb, _arm64.deb  Debian packages
#   rollcall-images-VERSION.tar.gz          all images, for `docker load` on hosts that do not build them
#   rollcall-docker-VERSION.tar             the rollcall/ directory for a Docker host: scripts, Compose files and images
set -euo pipefail
any_system=yes source "$(dirname "${BASH_SOURCE[0]}")/host/needs-linux.sh"

fail() {
  echo "scripts/release.sh: $*" >&2
  exit 1
}

root=$(cd "$(dirname "${BASH_SOURCE[0]}")/.." && pwd)
images_only='' untested='' folder=''
for argument in "$@"; do
  case $argument in
    --images) images_only=yes ;;
    --untested) untested=yes ;;
    -h | --help)
      sed -n '2,/^set -euo/{/^set -euo/d;s/^# \{0,1\}//;p}' "${BASH_SOURCE[0]}"
      exit 0
      ;;
    -*) fail "unknown option \"$argument\"; expected --images, --untested or a directory" ;;
    *)
      [[ -z $folder ]] || fail "expected one directory, received \"$folder\" and \"$argument\""
      folder=$argument
      ;;
  esac
done
if [[ -z $images_only$untested ]] && ! "$root/scripts/node.sh" node "$root/scripts/test/check-release.ts" >&2; then
  fail 'this commit is not ready for a release; follow the notes above and run scripts/test.sh --release as root, or add --untested to build packages for your own use'
fi
if [[ -z $images_only && ! -d $root/node_modules/esbuild ]]; then
  fail "the npm dependencies are not installed; run scripts/node.sh npm ci in $root"
fi
folder=${folder:-$root/dist/release}
mkdir -p "$folder" || fail "cannot create the directory \"$folder\""
folder=$(cd "$folder" && pwd)
cd "$root"
source scripts/host/progress.sh
version=$(sed -n 's/^  "version": "\(.*\)",$/\1/p' package.json)

make() { # SCRIPT ARGUMENTS...
  patiently "running $1" scripts/node.sh node "$@" || fail "$1 failed; see the error above"
}
if [[ -z $images_only ]]; then
  for script in npm-package executable debian-package; do
    [[ -e scripts/packages/$script.ts ]] || fail "scripts/packages/$script.ts is missing, and the release cannot be built without it"
  done
  make scripts/packages/npm-package.ts "$folder"
  for pair in x64:amd64 arm64:arm64; do
    make scripts/packages/executable.ts --architecture "${pair%:*}" "$folder"
    make scripts/packages/debian-package.ts --architecture "${pair#*:}" --executable "$folder/registry-linux-${pair%:*}" "$folder"
  done
fi

images=(registry registrator distributed_app distributed_client network entry)
archive=rollcall-images-$version.tar.gz
scripts/images.sh "${images[@]}"
save() { printf 'rollcall/%s:latest\n' "${images[@]}" | xargs docker save | gzip -n >"$folder/$archive.part"; }
patiently 'saving the images' save || fail 'could not save the images; see the error above'
mv "$folder/$archive.part" "$folder/$archive"
echo "$folder/$archive"

host_archive=rollcall-docker-$version.tar
tar -cf "$folder/$host_archive" --owner=0 --group=0 --mode=a+rX,go-w --transform 's|^rollcall-images-.*|images.tar.gz|;s|^|rollcall/|' \
  -T scripts/host/files.txt -C "$folder" "$archive" || fail "could not create $host_archive; see the error above"
echo "$folder/$host_archive"

# The folder may have other files, and those of other versions.
cd "$folder"
files=()
for file in "rollcall-$version.tgz" registry-linux-{x64,arm64} "rollcall_$version"_{amd64,arm64}.deb "$archive" "$host_archive"; do
  if [[ -e $file ]]; then files+=("$file"); fi
done
sha256sum "${files[@]}" >SHA256SUMS
echo "$folder/SHA256SUMS"
