// SPDX-License-Identifier: Apache-2.0

//go:build e2e

package e2e

import (
	"encoding/hex"
	"fmt"
	"os"
	"strings"
	"testing"
	"time"

	corev1 "k8s.io/api/core/v1"
	"sigs.k8s.io/controller-runtime/pkg/client"

	mysqlv1 "github.com/keelson-dev/mysql-operator/api/v1"
	"github.com/keelson-dev/mysql-operator/internal/kube/naming"
	"github.com/keelson-dev/mysql-operator/internal/mysql"
)

// TestBackupRefreshesAStagingCopy runs the commands of docs/staging.md twice. It replaces the namespaces, the storage
// path and the MySQL version.
func TestBackupRefreshesAStagingCopy(t *testing.T) {
	s3 := startS3(t)
	production := manifest(t, namespaceWithS3(t, s3), "one_instance")
	production.Name, production.Spec.Backup = "my-cluster", &mysqlv1.BackupSpec{StoragePath: storagePath}
	staging := &mysqlv1.MySQLCluster{Namespace: namespaceWithS3(t, s3), Name: "copy"}
	steps, shell, p := refreshSteps(t, production.Namespace, staging.Namespace), newTutorialShell(t), install(t, production)
	backedUp(t, production)
	source, passwords := application(t, production), passwordsOfProduction(t, production)
	source.write(t, "CREATE TABLE t (id INT PRIMARY KEY)")

	var tester app
	own := map[string]string{}
	for round, want := range []string{"0", "0,1"} {
		// The archive has the row once it has the later DROP.
		source.write(t, fmt.Sprintf("INSERT INTO t VALUES (%[1]d); CREATE TABLE m%[1]d (id INT PRIMARY KEY); DROP TABLE m%[1]d", round))
		p.findDrop(t, fmt.Sprintf("app.m%d", round))
		for _, step := range steps {
			must(t, shell.run(t, step[1], step[2]))
		}
		if round == 0 { // the second round must accept the same passwords
			user := &mysqlv1.MySQLUser{Namespace: staging.Namespace, Name: "shop-api"}
			awaitSQLObject(t, user, &user.Status.SQLObjectStatus)
			own["shop-api"] = secretValue(t, staging.Namespace, user.Status.SecretName, naming.KeyAppPassword)
			own["app"] = secretValue(t, staging.Namespace, naming.SecretApp(staging.Name), naming.KeyAppPassword)
			tester = application(t, staging)
		}
		for user, password := range own {
			if got := tester.runAs(t, user, password, listRows); got != want {
				t.Errorf("round %d: %s reads the rows %q, want %q", round, user, got, want)
			}
		}
		tester.refuses(t, passwords)
		tester.runAs(t, "app", own["app"], "INSERT INTO t VALUES (9)") // the next refresh discards it
	}
	source.expect(t, listRows, "0,1")
}

func refreshSteps(t *testing.T, production, staging string) [][]string {
	t.Helper()
	text, err := os.ReadFile("../../docs/staging.md")
	must(t, err)
	page := strings.NewReplacer("-n staging", "-n "+staging, "production/", production+"/", "s3://backups/prod", storagePath).Replace(string(text))
	steps := tutorialStep.FindAllStringSubmatch(tutorialVersion.ReplaceAllString(page, "${1}"+env.Version), -1)
	if prompts := strings.Count(page, "$ "); prompts == 0 || len(steps) != prompts {
		t.Fatalf("found %d commands for the page's %d prompts", len(steps), prompts)
	}
	return steps
}

func secretValue(t *testing.T, ns, name, key string) string {
	t.Helper()
	secret := &corev1.Secret{}
	must(t, env.Get(t.Context(), client.ObjectKey{Namespace: ns, Name: name}, secret))
	return string(secret.Data[key])
}

