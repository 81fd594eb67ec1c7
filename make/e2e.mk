# Tests and benchmarks on a real Kubernetes cluster. Without E2E_KUBECONFIG they start the development cluster.

E2E_KUBECONFIG ?=
E2E_MYSQL_VERSION ?=
# E2E_STORAGE_CLASS names a StorageClass that enforces sizes and allows expansion, if the default one does not.
E2E_STORAGE_CLASS ?=
# RUNS is the number of repetitions of a benchmark.
RUNS ?= 5
# PEER_RUNS is the number of repetitions for Group Replication, whose failovers take a minute each.
PEER_RUNS ?= $(RUNS)
# FAULTS selects the faults of bench-failover by name: FAULTS="planned|switchover".
FAULTS ?=

# on_cluster COMMANDS runs the commands with hack/on-cluster.
on_cluster = hack/on-cluster '$(DEVCLUSTER_NAME)' bash -euo pipefail -c '$(1)'

##@ On a real Kubernetes cluster

.PHONY: quickstart
quickstart: ## Create a replicated MySQL cluster from scratch (INSTALL=olm; ROUTER=1; KIND=… for kind; KUBECONTEXT=… IMAGE_REGISTRY=… for an existing Kubernetes cluster).
	KUBECONTEXT='$(KUBECONTEXT)' IMAGE_REGISTRY='$(if $(KUBECONTEXT),$(IMAGE_REGISTRY))' hack/quickstart

KIND_VERSION := v0.33.0

.PHONY: test-kind
test-kind: docker-daemon ## Run the quickstart on a new kind cluster, with the official MySQL image.
	GOBIN='$(ROOT)/_output/kind' go install sigs.k8s.io/kind@$(KIND_VERSION)
	export PATH="$(ROOT)/_output/kind:$$PATH" KUBECONFIG='$(ROOT)/_output/kind/kubeconfig'; kind create cluster --name keelson-test; \
	trap 'kind delete cluster --name keelson-test' EXIT; $(MAKE) --no-print-directory quickstart KIND=keelson-test ROUTER=1

E2E_GROUPS := $(shell awk '/^[a-z]/ {print "e2e-" $$1}' test/e2e/groups.txt)
# group_tests is the pattern for the tests of the target's group.
group_tests = ^Test($(shell sed -n 's/^$(@:e2e-%=%)  *//p' test/e2e/groups.txt | tr ' ' '|'))
run_group = $(call on_cluster,$(call gotest,$@,.,-tags e2e -count=1 -timeout 90m -run "$(or $(TESTS),$(group_tests))" ./test/e2e $(GROUP_FLAGS)))
GROUP_FLAGS = -sites.switchovers $(SWITCHOVERS) -heavy.kills $(HEAVY_KILLS) -heavy.partitions $(HEAVY_PARTITIONS) \
	-heavy.warehouses $(HEAVY_WAREHOUSES) -heavy.bulk-mb $(HEAVY_BULK_MB) -heavy.consumer-kills $(CONSUMER_KILLS)
# SWITCHOVERS is the number of switchovers between sites, by stream and by archive.
SWITCHOVERS ?= 10
# HEAVY_KILLS and HEAVY_PARTITIONS are the faults of e2e-heavy-faults. HEAVY_WAREHOUSES is the size of TPC-C.
HEAVY_KILLS ?= 30
HEAVY_PARTITIONS ?= 5
HEAVY_WAREHOUSES ?= 1
# CONSUMER_KILLS is the number of kills in e2e-heavy-consumers.
CONSUMER_KILLS ?= 20
# UNSUPPORTED has the commits of the releases before those in RELEASED that had volumes.
UNSUPPORTED := 0.2.0=1bd0e48 0.3.0=2a4b9bfa 0.4.0=7da5ed8d
VOLUMES_OF ?= 0.2.0 0.3.0 0.4.0
# HEAVY_BULK_MB is the size of the LOAD DATA in e2e-heavy-limits.
HEAVY_BULK_MB ?= 1610

