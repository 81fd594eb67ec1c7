name: kind

# The only run with the official MySQL image. A release depends on it.
on:
  push:
    branches: [main]
  workflow_call:
  workflow_dispatch:

permissions: {}

jobs:
  quickstart:
    name: make test-kind
    runs-on: ubuntu-24.04
    timeout-minutes: 45
    permissions:
      contents: read
    steps:
      - uses: actions/checkout@de0fac2e4500dabe0009e67214ff5f5447ce83dd # v6.0.2
        with:
          persist-credentials: false
      - uses: actions/setup-go@4b73464bb391d4059bd26b0524d20df3927bd417 # v6.3.0
        with:
          go-version-file: go.mod
          cache: false
      - run: make test-kind
