// SPDX-License-Identifier: Apache-2.0

package archtest

import "slices"

// row lists what the packages of one tree may import from this module, and what they must not depend on, even
// indirectly.
type row struct {
	path  string   // a tree of this module; a * stands for one name
	layer string   // its layer in the import graph
	may   []string // trees of this module that it may import directly, without the parts that have their own row
	ban   []string // import path prefixes, from any module, without the pure packages below them
	why   string
}

// anything, as an entry of may, disables the check of direct imports.
const anything = "anything"

// The layers, lowest first.
const (
	layerAPI           = "API"
	layerVocabulary    = "0 vocabulary"
	layerDecisions     = "1 decisions"
	layerAdapters      = "2 adapters"
	layerOrchestration = "3 orchestration"
	layerOutside       = "tests and tools"
)

var (
	// kubernetes matches every Kubernetes package, including API types.
	kubernetes = []string{"k8s.io/", "sigs.k8s.io/"}
	// clients are the packages that can reach an API server; types and apply configurations cannot.
	clients = []string{"k8s.io/client-go/rest", "k8s.io/client-go/kubernetes", "k8s.io/client-go/dynamic", "sigs.k8s.io/controller-runtime"}
	// outside matches the I/O packages that a pure package must not use.
	outside = []string{"k8s.io/", "sigs.k8s.io/", "database/sql", "net/http", "os/exec"}
	// drivers speak the MySQL protocol. database/sql is not among them: the Prometheus client imports it.
	drivers = []string{"github.com/go-sql-driver/mysql", "github.com/go-mysql-org/go-mysql", self("internal/mysql"), self("internal/backup/engine")}
)