# The groups share a cluster, so they must not run in parallel.
.PHONY: e2e
e2e: ## Run all groups of end-to-end tests; without E2E_KUBECONFIG, first test-slow and test-devcluster.
	$(MAKE) --no-print-directory --keep-going --jobs=1 TESTS= $(if $(E2E_KUBECONFIG),$(filter-out e2e-import e2e-disaster e2e-drivers e2e-heavy-consumers,$(E2E_GROUPS)),test-slow test-devcluster $(E2E_GROUPS))

.PHONY: $(E2E_GROUPS)
e2e-core: ## Run the short end-to-end tests that CI runs. Every group takes TESTS=….
e2e-failover: ## Kill, freeze and disturb servers and clones under load.
e2e-chaos: ## Inject network, disk and control plane faults under load.
e2e-outages: ## Drain nodes, and lose nodes, pods and the operator.
e2e-lifecycle: ## Test rolling updates, online changes, scaling and read replicas.
e2e-access: ## Test drivers, TLS, users, tenants, schema changes, the plugin and the tutorial.
e2e-backup: ## Test backups and restores.
e2e-snapshots: ## Test VolumeSnapshot backups.
e2e-platforms: ## Test the restore of a namespace, a full node and a blocked restore.
e2e-integrations: $(TOOL_cert-manager) $(TOOL_velero) ## Renew a certificate with cert-manager, and restore a namespace with Velero.
e2e-router: ## Test the router.
e2e-drivers: ## Check that real drivers fail no request in maintenance (DRIVER_SWITCHOVERS=50); needs Node.js 26, a JDK, libhikaricp-java, libmariadb-java, python3-pymysql, php-cli and php-mysql.
e2e-autopilot: ## Test the autopilot, the alerts and the diagnosis; needs sysbench.
e2e-upgrade: needs-micromamba $(TOOL_helm) previous-chart ## Change the version of MySQL and of the operator; needs micromamba.
e2e-rollback: needs-micromamba ## Undo upgrades of MySQL; needs micromamba.
e2e-volumes: ## Open and back up the volumes of releases that are no longer supported (VOLUMES_OF=0.2.0).
e2e-import: needs-micromamba import-sources ## Import MySQL 5.7, 8.0, 8.4 and a WordPress site, and refuse MariaDB; needs micromamba.
e2e-sites: needs-micromamba ## Switch over between sites (SWITCHOVERS=10); needs micromamba.
e2e-heavy-limits: ## Test bulk loads, large rows and a saturated CPU under memory and CPU limits.
e2e-heavy-faults: ## Kill and partition instances, and restore a cluster and its namespace, under the heavy workload (HEAVY_KILLS=30, HEAVY_PARTITIONS=5).
e2e-heavy-consumers: ## Check that real binlog consumers get exactly the history through CONSUMER_KILLS=20 kills and two clones; needs Node.js 26.
e2e-heavy-operations: ## Back up, restore, update, scale and index a cluster under the heavy workload.
e2e-heavy-migrations: needs-micromamba $(OLDEST_SOURCE_DIR)/installed ## Upgrade, import and switch sites under the heavy workload; needs micromamba.
$(filter-out e2e-disaster e2e-drivers e2e-heavy-consumers,$(E2E_GROUPS)): $(TOOL_gotestsum)
	$(run_group)

.PHONY: e2e-heavy
e2e-heavy: ## Run all e2e-heavy-* groups.
	$(MAKE) --no-print-directory --keep-going --jobs=1 TESTS= $(filter e2e-heavy-%,$(E2E_GROUPS))

STRICT_TESTS := ^Test(Core|ImportByClone|Router\b|Platform)

.PHONY: e2e-strict
e2e-strict: ## Run the core, router and platform tests on a development cluster with the strict profile (TESTS=…).
	trap '$(DEVCLUSTER) --name strict down --purge' EXIT; \
	$(MAKE) --no-print-directory e2e-platforms DEVCLUSTER_NAME=strict STRICT=1 E2E_KUBECONFIG= TESTS='$(or $(TESTS),$(STRICT_TESTS))'

SECOND_CLUSTER = $(DEVCLUSTER_NAME)-west

