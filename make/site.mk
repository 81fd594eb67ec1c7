# The manual as a static site. CI does not build it.

MKDOCS ?= mkdocs

##@ Documentation

.PHONY: site
site: ## Build the manual into _output/site; needs Debian's mkdocs and mkdocs-material.
	@command -v $(MKDOCS) >/dev/null || { echo "mkdocs was not found; run: apt-get install mkdocs mkdocs-material" >&2; exit 1; }
	$(MKDOCS) build --strict
