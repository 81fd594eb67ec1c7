# Installing the operator on the cluster of the current kubeconfig, or of KUBECONTEXT.

KUBECTL ?= kubectl $(if $(KUBECONTEXT),--context $(KUBECONTEXT))
# OVERLAY is development or production.
OVERLAY ?= production
IGNORE_NOT_FOUND ?= true
# BASE_NAME is the image name in the base kustomization, which render replaces.
BASE_NAME = $(shell sed -n 's/^ *newName: *//p' config/manager/kustomization.yaml)
# An image is named by tag or by digest.
IMG_NAME = $(shell printf '%s' '$(IMG)' | sed -E 's/(@sha256:.*|:[^:/]*)$$//')
IMG_AT = $(if $(findstring @,$(IMG)),digest: "$(lastword $(subst @, ,$(IMG)))",newTag: "$(patsubst $(IMG_NAME):%,%,$(IMG))")
# --force-conflicts is needed because an earlier installer, such as OLM, may still own fields of the CRDs, including the
# conversion webhook.
APPLY = $(KUBECTL) apply --server-side --force-conflicts -f

##@ Deploy

.PHONY: install
install: manifests $(TOOL_kustomize) ## Install the CRDs.
	$(TOOL_kustomize) build config/crd | $(APPLY) -

# The finalizers of the custom resources need the operator, so uninstall must run before undeploy. The clusters are
# deleted first, because deletionPolicy BackupThenDelete needs the MySQLBackup CRD for its final backup.
.PHONY: uninstall
uninstall: $(TOOL_kustomize) ## Delete the CRDs and all of their objects. Run it before undeploy.
	$(KUBECTL) delete --ignore-not-found=$(IGNORE_NOT_FOUND) customresourcedefinition mysqlclusters.mysql.keelson.dev
	$(TOOL_kustomize) build config/crd | $(KUBECTL) delete --ignore-not-found -f -

# The image is set in a separate kustomization under _output, so that no tracked file changes.
.PHONY: render
render: $(if $(KUSTOMIZE_BUILD),,$(TOOL_kustomize))
	@mkdir -p _output/deploy
	@printf '%s\n' 'resources: [../../config/overlays/$(OVERLAY)]' 'images:' \
		'- {name: $(BASE_NAME), newName: "$(IMG_NAME)", $(IMG_AT)}' > _output/deploy/kustomization.yaml
	@$(or $(KUSTOMIZE_BUILD),$(TOOL_kustomize) build) _output/deploy > _output/deploy/install.yaml

.PHONY: deploy
deploy: manifests render ## Install the operator (OVERLAY=production|development).
	$(APPLY) _output/deploy/install.yaml

# This needs neither controller-gen nor kustomize, which a first run would have to build.
.PHONY: deploy-committed
deploy-committed:
	$(MAKE) --no-print-directory -o manifests deploy KUSTOMIZE_BUILD='kubectl kustomize'

# STAYS matches the objects that undeploy keeps. Deleting a CRD would delete all of its objects, whose finalizers would
# then wait for the removed operator. Deleting the namespace would delete any clusters in it.
STAYS := /(^|\n)kind: (CustomResourceDefinition|Namespace)\n/
SPLIT = awk 'BEGIN {RS = ORS = "---\n"} $(1)' _output/deploy/install.yaml

.PHONY: undeploy
undeploy: render ## Remove the operator. CRDs, clusters and backups are kept, and `make deploy` adopts them again.
	$(call SPLIT,!$(STAYS)) | $(KUBECTL) delete --ignore-not-found=$(IGNORE_NOT_FOUND) -f -

.PHONY: build-installer
build-installer: manifests render ## Write the operator to dist/install.yaml, and its CRDs and namespace to dist/crds.yaml.
	@mkdir -p dist
	@{ echo '# The CRDs and the namespace of the operator. Deleting them deletes every MySQLCluster.'; $(call SPLIT,$(STAYS)); } > dist/crds.yaml
	@$(call SPLIT,!$(STAYS)) > dist/install.yaml