e2e-disaster: $(TOOL_gotestsum) ## Test sites with faults and forced promotions, also on a second development cluster.
	trap '$(DEVCLUSTER) --name $(SECOND_CLUSTER) down --purge' EXIT; NODES=1 hack/on-cluster '$(SECOND_CLUSTER)' true; \
	E2E_SECOND_KUBECONFIG="$$($(DEVCLUSTER) --name '$(SECOND_CLUSTER)' kubeconfig)" $(run_group)

# hack/on-cluster builds these parts only for the targets that need them.
e2e-upgrade e2e-rollback e2e-import e2e-sites e2e-heavy-migrations: export LOAD_MYSQL_VERSIONS = 1
e2e-import e2e-sites: export MYSQL_VERSIONS = 8.4.2
e2e-heavy-migrations: export MYSQL_VERSIONS = 8.0.32 8.4.2
e2e-upgrade: export LOAD_PREVIOUS_RELEASE = 1
e2e-volumes: export LOAD_RELEASES = $(filter $(addsuffix =%,$(VOLUMES_OF)),$(UNSUPPORTED))
e2e-upgrade: export E2E_HELM = $(TOOL_helm)
e2e-upgrade: export E2E_PREVIOUS_CHART = $(PREVIOUS_CHART)
e2e-integrations: export E2E_CERT_MANAGER = $(TOOL_cert-manager)
e2e-integrations: export E2E_VELERO = $(TOOL_velero)
e2e-access: export LOAD_TOOLKIT = 1
e2e-lifecycle e2e-router: export ADDONS = kube-router,metrics-server
e2e-snapshots bench-snapshot: export ADDONS = kube-router,snapshotter
e2e-import e2e-heavy-migrations: export E2E_IMPORT_57_BIN = $(OLDEST_SOURCE_DIR)/environment/bin
e2e-import: export E2E_IMPORT_DEBIAN = $(IMPORT_DEBIAN)

.PHONY: needs-micromamba
needs-micromamba:
	@[ '$(E2E_KUBECONFIG)' ] || command -v micromamba >/dev/null || \
		{ echo "NOT RUN: MySQL 8.0 and 8.4 come from conda-forge; install micromamba (https://mamba.readthedocs.io)" >&2; exit 1; }

# Increase the number when the packages change.
IMPORT_DEBIAN := $(KEELSON_CACHE)/components/import-debian-1

$(IMPORT_DEBIAN):
	hack/unpack-debian $@ 'mariadb-server-core ^php[0-9.]+-(cgi|common|mysql)$$' 'mariadb-server wordpress wordpress-theme-twentytwentythree'

# DRIVER_SWITCHOVERS is the number of switchovers in e2e-drivers.
DRIVER_SWITCHOVERS ?= 50
NODE_DRIVERS := $(KEELSON_CACHE)/components/node-drivers

$(NODE_DRIVERS)/installed: test/e2e/testdata/drivers/package.json
	@command -v npm >/dev/null || { echo "NOT RUN: mysql2 and zongji come from npm; install npm and Node.js $(NODE_VERSION) or newer" >&2; exit 1; }
	rm -rf $(@D); mkdir -p $(@D); cp $< $(@D); \
	npm install --prefix $(@D) --engine-strict --ignore-scripts --no-audit --no-fund --no-update-notifier --loglevel error && touch $@

e2e-drivers: TEST_FORMAT = standard-verbose
e2e-drivers: GROUP_FLAGS = -drivers.switchovers $(DRIVER_SWITCHOVERS)
e2e-drivers: $(TOOL_gotestsum) $(IMPORT_DEBIAN) $(NODE_DRIVERS)/installed
	$(default_mysql_bin); export NODE_PATH='$(NODE_DRIVERS)/node_modules' E2E_IMPORT_DEBIAN='$(IMPORT_DEBIAN)'; $(run_group)

e2e-heavy-consumers: $(TOOL_gotestsum) $(NODE_DRIVERS)/installed
	$(default_mysql_bin); export NODE_PATH='$(NODE_DRIVERS)/node_modules'; $(run_group)

