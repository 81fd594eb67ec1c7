// SPDX-License-Identifier: Apache-2.0

package framework

import (
	"context"
	"errors"
	"fmt"
	"regexp"
	"slices"
	"strconv"
	"time"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"sigs.k8s.io/controller-runtime/pkg/client"

	mysqlv1 "github.com/keelson-dev/mysql-operator/api/v1"
	"github.com/keelson-dev/mysql-operator/internal/kube/naming"
)

// LongestCatchUp is the highest bound. No commit is delayed until the replicas are a quarter of it behind.
const LongestCatchUp = 10 * time.Minute

// SlowApplier returns a statement that makes a replica wait before each group of commits, as a slow disk does. The
// replica still receives and acknowledges at full speed. A delay of 0 or a restart of mysqld undoes it.
func SlowApplier(delay time.Duration) string {
	return fmt.Sprint("SET GLOBAL binlog_group_commit_sync_delay = ", delay.Microseconds())
}

// BoundCatchUp sets spec.failover.maxCatchUpTime, or removes it if bound is 0, and waits until the status shows that.
func (k *Kubernetes) BoundCatchUp(ctx context.Context, c *mysqlv1.MySQLCluster, bound time.Duration) error {
	before, err := k.Read(ctx, c)
	if err != nil {
		return err
	}
	after := before.DeepCopy()
	after.Spec.Failover.MaxCatchUpTime = nil
	if bound > 0 {
		after.Spec.Failover.MaxCatchUpTime = &metav1.Duration{Duration: bound}
	}
	if err := k.Patch(ctx, after, client.MergeFrom(before)); err != nil {
		return fmt.Errorf("change spec.failover.maxCatchUpTime: %w", err)
	}
	isBounded := func(c metav1.Condition) bool {
		return c.Type == string(mysqlv1.ConditionCatchUpBounded) && (bound == 0 || c.ObservedGeneration >= after.Generation)
	}
	return Poll(ctx, time.Minute, func() error {
		now, err := k.Read(ctx, c)
		if err == nil && slices.ContainsFunc(now.Status.Conditions, isBounded) != (bound > 0) {
			err = fmt.Errorf("the bound is %s, and the conditions are %+v", bound, now.Status.Conditions)
		}
		return err
	})
}

// CommitDelay returns the delay that flow control reports for an instance.
func (k *Kubernetes) CommitDelay(ctx context.Context, namespace, instance string) (time.Duration, error) {
	return k.gaugeOfSeconds(ctx, namespace, instance, "mysql_instance_commit_delay_seconds")
}

// CatchUpTime returns the lowest estimate of the replicas, which is the one that a failover waits for. It fails if none
// of them has an estimate.
func (k *Kubernetes) CatchUpTime(ctx context.Context, namespace string, replicas ...string) (time.Duration, error) {
	var estimates []time.Duration
	failed := errors.New("no replica has estimated its catch-up time")
	for _, replica := range replicas {
		estimate, err := k.gaugeOfSeconds(ctx, namespace, replica, "mysql_instance_catch_up_seconds")
		if err == nil {
			estimates = append(estimates, estimate)
		}
		failed = errors.Join(failed, err)
	}
	if len(estimates) == 0 {
		return 0, failed
	}
	return slices.Min(estimates), nil
}

func (k *Kubernetes) gaugeOfSeconds(ctx context.Context, namespace, instance, name string) (time.Duration, error) {
	text, err := k.Core.CoreV1().Pods(namespace).ProxyGet("http", instance, strconv.Itoa(naming.PortMetrics), "/metrics", nil).DoRaw(ctx)
	if err != nil {
		return 0, fmt.Errorf("scrape %s: %w", instance, err)
	}
	match := regexp.MustCompile(`(?m)^` + name + ` (\S+)$`).FindSubmatch(text)
	if match == nil {
		return 0, fmt.Errorf("%s does not export %s", instance, name)
	}
	seconds, err := strconv.ParseFloat(string(match[1]), 64)
	if err != nil {
		return 0, fmt.Errorf("read %s of %s: %w", name, instance, err)
	}
	return time.Duration(seconds * float64(time.Second)), nil
}
