name: Release

# A tag on main creates a draft release for a maintainer to publish, and a pull request that adds it to the catalog.
on:
  push:
    tags: ["v*"]

permissions: {}

jobs:
  kind:
    uses: ./.github/workflows/kind.yaml
    permissions:
      contents: read

  release:
    name: Images, manifests, chart and plugin
    needs: kind
    runs-on: ubuntu-24.04
    timeout-minutes: 90
    permissions:
      contents: write # the release
      packages: write # the images
    env:
      DOCKER_CONFIG: ${{ github.workspace }}/_output/docker
    steps:
      - uses: actions/checkout@de0fac2e4500dabe0009e67214ff5f5447ce83dd # v6.0.2
        with:
          persist-credentials: false
      # No cache, so that nothing from other workflows can get into a release.
      - uses: actions/setup-go@4b73464bb391d4059bd26b0524d20df3927bd417 # v6.3.0
        with:
          go-version-file: go.mod
          cache: false
      - run: make release-tag TAG="$GITHUB_REF_NAME"
      - run: make check
      - run: make release-artifacts
      - run: make registry-login
        env:
          REGISTRY_USER: ${{ github.actor }}
          REGISTRY_TOKEN: ${{ secrets.GITHUB_TOKEN }}
      - run: make release-images
      - run: make release-publish TAG="$GITHUB_REF_NAME"
        env:
          GH_TOKEN: ${{ secrets.GITHUB_TOKEN }}

  offer:
    name: Open a pull request that adds it to candidate-v0
    needs: release
    runs-on: ubuntu-24.04
    timeout-minutes: 30
    permissions:
      contents: write # the branch
      packages: read # the digests of images
      pull-requests: write
    env:
      DOCKER_CONFIG: ${{ github.workspace }}/_output/docker
      GH_TOKEN: ${{ secrets.GITHUB_TOKEN }}
      GIT_AUTHOR_NAME: ${{ github.actor }}
      GIT_AUTHOR_EMAIL: ${{ github.actor }}@users.noreply.github.com
      GIT_COMMITTER_NAME: ${{ github.actor }}
      GIT_COMMITTER_EMAIL: ${{ github.actor }}@users.noreply.github.com
    steps:
      # Credentials are persisted to push the branch, and main is fetched as the base of the pull request.
      - uses: actions/checkout@de0fac2e4500dabe0009e67214ff5f5447ce83dd # v6.0.2
        with:
          fetch-depth: 0
      - uses: actions/setup-go@4b73464bb391d4059bd26b0524d20df3927bd417 # v6.3.0
        with:
          go-version-file: go.mod
          cache: false
      - run: make registry-login
        env:
          REGISTRY_USER: ${{ github.actor }}
          REGISTRY_TOKEN: ${{ secrets.GITHUB_TOKEN }}
      - run: make bundle-release
      - run: make promote-request CHANNEL=candidate-v0
