// SPDX-License-Identifier: Apache-2.0

package main

import (
	"cmp"
	"crypto/tls"
	"errors"
	"flag"
	"fmt"
	"os"
	"strings"
	"time"

	"go.uber.org/zap/zapcore"
	"golang.org/x/time/rate"
	"k8s.io/client-go/util/workqueue"
	"sigs.k8s.io/controller-runtime/pkg/log/zap"
	"sigs.k8s.io/controller-runtime/pkg/metrics/filters"
	metricsserver "sigs.k8s.io/controller-runtime/pkg/metrics/server"
	"sigs.k8s.io/controller-runtime/pkg/reconcile"

	"github.com/keelson-dev/mysql-operator/internal/kube/olm"
	"github.com/keelson-dev/mysql-operator/internal/observability/audit"
)

// operatorOptions holds the flags and environment variables of `manager operator`.
type operatorOptions struct {
	metricsAddress  string
	metricsSecure   bool
	metricsCertPath string
	probeAddress    string
	pprofAddress    string
	leaderElection  bool
	lease           leaseTimes
	clusterDomain   string
	enableHTTP2     bool
	webhookPort     int
	webhookCertPath string
	concurrency     int
	upgradeLimit    int
	retryBaseDelay  time.Duration
	retryMaxDelay   time.Duration
	retryPerSecond  float64
	retryBurst      int
	watchNamespaces []string
	mysqlRepository string
	operatorImage   string
	podName         string
	podNamespace    string
	conditionName   string
	audit           audit.SinkConfig
	logging         zap.Options
}

func parseOperatorOptions(args []string, getenv func(string) string) (*operatorOptions, error) {
	o := &operatorOptions{
		podName:       getenv("POD_NAME"),
		podNamespace:  getenv("POD_NAMESPACE"),
		conditionName: getenv(olm.EnvName),
	}
	flags := flag.NewFlagSet("manager operator", flag.ContinueOnError)
	flags.StringVar(&o.metricsAddress, "metrics-bind-address", "0", "Address of the metrics endpoint; 0 disables it.")
	flags.BoolVar(&o.metricsSecure, "metrics-secure", true, "Serve metrics over HTTPS, with authentication and authorization by the API server.")
	flags.StringVar(&o.metricsCertPath, "metrics-cert-path", "", "Directory with tls.crt and tls.key for the metrics endpoint. If empty, a self-signed certificate is used.")
	flags.StringVar(&o.probeAddress, "health-probe-bind-address", ":8081", "Address of /healthz and /readyz.")
	flags.StringVar(&o.pprofAddress, "pprof-bind-address", "0", "Address of the Go profiler, which has no authentication; 0 disables it.")
	flags.BoolVar(&o.leaderElection, "leader-elect", false, "Enable leader election, so that only one operator replica acts at a time.")
	flags.BoolVar(&o.enableHTTP2, "enable-http2", false, "Enable HTTP/2 for the metrics and webhook servers.")
	flags.IntVar(&o.webhookPort, "webhook-port", 9443, "Port of the admission and conversion webhooks; -1 disables them.")
	flags.StringVar(&o.webhookCertPath, "webhook-cert-path", "", "Directory with tls.crt and tls.key for the webhooks, as mounted by OLM or cert-manager. If empty, the operator issues its own certificate and injects the CA bundle.")
	flags.IntVar(&o.concurrency, "max-concurrent-reconciles", 16, "Maximum number of clusters that are reconciled concurrently. Clusters with a failing instance have as many workers again.")
	flags.DurationVar(&o.retryBaseDelay, "rate-limit-base-delay", 5*time.Millisecond, "Delay before the first retry of a failed reconcile. It doubles with each further failure of the same cluster.")
	flags.DurationVar(&o.retryMaxDelay, "rate-limit-max-delay", 5*time.Minute, "Maximum delay between retries of one cluster.")
	flags.Float64Var(&o.retryPerSecond, "rate-limit-qps", 10, "Maximum retries per second across all clusters.")
	flags.IntVar(&o.retryBurst, "rate-limit-burst", 100, "Maximum burst of retries across all clusters.")
	namespaces := flags.String("watch-namespace", getenv("WATCH_NAMESPACE"), "Comma-separated namespaces to watch; empty means all. Defaults to WATCH_NAMESPACE.")
	flags.StringVar(&o.mysqlRepository, "mysql-repository", "docker.io/library/mysql", "Image repository in which spec.version is a tag.")
	flags.StringVar(&o.operatorImage, "operator-image", getenv("OPERATOR_IMAGE"), "Operator image from which instance pods copy the manager binary. Defaults to OPERATOR_IMAGE, or else the image of the operator's pod.")
	if err := o.bindInfrastructureFlags(flags, getenv); err != nil {
		return nil, err
	}
	o.bindAuditFlags(flags, getenv)
	o.logging.TimeEncoder = zapcore.RFC3339NanoTimeEncoder // a failover takes less than a second
	o.logging.BindFlags(flags)
	if err := flags.Parse(args); err != nil {
		return nil, err
	}
	if err := defaultLogLevel(flags, getenv("LOG_LEVEL")); err != nil {
		return nil, err
	}
	if flags.NArg() > 0 {
		return nil, fmt.Errorf("manager operator takes no argument %q", flags.Arg(0))
	}
	o.watchNamespaces = parseNamespaces(*namespaces)

	o.clusterDomain = strings.ToLower(strings.TrimSuffix(o.clusterDomain, "."))

	return o, errors.Join(o.validate(), o.lease.validate(), o.audit.Validate(), validateClusterDomain(o.clusterDomain))
}