// layers is the table of allowed imports. A package without a row fails the test.
// After a change, run make generate to update docs/development/imports.md, and give the reason in the commit.
var layers = []row{
	{path: "api", layer: layerAPI, ban: []string{"k8s.io/client-go", "sigs.k8s.io/controller-runtime"}, why: "imported by users; types only"},
	{path: "api/*/applyconfiguration", layer: layerAPI, may: []string{"api"}, ban: []string{"sigs.k8s.io/controller-runtime"}, why: "generated"},

	{path: "internal/gtid", layer: layerVocabulary, ban: outside, why: "pure"},
	{path: "internal/naming", layer: layerVocabulary, ban: []string{"sigs.k8s.io/controller-runtime", "database/sql", "net/http"}, why: "names and values only"},
	{path: "internal/version", layer: layerVocabulary, ban: []string{"sigs.k8s.io/controller-runtime", "database/sql", "net/http"}, why: "names and values only"},
	{path: "internal/timezone", layer: layerVocabulary, ban: outside, why: "the content of MySQL's time zone tables"},
	{path: "internal/backoff", layer: layerVocabulary, ban: outside, why: "delays between retries"},
	{path: "internal/textfile", layer: layerVocabulary, ban: outside, why: "the encodings of users' files"},
	{path: "internal/schedule", layer: layerVocabulary, ban: outside, why: "cron schedules in a time zone"},
	{path: "internal/autopilot/signals", layer: layerVocabulary, ban: outside, why: "what instances measure and find for the autopilot"},
	{path: "internal/mysql/identifier", layer: layerVocabulary, ban: outside, why: "quotes names in SQL"},
	{path: "internal/mysql/activity", layer: layerVocabulary, ban: outside, why: "what a pod reports to kubectl mysql top"},
	{path: "internal/backup/history/listing", layer: layerVocabulary, ban: outside, why: "what the archiver's pod reports to kubectl mysql history"},
	{path: "internal/autopilot/index", layer: layerVocabulary, may: []string{"internal/mysql/identifier"}, ban: outside, why: "indexes that are measured on a copy"},
	{path: "internal/wire", layer: layerVocabulary, may: []string{"internal/autopilot/signals"}, ban: []string{"k8s.io/", "sigs.k8s.io/", "database/sql"}, why: "the protocol between operator and instances"},

	{path: "internal/planner", layer: layerDecisions, may: []string{"internal/gtid"}, ban: outside, why: "decides, never acts"},
	{path: "internal/grants", layer: layerDecisions, ban: outside, why: "decides how an account changes, never acts"},
	{path: "internal/rollout", layer: layerDecisions, ban: outside, why: "decides which pod restarts, never acts"},
	{path: "internal/rollout/fleet", layer: layerDecisions, ban: outside, why: "decides which clusters restart after an operator upgrade, never acts"},
	{path: "internal/rollout/revision", layer: layerDecisions, may: []string{"api"}, ban: clients, why: "identifies the part of a spec that is rolled out"},
	{path: "internal/scaling", layer: layerDecisions, may: []string{"internal/planner"}, ban: outside, why: "decides which instance or volume goes, never acts"},
	{path: "internal/planner/plannertest", layer: layerDecisions, may: []string{"internal/gtid", "internal/planner", "internal/scaling"}, ban: outside, why: "simulates what the decisions control"},
	{path: "internal/readreplica", layer: layerDecisions, may: []string{"api", "internal/rollout", "internal/version"}, ban: clients, why: "decides on read replicas, never acts"},
	{path: "internal/rollout/resize", layer: layerDecisions, may: []string{"internal/naming"}, ban: clients, why: "decides how a pod is resized, never acts"},
	{path: "internal/rollout/upgrade", layer: layerDecisions, may: []string{"internal/mycnf", "internal/version"}, ban: outside, why: "decides on version changes, never acts"},
	{path: "internal/operation", layer: layerDecisions, may: []string{"api", "internal/readreplica", "internal/rollout/revision", "internal/version"}, ban: clients, why: "decides which operations may run together"},
	{path: "internal/innodb", layer: layerDecisions, ban: outside, why: "converts the tables of a SQL script"},
	{path: "internal/mycnf", layer: layerDecisions, may: []string{"internal/version"}, ban: outside, why: "settings in, text out"},
	{path: "internal/autopilot/advice", layer: layerDecisions, may: []string{"api", "internal/autopilot/index", "internal/autopilot/signals", "internal/mysql/identifier"}, ban: clients, why: "turns findings into recommendations"},
	{path: "internal/backup/plan", layer: layerDecisions, may: []string{"internal/gtid"}, ban: outside, why: "decides, never acts"},
	{path: "internal/backup/spec", layer: layerDecisions, may: []string{"api", "internal/naming", "internal/version"}, ban: clients, why: "interprets backup settings"},
	{path: "internal/autopilot/rules", layer: layerDecisions, may: []string{"internal/autopilot/signals"}, ban: outside, why: "proposes, never acts"},
	{path: "internal/monitoring", layer: layerDecisions, may: []string{"internal/mycnf", "internal/naming"}, ban: clients, why: "defines the alerts and the dashboard"},
	{path: "internal/tenancy", layer: layerDecisions, may: []string{"api", "internal/grants"}, ban: clients, why: "decides which namespaces may use a cluster"},
	{path: "internal/secrettemplate", layer: layerDecisions, may: []string{"internal/naming"}, ban: kubernetes, why: "templates in, values out"},
	{path: "internal/validation", layer: layerDecisions, may: []string{"api", "internal/backup/spec", "internal/grants", "internal/monitoring", "internal/mycnf", "internal/naming", "internal/rollout/revision", "internal/schedule", "internal/secrettemplate", "internal/tenancy", "internal/timezone", "internal/version"}, ban: clients, why: "specs in, errors out"},
	{path: "internal/access", layer: layerDecisions, may: []string{"internal/naming"}, ban: outside, why: "decides which permissions a change needs"},
	{path: "internal/diagnosis", layer: layerDecisions, may: []string{"api", "internal/naming"}, ban: clients, why: "facts in, report out"},
	{path: "internal/site", layer: layerDecisions, may: []string{"api", "internal/backup/spec", "internal/gtid", "internal/naming", "internal/operation", "internal/version"}, ban: clients, why: "decides which site accepts writes, never acts"},
	{path: "internal/importer/accounts", layer: layerDecisions, may: []string{"internal/mysql/identifier"}, ban: outside, why: "decides which accounts are imported, never acts"},
	{path: "internal/importer/check", layer: layerDecisions, may: []string{"internal/importer/accounts", "internal/mycnf", "internal/mysql/identifier", "internal/rollout/upgrade", "internal/version"}, ban: outside, why: "decides whether a server can be imported, never acts"},
	{path: "internal/conversion", layer: layerDecisions, may: []string{"api", "internal/naming", "internal/validation"}, ban: clients, why: "converts between API versions"},

	{path: "internal/mysql", layer: layerAdapters, may: []string{"internal/gtid", "internal/mysql/identifier"}, ban: kubernetes, why: "client for one mysqld"},
	{path: "internal/mysql/admin", layer: layerAdapters, may: []string{"internal/grants", "internal/mysql"}, ban: kubernetes, why: "manages the databases and accounts of one mysqld"},
	{path: "internal/mysql/statements", layer: layerAdapters, may: []string{"internal/mysql/activity", "internal/naming"}, ban: kubernetes, why: "reads the statement statistics of one mysqld"},
	{path: "internal/mysql/script", layer: layerAdapters, may: []string{"internal/innodb", "internal/textfile"}, ban: kubernetes, why: "runs users' SQL files on one mysqld"},
	{path: "internal/pki", layer: layerAdapters, may: []string{"internal/naming", "internal/textfile"}, ban: []string{"k8s.io/"}, why: "issues and verifies certificates"},
	{path: "internal/objectstore", layer: layerAdapters, may: []string{"internal/backoff", "internal/textfile"}, ban: kubernetes, why: "client for one bucket"},
	{path: "internal/backup", layer: layerAdapters, may: []string{"internal/backoff", "internal/backup/history/listing", "internal/backup/indexes", "internal/backup/plan", "internal/backup/source", "internal/backup/tables", "internal/backup/task", "internal/backup/tempserver", "internal/backup/watchdog", "internal/gtid", "internal/mycnf", "internal/mysql", "internal/mysql/identifier", "internal/naming", "internal/objectstore", "internal/site/link", "internal/textfile", "internal/timezone", "internal/version"}, ban: kubernetes, why: "moves data between mysqld and a bucket"},
	{path: "internal/backup/task", layer: layerAdapters, may: []string{"internal/autopilot/index", "internal/backup/plan"}, ban: slices.Concat(kubernetes, drivers), why: "the contract between the operator and its Jobs"},
	{path: "internal/backup/source", layer: layerAdapters, may: []string{"internal/backup/task", "internal/gtid", "internal/mycnf", "internal/naming", "internal/pki", "internal/wire"}, ban: kubernetes, why: "reaches the instances from a Job"},
	{path: "internal/backup/tempserver", layer: layerAdapters, may: []string{"internal/cgroup", "internal/gtid", "internal/mycnf", "internal/mysql", "internal/naming", "internal/version"}, ban: kubernetes, why: "runs the temporary mysqld of a Job"},
	{path: "internal/backup/watchdog", layer: layerAdapters, may: []string{"internal/backup/task"}, ban: kubernetes, why: "ends a task that makes no progress"},
	{path: "internal/backup/tables", layer: layerAdapters, may: []string{"internal/backup/sqldump", "internal/mycnf", "internal/mysql", "internal/mysql/identifier"}, ban: kubernetes, why: "copies tables between two servers"},
	{path: "internal/backup/indexes", layer: layerAdapters, may: []string{"internal/autopilot/index", "internal/backup/task", "internal/backup/undo", "internal/mysql/identifier", "internal/mysql/statements", "internal/naming"}, ban: kubernetes, why: "measures indexes on a copy, and creates them"},
	{path: "internal/feed", layer: layerAdapters, may: []string{"internal/backoff", "internal/gtid", "internal/mysql/binlog", "internal/mysql/protocol"}, ban: kubernetes, why: "serves an outside server's transactions to a following primary"},
	{path: "internal/importer", layer: layerAdapters, may: []string{"api", "internal/backoff", "internal/backup", "internal/backup/source", "internal/backup/tables", "internal/backup/task", "internal/backup/task/call", "internal/backup/tempserver", "internal/backup/watchdog", "internal/feed", "internal/gtid", "internal/importer/accounts", "internal/importer/check", "internal/importer/control", "internal/mycnf", "internal/mysql", "internal/naming", "internal/pki", "internal/timezone", "internal/version"}, ban: clients, why: "runs in the pods of an import"},
	{path: "internal/site/link", layer: layerAdapters, may: []string{"internal/backup/plan", "internal/backup/task"}, ban: kubernetes, why: "the protocol between sites"},
	{path: "internal/site/agent", layer: layerAdapters, may: []string{"api", "internal/backup", "internal/backup/source", "internal/backup/task", "internal/backup/task/call", "internal/feed", "internal/gtid", "internal/mysql", "internal/naming", "internal/objectstore", "internal/site", "internal/site/link"}, ban: clients, why: "runs in the pod of a site's agent"},
	{path: "internal/backup/task/call", layer: layerAdapters, ban: drivers, why: "carries the operator's requests to an agent"},
	{path: "internal/importer/control", layer: layerAdapters, may: []string{"api", "internal/backup/task"}, ban: drivers, why: "the protocol between operator and feed"},
	{path: "internal/resources", layer: layerAdapters, may: []string{"api", "internal/autopilot/signals", "internal/monitoring", "internal/mycnf", "internal/naming", "internal/rollout/revision", "internal/secrettemplate"}, ban: []string{"sigs.k8s.io/controller-runtime", "k8s.io/client-go/dynamic", "k8s.io/client-go/tools/cache"}, why: "builds desired objects, never sends them"},
	{path: "internal/resources/backuppod", layer: layerAdapters, may: []string{"api", "internal/backup/plan", "internal/backup/spec", "internal/backup/task", "internal/gtid", "internal/mycnf", "internal/naming", "internal/resources", "internal/rollout/revision"}, ban: []string{"sigs.k8s.io/controller-runtime"}, why: "builds backup pods, never sends them"},
	{path: "internal/resources/router", layer: layerAdapters, may: []string{"api", "internal/naming", "internal/resources", "internal/rollout/revision"}, ban: []string{"sigs.k8s.io/controller-runtime"}, why: "builds the router's objects, never sends them"},
	{path: "internal/kube", layer: layerAdapters, may: []string{"api", "internal/naming"}, ban: []string{self("internal/planner"), self("internal/mysql")}, why: "Kubernetes client helpers; no MySQL"},
	{path: "internal/kube/volumesnapshot", layer: layerAdapters, may: []string{"internal/backup/task", "internal/kube", "internal/naming"}, ban: drivers, why: "client for the optional snapshot API"},
	{path: "internal/kube/taskpod", layer: layerAdapters, may: []string{"api", "internal/backup/task", "internal/kube", "internal/kube/volumesnapshot", "internal/naming", "internal/pki", "internal/resources", "internal/resources/backuppod"}, ban: drivers, why: "starts and observes backup pods"},
	{path: "internal/diagnosis/collect", layer: layerAdapters, may: []string{"internal/diagnosis", "internal/naming"}, ban: drivers, why: "reads the facts of a report"},
	{path: "internal/olm", layer: layerAdapters, ban: []string{self("internal/mysql")}, why: "the OLM OperatorCondition"},
	{path: "internal/audit", layer: layerAdapters, may: []string{"api", "internal/backoff", "internal/textfile"}, ban: []string{self("internal/mysql"), self("internal/controller")}, why: "records, never decides"},
	{path: "internal/events", layer: layerAdapters, may: []string{"api", "internal/kube"}, ban: []string{self("internal/mysql"), self("internal/controller")}, why: "emits Kubernetes events"},
	{path: "internal/cgroup", layer: layerAdapters, why: "the limits and usage of a container"},
	{path: "internal/metrics", layer: layerAdapters, ban: []string{"k8s.io/client-go", "sigs.k8s.io/controller-runtime"}, why: "shared by operator and instance"},

	{path: "internal/instance", layer: layerOrchestration, may: []string{"internal/autopilot/signals", "internal/cgroup", "internal/grants", "internal/gtid", "internal/mycnf", "internal/mysql", "internal/mysql/activity", "internal/mysql/admin", "internal/mysql/identifier", "internal/mysql/script", "internal/mysql/statements", "internal/naming", "internal/pki", "internal/timezone", "internal/version", "internal/wire"}, ban: []string{self("api"), self("internal/kube"), self("internal/controller"), self("internal/planner"), self("internal/webhook"), "k8s.io/client-go", "sigs.k8s.io/controller-runtime"}, why: "has no access to the API server"},
	{path: "internal/instance/client", layer: layerOrchestration, may: []string{"internal/autopilot/signals", "internal/wire"}, ban: []string{self("internal/mysql"), self("internal/instance/supervisor")}, why: "the operator's gRPC client"},
	{path: "internal/controller/clusterstate", layer: layerOrchestration, may: []string{"api", "internal/controller/mysqlcluster/convert", "internal/controller/mysqlcluster/status", "internal/gtid", "internal/instance/client", "internal/kube", "internal/naming", "internal/planner", "internal/readreplica", "internal/resources", "internal/rollout", "internal/rollout/revision", "internal/scaling", "internal/schedule", "internal/wire"}, ban: drivers, why: "what controllers observe of a cluster; writes nothing"},
	{path: "internal/controller/instanceop", layer: layerOrchestration, may: []string{"internal/controller/clusterstate", "internal/events", "internal/instance/client", "internal/kube", "internal/mycnf", "internal/naming", "internal/resources", "internal/rollout", "internal/rollout/resize", "internal/rollout/revision", "internal/version", "internal/wire"}, ban: drivers, why: "the writes to one instance that controllers share"},
	{path: "internal/controller/*", layer: layerOrchestration, may: []string{"api", "internal/access", "internal/audit", "internal/autopilot/advice", "internal/autopilot/index", "internal/autopilot/rules", "internal/autopilot/signals", "internal/backoff", "internal/backup/plan", "internal/backup/spec", "internal/backup/task", "internal/backup/task/call", "internal/controller/clusterstate", "internal/controller/initialsql", "internal/controller/instanceop", "internal/controller/sqlobject", "internal/diagnosis", "internal/diagnosis/collect", "internal/events", "internal/grants", "internal/gtid", "internal/importer/control", "internal/instance/client", "internal/kube", "internal/kube/taskpod", "internal/kube/volumesnapshot", "internal/metrics", "internal/mycnf", "internal/naming", "internal/operation", "internal/pki", "internal/planner", "internal/readreplica", "internal/resources", "internal/resources/backuppod", "internal/resources/router", "internal/rollout", "internal/rollout/fleet", "internal/rollout/resize", "internal/rollout/revision", "internal/rollout/upgrade", "internal/scaling", "internal/schedule", "internal/secrettemplate", "internal/site", "internal/tenancy", "internal/validation", "internal/version", "internal/wire"}, ban: drivers, why: "never opens a SQL connection"},
	{path: "internal/plugin", layer: layerOrchestration, may: []string{"api", "internal/backup/history/listing", "internal/backup/spec", "internal/diagnosis", "internal/diagnosis/collect", "internal/gtid", "internal/innodb", "internal/mycnf", "internal/mysql/activity", "internal/mysql/identifier", "internal/naming", "internal/operation", "internal/rollout"}, ban: append([]string{self("internal/controller"), self("internal/planner")}, drivers...), why: "reads the status and writes requests; makes no HA decision"},
	{path: "internal/webhook", layer: layerOrchestration, may: []string{"api", "internal/access", "internal/audit", "internal/conversion", "internal/kube", "internal/naming", "internal/resources", "internal/tenancy", "internal/validation"}, ban: []string{self("internal/mysql"), self("internal/controller")}, why: "adapts admission requests to validation and conversion"},
	{path: "cmd/*", layer: layerOrchestration, may: []string{anything}, why: "wires the packages together"},

	{path: "internal/testing", layer: layerOutside, may: []string{anything}, why: "imported by tests only"},
	{path: "internal/archtest", layer: layerOutside, may: []string{anything}, why: "these tests"},
	{path: "hack", layer: layerOutside, may: []string{anything}, why: "small programs for developers"},
	{path: "test", layer: layerOutside, may: []string{anything}, why: "end to end"},
}