.PHONY: import-sources
import-sources: $(OLDEST_SOURCE_DIR)/installed $(IMPORT_DEBIAN)
	for series in 8.0.33 8.4.2 9.7; do $(DEVCLUSTER) mysql-bin --series "$$series" || exit 1; done

.PHONY: test-rehearsal
test-rehearsal: needs-micromamba $(IMPORT_DEBIAN) $(TOOL_gotestsum) ## Rehearse the upgrade of a WordPress site from MySQL 8.4 to 9.7; needs micromamba.
	for series in 8.4.2 9.7; do $(DEVCLUSTER) mysql-bin --series "$$series" || exit 1; done
	$(call gotest,rehearsal,.,-tags wordpress -count=1 -timeout 20m $(if $(TESTS),-run '$(TESTS)') ./internal/task/rehearse -debian '$(IMPORT_DEBIAN)')

.PHONY: bench-advice
bench-advice: $(IMPORT_DEBIAN) ## Compare advised indexes with those of WordPress and sysbench, without Kubernetes.
	@command -v sysbench >/dev/null || { echo 'bench-advice needs sysbench; on Debian, run: apt-get install sysbench' >&2; exit 1; }
	mysql="$${KEELSON_MYSQL_BIN:-$$($(DEVCLUSTER) mysql-bin --series '$(MYSQL_SERIES)')}"; export KEELSON_MYSQL_BIN="$$mysql"; \
	go test -tags bench -count=1 -timeout 0 -v -run '^TestAdviceBenchmark$$' ./internal/autopilot/indexes -debian '$(IMPORT_DEBIAN)'

.PHONY: e2e-apiserver
e2e-apiserver: ## Run the chaos tests of a slow API server and of a change of leader, and print their times (10 minutes).
	$(call on_cluster,go test -tags e2e -count=1 -timeout 30m -v -run "^TestChaos(SlowAPIServer|PrimaryKilledDuringHandover)$$" ./test/e2e)

.PHONY: evidence
evidence: ## Print the write gaps and thresholds of the last end-to-end runs as a table.
	@echo '| scenario | acknowledged | longest write gap | threshold |'
	@echo '|---|---|---|---|'
	@sed -n 's/.*_test.go:[0-9]*: \(| .* |\)\\n"}$$/\1/p' $(or $(wildcard $(RESULTS)/e2e-*.jsonl),/dev/null)

# KILLS is the number of instances that `make soak` kills.
KILLS ?= 200
# With ACCOUNTS=0, the clients of the soak test and the benchmarks run no account-management statements. Those
# statements block other clients while a replica is lost (ADR 0020).
export ACCOUNTS ?= 1

# The production overlay has two operator pods, because the test also kills the leader.
.PHONY: soak
soak: export OVERLAY = production
soak soak-lifecycle: TEST_FORMAT = standard-verbose
soak: $(TOOL_gotestsum) ## Disrupt random instances under load until KILLS=200 were killed, and check for lost writes. Ctrl-C stops it.
	$(call on_cluster,export KILLS=$(KILLS); $(call gotest,$@,.,-tags e2e -count=1 -timeout 0 -run "^TestSoak$$" ./test/e2e))

# SOAK_TIME is how long `make soak-lifecycle` starts new operations, and SOAK_SEED repeats an earlier run's choices.
SOAK_TIME ?= 45m
SOAK_SEED ?=

.PHONY: soak-lifecycle
soak-lifecycle: $(TOOL_gotestsum) ## Run random overlapping operations under load for SOAK_TIME=45m, and check the writes and three restores.
	$(call on_cluster,export SOAK_TIME=$(SOAK_TIME) SOAK_SEED=$(SOAK_SEED); $(call gotest,$@,.,-tags e2e -count=1 -timeout 0 -run "^TestLifecycleSoak$$" ./test/e2e))

.PHONY: bench-bootstrap
bench-bootstrap: ## Measure the time from apply to Ready, against a plain StatefulSet (RUNS=…).
	$(call on_cluster,RUNS=$(RUNS) go test -tags bench -count=1 -timeout 120m -v -run "^TestBootstrap$$" ./test/bench)

