# Tests. Each run writes its events to _output/test/*.jsonl, which .ci/run counts.

RESULTS := _output/test
# FUZZTIME is how long each fuzz target runs.
FUZZTIME ?= 30s
# FUZZED are the packages whose fuzz targets run.
FUZZED ?= ./...

# The race detector needs its own build of every library. Most of that is generated Kubernetes code.
RACE_BUILD = -gcflags=all=-dwarf=false "-gcflags=k8s.io/...=$(QUICK_COMPILE)"

# SKIP_TESTS is a pattern for tests to leave out, with which release-check resumes a target.
SKIP_TESTS ?=
TEST_FORMAT := pkgname

# gotest NAME DIRECTORY ARGUMENTS
gotest = mkdir -p $(RESULTS) && cd $(2) && $(if $(filter -race,$(3)),CGO_ENABLED=1) $(TOOL_gotestsum) --format $(TEST_FORMAT) --format-hide-empty-pkg --jsonfile $(abspath $(RESULTS))/$(1).jsonl -- $(if $(SKIP_TESTS),-skip "$(SKIP_TESTS)") $(if $(filter -race,$(3)),$(RACE_BUILD)) $(3)

# KEELSON_S3_SERVER is the versitygw binary that tests start as their S3 server.
test-unit test-race test-slow test-mysql: export KEELSON_S3_SERVER ?= $(TOOL_versitygw)

##@ Test

.PHONY: test
test: test-unit test-modules e2e-core ## Run the unit and integration tests, and the core end-to-end tests.
	@echo "test: passed"

# SLOW_TESTS are the fault tests of the main module that test-slow runs instead of test-unit.
SLOW_TESTS := $(shell sed 's/\#.*//' test/slow-tests.txt | xargs | tr ' ' '|')

# RACED are the packages that test-unit runs with the race detector. It is too slow for all, so test-race covers the
# others. The tests of cmd/manager run the controllers with their queues.
RACED := ./cmd/manager ./internal/instance $(addprefix ./internal/instance/,client component role server supervisor) \
	$(addprefix ./internal/,kube/lanes kube/leader mysql/relay follow/feed backup/objectstore follow/importer/agent follow/site/agent follow/site/link)
# CLOUD_CLIENTS use the libraries of clouds, and are tested without a network.
CLOUD_CLIENTS := ./internal/backup/objectstore
REUSE_DATADIRS = -exec $(ROOT)/hack/reuse-datadirs
UNIT_FLAGS = -shuffle=on -timeout 70m -skip '^($(SLOW_TESTS))$$'
# packages_except lists the packages of the main module without archtest and the given ones.
packages_except = $$(go list ./... | grep -vxF "$$(go list ./internal/testing/archtest $(1))")
# test/devcluster builds kube-apiserver, etcd and mysqld once per machine.
export_servers = assets="$${KUBEBUILDER_ASSETS:-$$($(DEVCLUSTER) assets)}"; \
	mysql="$${KEELSON_MYSQL_BIN:-$$($(DEVCLUSTER) mysql-bin --series '$(MYSQL_SERIES)')}"; \
	export KUBEBUILDER_ASSETS="$$assets" KEELSON_MYSQL_BIN="$$mysql"

# The slowest packages are listed first, so that neither runs alone at the end.
.PHONY: test-unit
test-unit: $(TOOL_gotestsum) $(TOOL_versitygw) ## Run the tests of the main module, with real mysqld, API and S3 servers.
	$(export_servers); $(call gotest,unit,.,$(REUSE_DATADIRS) $(UNIT_FLAGS) ./internal/instance/instancetest ./internal/controller/mysqlcluster $(call packages_except,$(RACED)))
	$(export_servers); $(call gotest,unit-race,.,-race $(REUSE_DATADIRS) $(UNIT_FLAGS) $(filter-out $(CLOUD_CLIENTS),$(RACED)))
	if hack/loopback-only true; then $(call gotest,unit-stores,.,-race -exec $(ROOT)/hack/loopback-only $(UNIT_FLAGS) $(CLOUD_CLIENTS)); \
	else echo "NOT RUN: the tests of $(CLOUD_CLIENTS)"; [ -z "$${CI:-}" ]; fi
	$(call gotest,archtest,.,-count=1 ./internal/testing/archtest)
	@$(MAKE) --no-print-directory fuzz FUZZED=./internal/mysql/gtid FUZZTIME=1x # exercises the target that the nightly workflow runs

