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
	// pluginBans keep the plugin from deciding for the operator, and from connecting to MySQL itself.
	pluginBans = append([]string{self("internal/controller"), self("internal/cluster/planner")}, drivers...)
)

// layers is the table of allowed imports. A package without a row fails the test.
// After a change, run make generate to update docs/development/imports.md, and give the reason in the commit.
var layers = []row{
	{path: "api", layer: layerAPI, ban: []string{"k8s.io/client-go", "sigs.k8s.io/controller-runtime"}, why: "imported by users; types only"},
	{path: "api/*/applyconfiguration", layer: layerAPI, may: []string{"api"}, ban: []string{"sigs.k8s.io/controller-runtime"}, why: "generated"},

	{path: "internal/mysql/gtid", layer: layerVocabulary, ban: outside, why: "pure"},
	{path: "internal/kube/naming", layer: layerVocabulary, ban: []string{"sigs.k8s.io/controller-runtime", "database/sql", "net/http"}, why: "names and values only"},
	{path: "internal/kube/finding", layer: layerVocabulary, may: []string{"internal/kube/naming"}, ban: clients, why: "what only the user may accept"},
	{path: "internal/mysql/version", layer: layerVocabulary, ban: []string{"sigs.k8s.io/controller-runtime", "database/sql", "net/http"}, why: "names and values only"},
	{path: "internal/mysql/jsontypes", layer: layerVocabulary, ban: outside, why: "the SQL that reads and writes the types in JSON documents"},
	{path: "internal/mysql/timezone", layer: layerVocabulary, ban: outside, why: "the content of MySQL's time zone tables"},
	{path: "internal/support/backoff", layer: layerVocabulary, ban: outside, why: "delays between retries"},
	{path: "internal/support/redact", layer: layerVocabulary, ban: outside, why: "removes data from messages"},
	{path: "internal/support/textfile", layer: layerVocabulary, ban: outside, why: "the encodings of users' files"},
	{path: "internal/support/schedule", layer: layerVocabulary, ban: outside, why: "cron schedules in a time zone"},
	{path: "internal/autopilot/signals", layer: layerVocabulary, may: []string{"internal/mysql/lexer"}, ban: outside, why: "what instances measure and find for the autopilot"},
	{path: "internal/mysql/identifier", layer: layerVocabulary, ban: outside, why: "quotes names in SQL"},
	{path: "internal/mysql/lexer", layer: layerVocabulary, ban: outside, why: "splits SQL text into tokens"},
	{path: "internal/mysql/activity", layer: layerVocabulary, ban: outside, why: "what a pod reports to kubectl mysql top"},
	{path: "internal/backup/history/listing", layer: layerVocabulary, ban: outside, why: "what the archiver's pod reports to kubectl mysql history"},
	{path: "internal/autopilot/index", layer: layerVocabulary, may: []string{"internal/mysql/identifier", "internal/mysql/lexer"}, ban: outside, why: "indexes that are measured on a copy"},
	{path: "internal/instance/wire", layer: layerVocabulary, may: []string{"internal/autopilot/signals"}, ban: []string{"k8s.io/", "sigs.k8s.io/", "database/sql"}, why: "the protocol between operator and instances"},

	{path: "internal/cluster/planner", layer: layerDecisions, may: []string{"internal/mysql/gtid"}, ban: outside, why: "decides, never acts"},
	{path: "internal/accounts/grants", layer: layerDecisions, ban: outside, why: "decides how an account changes, never acts"},
	{path: "internal/cluster/rollout", layer: layerDecisions, ban: outside, why: "decides which pod restarts, never acts"},
	{path: "internal/cluster/rollout/fleet", layer: layerDecisions, ban: outside, why: "decides which clusters restart after an operator upgrade, never acts"},
	{path: "internal/cluster/rehearsal", layer: layerDecisions, may: []string{"api", "internal/admission/validation", "internal/backup/spec", "internal/cluster/rollout/revision", "internal/kube/naming", "internal/mysql/mycnf", "internal/mysql/version"}, ban: clients, why: "decides when an upgrade is rehearsed, never acts"},
	{path: "internal/cluster/rollout/revision", layer: layerDecisions, may: []string{"api"}, ban: clients, why: "identifies the part of a spec that is rolled out"},
	{path: "internal/cluster/scaling", layer: layerDecisions, may: []string{"internal/cluster/planner"}, ban: outside, why: "decides which instance or volume goes, never acts"},
	{path: "internal/cluster/planner/plannertest", layer: layerDecisions, may: []string{"internal/cluster/planner", "internal/cluster/scaling", "internal/mysql/gtid"}, ban: outside, why: "simulates what the decisions control"},
	{path: "internal/cluster/readreplica", layer: layerDecisions, may: []string{"api", "internal/cluster/rollout", "internal/mysql/version"}, ban: clients, why: "decides on read replicas, never acts"},
	{path: "internal/cluster/rollout/resize", layer: layerDecisions, may: []string{"internal/kube/naming"}, ban: clients, why: "decides how a pod is resized, never acts"},
	{path: "internal/cluster/rollout/upgrade", layer: layerDecisions, may: []string{"internal/mysql/mycnf", "internal/mysql/version"}, ban: outside, why: "decides on version changes, never acts"},
	{path: "internal/cluster/rollout/wayback", layer: layerDecisions, may: []string{"api", "internal/admission/validation", "internal/cluster/rollout", "internal/cluster/rollout/revision", "internal/cluster/rollout/upgrade", "internal/mysql/version"}, ban: clients, why: "decides which replica keeps the earlier series, never acts"},
	{path: "internal/cluster/operation", layer: layerDecisions, may: []string{"api", "internal/cluster/readreplica", "internal/cluster/rollout/revision", "internal/mysql/version"}, ban: clients, why: "decides which operations may run together"},
	{path: "internal/mysql/innodb", layer: layerDecisions, may: []string{"internal/mysql/lexer"}, ban: outside, why: "converts the tables of a SQL script"},
	{path: "internal/mysql/sqlinput", layer: layerDecisions, may: []string{"internal/mysql/lexer"}, ban: outside, why: "checks the text of a SQL script"},
	{path: "internal/mysql/mycnf", layer: layerDecisions, may: []string{"internal/mysql/version"}, ban: outside, why: "settings in, text out"},
	{path: "internal/autopilot/advice", layer: layerDecisions, may: []string{"api", "internal/autopilot/index", "internal/autopilot/signals", "internal/mysql/identifier"}, ban: clients, why: "turns findings into recommendations"},
	{path: "internal/backup/plan", layer: layerDecisions, may: []string{"internal/mysql/gtid", "internal/mysql/version"}, ban: outside, why: "decides, never acts"},
	{path: "internal/backup/spec", layer: layerDecisions, may: []string{"api", "internal/kube/naming", "internal/mysql/version"}, ban: clients, why: "interprets backup settings"},
	{path: "internal/autopilot/rules", layer: layerDecisions, may: []string{"internal/autopilot/signals"}, ban: outside, why: "proposes, never acts"},
	{path: "internal/observability/monitoring", layer: layerDecisions, may: []string{"internal/kube/naming", "internal/mysql/mycnf"}, ban: clients, why: "defines the alerts and the dashboard"},
	{path: "internal/accounts/tenancy", layer: layerDecisions, may: []string{"api", "internal/accounts/grants"}, ban: clients, why: "decides which namespaces may use a cluster"},
	{path: "internal/accounts/secrettemplate", layer: layerDecisions, may: []string{"internal/kube/naming"}, ban: kubernetes, why: "templates in, values out"},
	{path: "internal/admission/validation", layer: layerDecisions, may: []string{"api", "internal/accounts/grants", "internal/accounts/secrettemplate", "internal/accounts/tenancy", "internal/backup/spec", "internal/cluster/rollout/revision", "internal/kube/naming", "internal/mysql/mycnf", "internal/mysql/timezone", "internal/mysql/version", "internal/observability/monitoring", "internal/support/schedule"}, ban: clients, why: "specs in, errors out"},
	{path: "internal/admission/access", layer: layerDecisions, may: []string{"internal/kube/naming"}, ban: outside, why: "decides which permissions a change needs"},
	{path: "internal/observability/diagnosis", layer: layerDecisions, may: []string{"api", "internal/kube/naming", "internal/support/redact"}, ban: clients, why: "facts in, report out"},
	{path: "internal/follow/site", layer: layerDecisions, may: []string{"api", "internal/backup/spec", "internal/cluster/operation", "internal/kube/naming", "internal/mysql/gtid", "internal/mysql/version"}, ban: clients, why: "decides which site accepts writes, never acts"},
	{path: "internal/follow/importer/accounts", layer: layerDecisions, may: []string{"internal/mysql/identifier"}, ban: outside, why: "decides which accounts are imported, never acts"},
	{path: "internal/follow/importer/check", layer: layerDecisions, may: []string{"internal/cluster/rollout/upgrade", "internal/follow/importer/accounts", "internal/mysql/identifier", "internal/mysql/mycnf", "internal/mysql/timezone", "internal/mysql/version"}, ban: outside, why: "decides whether a server can be imported, never acts"},
	{path: "internal/admission/conversion", layer: layerDecisions, may: []string{"api", "internal/admission/validation", "internal/kube/naming"}, ban: clients, why: "converts between API versions"},

	{path: "internal/mysql", layer: layerAdapters, may: []string{"internal/mysql/gtid", "internal/mysql/identifier", "internal/mysql/lexer", "internal/mysql/resultset", "internal/support/redact"}, ban: kubernetes, why: "client for one mysqld"},
	{path: "internal/mysql/errorlog", layer: layerAdapters, may: []string{"internal/mysql", "internal/support/redact"}, ban: kubernetes, why: "reads the error log of mysqld"},
	{path: "internal/mysql/resultset", layer: layerAdapters, ban: kubernetes, why: "reads the rows of a query"},
	{path: "internal/mysql/tablespace", layer: layerAdapters, ban: kubernetes, why: "repairs torn pages before a crash recovery"},
	{path: "internal/mysql/xa", layer: layerAdapters, may: []string{"internal/mysql/binlog", "internal/mysql/resultset"}, ban: kubernetes, why: "keeps a starting mysqld from losing XA transactions"},
	{path: "internal/mysql/inexact", layer: layerAdapters, may: []string{"internal/mysql/identifier", "internal/mysql/resultset"}, ban: kubernetes, why: "finds what a binlog does not reproduce"},
	{path: "internal/mysql/admin", layer: layerAdapters, may: []string{"internal/accounts/grants", "internal/mysql", "internal/mysql/identifier", "internal/mysql/resultset"}, ban: kubernetes, why: "manages the databases and accounts of one mysqld"},
	{path: "internal/mysql/statements", layer: layerAdapters, may: []string{"internal/kube/naming", "internal/mysql/activity", "internal/mysql/lexer", "internal/mysql/resultset"}, ban: kubernetes, why: "reads the statement statistics of one mysqld"},
	{path: "internal/mysql/sandbox", layer: layerAdapters, may: []string{"internal/kube/naming", "internal/mysql", "internal/mysql/identifier", "internal/mysql/resultset"}, ban: kubernetes, why: "runs the statements of clients on a copy"},
	{path: "internal/mysql/script", layer: layerAdapters, may: []string{"internal/mysql/innodb", "internal/mysql/lexer", "internal/mysql/resultset", "internal/mysql/sqlinput", "internal/support/textfile"}, ban: kubernetes, why: "runs users' SQL files on one mysqld"},
	{path: "internal/pki", layer: layerAdapters, may: []string{"internal/kube/naming", "internal/support/textfile"}, ban: []string{"k8s.io/"}, why: "issues and verifies certificates"},
	{path: "internal/backup/objectstore", layer: layerAdapters, may: []string{"internal/support/backoff", "internal/support/textfile"}, ban: kubernetes, why: "client for one bucket"},
	{path: "internal/backup", layer: layerAdapters, may: []string{"internal/accounts/grants", "internal/backup/history/listing", "internal/backup/objectstore", "internal/backup/plan", "internal/backup/staging", "internal/follow/site/link", "internal/instance/room", "internal/instance/supply", "internal/instance/wire", "internal/kube/finding", "internal/kube/naming", "internal/mysql", "internal/mysql/admin", "internal/mysql/gtid", "internal/mysql/identifier", "internal/mysql/inexact", "internal/mysql/lexer", "internal/mysql/mycnf", "internal/mysql/protocol", "internal/mysql/resultset", "internal/mysql/tables", "internal/mysql/tablespace", "internal/mysql/timezone", "internal/mysql/version", "internal/support/backoff", "internal/support/cgroup", "internal/support/linux", "internal/support/textfile", "internal/task", "internal/task/source", "internal/task/tempserver", "internal/task/watchdog"}, ban: kubernetes, why: "moves data between mysqld and a bucket"},
	{path: "internal/task", layer: layerAdapters, may: []string{"internal/autopilot/index", "internal/backup/plan", "internal/kube/finding", "internal/support/backoff"}, ban: slices.Concat(kubernetes, drivers), why: "the contract between the operator and its Jobs"},
	{path: "internal/instance/supply", layer: layerAdapters, may: []string{"internal/instance/wire", "internal/mysql/gtid"}, ban: kubernetes, why: "brings a primary the binlogs of replicas and of the archive"},
	{path: "internal/task/source", layer: layerAdapters, may: []string{"internal/instance/wire", "internal/kube/naming", "internal/mysql/gtid", "internal/mysql/mycnf", "internal/mysql/protocol", "internal/pki", "internal/task"}, ban: kubernetes, why: "reaches the instances from a Job"},
	{path: "internal/task/tempserver", layer: layerAdapters, may: []string{"internal/kube/naming", "internal/mysql", "internal/mysql/errorlog", "internal/mysql/gtid", "internal/mysql/mycnf", "internal/mysql/version", "internal/mysql/xa", "internal/support/cgroup"}, ban: kubernetes, why: "runs the temporary mysqld of a Job"},
	{path: "internal/task/watchdog", layer: layerAdapters, may: []string{"internal/task"}, ban: kubernetes, why: "ends a task that makes no progress"},
	{path: "internal/task/rehearse", layer: layerAdapters, may: []string{"internal/backup", "internal/kube/naming", "internal/mysql", "internal/mysql/lexer", "internal/mysql/mycnf", "internal/mysql/resultset", "internal/mysql/sandbox", "internal/mysql/statements", "internal/mysql/xa", "internal/support/backoff", "internal/task", "internal/task/source", "internal/task/tempserver"}, ban: kubernetes, why: "rehearses an upgrade on a copy"},
	{path: "internal/mysql/tables", layer: layerAdapters, may: []string{"internal/backup/sqldump", "internal/mysql", "internal/mysql/identifier", "internal/mysql/jsontypes", "internal/mysql/lexer", "internal/mysql/mycnf"}, ban: kubernetes, why: "copies tables between two servers"},
	{path: "internal/mysql/relay", layer: layerAdapters, may: []string{"internal/mysql/lexer", "internal/mysql/protocol", "internal/mysql/sessions", "internal/support/backoff"}, ban: kubernetes, why: "passes the sessions of clients on, and moves them"},
	{path: "internal/mysql/content", layer: layerAdapters, may: []string{"internal/mysql/identifier", "internal/mysql/lexer", "internal/mysql/resultset", "internal/mysql/tables"}, ban: kubernetes, why: "reads what two servers are compared by"},
	{path: "internal/autopilot/indexes", layer: layerAdapters, may: []string{"internal/autopilot/index", "internal/backup/undo", "internal/kube/naming", "internal/mysql", "internal/mysql/identifier", "internal/mysql/resultset", "internal/mysql/sandbox", "internal/support/backoff", "internal/task", "internal/task/source"}, ban: kubernetes, why: "measures indexes on a copy, and creates them"},
	{path: "internal/follow/feed", layer: layerAdapters, may: []string{"internal/mysql", "internal/mysql/binlog", "internal/mysql/gtid", "internal/mysql/protocol", "internal/mysql/tables", "internal/support/backoff"}, ban: kubernetes, why: "serves an outside server's transactions to a following primary"},
	{path: "internal/follow/importer", layer: layerAdapters, may: []string{"api", "internal/backup", "internal/follow/feed", "internal/follow/importer/accounts", "internal/follow/importer/check", "internal/follow/importer/control", "internal/kube/naming", "internal/mysql", "internal/mysql/content", "internal/mysql/gtid", "internal/mysql/identifier", "internal/mysql/innodb", "internal/mysql/lexer", "internal/mysql/mycnf", "internal/mysql/tables", "internal/mysql/timezone", "internal/mysql/version", "internal/mysql/inexact", "internal/pki", "internal/support/backoff", "internal/task", "internal/task/call", "internal/task/source", "internal/task/tempserver", "internal/task/watchdog"}, ban: clients, why: "runs in the pods of an import"},
	{path: "internal/follow/site/link", layer: layerAdapters, may: []string{"internal/backup/plan", "internal/support/backoff", "internal/task"}, ban: kubernetes, why: "the protocol between sites"},
	{path: "internal/follow/site/agent", layer: layerAdapters, may: []string{"api", "internal/backup", "internal/backup/objectstore", "internal/backup/plan", "internal/follow/feed", "internal/follow/site", "internal/follow/site/link", "internal/instance/wire", "internal/kube/naming", "internal/mysql", "internal/mysql/gtid", "internal/mysql/identifier", "internal/mysql/tables", "internal/support/backoff", "internal/task", "internal/task/call", "internal/task/source"}, ban: clients, why: "runs in the pod of a site's agent"},
	{path: "internal/task/worker", layer: layerAdapters, may: []string{"internal/autopilot/indexes", "internal/backup", "internal/follow/importer", "internal/follow/site/agent", "internal/kube/naming", "internal/task", "internal/task/rehearse", "internal/task/tempserver"}, ban: clients, why: "runs the code of each kind of task in its pod"},
	{path: "internal/task/call", layer: layerAdapters, ban: drivers, why: "carries the operator's requests to an agent"},
	{path: "internal/follow/importer/control", layer: layerAdapters, may: []string{"api", "internal/task"}, ban: drivers, why: "the protocol between operator and feed"},
	{path: "internal/cluster/resources", layer: layerAdapters, may: []string{"api", "internal/accounts/grants", "internal/accounts/secrettemplate", "internal/autopilot/signals", "internal/cluster/rollout/revision", "internal/kube/naming", "internal/mysql/mycnf", "internal/observability/monitoring"}, ban: []string{"sigs.k8s.io/controller-runtime", "k8s.io/client-go/dynamic", "k8s.io/client-go/tools/cache"}, why: "builds desired objects, never sends them"},
	{path: "internal/task/backuppod", layer: layerAdapters, may: []string{"api", "internal/backup/plan", "internal/backup/spec", "internal/cluster/resources", "internal/cluster/rollout/revision", "internal/kube/naming", "internal/mysql/gtid", "internal/mysql/version", "internal/mysql/mycnf", "internal/task"}, ban: []string{"sigs.k8s.io/controller-runtime"}, why: "builds backup pods, never sends them"},
	{path: "internal/cluster/resources/router", layer: layerAdapters, may: []string{"api", "internal/cluster/resources", "internal/cluster/rollout/revision", "internal/kube/naming"}, ban: []string{"sigs.k8s.io/controller-runtime"}, why: "builds the router's objects, never sends them"},
	{path: "internal/kube", layer: layerAdapters, may: []string{"api", "internal/kube/naming"}, ban: []string{self("internal/cluster/planner"), self("internal/mysql")}, why: "Kubernetes client helpers; no MySQL"},
	{path: "internal/kube/volumesnapshot", layer: layerAdapters, may: []string{"internal/kube", "internal/kube/naming", "internal/task"}, ban: drivers, why: "client for the optional snapshot API"},
	{path: "internal/task/taskpod", layer: layerAdapters, may: []string{"api", "internal/backup/plan", "internal/cluster/resources", "internal/kube", "internal/kube/naming", "internal/kube/volumesnapshot", "internal/pki", "internal/task", "internal/task/backuppod"}, ban: drivers, why: "starts and observes backup pods"},
	{path: "internal/observability/diagnosis/collect", layer: layerAdapters, may: []string{"internal/kube/naming", "internal/observability/diagnosis"}, ban: drivers, why: "reads the facts of a report"},
	{path: "internal/kube/olm", layer: layerAdapters, ban: []string{self("internal/mysql")}, why: "the OLM OperatorCondition"},
	{path: "internal/observability/audit", layer: layerAdapters, may: []string{"api", "internal/support/backoff", "internal/support/textfile"}, ban: []string{self("internal/mysql"), self("internal/controller")}, why: "records, never decides"},
	{path: "internal/observability/events", layer: layerAdapters, may: []string{"api", "internal/kube"}, ban: []string{self("internal/mysql"), self("internal/controller")}, why: "emits Kubernetes events"},
	{path: "internal/support/linux", layer: layerAdapters, why: "the system calls that only Linux offers"},
	{path: "internal/backup/staging", layer: layerAdapters, may: []string{"internal/support/linux"}, ban: outside, why: "hands restored data from a Job to an instance"},
	{path: "internal/instance/room", layer: layerAdapters, may: []string{"internal/kube/naming", "internal/mysql", "internal/mysql/mycnf", "internal/support/backoff", "internal/support/cgroup"}, ban: kubernetes, why: "makes room in memory on a donor, which is an instance or a restore Job"},
	{path: "internal/support/cgroup", layer: layerAdapters, why: "the limits and usage of a container"},
	{path: "internal/observability/metrics", layer: layerAdapters, ban: []string{"k8s.io/client-go", "sigs.k8s.io/controller-runtime"}, why: "shared by operator and instance"},
	{path: "internal/observability/routermetrics", layer: layerAdapters, ban: kubernetes, why: "the metrics of a router pod"},

	{path: "internal/instance", layer: layerOrchestration, may: []string{"internal/accounts/grants", "internal/autopilot/signals", "internal/backup/staging", "internal/instance/room", "internal/instance/supply", "internal/instance/wire", "internal/kube/naming", "internal/mysql", "internal/mysql/activity", "internal/mysql/admin", "internal/mysql/content", "internal/mysql/errorlog", "internal/mysql/gtid", "internal/mysql/identifier", "internal/mysql/inexact", "internal/mysql/lexer", "internal/mysql/mycnf", "internal/mysql/relay", "internal/mysql/resultset", "internal/mysql/script", "internal/mysql/statements", "internal/mysql/tables", "internal/mysql/tablespace", "internal/mysql/timezone", "internal/mysql/version", "internal/mysql/xa", "internal/pki", "internal/support/backoff", "internal/support/cgroup", "internal/support/linux"}, ban: []string{self("api"), self("internal/kube"), self("internal/controller"), self("internal/cluster/planner"), self("internal/admission/webhook"), "k8s.io/client-go", "sigs.k8s.io/controller-runtime"}, why: "has no access to the API server"},
	{path: "internal/router", layer: layerOrchestration, may: []string{"internal/instance/wire", "internal/kube/naming", "internal/mysql/relay", "internal/mysql/sessions", "internal/observability/routermetrics", "internal/pki", "internal/support/backoff"}, ban: kubernetes, why: "the process of a router pod, which needs no API server"},
	{path: "internal/instance/client", layer: layerOrchestration, may: []string{"internal/autopilot/signals", "internal/instance/wire"}, ban: []string{self("internal/mysql"), self("internal/instance/supervisor")}, why: "the operator's gRPC client"},
	{path: "internal/controller/clusterstate", layer: layerOrchestration, may: []string{"api", "internal/cluster/planner", "internal/cluster/readreplica", "internal/cluster/resources", "internal/cluster/rollout", "internal/cluster/rollout/revision", "internal/cluster/rollout/wayback", "internal/cluster/scaling", "internal/controller/mysqlcluster/convert", "internal/controller/mysqlcluster/status", "internal/instance/client", "internal/instance/wire", "internal/kube", "internal/kube/naming", "internal/mysql/gtid", "internal/support/schedule"}, ban: drivers, why: "what controllers observe of a cluster; writes nothing"},
	{path: "internal/controller/instanceop", layer: layerOrchestration, may: []string{"api", "internal/cluster/resources", "internal/cluster/rollout", "internal/cluster/rollout/resize", "internal/cluster/rollout/revision", "internal/controller/clusterstate", "internal/instance/client", "internal/instance/wire", "internal/kube", "internal/kube/naming", "internal/mysql/mycnf", "internal/mysql/version", "internal/observability/events"}, ban: drivers, why: "the writes to one instance that controllers share"},
	{path: "internal/controller/*", layer: layerOrchestration, may: []string{"api", "internal/accounts/grants", "internal/accounts/secrettemplate", "internal/accounts/tenancy", "internal/admission/access", "internal/admission/validation", "internal/autopilot/advice", "internal/autopilot/index", "internal/autopilot/rules", "internal/autopilot/signals", "internal/backup/plan", "internal/backup/spec", "internal/cluster/operation", "internal/cluster/planner", "internal/cluster/readreplica", "internal/cluster/rehearsal", "internal/cluster/resources", "internal/cluster/resources/router", "internal/cluster/rollout", "internal/cluster/rollout/fleet", "internal/cluster/rollout/resize", "internal/cluster/rollout/revision", "internal/cluster/rollout/upgrade", "internal/cluster/rollout/wayback", "internal/cluster/scaling", "internal/controller/clusterstate", "internal/controller/initialsql", "internal/controller/instanceop", "internal/controller/sqlobject", "internal/follow/importer/control", "internal/follow/site", "internal/instance/client", "internal/instance/wire", "internal/kube", "internal/kube/finding", "internal/kube/naming", "internal/kube/volumesnapshot", "internal/mysql/gtid", "internal/mysql/mycnf", "internal/mysql/version", "internal/observability/audit", "internal/observability/diagnosis", "internal/observability/diagnosis/collect", "internal/observability/events", "internal/observability/metrics", "internal/pki", "internal/support/backoff", "internal/support/schedule", "internal/task", "internal/task/backuppod", "internal/task/call", "internal/task/taskpod"}, ban: drivers, why: "never opens a SQL connection"},
	{path: "internal/plugin", layer: layerOrchestration, may: []string{"internal/plugin/*"}, ban: pluginBans, why: "lists the commands of kubectl mysql"},
	{path: "internal/plugin/cli", layer: layerOrchestration, may: []string{"api", "internal/cluster/rollout", "internal/kube/naming", "internal/mysql/gtid"}, ban: pluginBans, why: "what the commands share"},
	{path: "internal/plugin/status", layer: layerOrchestration, may: []string{"api", "internal/admission/validation", "internal/cluster/operation", "internal/kube/naming", "internal/observability/diagnosis", "internal/observability/diagnosis/collect", "internal/plugin/backup", "internal/plugin/cli", "internal/plugin/liveimport", "internal/plugin/shell", "internal/plugin/sites", "internal/plugin/top", "internal/plugin/upgrade", "internal/plugin/verify"}, ban: pluginBans, why: "explains a cluster, with what the other commands know"},
	{path: "internal/plugin/upgrade", layer: layerOrchestration, may: []string{"api", "internal/cluster/rehearsal", "internal/kube/naming", "internal/mysql/version", "internal/plugin/cli"}, ban: pluginBans, why: "requests a rehearsal, and shows its report"},
	{path: "internal/plugin/backup", layer: layerOrchestration, may: []string{"api", "internal/backup/history/listing", "internal/backup/spec", "internal/kube/naming", "internal/mysql/version", "internal/plugin/cli", "internal/plugin/history"}, ban: pluginBans, why: "requests backups and restores"},
	{path: "internal/plugin/*", layer: layerOrchestration, may: []string{"api", "internal/backup/history/listing", "internal/backup/spec", "internal/cluster/rollout", "internal/kube/naming", "internal/mysql/activity", "internal/mysql/gtid", "internal/mysql/identifier", "internal/mysql/innodb", "internal/mysql/mycnf", "internal/mysql/sqlinput", "internal/plugin/cli", "internal/support/backoff"}, ban: pluginBans, why: "reads the status and writes requests; makes no HA decision"},
	{path: "internal/admission/webhook", layer: layerOrchestration, may: []string{"api", "internal/accounts/tenancy", "internal/admission/access", "internal/admission/conversion", "internal/admission/validation", "internal/cluster/resources", "internal/kube", "internal/kube/naming", "internal/observability/audit"}, ban: []string{self("internal/mysql"), self("internal/controller")}, why: "adapts admission requests to validation and conversion"},
	{path: "cmd/*", layer: layerOrchestration, may: []string{anything}, why: "wires the packages together"},

	{path: "internal/testing", layer: layerOutside, may: []string{anything}, why: "imported by tests only"},
	{path: "hack", layer: layerOutside, may: []string{anything}, why: "small programs for developers"},
	{path: "test", layer: layerOutside, may: []string{anything}, why: "end to end"},
}