.PHONY: bench-failover
bench-failover: ## Measure the write gap of a failover, against Group Replication (RUNS=…, PEER_RUNS=…, FAULTS=…).
	$(call on_cluster,RUNS=$(RUNS) PEER_RUNS=$(PEER_RUNS) go test -tags bench -count=1 -timeout 0 -v -run "^TestFailover$$/($(FAULTS))" ./test/bench)

# CATCH_UP_SECONDS is how long the load of bench-catch-up runs before the primary is killed, and CATCH_UP_WAIT the longest
# write gap that it measures.
CATCH_UP_SECONDS ?= 300
CATCH_UP_WAIT ?= 2m
# CATCH_UP_ROWS selects rows by name: CATCH_UP_ROWS="hot rows, bound of 2".
CATCH_UP_ROWS ?=
CATCH_UP_FLAGS = -catch-up.time $(CATCH_UP_SECONDS)s -catch-up.wait $(CATCH_UP_WAIT)

.PHONY: bench-catch-up
bench-catch-up: export LOAD_TOOLKIT = 1
bench-catch-up: ## Measure a failover to slow replicas with a low and a high bound, against Group Replication (CATCH_UP_ROWS=…).
	$(call on_cluster,RUNS=1 go test -tags bench -count=1 -timeout 0 -v -run "^TestCatchUp$$/($(CATCH_UP_ROWS))" ./test/bench $(CATCH_UP_FLAGS))

.PHONY: bench-full-speed
bench-full-speed: ## Measure the throughput and a failover under sysbench at full speed, for three bounds (RUNS=…, TESTS=…); needs sysbench.
	$(call on_cluster,RUNS=$(RUNS) go test -tags bench -count=1 -timeout 0 -v -run "^TestFullSpeed$$/($(TESTS))" ./test/bench)

.PHONY: bench-switchover
bench-switchover: ## Measure the write gap and the steps of a switchover (RUNS=…).
	$(call on_cluster,RUNS=$(RUNS) go test -tags bench -count=1 -timeout 0 -v -run "^TestSwitchover$$" ./test/bench)

.PHONY: bench-rollout
bench-rollout: ## Measure the write gap and the duration of a rolling restart, against a switchover (RUNS=…).
	$(call on_cluster,RUNS=$(RUNS) go test -tags bench -count=1 -timeout 0 -v -run "^TestRollout$$" ./test/bench)

.PHONY: bench-router
bench-router: ## Measure switchovers with 2,000 sessions, and node drains with and without the router (RUNS=…, TESTS=…).
	$(call on_cluster,RUNS=$(RUNS) go test -tags bench -count=1 -timeout 0 -v -run "$(or $(TESTS),^TestRouter)" ./test/bench)

.PHONY: bench-warmup
bench-warmup: ## Measure the read latency before and after a rolling update (RUNS=…); needs sysbench.
	$(call on_cluster,RUNS=$(RUNS) go test -tags bench -count=1 -timeout 0 -v -run "^TestReadsAfterUpdate$$" ./test/bench)

# AUTOPILOT_SECONDS is the length of the changing load. AUTOPILOT_RUNS replaces RUNS for the commits.
AUTOPILOT_SECONDS ?= 300
AUTOPILOT_RUNS ?= 2

.PHONY: bench-autopilot
bench-autopilot: ## Measure the autopilot against fixed sizes, and commits with read replicas.
	$(call on_cluster,RUNS=$(AUTOPILOT_RUNS) AUTOPILOT_SECONDS=$(AUTOPILOT_SECONDS) go test -tags bench -count=1 -timeout 0 -v -run "^Test(Autopilot|ReadReplicaCommit)$$" ./test/bench)

.PHONY: bench-commit
bench-commit: ## Measure commit latency and throughput, against other replication modes (RUNS=…, PEER_RUNS=…).
	$(call on_cluster,RUNS=$(RUNS) PEER_RUNS=$(PEER_RUNS) go test -tags bench -count=1 -timeout 0 -v -run "^TestCommit$$" ./test/bench)