.PHONY: debian-packages
debian-packages: ## Install the Debian packages that the tests need, and those in ALSO (root).
	apt-get update
	sed 's/#.*//' hack/debian-packages.txt | xargs apt-get install -y --no-install-recommends $(ALSO)

.PHONY: test-race
test-race: $(TOOL_gotestsum) $(TOOL_versitygw) ## Run the race detector on the packages that test-unit runs without it.
	$(export_servers); $(call gotest,race,.,-race $(REUSE_DATADIRS) $(UNIT_FLAGS) $(call packages_except,$(RACED)))

# Without SLOW_FLAGS the tests run without the race detector, which is faster.
SLOW_FLAGS ?= -race

.PHONY: test-slow
test-slow: $(TOOL_gotestsum) $(TOOL_versitygw) ## Run the slow fault tests that test/slow-tests.txt lists (TESTS=…).
	$(export_servers); \
	$(call gotest,slow,.,$(SLOW_FLAGS) -shuffle=on -timeout 90m -run '$(or $(TESTS),^($(SLOW_TESTS))$$)' ./internal/instance/... ./internal/controller/... ./internal/follow/importer/... ./internal/backup/engine)

.PHONY: test-limits
test-limits: TEST_FORMAT = standard-verbose
test-limits: $(TOOL_gotestsum) ## Run heavy work on real servers under memory and CPU limits, without Kubernetes (root).
	mysql="$${KEELSON_MYSQL_BIN:-$$($(DEVCLUSTER) mysql-bin --series '$(MYSQL_SERIES)')}"; export KEELSON_MYSQL_BIN="$$mysql"; \
	$(call gotest,limits,.,-tags e2e -count=1 -parallel 1 -timeout 120m -run '$(or $(TESTS),^TestLimits)' ./internal/instance/instancetest)

# Increase the number when the packages change.
GUEST := $(KEELSON_CACHE)/components/guest-1

$(GUEST):
	hack/unpack-debian $@ 'qemu-system-x86 qemu-system-common qemu-system-data seabios linux-image-amd64' busybox-static

.PHONY: test-cgroup2
test-cgroup2: $(GUEST) $(TOOL_gotestsum) ## Run the instance manager and mysqld under cgroup v2, in an emulated machine (Debian on amd64).
	mysql="$$($(DEVCLUSTER) mysql-bin --series 9.7)"; export GUEST='$(GUEST)' KEELSON_MYSQL_BIN="$$mysql"; \
	$(call gotest,cgroup2,.,-tags e2e -count=1 -timeout 50m -exec $(ROOT)/hack/in-guest -run '^TestCgroup2' ./internal/instance/instancetest -wait 10m)

# MYSQL_TESTED are the packages whose tests use a real mysqld.
MYSQL_TESTED := ./internal/mysql/gtid ./internal/mysql/mycnf ./internal/mysql/... ./internal/pki ./internal/instance/... ./internal/backup/undo ./internal/autopilot/indexes ./internal/follow/feed ./internal/follow/importer/copier
# TESTS is a pattern that selects tests by name.
TESTS ?=

.PHONY: test-mysql
test-mysql: $(TOOL_gotestsum) $(TOOL_versitygw) ## Run only the tests that use a real mysqld (MYSQL_SERIES=8.4 for the other series).
	mysql="$${KEELSON_MYSQL_BIN:-$$($(DEVCLUSTER) mysql-bin --series '$(MYSQL_SERIES)')}"; export KEELSON_MYSQL_BIN="$$mysql"; \
	$(call gotest,mysql-$(MYSQL_SERIES),.,$(REUSE_DATADIRS) -shuffle=on -timeout 40m $(if $(TESTS),-run '$(TESTS)') $(MYSQL_TESTED))

# install_series installs every series, and makes the newest the default of the tests.
install_series = for series in 8.0 8.4 9.7; do $(call mysql_bin,KEELSON_MYSQL_BIN,'$$series'); done

.PHONY: mysql-series
mysql-series: needs-micromamba
	$(install_series)

.PHONY: test-way-back
test-way-back: needs-micromamba $(TOOL_gotestsum) ## Replicate from each MySQL series to the previous one (needs micromamba).
	$(install_series); $(call gotest,way-back,.,-count=1 -run '^TestGeneratedSchemasReach' ./internal/instance/instancetest)

