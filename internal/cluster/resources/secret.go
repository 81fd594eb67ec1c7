// SPDX-License-Identifier: Apache-2.0

package resources

import (
	"cmp"
	"fmt"
	"net"
	"net/url"
	"slices"
	"strconv"
	"strings"

	corev1 "k8s.io/api/core/v1"
	corev1ac "k8s.io/client-go/applyconfigurations/core/v1"
	"k8s.io/utils/ptr"

	mysqlv1 "github.com/keelson-dev/mysql-operator/api/v1"
	"github.com/keelson-dev/mysql-operator/internal/accounts/grants"
	"github.com/keelson-dev/mysql-operator/internal/accounts/secrettemplate"
	"github.com/keelson-dev/mysql-operator/internal/kube/naming"
)

// OwnedSecret returns a Secret that is deleted with the cluster. Use it only for content that can be regenerated.
func OwnedSecret(in Input, name string, data map[string][]byte) *corev1ac.SecretApplyConfiguration {
	return RetainedSecret(in, name, data).WithOwnerReferences(Owner(in.Cluster))
}

// RetainedSecret returns a Secret that belongs to the data on the volumes and is retained with them.
func RetainedSecret(in Input, name string, data map[string][]byte) *corev1ac.SecretApplyConfiguration {
	return Inherit(in.Cluster, corev1ac.Secret(name, in.Cluster.Namespace)).
		WithLabels(Labels(in.Cluster)).
		WithType(corev1.SecretTypeOpaque).
		WithData(data)
}

// ConnectionHost returns the host of an account's connection Secret. stored is its current host, if any.
//
// A valid stored host is kept; otherwise adding spec.router, or upgrading the operator, would redirect running
// applications. mysqld sees the router's address, so an account that is restricted by host does not get it.
func ConnectionHost(cluster *mysqlv1.MySQLCluster, account mysqlv1.MySQLUserSpec, stored string) string {
	host := func(service func(string) string) string {
		return naming.ServiceHost(cluster.Namespace, service(cluster.Name))
	}
	direct, router, binlog := host(naming.ServiceRW), host(naming.Router), host(naming.ServiceBinlog)
	switch hasRouter := cluster.Spec.Router != nil; {
	case stored == direct, stored == binlog, stored == router && hasRouter:
		return stored
	case ReadsBinlog(account):
		if LacksBinlogPort(cluster) {
			return direct
		}
		return binlog
	case hasRouter && cmp.Or(account.Host, "%") == "%":
		return router
	}
	return direct
}

// LacksBinlogPort reports whether an instance runs a manager that does not serve binlog consumers.
func LacksBinlogPort(cluster *mysqlv1.MySQLCluster) bool {
	return slices.ContainsFunc(cluster.Status.Instances, func(i mysqlv1.InstanceStatus) bool { return strings.HasPrefix(i.ManagerVersion, "0.5.") })
}

// ReadsBinlog reports whether an account asks for REPLICATION SLAVE.
func ReadsBinlog(account mysqlv1.MySQLUserSpec) bool {
	return slices.ContainsFunc(account.Grants, func(g mysqlv1.Grant) bool {
		return slices.ContainsFunc(g.Privileges, func(p mysqlv1.Privilege) bool {
			return grants.Normalize(string(p)) == grants.ReplicationSlave
		})
	})
}

// AppData returns the content of the application's Secret: everything that a client needs to connect. storedHost is
// the host that the Secret has now, if any.
//
// Drivers ignore or reject each other's TLS options, so each has its own connection string. All of them encrypt, even
// if TLS is optional, so that they stay valid when spec.tls.required changes. None verifies the server, because the
// location of ca.crt in the application's pod is unknown.
func AppData(in Input, storedHost string, password, caCert []byte) map[string][]byte {
	host := ConnectionHost(in.Cluster, mysqlv1.MySQLUserSpec{}, storedHost)
	return ConnectionData(in.Cluster, host, InitDB(in.Cluster), password, caCert)
}

// ConnectionData is AppData for any account and database. host is the result of ConnectionHost.
func ConnectionData(cluster *mysqlv1.MySQLCluster, host string, db mysqlv1.InitDBSpec, password, caCert []byte) map[string][]byte {
	port := strconv.Itoa(naming.PortMySQL)
	address := net.JoinHostPort(host, port)
	path := url.PathEscape(db.Database)
	uri := func(option, value string) []byte {
		u := url.URL{
			Scheme: "mysql", User: url.UserPassword(db.Owner, string(password)), Host: address, Path: "/" + db.Database,
			RawPath: "/" + path, RawQuery: url.Values{option: {value}}.Encode(),
		}
		return []byte(u.String())
	}
	return map[string][]byte{
		naming.KeyAppHost:     []byte(host),
		naming.KeyAppPort:     []byte(port),
		naming.KeyAppDatabase: []byte(db.Database),
		naming.KeyAppUsername: []byte(db.Owner),
		naming.KeyAppPassword: password,
		naming.KeyAppSSLMode:  []byte(sslMode(cluster.Spec.TLS.Required)),
		naming.KeyAppURI:      uri("ssl-mode", naming.SSLModeRequired),
		naming.KeyAppNodeURI:  uri("ssl", `{"rejectUnauthorized":false}`),
		// No credentials: MariaDB Connector/J does not decode them, so some passwords could not be written.
		naming.KeyAppJDBCURI: fmt.Appendf(nil, "jdbc:mysql://%s/%s?%s", address, path, jdbcOptions),
		// The driver splits at the first colon, the last @ and the last slash, and takes the password literally.
		naming.KeyAppGoDSN: fmt.Appendf(nil, "%s:%s@tcp(%s)/%s?tls=skip-verify", db.Owner, password, address, path),
		naming.KeyCACert:   caCert,
	}
}

// TemplateData returns the keys that a template adds to the data of a connection Secret. template may be nil.
func TemplateData(cluster *mysqlv1.MySQLCluster, template *mysqlv1.SecretTemplate, data map[string][]byte) (map[string][]byte, error) {
	fields := secrettemplate.FieldsOf(data, naming.ServiceHost(cluster.Namespace, naming.ServiceRO(cluster.Name)))
	rendered, err := secrettemplate.Render(ptr.Deref(template, mysqlv1.SecretTemplate{}).Data, fields)
	if err != nil {
		return nil, fmt.Errorf("spec.secretTemplate.data: %w", err)
	}
	return rendered, nil
}

// AppSecret returns the application's Secret with spec.secretTemplate applied.
func AppSecret(in Input, data map[string][]byte) (*corev1ac.SecretApplyConfiguration, error) {
	template := ptr.Deref(in.Cluster.Spec.SecretTemplate, mysqlv1.SecretTemplate{})
	rendered, err := TemplateData(in.Cluster, &template, data)
	return RetainedSecret(in, naming.SecretApp(in.Cluster.Name), data).WithData(rendered).
		WithLabels(template.Labels).WithLabels(Labels(in.Cluster)).WithAnnotations(template.Annotations), err
}

// jdbcOptions turn on TLS: sslMode for MySQL Connector/J, and the others for MariaDB Connector/J 2.
const jdbcOptions = "sslMode=REQUIRED&useSSL=true&trustServerCertificate=true"

func sslMode(required *bool) string {
	if required != nil && !*required {
		return naming.SSLModePreferred
	}
	return naming.SSLModeRequired
}
