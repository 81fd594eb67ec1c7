// SPDX-License-Identifier: Apache-2.0

package framework

import (
	"context"
	"errors"
	"fmt"
	"os"
	"os/exec"
	"strings"
	"time"

	"golang.org/x/sync/errgroup"
	coordinationv1 "k8s.io/api/coordination/v1"
	corev1 "k8s.io/api/core/v1"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/keelson-dev/mysql-operator/internal/kube/naming"
)

// SignalMysqld sends a signal (KILL, STOP, CONT) to the mysqld process in a container.
func (k *Kubernetes) SignalMysqld(ctx context.Context, c Container, signal string) error {
	return k.toMysqld(ctx, c, "kill -$0 ${p#/proc/}", signal)
}

// toMysqld runs a shell command for the mysqld in a container: $p is its directory in /proc, and $0 is the argument.
func (k *Kubernetes) toMysqld(ctx context.Context, c Container, command, argument string) error {
	_, err := k.Execute(ctx, c, nil, "sh", "-c",
		`for p in /proc/[0-9]*; do [ "$(cat $p/comm 2>/dev/null)" = mysqld ] && { `+command+`; }; done; true`, argument)
	return err
}

// LogStall simulates an InnoDB stall: for 40 s it writes the long semaphore wait warning to the stderr of mysqld, which
// the instance manager reads. A real warning needs a four-minute wait during which mysqld still answers, and the tests
// cannot cause that.
func (k *Kubernetes) LogStall(ctx context.Context, c Container) error {
	const line = "2026-12-17T09:00:00.000000Z 0 [Warning] [MY-012985] [InnoDB] A long semaphore wait:"
	return k.toMysqld(ctx, c, `for second in 0 10 20 30 40; do echo "$0" > $p/fd/2; sleep 10; done`, line)
}

// KillContainer kills an instance's manager and mysqld at the same time, as an out-of-memory kill does. PID 1 cannot be
// sent SIGKILL from inside its container, but SIGQUIT makes a Go program exit immediately, and the kernel then kills
// the other processes.
func (k *Kubernetes) KillContainer(ctx context.Context, c Container) error {
	const dying = "dying"
	out, err := k.Execute(ctx, c, nil, "sh", "-c", "echo "+dying+"; kill -QUIT 1; sleep 60")
	switch {
	case err == nil:
		return fmt.Errorf("%s of %s outlives its first process", c.Name, c.Pod)
	case strings.TrimSpace(out) == dying: // the command was killed with the container
		return nil
	}
	return err
}

// KillInstances kills the containers of instances concurrently, so that none can react to the loss of another.
func (k *Kubernetes) KillInstances(ctx context.Context, namespace string, instances ...string) error {
	var all errgroup.Group
	for _, instance := range instances {
		all.Go(func() error { return k.KillContainer(ctx, Container{namespace, instance, naming.ContainerMySQL}) })
	}
	return all.Wait()
}

// DeleteByForce deletes pods with a grace period of zero. The kubelet still sends SIGTERM and waits two seconds, which
// is enough for a switchover.
func (k *Kubernetes) DeleteByForce(ctx context.Context, namespace string, pods ...string) error {
	for _, name := range pods {
		pod := &corev1.Pod{Namespace: namespace, Name: name}
		if err := k.Delete(ctx, pod, client.GracePeriodSeconds(0)); err != nil {
			return err
		}
	}
	return nil
}

// KillPods kills instances without a clean shutdown and deletes their pods.
func (k *Kubernetes) KillPods(ctx context.Context, namespace string, instances ...string) error {
	if err := k.KillInstances(ctx, namespace, instances...); err != nil {
		return err
	}
	return k.DeleteByForce(ctx, namespace, instances...)
}

