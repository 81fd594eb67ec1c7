# The names of all container images. Lines must have the form `KEY ?= value`, because test/devcluster also reads this
# file. `make IMAGE_REGISTRY=registry.example.com/team …` selects another registry for the project's images.
PROJECT_REGISTRY := ghcr.io/keelson-dev
IMAGE_REGISTRY ?= $(PROJECT_REGISTRY)
OPERATOR_IMAGE ?= $(IMAGE_REGISTRY)/mysql-operator
BUNDLE_IMAGE ?= $(IMAGE_REGISTRY)/mysql-operator-bundle
CATALOG_IMAGE ?= $(IMAGE_REGISTRY)/mysql-operator-catalog
# The image that spec.version selects. The development cluster serves its own MySQL build under this name.
MYSQL_IMAGE ?= docker.io/library/mysql
# The image of examples/schema-change.yaml in the tests, made from Debian's percona-toolkit. It exists only in the
# development cluster's registry.
TOOLKIT_TEST_IMAGE ?= docker.io/keelson/percona-toolkit-test:1
# Holds the namespaces of each pod in the development cluster.
PAUSE_IMAGE ?= docker.io/keelson/pause:1
# The S3 server of the end-to-end tests (tools/versitygw). It exists only in the development cluster's registry.
S3_IMAGE ?= docker.io/keelson/s3-test-server:1
# OLM and its opm in the development cluster (tools/olm, tools/opm). They exist only in its registry. operator-sdk
# looks for opm under this name.
OLM_TEST_IMAGE ?= docker.io/keelson/olm-test:1
OPM_TEST_IMAGE ?= quay.io/operator-framework/opm:latest
# Builder and base images of the Dockerfile.
GO_IMAGE ?= docker.io/library/golang:1.27.5
BASE_IMAGE ?= gcr.io/distroless/static:nonroot
# Runs the scorecard tests of the bundle.
SCORECARD_IMAGE ?= quay.io/operator-framework/scorecard-test:v1.42.2
# Unpacks the bundle for the scorecard tests; any image with tar works.
UNTAR_IMAGE ?= docker.io/library/busybox:1.36.0
# `operator-sdk run bundle` unpacks its catalog in an image of this name. The development cluster serves BusyBox as it.
GUNZIP_IMAGE ?= registry.access.redhat.com/ubi9/ubi:9.7
# Builder and base of the catalog's Dockerfile.
OPM_IMAGE ?= quay.io/operator-framework/opm:v1.73.0
