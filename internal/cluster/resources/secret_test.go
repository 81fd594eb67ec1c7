// SPDX-License-Identifier: Apache-2.0

package resources

import (
	"net/url"
	"strings"
	"testing"

	"github.com/go-sql-driver/mysql"

	mysqlv1 "github.com/keelson-dev/mysql-operator/api/v1"
	"github.com/keelson-dev/mysql-operator/internal/kube/naming"
)

func TestAppDataKeepsAnyPassword(t *testing.T) {
	in := Input{Cluster: minimal(), Platform: testPlatform()}
	for _, password := range []string{"a:b@c/d?e#f", "%41+ &=;", `"'\`, "x@tcp(other)/db?tls=false", "pässwörd€", "a\nb", ")", "@"} {
		data := AppData(in, "", []byte(password), nil)
		dsn, err := mysql.ParseDSN(string(data[naming.KeyAppGoDSN]))
		if err != nil || dsn.Passwd != password || dsn.Addr != "db-rw.shop.svc:3306" || dsn.DBName != "app" || dsn.TLS == nil {
			t.Errorf("the DSN for %q is read as %+v, %v", password, dsn, err)
		}
		for _, key := range []string{naming.KeyAppURI, naming.KeyAppNodeURI} {
			uri, err := url.Parse(string(data[key]))
			if err != nil {
				t.Fatal(err)
			}
			if got, _ := uri.User.Password(); got != password || uri.Host != "db-rw.shop.svc:3306" {
				t.Errorf("%s for %q is %s", key, password, uri)
			}
		}
	}
}

func TestAppDataPublishesTLSRequirement(t *testing.T) {
	for required, want := range map[bool]string{true: "REQUIRED", false: "PREFERRED"} {
		in := Input{Cluster: minimal(), Platform: testPlatform()}
		in.Cluster.Spec.TLS.Required = &required
		if got := string(AppData(in, "", []byte("p"), nil)[naming.KeyAppSSLMode]); got != want {
			t.Errorf("with required: %t, ssl-mode is %s, want %s", required, got, want)
		}
	}
}

func TestConnectionHost(t *testing.T) {
	const rw, router, binlog = "db-rw.shop.svc", "db-router.shop.svc", "db-binlog.shop.svc"
	granted := func(privilege mysqlv1.Privilege) mysqlv1.MySQLUserSpec {
		return mysqlv1.MySQLUserSpec{Grants: []mysqlv1.Grant{
			{Privileges: []mysqlv1.Privilege{"ALL"}, Database: "d"}, {Privileges: []mysqlv1.Privilege{"SELECT", privilege}},
		}}
	}
	restricted := mysqlv1.MySQLUserSpec{Host: "10.1.%"}
	for name, test := range map[string]struct {
		noRouter              bool
		account               mysqlv1.MySQLUserSpec
		manager, stored, want string
	}{
		"new":                         {want: router},
		"-rw stays":                   {stored: rw, want: rw},
		"the router stays":            {stored: router, want: router},
		"another value":               {stored: "db-rw.other.svc", want: router},
		"no router, new":              {noRouter: true, want: rw},
		"the router was removed":      {noRouter: true, stored: router, want: rw},
		"no router, another value":    {noRouter: true, stored: "example.com", want: rw},
		"any client host":             {account: mysqlv1.MySQLUserSpec{Host: "%"}, want: router},
		"restricted, new":             {account: restricted, want: rw},
		"restricted, another value":   {account: restricted, stored: "example.com", want: rw},
		"restricted, the router":      {account: restricted, stored: router, want: router},
		"binlog consumer, new":        {account: granted("REPLICATION SLAVE"), want: binlog},
		"binlog consumer, lower case": {account: granted("replication  slave"), want: binlog},
		"binlog consumer, no router":  {noRouter: true, account: granted("REPLICATION SLAVE"), want: binlog},
		"binlog consumer, -rw stays":  {account: granted("REPLICATION SLAVE"), stored: rw, want: rw},
		"binlog consumer, old pods":   {manager: "0.5.0", account: granted("REPLICATION SLAVE"), want: rw},
		"-binlog stays":               {stored: binlog, want: binlog},
		"binlog consumer, the router": {account: granted("REPLICATION SLAVE"), stored: router, want: router},
		"monitoring":                  {account: granted("REPLICATION CLIENT"), want: router},
	} {
		cluster := minimal()
		cluster.Status.Instances = []mysqlv1.InstanceStatus{{ManagerVersion: test.manager}}
		if !test.noRouter {
			cluster.Spec.Router = &mysqlv1.RouterSpec{}
		}
		if got := ConnectionHost(cluster, test.account, test.stored); got != test.want {
			t.Errorf("%s: got %s, want %s", name, got, test.want)
		}
	}
}

func TestAppDataNamesTheRouterInEveryConnectionString(t *testing.T) {
	in := Input{Cluster: minimal(), Platform: testPlatform()}
	in.Cluster.Spec.Router = &mysqlv1.RouterSpec{}
	in.Cluster.Spec.SecretTemplate = &mysqlv1.SecretTemplate{Data: map[string]string{"hosts": "{{.host}} {{.readHost}}"}}
	secret, err := AppSecret(in, AppData(in, "", []byte("p"), nil))
	if err != nil {
		t.Fatal(err)
	}
	for _, key := range []string{naming.KeyAppURI, naming.KeyAppNodeURI, naming.KeyAppJDBCURI, naming.KeyAppGoDSN} {
		if got := string(secret.Data[key]); !strings.Contains(got, "db-router.shop.svc:3306") {
			t.Errorf("%s is %s, want the router's address", key, got)
		}
	}
	if got, want := string(secret.Data["hosts"]), "db-router.shop.svc db-ro.shop.svc"; got != want {
		t.Errorf("the template gives %q, want %q", got, want)
	}
}
