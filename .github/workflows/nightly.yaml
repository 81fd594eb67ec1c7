name: Nightly

on:
  schedule:
    - cron: "17 3 * * *"
  workflow_dispatch:

permissions: {}

jobs:
  fuzz:
    name: make check-macos and fuzz
    runs-on: ubuntu-24.04
    timeout-minutes: 120
    permissions:
      contents: read
    steps:
      - uses: actions/checkout@de0fac2e4500dabe0009e67214ff5f5447ce83dd # v6.0.2
        with:
          persist-credentials: false
      - uses: actions/setup-go@4b73464bb391d4059bd26b0524d20df3927bd417 # v6.3.0
        with:
          go-version-file: go.mod
      - run: make check-macos
      - run: make fuzz FUZZTIME=5m

  race:
    name: make test-race
    runs-on: ubuntu-24.04
    container:
      image: docker.io/library/golang:1.27.5-bookworm
      options: --privileged
    timeout-minutes: 150
    permissions:
      contents: read
    env:
      # The checkout is owned by a different user than the container's.
      GIT_CONFIG_COUNT: "1"
      GIT_CONFIG_KEY_0: safe.directory
      GIT_CONFIG_VALUE_0: "*"
    steps:
      - uses: actions/checkout@de0fac2e4500dabe0009e67214ff5f5447ce83dd # v6.0.2
        with:
          persist-credentials: false
      - run: make debian-packages
      - run: make test-race

  release:
    name: make release-check DEPTH=full
    strategy:
      fail-fast: false
      matrix:
        share: [1/8, 2/8, 3/8, 4/8, 5/8, 6/8, 7/8, 8/8] # a job may run for six hours
    runs-on: ubuntu-24.04
    container:
      image: docker.io/library/golang:1.27.5-bookworm
      options: --privileged
    timeout-minutes: 360
    permissions:
      contents: read
    env:
      SHARE: ${{ matrix.share }}
      # The checkout is owned by a different user than the container's.
      GIT_CONFIG_COUNT: "1"
      GIT_CONFIG_KEY_0: safe.directory
      GIT_CONFIG_VALUE_0: "*"
    steps:
      - uses: actions/checkout@de0fac2e4500dabe0009e67214ff5f5447ce83dd # v6.0.2
        with:
          persist-credentials: false
          fetch-depth: 0 # earlier releases are built from their commits
      - uses: mamba-org/setup-micromamba@add3a49764cedee8ee24e82dfde87f5bc2914462 # v2.0.7
        with:
          # Debian's Node.js is too old for Azurite.
          environment-name: node
          create-args: --override-channels --channel conda-forge nodejs=26
      - run: make debian-packages ALSO=sysbench
      - run: make release-check DEPTH=full
        shell: micromamba-shell {0}