// passwordsOfProduction creates a MySQLUser that the page claims and one that it does not. It returns the passwords of
// all accounts, by user name.
func passwordsOfProduction(t *testing.T, c *mysqlv1.MySQLCluster) map[string]string {
	t.Helper()
	internal := func(key string) string { return secretValue(t, c.Namespace, naming.SecretInternal(c.Name), key) }
	manager, clone := internal(naming.KeyManagerPassword), internal(naming.KeyClonePassword)
	passwords := map[string]string{
		"app":                 secretValue(t, c.Namespace, naming.SecretApp(c.Name), naming.KeyAppPassword),
		naming.AccountManager: manager, naming.AccountShell: manager, naming.AccountShellReader: manager,
		naming.AccountClone: clone, naming.AccountCatchup: internal(naming.KeyCatchupPassword),
		naming.AccountBackup: naming.BackupPassword(clone), naming.AccountLoader: naming.LoaderPassword(clone),
	}
	for _, name := range []string{"shop-api", "reports"} {
		user := &mysqlv1.MySQLUser{Namespace: c.Namespace, Name: name}
		user.Spec.MySQLClusterRef.Name = c.Name
		user.Spec.Grants = []mysqlv1.Grant{{Privileges: []mysqlv1.Privilege{"SELECT"}, Database: "app"}}
		must(t, env.Create(t.Context(), user))
		awaitSQLObject(t, user, &user.Status.SQLObjectStatus)
		passwords[name] = secretValue(t, c.Namespace, user.Status.SecretName, naming.KeyAppPassword)
	}
	for user, password := range passwords {
		if !hasPassword(t, c.Namespace, c.Name, "User = '"+user+"'", password) {
			t.Fatalf("%s has another password in production", user)
		}
	}
	return passwords
}

// hasPassword reports whether a password is the current or the previous one of an account that meets a condition.
func hasPassword(t *testing.T, ns, cluster, condition, password string) bool {
	t.Helper()
	hashes := mustLocal(t, ns, naming.Instance(cluster, 0), "SELECT HEX(COALESCE(authentication_string, '')), "+
		"HEX(COALESCE(User_attributes ->> '$.additional_password', '')) FROM mysql.user WHERE "+condition)
	for field := range strings.FieldsSeq(hashes) {
		hash, err := hex.DecodeString(field)
		if must(t, err); mysql.PasswordMatches(password, string(hash)) {
			return true
		}
	}
	return false
}

// loginAs does not verify the server, because the pod's ca.crt follows a new CA only after a minute.
func (a app) loginAs(t *testing.T, user, password, statements string) (string, error) {
	return a.execute(t.Context(), "sh", "-c", `MYSQL_PWD="$0" exec mysql --no-defaults --connect-timeout=5 --ssl-mode=REQUIRED "$@"`, password,
		"-h", naming.ServiceHost(a.Namespace, naming.ServiceRW(a.cluster)), "-u", user, "-N", "-B", "-e", statements, "app")
}

// runAs waits until a login works.
func (a app) runAs(t *testing.T, user, password, statements string) (out string) {
	t.Helper()
	eventually(t, 3*time.Minute, func() (err error) {
		out, err = a.loginAs(t, user, password, statements)
		return err
	})
	return out
}

// refuses checks that none of the passwords opens the cluster. The operator's accounts also need a certificate or the
// socket, so only their hashes show which password they have.
func (a app) refuses(t *testing.T, passwords map[string]string) {
	t.Helper()
	for user, code := range map[string]string{"app": "ERROR 1045", "shop-api": "ERROR 1045", "reports": "ERROR 3118"} {
		if _, err := a.loginAs(t, user, passwords[user], "DO 1"); err == nil || !strings.Contains(err.Error(), code) {
			t.Errorf("%s with production's password: got %v, want %s", user, err, code)
		}
	}
	for user, password := range passwords {
		if hasPassword(t, a.Namespace, a.cluster, "account_locked = 'N'", password) {
			t.Errorf("an account of the copy has the password of %s in production", user)
		}
	}
}
