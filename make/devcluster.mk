# The development cluster and the images, without Docker. docs/development/dev-cluster.md explains both.

DEVCLUSTER ?= go run -C test/devcluster ./cmd/devcluster
DEVIMAGES = go run -C test/devcluster ./cmd/images
# DEVCLUSTER_NAME lets CI and a person use clusters of their own side by side.
DEVCLUSTER_NAME ?= dev
DEVCLUSTER_FLAGS = --name '$(DEVCLUSTER_NAME)'
NODES ?= 3
# KUBERNETES is the source of a new cluster's Kubernetes: pinned (built from source; the default, and used by all tests),
# conda-forge (downloaded with micromamba), or fastest (pinned if it is already built, otherwise conda-forge if possible).
KUBERNETES ?=
# ADDONS are the optional add-ons, separated by commas: kube-router (NetworkPolicies) and metrics-server (kubectl top).
# Each is built when it is first requested, and can be added to a running cluster.
ADDONS ?= kube-router
IMAGE_DIR ?= $(CURDIR)/dist/images
# IMAGES are the archives that cluster-load loads. A shell pattern, so that archives which the same run of make has
# just written are found.
IMAGES ?= $(IMAGE_DIR)/*.tar
# MYSQL_SERIES is 9.7, in Debian's build, or 8.4, in conda-forge's, which needs micromamba.
MYSQL_SERIES ?= 9.7
export MYSQL_IMAGE PAUSE_IMAGE

##@ Development cluster

.PHONY: cluster-up
cluster-up: ## Start a Kubernetes of NODES=3 (1 to 7) on this machine (FAST=1: notice dead nodes sooner; OPEN=1: no NetworkPolicies; PROXY_SYNC=50ms: Services follow sooner). Needs root.
	$(DEVCLUSTER) $(DEVCLUSTER_FLAGS) up --nodes $(NODES) --kubernetes '$(KUBERNETES)' --addons '$(ADDONS)' \
		$(if $(FAST),--fast) $(if $(OPEN),--open) $(if $(PROXY_SYNC),--proxy-sync $(PROXY_SYNC))

.PHONY: cluster-down
cluster-down: ## Stop it and leave nothing but its data (PURGE=1: not even that).
	$(DEVCLUSTER) $(DEVCLUSTER_FLAGS) down $(if $(PURGE),--purge)

.PHONY: cluster-load
cluster-load: ## Load what `make images` made (or IMAGES="a.tar b.tar") into its registry.
	$(DEVCLUSTER) $(DEVCLUSTER_FLAGS) load $(abspath $(IMAGES))

.PHONY: cluster-partition
cluster-partition: ## Cut NODE=2 off (DIRECTION=in|out|both, FROM=node1,plane, LOSS=30), or HEAL=1.
	$(DEVCLUSTER) $(DEVCLUSTER_FLAGS) partition --node '$(NODE)' $(if $(DIRECTION),--direction $(DIRECTION)) $(if $(FROM),--from $(FROM)) $(if $(LOSS),--loss $(LOSS)) $(if $(HEAL),--heal)

.PHONY: cluster-latency
cluster-latency: ## Make every packet of NODE=2 late by DELAY=100ms (JITTER=10ms), or HEAL=1.
	$(DEVCLUSTER) $(DEVCLUSTER_FLAGS) latency --node '$(NODE)' $(if $(DELAY),--delay $(DELAY)) $(if $(JITTER),--jitter $(JITTER)) $(if $(HEAL),--heal)

.PHONY: cluster-kill-node
cluster-kill-node: ## Cut the power of NODE=2, or REVIVE=1.
	$(DEVCLUSTER) $(DEVCLUSTER_FLAGS) kill-node --node '$(NODE)' $(if $(REVIVE),--revive)

.PHONY: cluster-stop-api
cluster-stop-api: ## Stop its API server, or START=1.
	$(DEVCLUSTER) $(DEVCLUSTER_FLAGS) stop-api $(if $(START),--start)

.PHONY: cluster-status
cluster-status: ## Show its machines.
	$(DEVCLUSTER) $(DEVCLUSTER_FLAGS) status

.PHONY: cluster-reap
cluster-reap: ## Stop whatever killed runs left behind, of all clusters; data stays.
	$(DEVCLUSTER) reap --all

.PHONY: test-devcluster
test-devcluster: $(TOOL_gotestsum) ## Show on real nodes what the cluster promises (root, 5 minutes).
	$(call gotest,test-devcluster,test/devcluster,-tags devcluster -count=1 -timeout 30m ./e2e)

##@ Images

# The archive is kept out of IMAGE_DIR, so that cluster-load and the quickstart never need it. Prints the image name.
.PHONY: cluster-load-s3
cluster-load-s3: $(TOOL_versitygw)
	@$(DEVIMAGES) s3 --binary '$(TOOL_versitygw)' --image '$(S3_IMAGE)' --out '$(ROOT)/_output/s3.tar' >&2
	@$(DEVCLUSTER) $(DEVCLUSTER_FLAGS) load '$(ROOT)/_output/s3.tar' >&2
	@echo '$(S3_IMAGE)'

.PHONY: images
images: images-operator ## Write the images as OCI archives into dist/images, without Docker.
	$(DEVIMAGES) mysql --series '$(MYSQL_SERIES)' --out '$(IMAGE_DIR)/mysql.tar'

.PHONY: images-operator
images-operator: ## The operator's image only: needs neither root nor Debian's archive.
	$(DEVIMAGES) operator --image '$(IMG)' --version '$(VERSION)' --arch '$(subst linux/,,$(PLATFORMS))' --out '$(IMAGE_DIR)/mysql-operator.tar'

.PHONY: images-local
images-local: ## The same for this machine's architecture only: enough for the development cluster, in half the time.
	$(MAKE) --no-print-directory images PLATFORMS="linux/$$(go env GOARCH)"

# In the project's own registry a tag never changes: whoever forgot IMAGE_REGISTRY would replace a release.
replaces = $(if $(filter-out $(PROJECT_REGISTRY),$(IMAGE_REGISTRY)),--replace)

.PHONY: images-push
images-push: images-operator ## Push the operator's image, without Docker (IMAGE_REGISTRY=…).
	$(DEVIMAGES) push $(replaces) '$(IMAGE_DIR)/mysql-operator.tar'

.PHONY: docker-daemon
docker-daemon:
	@docker info >/dev/null 2>&1 || { echo "no Docker daemon answers here: use 'make images' (and 'make images-push'), which need none" >&2; exit 1; }

.PHONY: docker-build
docker-build: docker-daemon ## Build the operator's image with Docker.
	docker build --build-arg VERSION='$(VERSION)' --build-arg GO_IMAGE='$(GO_IMAGE)' --build-arg BASE_IMAGE='$(BASE_IMAGE)' -t '$(IMG)' .

.PHONY: docker-push
docker-push: docker-daemon ## Push the operator's image with Docker.
	docker push '$(IMG)'

.PHONY: docker-buildx
docker-buildx: docker-daemon ## Build and push the operator's image for PLATFORMS with Docker.
	docker buildx build --push --platform '$(PLATFORMS)' --build-arg VERSION='$(VERSION)' --build-arg GO_IMAGE='$(GO_IMAGE)' --build-arg BASE_IMAGE='$(BASE_IMAGE)' -t '$(IMG)' .

# The operator's image by digest: a name that means just what was built, so that a node never runs an older one.
.PHONY: image-by-digest
image-by-digest:
	@echo "$(OPERATOR_IMAGE)@$$(tar -xOf '$(IMAGE_DIR)/mysql-operator.tar' index.json | grep -o 'sha256:[0-9a-f]*' | head -n 1)"
