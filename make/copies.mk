# Generated schemas go through every path that copies data. See docs/development/copy-tests.md.

# SCHEMAS is the number of seeds, starting at SEED.
SCHEMAS ?= 500
FEATURES ?= all
COPIES ?= cluster import clone tables verify way-back

# The cluster's tests take the longest, so the others run beside them.
copy_runs = $(patsubst import,$(if $(shell command -v micromamba),import-5.7 import-8.0,import-default),$(COPIES))

# mysql_bin VARIABLE SERIES
mysql_bin = $(1)="$$($(DEVCLUSTER) mysql-bin --series '$(2)')"; export $(1)
default_mysql_bin = [ -n "$${KEELSON_MYSQL_BIN:-}" ] || { $(call mysql_bin,KEELSON_MYSQL_BIN,$(MYSQL_SERIES)); }
# copy_test PACKAGE PATTERN
copy_test = go test -count=1 -timeout 0 -v -run '^TestGeneratedSchemas$(2)' ./internal/$(1) \
	-copies.seed '$(SEED)' -copies.schemas '$(SCHEMAS)' -copies.features '$(FEATURES)' 2>&1 | tee $(COPY_LOGS)/$@.log
COPY_LOGS := _output/copies

##@ Test

.PHONY: test-copies
test-copies: ## Send SCHEMAS=500 generated schemas, from SEED=0 on, through backups, restores, imports and a standby.
	@[ -n '$(strip $(COPIES))' ] || { echo "COPIES is empty" >&2; exit 1; }
	@rm -rf $(COPY_LOGS); mkdir -p $(COPY_LOGS)
	@status=0; $(MAKE) --no-print-directory --keep-going --jobs=2 --output-sync=target $(copy_runs:%=copies-%) || status=$$?; \
	grep -ahoE '(total of|NOT RUN:) .*' $(COPY_LOGS)/*.log; exit $$status

.PHONY: $(addprefix copies-,cluster verify way-back tables clone import-default import-5.7 import-8.0)
copies-cluster:
	$(default_mysql_bin); $(call copy_test,instance/instancetest,Survive)

copies-verify:
	$(default_mysql_bin); $(call copy_test,instance/instancetest,Reveal)

copies-way-back:
	if command -v micromamba >/dev/null; then $(install_series); $(call copy_test,instance/instancetest,Reach); \
	else echo "NOT RUN: the way back to MySQL 8.4 and 8.0 needs micromamba" | tee $(COPY_LOGS)/$@.log; fi

copies-tables:
	$(default_mysql_bin); $(call copy_test,backup/undo)

copies-clone:
	$(default_mysql_bin); $(call copy_test,follow/importer/copier,.*Clone)

copies-import-default:
	@echo "NOT RUN: the imports from MySQL 5.7 and 8.0 need micromamba" >$(COPY_LOGS)/not-run.log
	$(default_mysql_bin); $(call copy_test,follow/importer/copier,.*Logical)

copies-import-5.7: $(OLDEST_SOURCE_DIR)/installed
	export KEELSON_FEED_SOURCE_BIN='$(OLDEST_SOURCE_DIR)/environment/bin'; $(call mysql_bin,KEELSON_MYSQL_BIN,8.4); \
	$(call copy_test,follow/importer/copier,.*Logical)

copies-import-8.0:
	$(call mysql_bin,KEELSON_FEED_SOURCE_BIN,8.0); $(call mysql_bin,KEELSON_MYSQL_BIN,9.7); \
	$(call copy_test,follow/importer/copier,.*Logical)
