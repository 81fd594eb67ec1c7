// SPDX-License-Identifier: Apache-2.0

package main

import (
	"context"
	"errors"
	"fmt"

	"k8s.io/utils/clock"
	ctrl "sigs.k8s.io/controller-runtime"
	"sigs.k8s.io/controller-runtime/pkg/client"
	"sigs.k8s.io/controller-runtime/pkg/webhook"

	webhookv1 "github.com/keelson-dev/mysql-operator/internal/admission/webhook/v1"
	"github.com/keelson-dev/mysql-operator/internal/controller/accesspolicy"
	"github.com/keelson-dev/mysql-operator/internal/controller/webhookcerts"
	"github.com/keelson-dev/mysql-operator/internal/kube/leader"
	"github.com/keelson-dev/mysql-operator/internal/observability/audit"
	"github.com/keelson-dev/mysql-operator/internal/pki"
)

// servesWebhooks reports whether the API server can reach and trust this process. Outside a pod there is no Service,
// unless the user who provided a certificate also created one.
func (o *operatorOptions) servesWebhooks() bool {
	return o.webhookPort > 0 && (o.webhookCertPath != "" || o.podNamespace != "")
}

// webhookServer returns the webhook server. controller-runtime reloads certificate files when they change. Without
// files, the server uses the certificate that addKeeper puts in served.
func (o *operatorOptions) webhookServer(served *pki.Store) webhook.Server {
	options := webhook.Options{Port: o.webhookPort, CertDir: o.webhookCertPath, TLSOpts: o.tlsOptions()}
	if o.webhookCertPath == "" {
		options.TLSOpts = append(options.TLSOpts, webhookcerts.Serve(served))
	}

	return webhook.NewServer(options)
}

// addWebhooks serves admission and conversion, on every replica.
func addWebhooks(ctx context.Context, mgr ctrl.Manager, options *operatorOptions, served *pki.Store, auditor *audit.Recorder) error {
	log := ctrl.Log.WithName("setup")
	if !options.servesWebhooks() {
		log.Info("Webhooks are not served: they are disabled, or the operator runs outside a pod without --webhook-cert-path")

		return nil
	}
	if options.webhookCertPath == "" {
		if err := addKeeper(ctx, mgr, options, served); err != nil {
			return err
		}
	}
	if err := webhookv1.SetupMySQLCluster(mgr, clock.RealClock{}); err != nil {
		return err
	}
	if err := webhookv1.SetupBackupKinds(mgr, clock.RealClock{}); err != nil {
		return err
	}
	if err := errors.Join(webhookv1.SetupAccountKinds(mgr), webhookv1.SetupAccess(mgr)); err != nil {
		return err
	}
	webhookv1.SetupAudit(mgr, auditor)
	if err := mgr.AddReadyzCheck("webhooks", mgr.GetWebhookServer().StartedChecker()); err != nil {
		return fmt.Errorf("add readiness check of webhooks: %w", err)
	}

	return nil
}

// addAccessPolicy does not depend on servesWebhooks, because the policy matters most without them.
func addAccessPolicy(mgr ctrl.Manager, uncached client.Client) error {
	if err := mgr.Add(leader.Of(mgr).Runnable(&accesspolicy.Writer{Client: uncached, Clock: clock.RealClock{}})); err != nil {
		return fmt.Errorf("add the admission policy: %w", err)
	}

	return nil
}

// addKeeper issues the webhook certificate before the manager starts, and registers the keeper that renews it. An error
// does not stop the operator, because the keeper retries.
func addKeeper(ctx context.Context, mgr ctrl.Manager, options *operatorOptions, served *pki.Store) error {
	uncached, err := client.NewWithWatch(mgr.GetConfig(), client.Options{Scheme: mgr.GetScheme(), Mapper: mgr.GetRESTMapper()})
	if err != nil {
		return fmt.Errorf("create watching client: %w", err)
	}
	keeper := &webhookcerts.Keeper{Client: uncached, Namespace: options.podNamespace, Clock: clock.RealClock{}, Served: served}
	if _, err := keeper.Reconcile(ctx); err != nil {
		ctrl.Log.WithName("setup").Error(err, "Failed to issue the webhook certificate")
	}
	if err := mgr.Add(keeper); err != nil {
		return fmt.Errorf("add webhook certificate keeper: %w", err)
	}

	return nil
}
