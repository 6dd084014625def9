#!/usr/bin/env bash
# Prints a hash of all that the programs and images are made from. Needs neither Node nor git. The build of the images computes it, too:
# .dockerignore has to let in the same files.
set -euo pipefail
cd "$(dirname "${BASH_SOURCE[0]}")/.."
# Older releases of macOS have only shasum, which prints the same lines.
if command -v sha256sum >/dev/null; then hash=(sha256sum); else hash=(shasum -a 256); fi
find registry registrator distributed_app distributed_client compose/{Dockerfile,core,deploy,image,recovery} package-lock.json \
  scripts/bundle.ts scripts/packages/{bundling,parts,part-loader}.ts scripts/host scripts/installer/{lib,remote} \
  \( -name node_modules -o -name test -o -name __snapshots__ -o -name '*.test.ts' -o -name .env -o -name '*.log' \) -prune -o -type f -print0 |
  LC_ALL=C sort -z | xargs -0 "${hash[@]}" | "${hash[@]}" | cut -c1-12
