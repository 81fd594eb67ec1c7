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
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/keelson-dev/mysql-operator/internal/naming"
)

// SignalMysqld sends a signal (KILL, STOP, CONT) to the mysqld in a container, and to nothing else there.
func (k *Kubernetes) SignalMysqld(ctx context.Context, c Container, signal string) error {
	return k.toMysqld(ctx, c, "kill -$0 ${p#/proc/}", signal)
}

// toMysqld runs a shell command for the mysqld in a container: $p is its folder in /proc, and $0 the argument.
func (k *Kubernetes) toMysqld(ctx context.Context, c Container, command, argument string) error {
	_, err := k.Execute(ctx, c, nil, "sh", "-c",
		`for p in /proc/[0-9]*; do [ "$(cat $p/comm 2>/dev/null)" = mysqld ] && { `+command+`; }; done; true`, argument)
	return err
}

// LogStall lets the mysqld in a container log for 40 s that a thread of its storage engine waits for a semaphore, as if it had done so itself:
// the other end of the pipe is its manager's. Nothing at hand makes one wait for the four minutes after which mysqld says so, and answer meanwhile.
func (k *Kubernetes) LogStall(ctx context.Context, c Container) error {
	const line = "2026-12-17T09:00:00.000000Z 0 [Warning] [MY-012985] [InnoDB] A long semaphore wait:"
	return k.toMysqld(ctx, c, `for second in 0 10 20 30 40; do echo "$0" > $p/fd/2; sleep 10; done`, line)
}

// KillContainer ends the manager of an instance and its mysqld in one moment, as the kernel does with a container that has no memory
// left. Nobody in a container can kill its first process. But that is written in Go, so that SIGQUIT ends it before it can do anything, and
// the kernel kills all others with it.
func (k *Kubernetes) KillContainer(ctx context.Context, c Container) error {
	const dying = "dying"
	out, err := k.Execute(ctx, c, nil, "sh", "-c", "echo "+dying+"; kill -QUIT 1; sleep 60")
	switch {
	case err == nil:
		return fmt.Errorf("%s of %s outlives its first process", c.Name, c.Pod)
	case strings.TrimSpace(out) == dying: // the command has died with the container
		return nil
	}
	return err
}

// KillInstances ends the containers of instances side by side, so that none of them can do anything for the others.
func (k *Kubernetes) KillInstances(ctx context.Context, namespace string, instances ...string) error {
	var all errgroup.Group
	for _, instance := range instances {
		all.Go(func() error { return k.KillContainer(ctx, Container{namespace, instance, naming.ContainerMySQL}) })
	}
	return all.Wait()
}

// DeleteByForce deletes pods without grace. That kills nobody at once: the kubelet sends SIGTERM and waits for two seconds, in which a primary hands over.
func (k *Kubernetes) DeleteByForce(ctx context.Context, namespace string, pods ...string) error {
	for _, name := range pods {
		pod := &corev1.Pod{ObjectMeta: metav1.ObjectMeta{Namespace: namespace, Name: name}}
		if err := k.Delete(ctx, pod, client.GracePeriodSeconds(0)); err != nil {
			return err
		}
	}
	return nil
}

// KillPods ends instances without a word to them, and takes their pods away.
func (k *Kubernetes) KillPods(ctx context.Context, namespace string, instances ...string) error {
	if err := k.KillInstances(ctx, namespace, instances...); err != nil {
		return err
	}
	return k.DeleteByForce(ctx, namespace, instances...)
}

// machines does something to the machines of this Kubernetes: with the command that a variable names, for only its owner knows
// how. does says what the command is expected to do.
func machines(ctx context.Context, variable, does string, arguments ...string) error {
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

// Partition cuts a node off the network: off everybody, or as more arguments of the command say (--from ADDRESS,…,
// --direction in, --loss PERCENT). The function returned heals it.
func Partition(ctx context.Context, node string, how ...string) (heal func() error, err error) {
	run := func(more ...string) error {
		return machines(ctx, "E2E_PARTITION", "cuts a node off the network with --node NAME, and heals it with --node NAME --heal",
			append([]string{"--node", node}, more...)...)
	}
	return func() error { return run("--heal") }, run(how...)
}

// Latency makes every packet from and to a node late by so much. The function returned heals it.
func Latency(ctx context.Context, node string, delay time.Duration) (heal func() error, err error) {
	run := func(more ...string) error {
		return machines(ctx, "E2E_LATENCY", "makes packets of a node late with --node NAME --delay TIME, and heals it with --node NAME --heal",
			append([]string{"--node", node}, more...)...)
	}
	return func() error { return run("--heal") }, run("--delay", delay.String())
}

// Drain cordons a node and evicts its pods that a label selector selects, as a person does with kubectl. The function returned lets pods onto it again.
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
		err = errors.Join(err, uncordon()) // nobody does it after an error
	}
	return uncordon, err
}

// PowerOff takes the power from a node. The function returned gives it back.
func PowerOff(ctx context.Context, node string) (revive func() error, err error) {
	run := func(more ...string) error {
		return machines(ctx, "E2E_POWER_OFF", "takes the power from a node with --node NAME, and gives it back with --node NAME --revive",
			append([]string{"--node", node}, more...)...)
	}
	return func() error { return run("--revive") }, run()
}

// StopAPI stops the API server. The function returned starts it.
func StopAPI(ctx context.Context) (start func() error, err error) {
	run := func(more ...string) error {
		return machines(ctx, "E2E_STOP_API", "stops the API server, and starts it again with --start", more...)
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

// Leader returns who holds the operator's Lease: the name of its pod, "_" and an id. It is empty while nobody does.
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
