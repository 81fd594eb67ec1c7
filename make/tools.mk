# Tools. Each is pinned by its own module in tools/<name>, so that its dependencies affect neither other tools nor the
# product. A tool is built once per machine, in a cache directory that is named after a hash of its inputs.

KEELSON_CACHE ?= $(or $(XDG_CACHE_HOME),$(HOME)/.cache)/keelson
TOOLS := $(notdir $(patsubst %/go.mod,%,$(wildcard tools/*/go.mod)))
GO_VERSION := $(shell PATH='$(PATH)' go env GOVERSION 2>/dev/null)

# tool_path NAME is the path of the binary of tools/NAME. Any other commands of that module are in the same directory.
tool_path = $(KEELSON_CACHE)/tools/$(1)-$(shell { echo '$(GO_VERSION)'; cat tools/$(1)/go.mod tools/$(1)/go.sum $(wildcard tools/$(1)/*.go); } | sha256sum | cut -c1-16)/$(1)

# Without this tag, tools that read container images would need C libraries. Other tools ignore it.
TOOL_TAGS := containers_image_openpgp

# Without inlining and debug information, the compiler needs a third less time, and the program runs a little slower.
QUICK_COMPILE := -l -dwarf=false
# tool_gcflags NAME keeps the defaults for a tool that shares compiled libraries with the operator, or that runs for long.
tool_gcflags = $(if $(filter tools/$(1),$(ALIGNED) tools/golangci-lint tools/govulncheck),,$(QUICK_COMPILE))

define tool_rule
TOOL_$(1) := $$(call tool_path,$(1))
$$(TOOL_$(1)):
	@hack/build-tool '$(1)' '$$@' '$(TOOL_TAGS)' '$$(call tool_gcflags,$(1))'
endef
$(foreach tool,$(TOOLS),$(eval $(call tool_rule,$(tool))))
# A file with the final name is complete. Without this, an interrupted make would delete a tool that another make has
# just built.
.PRECIOUS: $(foreach tool,$(TOOLS),$(TOOL_$(tool)))

##@ Tools

.PHONY: tools
tools: $(foreach tool,$(TOOLS),$(TOOL_$(tool))) ## Build every pinned tool into the cache.

# ALIGNED are the modules that link large libraries of the operator, and compile with its versions of them.
ALIGNED := $(addprefix tools/,cert-manager controller-gen fake-gcs-server grpc-health-probe helm kubebuilder olm opm velero versitygw) \
	test/devcluster test/gitops test/heavy test/olm \
	$(addprefix test/devcluster/build/,addons kube-router kubernetes snapshotter)

.PHONY: align-modules
align-modules: ## Give the tools and test modules the library versions of go.mod, so that they share its build cache.
	hack/align-module $(ALIGNED)
