// SPDX-License-Identifier: Apache-2.0

package mysql

import (
	"database/sql"
	"os/exec"
	"path/filepath"
	"testing"
	"time"

	"github.com/onsi/gomega"

	"github.com/keelson-dev/mysql-operator/internal/testing/mysqld"
)

func TestAckersHaveAnyValueButZero(t *testing.T) {
	g := gomega.NewWithT(t)
	server := mysqld.StartBare(t, "--log-bin=binlog", "--sync-binlog=0",
		"--init-connect=SET @RPL_SEMI_SYNC_REPLICA = CAST(MID(USER(), 2, 1) AS SIGNED)")
	for _, value := range []string{"0", "1", "2"} {
		server.Query(t, "CREATE USER u"+value+"; GRANT REPLICATION SLAVE ON *.* TO u"+value)
		consumer := exec.CommandContext(t.Context(), filepath.Join(mysqld.Bin(t), "mysqlbinlog"), "--no-defaults", "--user=u"+value,
			"--socket="+server.Socket, "--read-from-remote-server", "--stop-never", "--connection-server-id=10"+value, "binlog.000001")
		g.Expect(consumer.Start()).To(gomega.Succeed())
		t.Cleanup(func() { _ = consumer.Wait() }) // it is killed
	}
	g.Eventually(func() string {
		return server.Query(t, "SELECT COUNT(*) FROM performance_schema.threads WHERE PROCESSLIST_COMMAND LIKE 'Binlog Dump%'")
	}, time.Minute).Should(gomega.Equal("3"))
	db, err := sql.Open("mysql", "root@unix("+server.Socket+")/")
	g.Expect(err).NotTo(gomega.HaveOccurred())
	t.Cleanup(func() { g.Expect(db.Close()).To(gomega.Succeed()) })
	g.Expect((&Server{db: db}).ackers(t.Context())).To(gomega.ConsistOf(gomega.HaveField("User", "u1"), gomega.HaveField("User", "u2")))
}
