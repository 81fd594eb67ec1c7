name: Promote

# A release is promoted from candidate to fast to stable. Each step is a reviewed change to the catalog.
on:
  workflow_dispatch:
    inputs:
      version:
        description: Release, for example 0.6.0
        required: true
      channel:
        description: Channel to add it to
        type: choice
        options: [candidate-v0, fast-v0, stable-v0]
        required: true

permissions: {}

jobs:
  promote:
    name: Offer ${{ inputs.version }} in ${{ inputs.channel }}
    runs-on: ubuntu-24.04
    timeout-minutes: 30
    # Required reviewers and wait timers are configured on each channel's environment.
    environment: ${{ inputs.channel }}
    permissions:
      contents: write # the branch
      pull-requests: write
    env:
      CHANNEL: ${{ inputs.channel }}
      RELEASE: ${{ inputs.version }}
      GH_TOKEN: ${{ secrets.GITHUB_TOKEN }}
      GIT_AUTHOR_NAME: ${{ github.actor }}
      GIT_AUTHOR_EMAIL: ${{ github.actor }}@users.noreply.github.com
      GIT_COMMITTER_NAME: ${{ github.actor }}
      GIT_COMMITTER_EMAIL: ${{ github.actor }}@users.noreply.github.com
    steps:
      # Credentials are persisted, because the branch is pushed.
      - uses: actions/checkout@de0fac2e4500dabe0009e67214ff5f5447ce83dd # v6.0.2
      - uses: actions/setup-go@4b73464bb391d4059bd26b0524d20df3927bd417 # v6.3.0
        with:
          go-version-file: go.mod
      - run: make catalog-promote CHANNEL="$CHANNEL" VERSION="$RELEASE"
      - run: make promote-request CHANNEL="$CHANNEL" VERSION="$RELEASE"
