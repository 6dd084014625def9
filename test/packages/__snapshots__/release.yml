scripts/release.sh names what is missing, and what did not succeed:
  - |
    scripts/release.sh: scripts/packages/npm-package.ts did not succeed, see above
  - |
    scripts/release.sh: found no scripts/packages/debian-package.ts, which makes a part of the release
