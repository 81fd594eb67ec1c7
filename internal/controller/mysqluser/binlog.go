// SPDX-License-Identifier: Apache-2.0

package mysqluser

import (
	"time"

	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/api/meta"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	mysqlv1 "github.com/keelson-dev/mysql-operator/api/v1"
	"github.com/keelson-dev/mysql-operator/internal/cluster/resources"
	"github.com/keelson-dev/mysql-operator/internal/instance/wire"
	"github.com/keelson-dev/mysql-operator/internal/kube"
	"github.com/keelson-dev/mysql-operator/internal/kube/naming"
)

func binlogHost(cluster *mysqlv1.MySQLCluster) string {
	return naming.ServiceHost(cluster.Namespace, naming.ServiceBinlog(cluster.Name))
}

// directDumps lets a consumer keep its access to other Services until its Secret names the one for consumers.
func directDumps(user *mysqlv1.MySQLUser, cluster *mysqlv1.MySQLCluster, connection *corev1.Secret) wire.DirectDumps {
	switch {
	case resources.ConnectionHost(cluster, user.Spec, string(connection.Data[naming.KeyAppHost])) == binlogHost(cluster):
		return wire.DirectDumps_DIRECT_DUMPS_REFUSE
	case resources.LacksBinlogPort(cluster):
		return wire.DirectDumps_DIRECT_DUMPS_UNSPECIFIED
	}
	return wire.DirectDumps_DIRECT_DUMPS_KEEP
}

// reportBinlog sets or removes the condition BinlogSafe.
func reportBinlog(user *mysqlv1.MySQLUser, cluster *mysqlv1.MySQLCluster, connection *corev1.Secret, reply *wire.UserReply, now time.Time) {
	// A manager of release 0.5.0 grants the privilege directly, and does not report it.
	isUnreported := !reply.GetReadsBinlog() && resources.LacksBinlogPort(cluster) && resources.ReadsBinlog(user.Spec) && !reply.GetReplicationRevoked()
	if !reply.GetReadsBinlog() && !isUnreported {
		meta.RemoveStatusCondition(&user.Status.Conditions, string(mysqlv1.ConditionBinlogSafe))
		return
	}
	if isUnreported {
		reply = &wire.UserReply{DirectDumps: true}
	}
	user.Status.Conditions = kube.SetCondition(user.Status.Conditions, binlogCondition(user, cluster, connection, reply), user.Generation, now)
}

func binlogCondition(user *mysqlv1.MySQLUser, cluster *mysqlv1.MySQLCluster, connection *corev1.Secret, reply *wire.UserReply) kube.Condition {
	const risk = "send transactions that a failover can still discard"
	host, removeHost := binlogHost(cluster), "remove the key host from Secret "+connection.Name
	c := kube.Condition{
		Type: mysqlv1.ConditionBinlogSafe, Status: metav1.ConditionFalse, Reason: mysqlv1.ReasonAnyService,
		Message: "this user can read the binlog through Services that " + risk + "; ",
	}
	switch {
	case reply.GetDirectDumps() && resources.LacksBinlogPort(cluster):
		c.Message += "restart the instances, which then serve " + host
	case reply.GetDirectDumps():
		c.Message += removeHost + ", and point the consumer at " + host
	case reply.GetAllRolesActive():
		c.Message += "turn activate_all_roles_on_login off, and point the consumer at " + host
	default:
		c.Status, c.Reason = metav1.ConditionTrue, mysqlv1.ReasonBinlogServiceOnly
		c.Message = "this user can read the binlog only at " + host + "; other Services refuse that with error 1227, because they " + risk
		if string(connection.Data[naming.KeyAppHost]) != host {
			c.Message += ". To get that address, " + removeHost
		}
		if hostOf(user) != "%" {
			c.Message += ". spec.host must also admit the addresses of the instances' pods"
		}
	}
	return c
}
