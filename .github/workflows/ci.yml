# The scripts have all the logic, so each step can be typed at home.
name: CI

on:
  push:
    branches: [main]
  pull_request:

permissions:
  contents: read

concurrency:
  group: ${{ github.workflow }}-${{ github.ref }}
  cancel-in-progress: ${{ github.event_name == 'pull_request' }}

jobs:
  test:
    runs-on: ubuntu-24.04
    timeout-minutes: 120
    strategy:
      fail-fast: false
      matrix:
        debian: [bookworm, trixie]
    env:
      SUITE: ${{ matrix.debian }}
    steps:
      - uses: actions/checkout@v4
        with:
          persist-credentials: false
      # fresh-debian.sh would do this with the mirror of the machine, and the runner is Ubuntu.
      - name: Unpack Debian
        run: |
          sudo apt-get update
          sudo apt-get install -y debootstrap debian-archive-keyring
          mkdir -p .cache/debian
          sudo debootstrap "$SUITE" ".cache/debian/$SUITE"
      - name: CI tier
        run: sudo scripts/tools/fresh-debian.sh "$SUITE" scripts/test.sh --ci