# OLDEST_SOURCE is conda-forge's release of the oldest MySQL series that the feed reads.
OLDEST_SOURCE := 5.7.20
OLDEST_SOURCE_DIR := $(KEELSON_CACHE)/components/mysql-$(OLDEST_SOURCE)

$(OLDEST_SOURCE_DIR)/installed:
	@command -v micromamba >/dev/null || { echo "NOT RUN: MySQL $(OLDEST_SOURCE) comes from conda-forge; install micromamba (https://mamba.readthedocs.io)" >&2; exit 1; }
	rm -rf $(@D); mkdir -p $(@D); work=$$(mktemp -d $(@D)/building.XXXXXX); trap 'rm -rf "$$work"' EXIT; \
	micromamba create --yes --quiet --override-channels --channel conda-forge --root-prefix "$$work/mamba" \
		--prefix $(@D)/environment mysql=$(OLDEST_SOURCE) && touch $@

.PHONY: test-feed
test-feed: $(OLDEST_SOURCE_DIR)/installed $(TOOL_gotestsum) ## Test the feed and the importer with a MySQL 5.7 source (needs micromamba).
	mysql="$${KEELSON_MYSQL_BIN:-$$($(DEVCLUSTER) mysql-bin --series '$(MYSQL_SERIES)')}"; \
	export KEELSON_MYSQL_BIN="$$mysql" KEELSON_FEED_SOURCE_BIN='$(OLDEST_SOURCE_DIR)/environment/bin'; \
	$(call gotest,feed,.,-count=1 ./internal/follow/feed)
	mysql="$$($(DEVCLUSTER) mysql-bin --series 8.4)"; \
	export KEELSON_MYSQL_BIN="$$mysql" KEELSON_FEED_SOURCE_BIN='$(OLDEST_SOURCE_DIR)/environment/bin'; \
	$(call gotest,importer,.,-count=1 ./internal/follow/importer/copier ./internal/mysql/tables)

# OLDEST_KUBERNETES is conda-forge's release of the oldest supported Kubernetes version.
OLDEST_KUBERNETES := 1.30.3
OLDEST_APISERVER := $(KEELSON_CACHE)/components/kube-apiserver-$(OLDEST_KUBERNETES)/kube-apiserver

$(OLDEST_APISERVER):
	@command -v micromamba >/dev/null || { echo "NOT RUN: Kubernetes $(OLDEST_KUBERNETES) comes from conda-forge; install micromamba (https://mamba.readthedocs.io)" >&2; exit 1; }
	mkdir -p $(@D); work=$$(mktemp -d $(@D)/building.XXXXXX); trap 'rm -rf "$$work"' EXIT; \
	micromamba create --yes --quiet --override-channels --channel conda-forge --root-prefix "$$work/mamba" \
		--prefix "$$work/environment" kubernetes-server=$(OLDEST_KUBERNETES); \
	mv "$$work/environment/bin/kube-apiserver" $@

.PHONY: test-oldest-kubernetes
test-oldest-kubernetes: $(OLDEST_APISERVER) $(TOOL_gotestsum) ## Apply the CRDs and samples to the oldest supported API server (needs micromamba).
	assets="$${KUBEBUILDER_ASSETS:-$$($(DEVCLUSTER) assets)}"; \
	export KUBEBUILDER_ASSETS="$$assets" TEST_ASSET_KUBE_APISERVER='$(OLDEST_APISERVER)'; \
	$(call gotest,oldest-kubernetes,.,-count=1 ./internal/testing/kubeapi -args -oldest)

# The race detector would compile the Kubernetes libraries once more for each module, and only the development cluster
# has concurrent code.
.PHONY: test-modules
test-modules: $(TOOL_gotestsum) ## Run the tests of the Go modules under test/, except that of test-publish.
	packages="$$(go list -C test/devcluster ./... | grep -v '/internal/publish$$')"; \
	$(call gotest,devcluster,test/devcluster,-race -shuffle=on -timeout 30m $$packages)
	$(foreach module,$(filter-out . test/devcluster,$(MODULES)),( $(call gotest,$(notdir $(module)),$(module),-shuffle=on -timeout 30m ./...) );)

