scripts/release.sh names what is missing, and what did not succeed:
  - |
    scripts/release.sh: scripts/packages/npm-package.ts failed; see the error above
  - |
    scripts/release.sh: scripts/packages/debian-package.ts is missing, and the release cannot be built without it