.PHONY: bench-rejoin
bench-rejoin: ## Measure how long an old primary takes to rejoin, against a clone, at two data sizes (RUNS=…).
	$(call on_cluster,RUNS=$(RUNS) go test -tags bench -count=1 -timeout 0 -v -run "^TestRejoin$$" ./test/bench)

# BACKUP_MIB lists the sizes of sysbench data that bench-backup measures. BACKUP_SECONDS is the length of each latency
# run, and BACKUP_TRANSACTIONS the length of the replay.
BACKUP_MIB ?= 205 2048
BACKUP_SECONDS ?= 10
BACKUP_TRANSACTIONS ?= 100000
# BACKUP_PAIRS is the number of pairs of latency runs, one with the archiver and one without.
BACKUP_PAIRS ?= 20
# BACKUP_ONLY=1 measures only physical backups. BACKUP_BASELINE is another release's manager binary to compare with.
BACKUP_ONLY ?=
BACKUP_BASELINE ?=
# SNAPSHOT_MIB lists the sizes for bench-snapshot.
SNAPSHOT_MIB ?= $(BACKUP_MIB)

.PHONY: bench-backup
bench-backup: export KEELSON_S3_SERVER ?= $(TOOL_versitygw)
bench-backup: $(TOOL_versitygw) ## Measure backup, restore and replay against mysqldump and mysqlbinlog, then run bench-snapshot (BACKUP_MIB=…).
	@command -v sysbench >/dev/null && command -v zstd >/dev/null || \
		{ echo 'bench-backup needs sysbench and zstd; on Debian, run: apt-get install sysbench zstd' >&2; exit 1; }
	$(GO_BUILD) -o bin/ ./cmd/manager
	mysql="$${KEELSON_MYSQL_BIN:-$$($(DEVCLUSTER) mysql-bin --series '$(MYSQL_SERIES)')}"; export KEELSON_MYSQL_BIN="$$mysql"; \
	go test -tags bench -count=1 -timeout 0 -v -run '^Test$(if $(BACKUP_ONLY),Physical)BackupBenchmark' ./internal/instance/instancetest \
		-backup.manager '$(CURDIR)/bin/manager' -backup.mib '$(BACKUP_MIB)' -backup.seconds '$(BACKUP_SECONDS)' -backup.pairs '$(BACKUP_PAIRS)' \
		-backup.transactions '$(BACKUP_TRANSACTIONS)' -backup.baseline '$(BACKUP_BASELINE)'
	$(if $(BACKUP_ONLY),,$(MAKE) --no-print-directory bench-snapshot)

IMPORT_MIB ?= 1024

.PHONY: bench-import
bench-import: ## Measure an import's copy, following, memory and cutover (IMPORT_MIB=…).
	@command -v sysbench >/dev/null || { echo 'bench-import needs sysbench; on Debian, run: apt-get install sysbench' >&2; exit 1; }
	mysql="$${KEELSON_MYSQL_BIN:-$$($(DEVCLUSTER) mysql-bin --series '$(MYSQL_SERIES)')}"; export KEELSON_MYSQL_BIN="$$mysql"; \
	go test -tags bench -count=1 -timeout 0 -v -run '^TestImportBenchmark' ./internal/follow/importer/copier -import.mib '$(IMPORT_MIB)'
	$(call on_cluster,go test -tags e2e -count=1 -timeout 0 -v -run "^TestImportBesideOtherOperations" ./test/e2e -import.mib $(IMPORT_MIB))

.PHONY: bench-sites
bench-sites: ## Measure a switchover between sites, the standby's lag, and its cost to commits; needs sysbench.
	$(call on_cluster,go test -tags e2e -count=1 -timeout 0 -v -run "^TestSitesBenchmark" ./test/e2e -sites.bench 30s)

# SIZE_MIB is the size of the data in bench-size, which needs about six times as much disk space.
SIZE_MIB ?= 8192

