# Static checks.

VULNDB_DIR = $(dir $(TOOL_vulndb))db
# MODULES are the Go modules with the project's own code. The modules in tools/ only pin programs.
MODULES = . $(patsubst %/go.mod,%,$(wildcard test/*/go.mod))

##@ Check

.PHONY: check
check: drift vet lint lint-modules lint-api lint-proto lint-kustomize lint-chart lint-workflows lint-bundle test-imports vulncheck scan-image scan-bundle ## Run all static checks.
	@echo "check: passed"

# check-ahead fills the caches that check uses, and changes no file of the checkout, so it can run beside tests.
.PHONY: check-ahead
check-ahead: $(foreach tool,operator-sdk golangci-lint kube-api-linter buf kustomize kube-score crd-ref-docs actionlint \
	govulncheck vulndb controller-gen kubebuilder helm opm,$(TOOL_$(tool))) vet lint lint-modules lint-api

.PHONY: check-macos
check-macos: ## Compile the programs for macOS.
	GOOS=darwin GOARCH=arm64 go build ./cmd/...

.PHONY: fmt
fmt: $(TOOL_golangci-lint) ## Format the code.
	$(TOOL_golangci-lint) fmt ./...

.PHONY: vet
vet: ## Run go vet, including code behind build tags.
	go vet ./...
	go vet -tags e2e,bench,olm ./test/...
	go vet -C test/devcluster -tags devcluster ./...

.PHONY: lint
lint: $(TOOL_golangci-lint) ## Lint the code (see .golangci.yml).
	$(TOOL_golangci-lint) run ./...

.PHONY: lint-modules
lint-modules: $(TOOL_golangci-lint) ## Lint the Go modules under test/.
	$(foreach module,$(filter-out .,$(MODULES)),( cd $(module) && $(TOOL_golangci-lint) run -c $(ROOT)/.golangci.yml ./... );)

.PHONY: lint-fix
lint-fix: $(TOOL_golangci-lint) ## Lint and apply automatic fixes.
	$(TOOL_golangci-lint) run --fix ./...

.PHONY: lint-config
lint-config: $(TOOL_golangci-lint) ## Check the linter's configuration.
	$(TOOL_golangci-lint) config path

.PHONY: lint-api
lint-api: $(TOOL_kube-api-linter) ## Lint the API types (see .golangci-kal.yml).
	$(TOOL_kube-api-linter) run -c .golangci-kal.yml ./api/...

.PHONY: lint-proto
lint-proto: $(TOOL_buf) ## Lint the protobuf files.
	$(TOOL_buf) lint

# This also covers the kustomizations that no test installs.
.PHONY: lint-kustomize
lint-kustomize: $(TOOL_kustomize) ## Build every kustomization under config/.
	@mkdir -p _output
	@for file in $$(find config -name kustomization.yaml | sort); do \
		$(TOOL_kustomize) build "$$(dirname "$$file")" > _output/kustomize.yaml || { echo "$$file does not build" >&2; exit 1; }; \
		[ -s _output/kustomize.yaml ] || { echo "$$file builds nothing" >&2; exit 1; }; \
	done

# Optional external linters are disabled, so that the result is the same on every machine.
.PHONY: lint-workflows
lint-workflows: $(TOOL_actionlint) ## Lint the GitHub workflows.
	$(TOOL_actionlint) -shellcheck= -pyflakes=

.PHONY: test-imports
test-imports: ## Check import rules, generated pages, the RBAC list, the workflows and file headers.
	go test -count=1 ./internal/testing/archtest

# The vulnerability database is a pinned Go module, so that the check works without access to the hosted one.
$(VULNDB_DIR)/index/modules.json: $(TOOL_vulndb)
	@rm -rf $(VULNDB_DIR).new $(VULNDB_DIR)
	go mod download -C tools/vulndb golang.org/x/vulndb
	$(TOOL_vulndb) -vulns "$$(go list -C tools/vulndb -m -f '{{.Dir}}' golang.org/x/vulndb)/data/osv" -out $(VULNDB_DIR).new
	@mv $(VULNDB_DIR).new $(VULNDB_DIR)

.PHONY: vulncheck
vulncheck: $(TOOL_govulncheck) $(VULNDB_DIR)/index/modules.json ## Check for known vulnerabilities in reachable code.
	@mkdir -p _output
	$(TOOL_govulncheck) -format json -db "file://$(VULNDB_DIR)" ./... > _output/vulncheck.json
	go run ./hack/vulncheck hack/vulncheck/accepted.txt < _output/vulncheck.json

# SCAN_ARCHIVE is an OCI archive to scan instead of a new build, such as that of `make images-operator`. The new build is
# only for this machine's architecture, which the end-to-end tests compile anyway.
SCAN_ARCHIVE ?=
SCAN_DIR := $(ROOT)/_output/scan

# Unlike vulncheck, this sees the toolchain and the modules that the binary records. The binary is stripped, so govulncheck
# reports every vulnerability of a linked module, whether or not the code reaches it.
.PHONY: scan-image
scan-image: $(TOOL_govulncheck) $(VULNDB_DIR)/index/modules.json ## Scan the operator's image: user, files, modes and known vulnerabilities (SCAN_ARCHIVE=…).
	@rm -rf '$(SCAN_DIR)' && mkdir -p '$(SCAN_DIR)/bin'
	$(if $(SCAN_ARCHIVE),,$(MAKE) --no-print-directory images-operator IMAGE_DIR='$(SCAN_DIR)' PLATFORMS="linux/$$(go env GOARCH)")
	$(DEVIMAGES) scan '$(or $(abspath $(SCAN_ARCHIVE)),$(SCAN_DIR)/mysql-operator.tar)' '$(SCAN_DIR)/bin'
	for program in '$(SCAN_DIR)'/bin/*; do $(TOOL_govulncheck) -mode binary -format json -db "file://$(VULNDB_DIR)" "$$program"; done > '$(SCAN_DIR)/report.json'
	@cat hack/vulncheck/accepted.txt hack/vulncheck/accepted-image.txt > '$(SCAN_DIR)/accepted.txt'
	go run ./hack/vulncheck '$(SCAN_DIR)/accepted.txt' < '$(SCAN_DIR)/report.json'

SCAN_BUNDLE ?= bundle

.PHONY: scan-bundle
scan-bundle: $(TOOL_kube-score) ## Scan the bundle's manifests: kube-score, the restricted Pod Security Standard and risky RBAC permissions.
	go run -C test/olm ./cmd/scan -bundle '$(abspath $(SCAN_BUNDLE))' -kube-score $(TOOL_kube-score) -accepted cmd/scan/accepted.txt
