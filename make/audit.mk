# The audit test with a real OpenSearch. It is not part of make test.

OPENSEARCH_VERSION := 2.19.1
OPENSEARCH := $(KEELSON_CACHE)/components/opensearch-$(OPENSEARCH_VERSION)

# OpenSearch 2 needs the security manager, which Java 24 has removed.
$(OPENSEARCH)/installed:
	@command -v micromamba >/dev/null || { echo "NOT RUN: OpenSearch $(OPENSEARCH_VERSION) comes from conda-forge; install micromamba (https://mamba.readthedocs.io)" >&2; exit 1; }
	rm -rf $(@D); mkdir -p $(@D); work=$$(mktemp -d $(@D)/building.XXXXXX); trap 'rm -rf "$$work"' EXIT; \
	micromamba create --yes --quiet --override-channels --channel conda-forge --root-prefix "$$work/mamba" \
		--prefix $(@D)/environment opensearch=$(OPENSEARCH_VERSION) openjdk=21 && touch $@

##@ Audit

.PHONY: test-audit
test-audit: $(OPENSEARCH)/installed $(TOOL_gotestsum) ## Send audit records to a real OpenSearch that is stopped for a minute (needs micromamba).
	assets="$${KUBEBUILDER_ASSETS:-$$($(DEVCLUSTER) assets)}"; \
	export KUBEBUILDER_ASSETS="$$assets" KEELSON_OPENSEARCH='$(OPENSEARCH)/environment'; \
	$(call gotest,audit,.,-count=1 -timeout 20m -tags opensearch -run '^TestAuditSurvivesOpenSearchOutage$$' ./cmd/manager)
