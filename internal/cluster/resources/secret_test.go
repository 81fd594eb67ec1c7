// SPDX-License-Identifier: Apache-2.0

package resources

import (
	"net/url"
	"testing"

	"github.com/go-sql-driver/mysql"

	"github.com/keelson-dev/mysql-operator/internal/kube/naming"
)

func TestAppDataKeepsAnyPassword(t *testing.T) {
	in := Input{Cluster: minimal(), Platform: testPlatform()}
	for _, password := range []string{"a:b@c/d?e#f", "%41+ &=;", `"'\`, "x@tcp(other)/db?tls=false", "pässwörd€", "a\nb", ")", "@"} {
		data := AppData(in, []byte(password), nil)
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
		if got := string(AppData(in, []byte("p"), nil)[naming.KeyAppSSLMode]); got != want {
			t.Errorf("with required: %t, ssl-mode is %s, want %s", required, got, want)
		}
	}
}
