scripts/images.sh says why an image could not be built:
  - |
    no space left
      (all output is in LOG)
    scripts/images.sh: could not build rollcall/registry
scripts/images.sh says after a minute where it waits for npm, without the password:
  - "  … it waits for npm's packages from https://npm.example.com/. Without a way there, begin with a released archive: docs/install.md. Its output is in LOG"
