// SPDX-License-Identifier: Apache-2.0

package framework

import (
	"bytes"
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"time"

	corev1 "k8s.io/api/core/v1"
	"sigs.k8s.io/controller-runtime/pkg/client"

	mysqlv1 "github.com/keelson-dev/mysql-operator/api/v1"
	"github.com/keelson-dev/mysql-operator/internal/kube/naming"
	"github.com/keelson-dev/mysql-operator/test/load/ledger"
)

// Load is a running test/load process, in an application pod or on this machine. It keeps running if the connection to
// it is lost, for example while the API server is down.
type Load struct{ process }

const flows = `for n in $(seq 600); do
		[ ! -e "$0.ended" ] || { echo "the load has exited: $(cat "$0.err")" >&2; exit 1; }
		read -r now < "$0.acknowledged"
		[ "${now:-0}" -lt $((${before:=${now:-0}} + 20)) ] || exit 0
		sleep 0.1
	done; echo "$now writes are acknowledged, compared with $before a minute ago" >&2; exit 1`

// Load starts test/load in a container. It writes until Report is called. The arguments must include -host.
func (k *Kubernetes) Load(ctx context.Context, c Container, arguments ...string) (*Load, error) {
	return k.loadThrough(ctx, "/tmp", k.shellIn(c), arguments...)
}

func (k *Kubernetes) loadThrough(ctx context.Context, dir string, run shell, arguments ...string) (*Load, error) {
	program := filepath.Join(dir, "load")
	if err := run.install(ctx, program, k.load); err != nil {
		return nil, err
	}
	p, err := run.start(ctx, program, arguments...)
	return &Load{p}, err
}

// LoadFromHere starts test/load on this machine, for faults that affect every pod. Service addresses must be routable
// from this machine, as they are with the development cluster. The files are written to dir. The load stops after 20
// minutes, because a test that is killed cannot stop it.
func (k *Kubernetes) LoadFromHere(ctx context.Context, c *mysqlv1.MySQLCluster, dir string) (*Load, error) {
	secret, service := &corev1.Secret{}, &corev1.Service{}
	err := errors.Join(k.Get(ctx, client.ObjectKey{Namespace: c.Namespace, Name: naming.SecretApp(c.Name)}, secret),
		k.Get(ctx, client.ObjectKey{Namespace: c.Namespace, Name: naming.ServiceRW(c.Name)}, service))
	if err != nil {
		return nil, fmt.Errorf("read Secret and Service of %s: %w", c.Name, err)
	}
	for key, value := range secret.Data {
		if err := os.WriteFile(filepath.Join(dir, key), value, 0o600); err != nil {
			return nil, fmt.Errorf("write Secret: %w", err)
		}
	}
	return k.loadThrough(ctx, dir, here, "-at-most", "20m", "-app", dir, "-host", naming.ServiceHost(c.Namespace, service.Name), "-address", service.Spec.ClusterIP)
}

// here runs a command on this machine.
func here(ctx context.Context, stdin io.Reader, command ...string) (string, error) {
	var stderr bytes.Buffer
	run := exec.CommandContext(ctx, command[0], command[1:]...)
	run.Stdin, run.Stderr = stdin, &stderr
	out, err := run.Output()
	if err != nil {
		return string(out), fmt.Errorf("%s: %w: %s", command[0], err, strings.TrimSpace(stderr.String()))
	}
	return strings.TrimSpace(string(out)), nil
}

// LetCreateUsers grants CREATE USER to a cluster's application account, so that test/load also creates and drops
// accounts. It does nothing if ACCOUNTS=0.
func (k *Kubernetes) LetCreateUsers(ctx context.Context, c *mysqlv1.MySQLCluster) error {
	if os.Getenv("ACCOUNTS") == "0" {
		return nil
	}
	now, err := k.Read(ctx, c)
	if err != nil {
		return err
	}
	secret := &corev1.Secret{}
	if err := k.Get(ctx, client.ObjectKey{Namespace: c.Namespace, Name: naming.SecretApp(c.Name)}, secret); err != nil {
		return err
	}
	_, err = k.SQL(ctx, c.Namespace, now.Status.HA.Primary, fmt.Sprintf("GRANT CREATE USER ON *.* TO '%s'@'%%'", secret.Data[naming.KeyAppUsername]))
	return err
}

// Flows waits until more writes have been acknowledged. It polls inside the container, because one exec per poll would
// take half a core from the servers under test.
func (l *Load) Flows(ctx context.Context) error {
	return Poll(ctx, 2*time.Minute, func() error {
		_, err := l.run(ctx, nil, "sh", "-c", flows, l.until)
		return err
	})
}

// Mark records the current time on the clients' clock. The report contains the longest write gap after each mark.
func (l *Load) Mark(ctx context.Context) error {
	_, err := l.run(ctx, nil, "sh", "-c", `date +%s%N >> "$0"`, l.until+".marks")
	return err
}

// Report stops the load and returns the result of verifying every acknowledged write.
func (l *Load) Report(ctx context.Context) (ledger.Report, error) {
	var r ledger.Report
	if err := l.stop(ctx); err != nil {
		return r, err
	}
	return l.Wait(ctx)
}

// Wait waits for a load with a time limit (-at-most) and returns its report.
func (l *Load) Wait(ctx context.Context) (ledger.Report, error) {
	var r ledger.Report
	out, err := l.wait(ctx)
	if err != nil {
		return r, err
	}
	if err := json.Unmarshal([]byte(out), &r); err != nil {
		return r, fmt.Errorf("read report %q: %w", out, err)
	}
	return r, nil
}
