scripts/images.sh says why an image could not be built:
  - |
    no space left
      (the full output is in LOG)
    scripts/images.sh: could not build rollcall/registry
scripts/images.sh says after a minute where it waits for npm, without the password:
  - "  … waiting for npm packages from https://npm.example.com/. If this host has no internet access, install from a release archive (docs/guides/install.md). The output is in LOG"
