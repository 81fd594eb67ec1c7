name: Catalog

# Publishes the catalog image whenever main gets a released bundle or a promotion.
on:
  push:
    branches: [main]
    paths: ["catalog/templates/**", "test/olm/bundles/**"]

permissions: {}

# Runs are serialized, because an older run that finished last would overwrite the newer catalog.
concurrency:
  group: catalog

jobs:
  publish:
    name: Publish the catalog
    runs-on: ubuntu-24.04
    timeout-minutes: 30
    permissions:
      contents: read
      packages: write # the images
    env:
      DOCKER_CONFIG: ${{ github.workspace }}/_output/docker
    steps:
      - uses: actions/checkout@de0fac2e4500dabe0009e67214ff5f5447ce83dd # v6.0.2
        with:
          persist-credentials: false
          fetch-depth: 0 # the images of earlier releases are built from their commits
      - uses: actions/setup-go@4b73464bb391d4059bd26b0524d20df3927bd417 # v6.3.0
        with:
          go-version-file: go.mod
          cache: false
      - run: make registry-login
        env:
          REGISTRY_USER: ${{ github.actor }}
          REGISTRY_TOKEN: ${{ secrets.GITHUB_TOKEN }}
      - run: make olm-push
