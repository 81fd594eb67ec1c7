// SPDX-License-Identifier: Apache-2.0

package liveimport

import (
	"errors"
	"fmt"
	"strings"

	mysqlv1 "github.com/keelson-dev/mysql-operator/api/v1"
	"github.com/keelson-dev/mysql-operator/internal/kube/naming"
	"github.com/keelson-dev/mysql-operator/internal/mysql/gtid"
	"github.com/keelson-dev/mysql-operator/internal/plugin/cli"
)

// wayBackSteps has no semicolons or quotes, which would confuse a client that splits statements.
const wayBackSteps = `-- These statements make the old server replicate from the MySQLCluster %[1]s/%[2]s.
-- Run them once on the old server, as an administrator, and keep it read-only. Do this first:
--
-- 1. Create a MySQLUser with the privilege REPLICATION SLAVE, and fill in its user and password below.
--    MySQL limits a replication password to 32 characters.
-- 2. Fill in a host and a port at which the old server reaches the Service %[3]s.
-- 3. If gtid_mode is not ON on the old server, enable it online, and then also in its option file:
--      SET GLOBAL enforce_gtid_consistency = ON
--      SET GLOBAL gtid_mode = OFF_PERMISSIVE
--      SET GLOBAL gtid_mode = ON_PERMISSIVE
--      (wait until the status variable Ongoing_anonymous_transaction_count is 0, and its own replicas have caught up)
--      SET GLOBAL gtid_mode = ON
-- 4. Check that its server_id is not 0 and differs from that of every instance of the cluster.
-- 5. If it has the semi-sync replica plugin, turn rpl_semi_sync_replica_enabled (or rpl_semi_sync_slave_enabled) off.
--    Otherwise the cluster refuses it.
--
-- Before MySQL 8.0.23, write CHANGE MASTER TO, MASTER_ instead of SOURCE_, and START SLAVE.`

const wayBackStatements = `CHANGE REPLICATION SOURCE TO SOURCE_HOST='<host>', SOURCE_PORT=<port>,
  SOURCE_USER='<user>', SOURCE_PASSWORD='<password>', SOURCE_AUTO_POSITION=1, SOURCE_SSL=1;

-- A restart forgets this filter, so also add replicate_wild_ignore_table=mysql.% to the option file.
CHANGE REPLICATION FILTER REPLICATE_WILD_IGNORE_TABLE=('mysql.%');

START REPLICA;`

func hasWayBack(c *mysqlv1.MySQLCluster) bool {
	return !strings.HasPrefix(importStatus(c).SourceVersion, "5.")
}

// printWayBack writes only SQL to the standard output.
func printWayBack(s cli.Session, c *mysqlv1.MySQLCluster) error {
	switch {
	case !hasWayBack(c):
		return errors.New("the source runs MySQL 5.7, which cannot replicate from the cluster, because it lacks the " +
			"default collation of later versions; to move back, load a dump into a new server")
	case c.Status.ImportStep() != mysqlv1.ImportDone || c.Status.Import.Cutover == nil:
		return errors.New("the old server can replicate from " + c.Name + " only after the cutover has finished")
	case importReason(c) == mysqlv1.ReasonSourceWritten:
		s.Progress("Warning: the old server has writes that the cluster lacks, so replication may fail or leave them different.")
	}
	local, err := gtid.Parse(cutoverStatus(c).LocalGTIDSet)
	if err != nil {
		return fmt.Errorf("read status.import.cutover.localGTIDSet: %w", err)
	}
	var purged string
	if local.Count() > 0 {
		purged = "-- The old server already has the changes of these transactions.\nSET GLOBAL gtid_purged = '+" + local.String() + "';"
	}
	s.Print(cli.Paragraphs(fmt.Sprintf(wayBackSteps, c.Namespace, c.Name, naming.ServiceBinlog(c.Name)), purged, wayBackStatements))
	return nil
}