// bindInfrastructureFlags adds the flags that depend on the Kubernetes cluster. Their defaults come from environment
// variables, because OLM cannot set flags.
func (o *operatorOptions) bindInfrastructureFlags(flags *flag.FlagSet, getenv func(string) string) error {
	var resolver []byte
	if o.podNamespace != "" {
		resolver, _ = os.ReadFile("/etc/resolv.conf") // without it, the usual domain applies
	}
	lease := defaultLease()
	flags.DurationVar(&o.lease.duration, "leader-elect-lease-duration", lease.duration, "How long the standby waits after the leader's last renewal before it takes over. Defaults to LEADER_ELECT_LEASE_DURATION.")
	flags.DurationVar(&o.lease.renewDeadline, "leader-elect-renew-deadline", lease.renewDeadline, "How long the leader tries to renew the Lease before it stops acting. Defaults to LEADER_ELECT_RENEW_DEADLINE.")
	flags.DurationVar(&o.lease.retryPeriod, "leader-elect-retry-period", lease.retryPeriod, "Interval between attempts to acquire or renew the Lease. Defaults to LEADER_ELECT_RETRY_PERIOD.")
	flags.StringVar(&o.clusterDomain, "cluster-domain", clusterDomainOf(resolver), "DNS domain of the Kubernetes cluster, for server certificates. Defaults to CLUSTER_DOMAIN, or to the domain in the pod's DNS search list.")
	flags.IntVar(&o.upgradeLimit, "max-concurrent-upgrades", 3, "Maximum number of clusters that are restarted automatically at a time after an operator upgrade. Defaults to MAX_CONCURRENT_UPGRADES.")
	if value := getenv("MAX_CONCURRENT_UPGRADES"); value != "" {
		if err := flags.Set("max-concurrent-upgrades", value); err != nil {
			return fmt.Errorf("MAX_CONCURRENT_UPGRADES=%s must be a number: %w", value, err)
		}
	}
	for _, name := range []string{"leader-elect-lease-duration", "leader-elect-renew-deadline", "leader-elect-retry-period", "cluster-domain"} {
		variable := strings.ToUpper(strings.ReplaceAll(name, "-", "_"))
		if value := getenv(variable); value != "" {
			if err := flags.Set(name, value); err != nil {
				return fmt.Errorf("%s=%s must be a duration such as 15s: %w", variable, value, err)
			}
		}
	}

	return nil
}

