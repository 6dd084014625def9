#!/bin/sh
# Makes dist/package/ before npm packs this repository, installs it from git or links it. After a mere `npm ci` nothing is made: package.json
# tells the two apart by npm_package_resolved. `npm pack` calls this twice, as `prepack`, which other package managers need, and as `prepare`,
# which npm 9 and 10 run even with --ignore-scripts.
if [ ! -d node_modules/esbuild ]; then
  echo "rollcall: the dependencies are not installed. Run scripts/node.sh npm ci in $PWD" >&2
  exit 1
fi
# Options of this `npm pack` are in the environment, and scripts/node.sh may bring Node with another one.
unset npm_config_pack_destination npm_config_dry_run
exec scripts/node.sh node scripts/packages/npm-package.ts --unpacked
