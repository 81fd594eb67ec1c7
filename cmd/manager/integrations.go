// SPDX-License-Identifier: Apache-2.0

package main

import (
	"context"
	"fmt"

	"k8s.io/utils/clock"
	ctrl "sigs.k8s.io/controller-runtime"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/keelson-dev/mysql-operator/internal/controller/integrations"
	"github.com/keelson-dev/mysql-operator/internal/kube/leader"
)

// addIntegrations creates the objects that a bundle cannot hold, under OLM v0 and v1. Without OLM it does nothing.
func addIntegrations(ctx context.Context, mgr ctrl.Manager, uncached client.Client, options *operatorOptions) error {
	if options.conditionName == "" {
		pod := client.ObjectKey{Namespace: options.podNamespace, Name: options.podName}
		if installed, err := integrations.InstalledByOLM(ctx, uncached, pod); err != nil || !installed {
			return err
		}
	}
	writer := &integrations.Writer{Client: uncached, Namespace: options.podNamespace, Clock: clock.RealClock{}}
	if err := mgr.Add(leader.Of(mgr).Runnable(writer)); err != nil {
		return fmt.Errorf("add integrations: %w", err)
	}

	return nil
}
