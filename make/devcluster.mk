# The development cluster and the images, without Docker. docs/development/dev-cluster.md explains both.

DEVCLUSTER ?= go run -C test/devcluster ./cmd/devcluster
DEVIMAGES = go run -C test/devcluster ./cmd/images
# Clusters with different values of DEVCLUSTER_NAME run side by side.
DEVCLUSTER_NAME ?= dev
DEVCLUSTER_FLAGS = --name '$(DEVCLUSTER_NAME)'
NODES ?= 3
# KUBERNETES is the source of a new cluster's Kubernetes: pinned (built from source; the default, and used by all
# tests), conda-forge (downloaded with micromamba), or fastest (pinned if it is already built, otherwise conda-forge if
# possible).
KUBERNETES ?=
# ADDONS are the optional add-ons, separated by commas: kube-router (NetworkPolicies), metrics-server (kubectl top) and
# snapshotter (VolumeSnapshots). Each is built when it is first requested, and can be added to a running cluster.
ADDONS ?= kube-router
IMAGE_DIR ?= $(CURDIR)/dist/images
# IMAGES are the archives that cluster-load loads. It is a shell pattern, so that it also matches archives that the same
# make run has just written.
IMAGES ?= $(IMAGE_DIR)/*.tar
# MYSQL_SERIES is 9.7 (Debian's build), or 8.4, 8.0 or a version such as 8.0.33 (conda-forge's builds, which need
# micromamba).
MYSQL_SERIES ?= 9.7
# MYSQL_VERSIONS are the conda-forge builds that cluster-load-mysql loads. The upgrade tests need these.
MYSQL_VERSIONS ?= 8.0.32 8.0.33 8.4.0 8.4.2
export MYSQL_IMAGE PAUSE_IMAGE

##@ Development cluster

# FAST=1 detects dead nodes sooner, OPEN=1 disables NetworkPolicies, and PROXY_SYNC shortens kube-proxy's sync interval.
.PHONY: cluster-up
cluster-up: ## Start a Kubernetes cluster on this machine, as root (NODES=3, ADDONS=…, KUBERNETES=…, FAST=1, OPEN=1, STRICT=1, PROXY_SYNC=50ms).
	$(DEVCLUSTER) $(DEVCLUSTER_FLAGS) up --nodes $(NODES) --kubernetes '$(KUBERNETES)' --addons '$(ADDONS)' \
		$(if $(FAST),--fast) $(if $(OPEN),--open) $(if $(STRICT),--strict) $(if $(PROXY_SYNC),--proxy-sync $(PROXY_SYNC))

.PHONY: cluster-down
cluster-down: ## Stop the cluster. Its data is kept unless PURGE=1.
	$(DEVCLUSTER) $(DEVCLUSTER_FLAGS) down $(if $(PURGE),--purge)

.PHONY: cluster-load
cluster-load: ## Load the archives from `make images` (or IMAGES="a.tar b.tar") into the cluster's registry.
	$(DEVCLUSTER) $(DEVCLUSTER_FLAGS) load $(abspath $(IMAGES))

.PHONY: cluster-partition
cluster-partition: ## Partition NODE=2 (DIRECTION=in|out|both, FROM=node1,plane, LOSS=30), or heal it with HEAL=1.
	$(DEVCLUSTER) $(DEVCLUSTER_FLAGS) partition --node '$(NODE)' $(if $(DIRECTION),--direction $(DIRECTION)) $(if $(FROM),--from $(FROM)) $(if $(LOSS),--loss $(LOSS)) $(if $(HEAL),--heal)

.PHONY: cluster-latency
cluster-latency: ## Delay the packets of NODE=2 by DELAY=100ms (JITTER=10ms), or remove the delay with HEAL=1.
	$(DEVCLUSTER) $(DEVCLUSTER_FLAGS) latency --node '$(NODE)' $(if $(DELAY),--delay $(DELAY)) $(if $(JITTER),--jitter $(JITTER)) $(if $(HEAL),--heal)

.PHONY: cluster-kill-node
cluster-kill-node: ## Power off NODE=2, or power it on with REVIVE=1.
	$(DEVCLUSTER) $(DEVCLUSTER_FLAGS) kill-node --node '$(NODE)' $(if $(REVIVE),--revive)

.PHONY: cluster-stop-api
cluster-stop-api: ## Stop the API server, or start it with START=1.
	$(DEVCLUSTER) $(DEVCLUSTER_FLAGS) stop-api $(if $(START),--start)

.PHONY: cluster-status
cluster-status: ## Show the cluster's machines.
	$(DEVCLUSTER) $(DEVCLUSTER_FLAGS) status

.PHONY: cluster-registry
cluster-registry:
	@$(DEVCLUSTER) $(DEVCLUSTER_FLAGS) status | awk '$$1 == "registry" {print $$2}'

.PHONY: cluster-reap
cluster-reap: ## Stop all clusters, including what killed runs left behind. Data is kept.
	$(DEVCLUSTER) reap --all

.PHONY: test-devcluster
test-devcluster: $(TOOL_gotestsum) ## Test the development cluster itself (root, 5 minutes).
	$(call gotest,test-devcluster,test/devcluster,-tags devcluster -count=1 -timeout 30m ./e2e)

##@ Images

# The archive is kept out of IMAGE_DIR, so that cluster-load and the quickstart never need it. Prints the image name.
.PHONY: cluster-load-s3
cluster-load-s3: $(TOOL_versitygw)
	@$(DEVIMAGES) s3 --binary '$(TOOL_versitygw)' --image '$(S3_IMAGE)' --out '$(ROOT)/_output/s3.tar' >&2
	@$(DEVCLUSTER) $(DEVCLUSTER_FLAGS) load '$(ROOT)/_output/s3.tar' >&2
	@echo '$(S3_IMAGE)'

# Prints the image name.
.PHONY: cluster-load-toolkit
cluster-load-toolkit: ## Load a test image with Debian's percona-toolkit into the cluster's registry.
	@$(DEVIMAGES) percona-toolkit --image '$(TOOLKIT_TEST_IMAGE)' --out '$(ROOT)/_output/percona-toolkit.tar' >&2
	@$(DEVCLUSTER) $(DEVCLUSTER_FLAGS) load '$(ROOT)/_output/percona-toolkit.tar' >&2
	@echo '$(TOOLKIT_TEST_IMAGE)'

# The archives stay in the cache. Prints the versions.
.PHONY: cluster-load-mysql
cluster-load-mysql: ## Load the images of MYSQL_VERSIONS="8.0.32 …" into the cluster's registry; needs micromamba.
	@for version in $(MYSQL_VERSIONS); do \
		archive="$$($(DEVIMAGES) mysql --series "$$version")" && $(DEVCLUSTER) $(DEVCLUSTER_FLAGS) load "$$archive" >&2 || exit 1; \
	done
	@echo '$(MYSQL_VERSIONS)'

.PHONY: images
images: images-operator ## Build the operator and MySQL images as OCI archives in dist/images, without Docker.
	$(DEVIMAGES) mysql --series '$(MYSQL_SERIES)' --out '$(IMAGE_DIR)/mysql.tar'

.PHONY: images-operator
images-operator: ## Build only the operator image, which needs neither root nor Debian packages.
	$(DEVIMAGES) operator --image '$(IMG)' --version '$(VERSION)' --arch '$(subst linux/,,$(PLATFORMS))' --out '$(IMAGE_DIR)/mysql-operator.tar'

.PHONY: images-local
images-local: ## Build the images only for this machine's architecture, for the development cluster.
	$(MAKE) --no-print-directory images PLATFORMS="linux/$$(go env GOARCH)"

# Tags in the project's registry are never overwritten, so that a missing IMAGE_REGISTRY cannot replace a release.
replaces = $(if $(filter-out $(PROJECT_REGISTRY),$(IMAGE_REGISTRY)),--replace)

.PHONY: images-push
images-push: images-operator ## Push the operator's image, without Docker (IMAGE_REGISTRY=…).
	$(DEVIMAGES) push $(replaces) '$(IMAGE_DIR)/mysql-operator.tar'

.PHONY: docker-daemon
docker-daemon:
	@docker info >/dev/null 2>&1 || { echo "no Docker daemon is running: use 'make images' and 'make images-push', which do not need one" >&2; exit 1; }

.PHONY: docker-build
docker-build: docker-daemon ## Build the operator's image with Docker.
	docker build --build-arg VERSION='$(VERSION)' --build-arg GO_IMAGE='$(GO_IMAGE)' --build-arg BASE_IMAGE='$(BASE_IMAGE)' -t '$(IMG)' .

.PHONY: docker-push
docker-push: docker-daemon ## Push the operator's image with Docker.
	docker push '$(IMG)'

.PHONY: docker-buildx
docker-buildx: docker-daemon ## Build and push the operator's image for PLATFORMS with Docker.
	docker buildx build --push --platform '$(PLATFORMS)' --build-arg VERSION='$(VERSION)' --build-arg GO_IMAGE='$(GO_IMAGE)' --build-arg BASE_IMAGE='$(BASE_IMAGE)' -t '$(IMG)' .

# by_digest REPOSITORY ARCHIVE expands in a shell to the name of the archive's image by digest.
by_digest = $(1)@$$(tar -xOf '$(2)' index.json | grep -o 'sha256:[0-9a-f]*' | head -n 1)

# Prints the operator image by digest, so that a node never runs an older build with the same tag.
.PHONY: image-by-digest
image-by-digest:
	@echo "$(call by_digest,$(OPERATOR_IMAGE),$(IMAGE_DIR)/mysql-operator.tar)"