.PHONY: test-publish
test-publish: $(TOOL_gotestsum) $(TOOL_operator-sdk) $(TOOL_opm) $(TOOL_helm) $(TOOL_kube-score) ## Run the release workflows against a local registry.
	$(call gotest,publish,test/devcluster,-count=1 -timeout 30m ./internal/publish)

# SEEDS is the number of scenarios, starting at SEED. A failing scenario is minimized before it is printed.
SEEDS ?= 100000
SEED ?= 0

.PHONY: simulate
simulate simulate-lifecycle test-large-store: TEST_FORMAT = standard-verbose
simulate: $(TOOL_gotestsum) ## Run SEEDS=100000 simulated fault scenarios against the planner.
	$(call gotest,simulate,.,-count=1 -timeout 0 -run '^TestSimulation$$' ./internal/cluster/planner/plannertest -seeds $(SEEDS) -seed $(SEED))
	$(call gotest,simulate-sites,.,-count=1 -timeout 0 -run '^TestSimulation' ./internal/follow/site -seeds $$(($(SEEDS) / 100 + 1)))

.PHONY: simulate-lifecycle
simulate-lifecycle: $(TOOL_gotestsum) ## Run SEEDS=100000 simulated scenarios of overlapping operations.
	$(call gotest,$@,.,-count=1 -timeout 0 -run '^TestSimulation$$' ./internal/cluster/operation/lifecycletest -seeds $(SEEDS) -seed $(SEED))

# In the planner files that decide elections and the in-sync set, a test must detect every mutated condition. A mutation
# that changes nothing means that the condition is redundant.
MUTATED := election failover isolation switchover members acklist primary detection adopt repair cooldown
MUTATE := $(ROOT)/_output/mutate

.PHONY: mutate
mutate: ## Run mutation tests on the planner's election and in-sync set logic.
	@rm -rf $(MUTATE) && mkdir -p $(MUTATE)
	go run ./hack/mutate $(MUTATE) internal/cluster/planner $(MUTATED:%=%.go)
	go test -c -overlay $(MUTATE)/overlay.json -o $(MUTATE)/test ./internal/cluster/planner
	cd internal/cluster/planner && $(MUTATE)/test >$(MUTATE)/log || { cat $(MUTATE)/log; exit 1; }
	@cd internal/cluster/planner && seq "$$(wc -l <$(MUTATE)/mutants)" | xargs -P "$$(getconf _NPROCESSORS_ONLN)" -I% sh -c \
		'if MUTANT=% $(MUTATE)/test -test.failfast -test.timeout=1m >/dev/null 2>&1; then sed -n %p $(MUTATE)/mutants; fi' >$(MUTATE)/survivors
	@echo "$$(wc -l <$(MUTATE)/mutants) mutants, $$(wc -l <$(MUTATE)/survivors) survived"
	@! grep . $(MUTATE)/survivors

# COVERED is the minimum statement coverage of the planner, in percent.
COVERED := 95

.PHONY: cover-planner
cover-planner: ## Check the planner's statement coverage.
	@mkdir -p _output
	go test -count=1 -coverpkg=./internal/cluster/planner -coverprofile=_output/planner.cover ./internal/cluster/planner ./internal/cluster/planner/plannertest
	@go tool cover -func=_output/planner.cover | awk '$$3 + 0 < 80 && !/^total/ {print} \
		/^total/ {print "planner coverage is " $$3 ", the minimum is $(COVERED)%"; exit $$3 + 0 < $(COVERED)}'

# go list cannot list fuzz targets, but go test -list can.
.PHONY: fuzz
fuzz: ## Run every fuzz target for FUZZTIME.
	go test -list '^Fuzz' $(FUZZED) | awk '/^Fuzz/ {names[n++] = $$1; next} $$1 == "ok" {for (i = 0; i < n; i++) print $$2, names[i]; n = 0}' | \
	while read -r package name; do \
		echo "== $$package $$name"; \
		go test -run '^$$' -fuzz "^$$name\$$" -fuzztime $(FUZZTIME) "$$package" </dev/null; \
	done

.PHONY: test-large-store
test-large-store: $(TOOL_gotestsum) ## Count requests and memory on a generated store of 30 days and 2 TB backups; test-unit uses a hundredth.
	$(call gotest,large-store,.,-p 1 -count=1 -timeout 60m -run '^Test(LargeStore|CompactionLeavesFewObjects)' \
		./internal/backup/archive ./internal/backup/engine ./internal/backup/repository -args -full-size)