// bindAuditFlags adds the flags of the audit sink. Their defaults come from environment variables, because OLM cannot
// set flags.
func (o *operatorOptions) bindAuditFlags(flags *flag.FlagSet, getenv func(string) string) {
	flags.StringVar(&o.audit.URL, "audit-sink-url", "", "URL of an Elasticsearch-compatible server that receives the audit records. If empty, they are only logged. Defaults to AUDIT_SINK_URL.")
	o.audit.URL = getenv("AUDIT_SINK_URL") // not the flag's default, because the help would print a password in it
	flags.StringVar(&o.audit.Index, "audit-sink-index", cmp.Or(getenv("AUDIT_SINK_INDEX"), audit.DefaultIndex), "Index, alias or data stream for the audit records. Defaults to AUDIT_SINK_INDEX.")
	flags.StringVar(&o.audit.CredentialsPath, "audit-sink-credentials-path", getenv("AUDIT_SINK_CREDENTIALS_PATH"), "Directory with the file apiKey, or with username and password, for the audit sink. Defaults to AUDIT_SINK_CREDENTIALS_PATH.")
	flags.StringVar(&o.audit.CAFile, "audit-sink-ca-file", getenv("AUDIT_SINK_CA_FILE"), "PEM file with the CAs of the audit sink. If empty, the system's CAs are used. Defaults to AUDIT_SINK_CA_FILE.")
}

func (o *operatorOptions) validate() error {
	switch {
	case o.concurrency < 1:
		return errors.New("--max-concurrent-reconciles must be at least 1")
	case o.upgradeLimit < 1:
		return errors.New("--max-concurrent-upgrades must be at least 1")
	case o.retryBaseDelay <= 0 || o.retryMaxDelay < o.retryBaseDelay:
		return errors.New("--rate-limit-base-delay must be positive and not above --rate-limit-max-delay")
	case o.webhookPort != -1 && (o.webhookPort < 1 || o.webhookPort > 65535):
		return errors.New("--webhook-port must be a port, or -1")
	case o.mysqlRepository == "":
		return errors.New("--mysql-repository must not be empty")
	case o.retryPerSecond <= 0 || o.retryBurst < 1:
		return errors.New("--rate-limit-qps and --rate-limit-burst must be positive")
	}

	return nil
}

// rateLimiter keeps one failing cluster from retrying in a tight loop,
// and many failing clusters from flooding the API server.
func (o *operatorOptions) rateLimiter() workqueue.TypedRateLimiter[reconcile.Request] {
	return workqueue.NewTypedMaxOfRateLimiter(
		workqueue.NewTypedItemExponentialFailureRateLimiter[reconcile.Request](o.retryBaseDelay, o.retryMaxDelay),
		&workqueue.TypedBucketRateLimiter[reconcile.Request]{
			Limiter: rate.NewLimiter(rate.Limit(o.retryPerSecond), o.retryBurst),
		},
	)
}

func (o *operatorOptions) metrics() metricsserver.Options {
	options := metricsserver.Options{
		BindAddress:   o.metricsAddress,
		SecureServing: o.metricsSecure,
		CertDir:       o.metricsCertPath,
		TLSOpts:       o.tlsOptions(),
	}
	if o.metricsSecure {
		options.FilterProvider = filters.WithAuthenticationAndAuthorization
	}

	return options
}

// tlsOptions turns HTTP/2 off, because of its stream cancellation and rapid reset weaknesses (GHSA-qppj-fm5r-hxr3,
// GHSA-4374-p667-p6c8).
func (o *operatorOptions) tlsOptions() []func(*tls.Config) {
	if o.enableHTTP2 {
		return nil
	}

	return []func(*tls.Config){func(c *tls.Config) { c.NextProtos = []string{"http/1.1"} }}
}

// parseNamespaces parses WATCH_NAMESPACE as OLM sets it: a comma-separated list, empty for all namespaces.
func parseNamespaces(list string) []string {
	var namespaces []string
	for name := range strings.SplitSeq(list, ",") {
		if name = strings.TrimSpace(name); name != "" {
			namespaces = append(namespaces, name)
		}
	}

	return namespaces
}
