# `make` lists the common targets, and `make help-all` all of them. Each topic has its own file in make/.

SHELL := bash
.SHELLFLAGS := -eu -o pipefail -c
.DEFAULT_GOAL := help
.DELETE_ON_ERROR:
MAKEFLAGS += --no-builtin-rules
ROOT := $(CURDIR)
# The default Go installation directory is missing from the secure_path of sudo.
ifeq ($(shell command -v go),)
export PATH := $(PATH):/usr/local/go/bin
endif
# Go compiles a package again for each value of CGO_ENABLED and -trimpath, and the Kubernetes libraries take minutes.
# Everything uses those of the operator's image, except tests with the race detector, which needs cgo.
export CGO_ENABLED := 0
# make check runs go vet. The subset that go test runs would analyze every library once more.
export GOFLAGS := $(filter-out -trimpath -vet=off,$(shell PATH='$(PATH)' go env GOFLAGS 2>/dev/null)) -trimpath -vet=off

# VERSION is the release version of the images, the manifests and the binaries.
VERSION ?= 0.6.0
# make/images.mk holds all names of images.
include make/images.mk
# IMG is the operator's image.
IMG ?= $(OPERATOR_IMAGE):v$(VERSION)
# PLATFORMS are the platforms that images are built for.
PLATFORMS ?= linux/amd64,linux/arm64

include make/tools.mk make/generate.mk make/check.mk make/test.mk make/copies.mk make/plain.mk make/audit.mk make/stores.mk make/e2e.mk make/deploy.mk make/devcluster.mk make/olm.mk make/chart.mk make/release.mk make/compat.mk make/site.mk

##@ General

COMMON_TARGETS := help-all build install-plugin run clean generate check fmt lint test test-unit simulate \
	quickstart e2e-core e2e-heavy deploy undeploy cluster-up cluster-down images site

# list_targets prints the given targets under their headings, or all targets.
list_targets = awk -v only='$(1)' 'BEGIN {FS = ":.*\#\#"; print "Usage: make TARGET"} \
	/^\#\#@/ {heading = "\n" substr($$0, 5) "\n"} \
	/^[a-zA-Z0-9_-]+:.*\#\#/ && (only == "" || index(" " only " ", " " $$1 " ")) \
		{printf "%s  %-24s %s\n", heading, $$1, $$2; heading = ""}' $(MAKEFILE_LIST)

.PHONY: help help-all
help: ## List the common targets.
	@$(call list_targets,$(COMMON_TARGETS))
help-all: ## List all targets.
	@$(call list_targets,)

GO_BUILD = go build -ldflags "-s -w -X main.version=$(VERSION)"

.PHONY: build
build: ## Build the binaries into bin/.
	$(GO_BUILD) -o bin/ ./cmd/...

# PLUGIN_DIR must be on the PATH, where kubectl looks for plugins.
PLUGIN_DIR ?= $(or $(shell PATH='$(PATH)' go env GOBIN),$(shell PATH='$(PATH)' go env GOPATH)/bin)

.PHONY: install-plugin
install-plugin: ## Install `kubectl mysql` and its shell completion into PLUGIN_DIR (GOBIN or ~/go/bin).
	@mkdir -p '$(PLUGIN_DIR)'
	$(GO_BUILD) -o '$(PLUGIN_DIR)/' ./cmd/kubectl-mysql
	install -m 755 cmd/kubectl-mysql/kubectl_complete-mysql '$(PLUGIN_DIR)/'
	@command -v kubectl-mysql >/dev/null || echo "add $(PLUGIN_DIR) to your PATH, so that kubectl finds it"

.PHONY: run
run: install ## Run the operator on this machine against the current kubeconfig.
	OPERATOR_IMAGE=$${OPERATOR_IMAGE:-$(IMG)} go run ./cmd/manager operator --zap-devel

.PHONY: clean
clean: ## Remove build output in the checkout. Caches outside it are kept.
	rm -rf bin dist _output
