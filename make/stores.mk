# The tests with Azurite, fake-gcs-server and MinIO. They are not part of make test.

NODE_VERSION := 26
AZURITE_VERSION := 3.38.0
AZURITE := $(KEELSON_CACHE)/components/azurite-$(AZURITE_VERSION)
MINIO_VERSION := 2025.01.20.14.49.07
MINIO := $(KEELSON_CACHE)/components/minio-$(MINIO_VERSION)/minio

$(AZURITE)/installed:
	@command -v npm >/dev/null && node -e 'process.exit(parseInt(process.versions.node) < $(NODE_VERSION) ? 1 : 0)' || \
		{ echo "NOT RUN: Azurite $(AZURITE_VERSION) comes from npm; install npm and Node.js $(NODE_VERSION) or newer" >&2; exit 1; }
	rm -rf $(@D); mkdir -p $(@D); \
	npm install --prefix $(@D) --ignore-scripts --no-audit --no-fund --loglevel error azurite@$(AZURITE_VERSION) && touch $@

$(MINIO):
	@command -v micromamba >/dev/null || { echo "NOT RUN: MinIO $(MINIO_VERSION) comes from conda-forge; install micromamba (https://mamba.readthedocs.io)" >&2; exit 1; }
	mkdir -p $(@D); work=$$(mktemp -d $(@D)/building.XXXXXX); trap 'rm -rf "$$work"' EXIT; \
	micromamba create --yes --quiet --override-channels --channel conda-forge --root-prefix "$$work/mamba" \
		--prefix "$$work/environment" minio-server=$(MINIO_VERSION); \
	mv "$$work/environment/bin/minio" $@

##@ Object stores

.PHONY: test-stores
test-stores: $(MINIO) $(AZURITE)/installed $(TOOL_fake-gcs-server) $(TOOL_versitygw) $(TOOL_gotestsum) ## Back up to Azurite, fake-gcs-server and MinIO (needs micromamba and Node.js 26).
	mysql="$${KEELSON_MYSQL_BIN:-$$($(DEVCLUSTER) mysql-bin --series '$(MYSQL_SERIES)')}"; \
	export KEELSON_MYSQL_BIN="$$mysql" KEELSON_S3_SERVER='$(TOOL_versitygw)' KEELSON_MINIO='$(MINIO)' \
		KEELSON_AZURITE='$(AZURITE)/node_modules/.bin/azurite-blob' KEELSON_FAKE_GCS='$(TOOL_fake-gcs-server)'; \
	$(call gotest,stores,.,-count=1 -timeout 30m -tags stores -exec $(ROOT)/hack/loopback-only -run '^TestStores' ./internal/backup/objectstore ./internal/instance/instancetest)
