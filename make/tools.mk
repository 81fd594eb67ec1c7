# Tools. Each is pinned by tools/<name>/go.mod and go.sum, a module of its own so that the
# dependencies of one tool never move those of another, nor the product's. A tool is built once
# per machine, into a folder named after what went into it, outside the checkout.

KEELSON_CACHE ?= $(or $(XDG_CACHE_HOME),$(HOME)/.cache)/keelson
TOOLS := $(notdir $(patsubst %/go.mod,%,$(wildcard tools/*/go.mod)))

# tool_path NAME: where the binary of tools/NAME belongs.
tool_path = $(KEELSON_CACHE)/tools/$(1)-$(shell { go env GOVERSION 2>/dev/null || :; cat tools/$(1)/go.mod tools/$(1)/go.sum; } | sha256sum | cut -c1-16)/$(1)

# Tools that read container images would need C libraries without this tag; the others do not know it.
TOOL_TAGS := containers_image_openpgp

# Built beside its final name and moved there in one step, so that two checkouts
# that build the same tool at once never see half a file.
define tool_rule
TOOL_$(1) := $$(call tool_path,$(1))
$$(TOOL_$(1)):
	@echo "building $(1) (once per machine)" >&2
	@mkdir -p $$(@D)
	@CGO_ENABLED=0 nice go build -C tools/$(1) -tags $(TOOL_TAGS) -o $$@.$$$$$$$$ "$$$$(awk '$$$$1 == "tool" {print $$$$2}' tools/$(1)/go.mod)" && mv $$@.$$$$$$$$ $$@
endef
$(foreach tool,$(TOOLS),$(eval $(call tool_rule,$(tool))))
# A file with the final name is whole. Without this, a make that is interrupted deletes the tool that another one has just built.
.PRECIOUS: $(foreach tool,$(TOOLS),$(TOOL_$(tool)))

##@ Tools

.PHONY: tools
tools: $(foreach tool,$(TOOLS),$(TOOL_$(tool))) ## Build every pinned tool into the cache.
