# Tools. Each is pinned by its own module in tools/<name>, so that its dependencies affect neither other tools nor the
# product. A tool is built once per machine, in a cache directory that is named after a hash of its inputs.

KEELSON_CACHE ?= $(or $(XDG_CACHE_HOME),$(HOME)/.cache)/keelson
TOOLS := $(notdir $(patsubst %/go.mod,%,$(wildcard tools/*/go.mod)))

# tool_path NAME is the path of the binary of tools/NAME.
tool_path = $(KEELSON_CACHE)/tools/$(1)-$(shell { go env GOVERSION 2>/dev/null || :; cat tools/$(1)/go.mod tools/$(1)/go.sum; } | sha256sum | cut -c1-16)/$(1)

# Without this tag, tools that read container images would need C libraries. Other tools ignore it.
TOOL_TAGS := containers_image_openpgp

# The binary is built under a temporary name and then renamed, so that concurrent builds never see a partial file.
define tool_rule
TOOL_$(1) := $$(call tool_path,$(1))
$$(TOOL_$(1)):
	@echo "building $(1) (once per machine)" >&2
	@mkdir -p $$(@D)
	@CGO_ENABLED=0 nice go build -C tools/$(1) -tags $(TOOL_TAGS) -o $$@.$$$$$$$$ "$$$$(awk '$$$$1 == "tool" {print $$$$2}' tools/$(1)/go.mod)" && mv $$@.$$$$$$$$ $$@
endef
$(foreach tool,$(TOOLS),$(eval $(call tool_rule,$(tool))))
# A file with the final name is complete. Without this, an interrupted make would delete a tool that another make has
# just built.
.PRECIOUS: $(foreach tool,$(TOOLS),$(TOOL_$(tool)))

##@ Tools

.PHONY: tools
tools: $(foreach tool,$(TOOLS),$(TOOL_$(tool))) ## Build every pinned tool into the cache.
