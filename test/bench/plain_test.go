// SPDX-License-Identifier: Apache-2.0

//go:build bench

package bench

import (
	"context"
	"errors"
	"fmt"
	"testing"

	appsv1 "k8s.io/api/apps/v1"
	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/api/resource"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/util/intstr"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/keelson-dev/mysql-operator/test/framework"
)

// labelPlain marks the objects of servers that run without an operator. Its value is their name.
const labelPlain = "plain"

// servers runs mysqld like a typical service manager: it initializes once and restarts mysqld a second after it exits.
// The shell stays PID 1, because PID 1 cannot be killed or stopped from inside the container.
const servers = `cd /var/lib/mysql
	[ -d data ] || { rm -rf new; mysqld --no-defaults --initialize-insecure --datadir="$PWD/new" && mv new data; }
	while true; do mysqld --no-defaults --datadir="$PWD/data" --socket=/tmp/mysqld.sock --mysqlx=OFF %s; sleep 1; done`

// plainServers starts three servers of the same image in a StatefulSet, on separate nodes if possible, and waits until
// they accept connections. The shell of each pod expands options.
func plainServers(t *testing.T, ns, name, options string) {
	t.Helper()
	size := resources()
	// Group Replication keeps up to 1 GB of messages by default.
	size.Limits[corev1.ResourceMemory] = resource.MustParse("2Gi")
	three, uid, labels := int32(3), int64(999), map[string]string{labelPlain: name}
	must(t, env.Create(t.Context(), &corev1.Service{
		Namespace: ns, Name: name,
		Spec: corev1.ServiceSpec{ClusterIP: corev1.ClusterIPNone, Selector: labels, PublishNotReadyAddresses: true},
	}))
	set := &appsv1.StatefulSet{Namespace: ns, Name: name, Labels: labels}
	set.Spec = appsv1.StatefulSetSpec{
		Replicas: &three, ServiceName: name, PodManagementPolicy: appsv1.ParallelPodManagement, Selector: &metav1.LabelSelector{MatchLabels: labels},
		VolumeClaimTemplates: []corev1.PersistentVolumeClaim{{
			Name: "data",
			Spec: corev1.PersistentVolumeClaimSpec{
				AccessModes: []corev1.PersistentVolumeAccessMode{corev1.ReadWriteOnce},
				Resources:   corev1.VolumeResourceRequirements{Requests: corev1.ResourceList{corev1.ResourceStorage: resource.MustParse("1Gi")}},
			},
		}},
		Template: corev1.PodTemplateSpec{ObjectMeta: metav1.ObjectMeta{Labels: labels}, Spec: corev1.PodSpec{
			SecurityContext: &corev1.PodSecurityContext{RunAsUser: &uid, FSGroup: &uid},
			Affinity: &corev1.Affinity{PodAntiAffinity: &corev1.PodAntiAffinity{
				PreferredDuringSchedulingIgnoredDuringExecution: []corev1.WeightedPodAffinityTerm{{Weight: 100, PodAffinityTerm: corev1.PodAffinityTerm{
					LabelSelector: &metav1.LabelSelector{MatchLabels: labels}, TopologyKey: corev1.LabelHostname,
				}}},
			}},
			Containers: []corev1.Container{{
				Name: "mysql", Image: env.Image(), Resources: size,
				Command: []string{"sh", "-c", fmt.Sprintf(servers, options)},
				ReadinessProbe: &corev1.Probe{
					PeriodSeconds: 1, // TCP, because an exec probe per second in three containers takes half a core
					TCPSocket:     &corev1.TCPSocketAction{Port: intstr.FromInt32(3306)},
				},
				VolumeMounts: []corev1.VolumeMount{{Name: "data", MountPath: "/var/lib/mysql"}},
			}},
		}},
	}
	must(t, env.Create(t.Context(), set))
	eventually(t, func() error {
		if err := env.Get(t.Context(), client.ObjectKeyFromObject(set), set); err != nil {
			return err
		}
		if set.Status.ReadyReplicas < three {
			return fmt.Errorf("%d are Ready", set.Status.ReadyReplicas)
		}
		return nil
	})
}

// plain is a set of three servers that replicate without an operator.
type plain struct{ ns, name string }

func (p plain) server(n int) framework.Container {
	return framework.Container{Namespace: p.ns, Pod: fmt.Sprintf("%s-%d", p.name, n), Name: "mysql"}
}

// host returns the DNS name of a server.
func (p plain) host(n int) string { return fmt.Sprintf("%s-%d.%s.%s.svc", p.name, n, p.name, p.ns) }

// sql runs statements on a server as root, with a timeout because the server may be stopped.
func (p plain) sql(ctx context.Context, server framework.Container, statements string) (string, error) {
	return env.Execute(ctx, server, nil, "timeout", "70", "mysql", "--no-defaults", "-uroot", "-S/tmp/mysqld.sock", "--connect-timeout=2", "-N", "-B", "-e", statements)
}

const password = "bench"

// accounts creates the replication account on one server, without writing to the binlog.
const accounts = `SET GLOBAL super_read_only = OFF; SET SQL_LOG_BIN = 0; CREATE USER repl IDENTIFIED BY '` + password + `';
	GRANT REPLICATION SLAVE, BACKUP_ADMIN, GROUP_REPLICATION_STREAM ON *.* TO repl; SET SQL_LOG_BIN = 1; RESET BINARY LOGS AND GTIDS;`

// application creates the application's database and account on the primary, and a Secret for them.
func (p plain) application(t *testing.T, primary framework.Container) {
	t.Helper()
	_, err := p.sql(t.Context(), primary, "CREATE DATABASE app; CREATE USER app IDENTIFIED BY '"+password+"'; GRANT ALL ON app.* TO app")
	must(t, err)
	must(t, env.Create(t.Context(), &corev1.Secret{
		Namespace: p.ns, Name: p.name,
		StringData: map[string]string{"username": "app", "password": password, "database": "app", "port": "3306"},
	}))
}

// semiSync starts a source with two replicas, one of which must acknowledge each commit.
func semiSync(t *testing.T, ns string) plain {
	t.Helper()
	p := plain{ns, "semisync"}
	plainServers(t, ns, p.name, `--server-id=$((${HOSTNAME##*-} + 1)) --gtid-mode=ON --enforce-gtid-consistency=ON \
		--plugin-load-add=semisync_source.so --plugin-load-add=semisync_replica.so --rpl-semi-sync-replica-enabled=ON \
		--rpl-semi-sync-source-wait-for-replica-count=1 --rpl-semi-sync-source-timeout=3600000`)
	for n := range 3 {
		statements := accounts
		if n > 0 {
			statements += "CHANGE REPLICATION SOURCE TO SOURCE_HOST = '" + p.host(0) + "', SOURCE_USER = 'repl', SOURCE_PASSWORD = '" + password +
				"', SOURCE_AUTO_POSITION = 1, GET_SOURCE_PUBLIC_KEY = 1; START REPLICA; SET GLOBAL super_read_only = ON"
		}
		_, err := p.sql(t.Context(), p.server(n), statements)
		must(t, err)
	}
	eventually(t, func() error {
		out, err := p.sql(t.Context(), p.server(0), "SET GLOBAL rpl_semi_sync_source_enabled = ON; SHOW STATUS LIKE 'Rpl_semi_sync_source_clients'")
		if err == nil && out != "Rpl_semi_sync_source_clients\t2" {
			err = errors.New("not both replicas acknowledge: " + out)
		}
		return err
	})
	p.application(t, p.server(0))
	return p
}