.PHONY: bench-size
bench-size: ## Measure a backup, a lost volume, an update, a failover and a restore under the heavy workload (SIZE_MIB=8192).
	$(call on_cluster,go test -tags e2e -count=1 -timeout 0 -v -run "^TestSizeBenchmark$$" ./test/e2e -size.mib $(SIZE_MIB))

# INTERFACES_ROWS selects rows by name: INTERFACES_ROWS="verify|MySQLUser". With INTERFACES_KEEP=true, the clusters are
# hibernated afterwards, and the next run skips the steps of the setup that are done.
INTERFACES_CLUSTERS ?= small large
INTERFACES_TABLES ?= 20000
INTERFACES_USERS ?= 200
INTERFACES_BACKUPS ?= 500
INTERFACES_ROWS ?=
INTERFACES_KEEP ?= false
# A volume of the default class shows the usage of this machine's disk. From 85%, use INTERFACES_CLASS=keelson-loop.
INTERFACES_CLASS ?=
INTERFACES_FLAGS = -interfaces.clusters "$(INTERFACES_CLUSTERS)" -interfaces.rows "$(INTERFACES_ROWS)" -interfaces.keep=$(INTERFACES_KEEP) \
	-interfaces.tables $(INTERFACES_TABLES) -interfaces.users $(INTERFACES_USERS) -interfaces.backups $(INTERFACES_BACKUPS) -interfaces.class "$(INTERFACES_CLASS)"

.PHONY: bench-interfaces
bench-interfaces: ## Time each plugin command and operation on a small and a large cluster (INTERFACES_ROWS=…, INTERFACES_TABLES=20000).
	$(default_mysql_bin); $(call on_cluster,go test -tags e2e -count=1 -timeout 0 -v -run "^TestInterfacesBenchmark$$" ./test/e2e $(INTERFACES_FLAGS))

.PHONY: bench-snapshot
bench-snapshot: ## Measure a snapshot backup against a physical one, on Kubernetes (SNAPSHOT_MIB=…, RUNS=…).
	$(call on_cluster,RUNS=$(RUNS) BACKUP_MIB="$(SNAPSHOT_MIB)" go test -tags bench -count=1 -timeout 0 -v -run "^TestSnapshotBackup$$" ./test/bench)

# INSIGHT_SECONDS is the scrape interval and the length of each sysbench run, and INSIGHT_ROUNDS the number of pairs of
# runs. INSIGHT_TABLES is the size of the schema for the second measurement of the scrape time.
INSIGHT_SECONDS ?= 15
INSIGHT_ROUNDS ?= 3
INSIGHT_TABLES ?= 10000

.PHONY: bench-insight
bench-insight: ## Measure the cost of the database metrics against mysqld_exporter, without Kubernetes (INSIGHT_ROUNDS=…).
	@command -v sysbench >/dev/null || { echo 'bench-insight needs sysbench; on Debian, run: apt-get install sysbench' >&2; exit 1; }
	mysql="$${KEELSON_MYSQL_BIN:-$$($(DEVCLUSTER) mysql-bin --series '$(MYSQL_SERIES)')}"; export KEELSON_MYSQL_BIN="$$mysql"; \
	go test -tags bench -count=1 -timeout 0 -v -run '^TestInsightBenchmark$$' ./internal/instance/instancetest \
		-insight.seconds '$(INSIGHT_SECONDS)' -insight.rounds '$(INSIGHT_ROUNDS)' -insight.tables '$(INSIGHT_TABLES)'

# VERSUS_SIZES lists memory limits in MiB. VERSUS_OPTIONS passes options to the instance's mysqld, to try other defaults.
VERSUS_SIZES ?= 1024 2048 4096
VERSUS_SECONDS ?= 10
VERSUS_ROUNDS ?= 3

