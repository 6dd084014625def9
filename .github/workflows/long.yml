# Runs all that CI leaves out: the long tests, the release tier, and the full effort of the other files.
# If a part fails, fix the failure or add it to test/known-failures.txt, which blocks a release.
name: Long tests

on:
  schedule:
    - cron: '17 2 * * 6'
  workflow_dispatch:

permissions:
  contents: read

concurrency:
  group: ${{ github.workflow }}-${{ github.ref }}

jobs:
  test:
    runs-on: ubuntu-24.04
    timeout-minutes: 240
    strategy:
      fail-fast: false
      matrix:
        part: [1, 2, 3, 4, 5, 6, 7, 8, 9]
    env:
      # deploy-oldest and join-compose-1 need the Docker 20.10 of Debian 12.
      SUITE: bookworm
      PART: ${{ matrix.part }}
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
      - name: Part ${{ matrix.part }}
        run: sudo scripts/tools/fresh-debian.sh "$SUITE" scripts/test.sh --part "$PART"
