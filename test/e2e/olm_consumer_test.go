// SPDX-License-Identifier: Apache-2.0

//go:build e2e && olm

package e2e

import (
	"errors"
	"fmt"
	"testing"
	"time"

	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/api/meta"
	"sigs.k8s.io/controller-runtime/pkg/client"

	mysqlv1 "github.com/keelson-dev/mysql-operator/api/v1"
	"github.com/keelson-dev/mysql-operator/internal/kube/naming"
	"github.com/keelson-dev/mysql-operator/internal/mysql/gtid"
)

// earlierConsumer is set up as the manual of release 0.5.0 shows: a MySQLUser with Debezium's privileges reads from
// -ro, positioned by GTID.
type earlierConsumer struct {
	*binlogProgram
	c *mysqlv1.MySQLCluster
}

func startEarlierConsumer(t *testing.T, c *mysqlv1.MySQLCluster) earlierConsumer {
	t.Helper()
	p := &binlogProgram{user: "mysqlbinlog", command: mysqlbinlogCommand(t, serviceIP(t, c.Namespace, naming.ServiceRO(c.Name)))}
	start := executedSet(t, c)
	p.password, p.begun, p.complete = declareConsumer(t, c, p.user), start, start
	p.start(t)
	consumer := earlierConsumer{p, c}
	consumer.hasTheHistory(t) // it has the creation of its account
	return consumer
}

// hasTheHistory waits until the consumer has received exactly the primary's transactions, none of them twice.
func (e earlierConsumer) hasTheHistory(t *testing.T) {
	t.Helper()
	eventually(t, upgradeTimeout, func() error {
		return equalTo(executedSet(t, e.c), map[string]gtid.Set{e.user: e.received(t)})
	})
}

// outlastsUpgrade checks that the consumer keeps its connection, also once the new operator has applied its MySQLUser.
func (e earlierConsumer) outlastsUpgrade(t *testing.T, upgrade func()) {
	t.Helper()
	dumps := func() string {
		return mustLocal(t, e.c.Namespace, aReplica(e.c),
			"SELECT ID FROM performance_schema.processlist WHERE COMMAND LIKE 'Binlog Dump%' AND USER = '"+e.user+"'")
	}
	var before string
	eventually(t, time.Minute, func() error {
		if before = dumps(); before == "" {
			return errors.New("the consumer does not read from the replica")
		}
		return nil
	})
	upgrade()
	e.awaitReason(t, mysqlv1.ReasonAnyService)
	if after := dumps(); after != before {
		t.Errorf("the consumer's binlog dump thread was %q and is %q", before, after)
	}
}

// movesToItsService follows the upgrade notes of release 0.6.0, after the instances have been restarted.
func (e earlierConsumer) movesToItsService(t *testing.T) {
	t.Helper()
	e.stop()
	mergePatch(t, &corev1.Secret{Namespace: e.c.Namespace, Name: e.user}, `{"data":{"host":null}}`)
	e.awaitReason(t, mysqlv1.ReasonBinlogServiceOnly)
	service := naming.ServiceBinlog(e.c.Name)
	if got, want := secretValue(t, e.c.Namespace, e.user, naming.KeyAppHost), naming.ServiceHost(e.c.Namespace, service); got != want {
		t.Errorf("the consumer's Secret has the host %s, want %s", got, want)
	}
	e.command = mysqlbinlogCommand(t, serviceIP(t, e.c.Namespace, service))
	e.start(t)
}

// awaitReason waits for a reason of the MySQLUser's condition BinlogSafe.
func (e earlierConsumer) awaitReason(t *testing.T, want mysqlv1.Reason) {
	t.Helper()
	eventually(t, upgradeTimeout, func() error {
		user := &mysqlv1.MySQLUser{}
		if err := env.Get(t.Context(), client.ObjectKey{Namespace: e.c.Namespace, Name: e.user}, user); err != nil {
			return err
		}
		if got := meta.FindStatusCondition(user.Status.Conditions, string(mysqlv1.ConditionBinlogSafe)); got == nil || got.Reason != string(want) {
			return fmt.Errorf("the consumer has the condition %+v, want the reason %s", got, want)
		}
		return nil
	})
}