.PHONY: bench-plain
bench-plain: ## Measure an instance against a plain mysqld in the same memory limit, without Kubernetes (root; VERSUS_SIZES=…).
	@for tool in sysbench nbdkit nbdfuse; do command -v $$tool >/dev/null || \
		{ echo "bench-plain needs $$tool; on Debian, run: apt-get install sysbench nbdkit libnbd-bin" >&2; exit 1; }; done
	mysql="$${KEELSON_MYSQL_BIN:-$$($(DEVCLUSTER) mysql-bin --series '$(MYSQL_SERIES)')}"; export KEELSON_MYSQL_BIN="$$mysql"; \
	go test -tags bench -count=1 -parallel 1 -timeout 0 -v -run '^TestPlainBenchmark$$' ./internal/instance/instancetest \
		-versus.sizes '$(VERSUS_SIZES)' -versus.seconds '$(VERSUS_SECONDS)' -versus.rounds '$(VERSUS_ROUNDS)' -versus.options '$(VERSUS_OPTIONS)'

# VERIFY_MIB is the size of the data. A tenth of it is measured too.
VERIFY_MIB ?= 2048

.PHONY: bench-verify
bench-verify: ## Measure the comparison of replicas against pt-table-checksum, without Kubernetes (VERIFY_MIB=…).
	@for tool in sysbench pt-table-checksum; do command -v $$tool >/dev/null || \
		{ echo "bench-verify needs $$tool; on Debian, run: apt-get install sysbench percona-toolkit" >&2; exit 1; }; done
	$(default_mysql_bin); go test -tags bench -count=1 -timeout 0 -v -run '^TestVerificationBenchmark$$' ./internal/instance/instancetest \
		-wait 20m -verify.mib '$(VERIFY_MIB)' -versus.seconds '$(VERSUS_SECONDS)' -versus.rounds '$(VERSUS_ROUNDS)'

.PHONY: bench-consumers
bench-consumers: ## Measure the delay, throughput and memory of the port for binlog consumers, without Kubernetes.
	$(default_mysql_bin); go test -tags bench -count=1 -timeout 20m -v -run '^TestConsumersBenchmark' ./internal/instance/instancetest

.PHONY: bench-relay
bench-relay: ## Measure the relay's throughput against MySQL Router, its memory and moves, without Kubernetes (needs sysbench).
	@command -v sysbench >/dev/null || { echo 'bench-relay needs sysbench; on Debian, run: apt-get install sysbench' >&2; exit 1; }
	$(default_mysql_bin); peer="$$($(DEVCLUSTER) mysql-router)"; \
	go test -tags bench -count=1 -timeout 20m -v -run '$(or $(TESTS),^TestBenchmark)' ./internal/mysql/relay -mysql-router "$$peer"

# FLEET_SIZES lists the numbers of clusters. FLEET_FLAGS passes further flags, such as -fleet.profiles=DIRECTORY.
FLEET_SIZES ?= 100 1000
FLEET_FLAGS ?=

.PHONY: bench-fleet
bench-fleet: ## Measure one operator with many simulated clusters and a real API server, on Linux (FLEET_SIZES=…).
	$(GO_BUILD) -o bin/ ./cmd/manager
	assets="$${KUBEBUILDER_ASSETS:-$$($(DEVCLUSTER) assets)}"; export KUBEBUILDER_ASSETS="$$assets"; \
	go test -tags bench -count=1 -timeout 0 -v -run '^TestFleet$$' ./test/fleet \
		-fleet.manager '$(CURDIR)/bin/manager' -fleet.sizes '$(FLEET_SIZES)' $(FLEET_FLAGS)

.PHONY: cluster-kubeconfig
cluster-kubeconfig:
	@$(DEVCLUSTER) --name '$(DEVCLUSTER_NAME)' kubeconfig

.PHONY: cluster-bin
cluster-bin:
	@$(DEVCLUSTER) $(DEVCLUSTER_FLAGS) kubernetes --bin

.PHONY: cluster-kubernetes
cluster-kubernetes:
	@$(DEVCLUSTER) $(DEVCLUSTER_FLAGS) kubernetes

# Prints the version of this machine's MySQL tree.
.PHONY: mysql-version
mysql-version:
	@"$$($(DEVCLUSTER) mysql-bin --series '$(MYSQL_SERIES)')/mysqld" --no-defaults --version | sed -E 's/.*Ver ([0-9]+\.[0-9]+\.[0-9]+).*/\1/'

.PHONY: version
version:
	@echo $(VERSION)