// injectFault runs the command in an environment variable, because how to inject a fault depends on the cluster under
// test. does describes the expected command for the error message.
func injectFault(ctx context.Context, variable, does string, arguments ...string) error {
	command := strings.Fields(os.Getenv(variable))
	if len(command) == 0 {
		return fmt.Errorf("set %s to a command that %s", variable, does)
	}
	command = append(command, arguments...)
	if out, err := exec.CommandContext(ctx, command[0], command[1:]...).CombinedOutput(); err != nil {
		return fmt.Errorf("%s: %w: %s", strings.Join(command, " "), err, out)
	}
	return nil
}

// Partition isolates a node from the network: completely, or as further arguments specify (--from ADDRESS,…,
// --direction in, --loss PERCENT). The returned function heals the partition.
func Partition(ctx context.Context, node string, how ...string) (heal func() error, err error) {
	run := func(more ...string) error {
		return injectFault(ctx, "E2E_PARTITION", "partitions a node with --node NAME, and heals it with --node NAME --heal",
			append([]string{"--node", node}, more...)...)
	}
	return func() error { return run("--heal") }, run(how...)
}

// Latency delays every packet from and to a node. The returned function removes the delay.
func Latency(ctx context.Context, node string, delay time.Duration) (heal func() error, err error) {
	run := func(more ...string) error {
		return injectFault(ctx, "E2E_LATENCY", "delays the packets of a node with --node NAME --delay TIME, and heals it with --node NAME --heal",
			append([]string{"--node", node}, more...)...)
	}
	return func() error { return run("--heal") }, run("--delay", delay.String())
}

// Drain cordons a node and evicts the pods that match a label selector, using kubectl. The returned function uncordons
// the node.
func Drain(ctx context.Context, node, selector string) (uncordon func() error, err error) {
	kubectl := func(ctx context.Context, arguments ...string) error {
		out, err := exec.CommandContext(ctx, "kubectl", append(arguments, "--kubeconfig", os.Getenv("E2E_KUBECONFIG"))...).CombinedOutput()
		if err != nil {
			return fmt.Errorf("kubectl %v: %w: %s", arguments, err, out)
		}
		return nil
	}
	uncordon = func() error { return kubectl(context.WithoutCancel(ctx), "uncordon", node) }
	err = kubectl(ctx, "drain", node, "--ignore-daemonsets", "--delete-emptydir-data", "--pod-selector", selector, "--timeout", "3m")
	if err != nil {
		err = errors.Join(err, uncordon()) // the caller does not uncordon after an error
	}
	return uncordon, err
}

// PowerOff cuts the power of a node. The returned function restores it.
func PowerOff(ctx context.Context, node string) (revive func() error, err error) {
	run := func(more ...string) error {
		return injectFault(ctx, "E2E_POWER_OFF", "powers a node off with --node NAME, and on with --node NAME --revive",
			append([]string{"--node", node}, more...)...)
	}
	return func() error { return run("--revive") }, run()
}

// StopAPI stops the API server. The returned function starts it.
func StopAPI(ctx context.Context) (start func() error, err error) {
	run := func(more ...string) error {
		return injectFault(ctx, "E2E_STOP_API", "stops the API server, and starts it again with --start", more...)
	}
	return func() error { return run("--start") }, run()
}

// Node returns the name of the node that a pod runs on.
func (k *Kubernetes) Node(ctx context.Context, namespace, pod string) (string, error) {
	p := &corev1.Pod{}
	if err := k.Get(ctx, client.ObjectKey{Namespace: namespace, Name: pod}, p); err != nil {
		return "", err
	}
	return p.Spec.NodeName, nil
}

// Leader returns the holder of the operator's Lease (pod name, "_" and an ID), or "" if there is none.
func (k *Kubernetes) Leader(ctx context.Context) (string, error) {
	lease := &coordinationv1.Lease{}
	if err := k.Get(ctx, client.ObjectKey{Namespace: naming.OperatorNamespace, Name: "mysql-operator.keelson.dev"}, lease); err != nil {
		return "", err
	}
	if lease.Spec.HolderIdentity == nil {
		return "", nil
	}
	return *lease.Spec.HolderIdentity, nil
}
