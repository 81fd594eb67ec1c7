# The only place with names of container images. Lines are `KEY ?= value`; test/devcluster reads this file too.
# `make IMAGE_REGISTRY=registry.example.com/team …` moves the project's own images elsewhere.
PROJECT_REGISTRY := ghcr.io/keelson-dev
IMAGE_REGISTRY ?= $(PROJECT_REGISTRY)
OPERATOR_IMAGE ?= $(IMAGE_REGISTRY)/mysql-operator
BUNDLE_IMAGE ?= $(IMAGE_REGISTRY)/mysql-operator-bundle
CATALOG_IMAGE ?= $(IMAGE_REGISTRY)/mysql-operator-catalog
# What spec.version means; the development cluster serves Debian's build of MySQL under this name.
MYSQL_IMAGE ?= docker.io/library/mysql
# Holds the namespaces of each pod in the development cluster.
PAUSE_IMAGE ?= docker.io/keelson/pause:1
# The S3 server of the end-to-end tests (tools/versitygw). It exists only in the development cluster's registry.
S3_IMAGE ?= docker.io/keelson/s3-test-server:1
# Builder and base of the ordinary Dockerfile.
GO_IMAGE ?= docker.io/library/golang:1.26.8
BASE_IMAGE ?= gcr.io/distroless/static:nonroot
# Runs the scorecard's tests of the bundle.
SCORECARD_IMAGE ?= quay.io/operator-framework/scorecard-test:v1.42.2
# Unpacks the bundle for them: any image with tar.
UNTAR_IMAGE ?= docker.io/library/busybox:1.36.0
# Builder and base of the catalog's Dockerfile.
OPM_IMAGE ?= quay.io/operator-framework/opm:v1.73.0
